using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Steering.Flows;

/// <summary>
/// The connections that pass through the calling thread's network namespace, from the kernel's connection tracking
/// (linux/netfilter/nfnetlink_conntrack.h).
/// </summary>
internal static class TrackedConnections
{
    /// <summary>Receives one conntrack entry.</summary>
    public delegate void Visitor(in TrackedConnection connection);

    /// <summary>struct nfgenmsg.</summary>
    public const int HeaderSize = 4;

    private const ushort New = 1 << 8;          // NFNL_SUBSYS_CTNETLINK, IPCTNL_MSG_CT_NEW
    private const ushort Get = New | 1;         // IPCTNL_MSG_CT_GET
    private const ushort DeleteMessage = New | 2;      // IPCTNL_MSG_CT_DELETE
    private const ushort Status = 3;            // CTA_STATUS
    private const byte DestinationNat = 1 << 5; // IPS_DST_NAT, linux/netfilter/nf_conntrack_common.h

    /// <summary>Visits every entry. The kernel scans its whole table.</summary>
    /// <param name="preferTranslated">Lets the kernel skip connections without DNAT. Linux before 5.15 ignores this filter.</param>
    /// <exception cref="LinuxException">The kernel does not support the query (nf_conntrack_netlink).</exception>
    public static void Visit(Visitor visitor, bool preferTranslated = false)
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.Netfilter);
        var buffer = new byte[64 * 1024];
        var end = NetlinkMessage.Begin(buffer, Get, NetlinkMessage.Request | NetlinkMessage.Dump, HeaderSize);
        if (preferTranslated)
            end = NetlinkMessage.Append(buffer, end, Status, [0, 0, 0, DestinationNat]);
        NetlinkDump.Read(socket, buffer, end, New, "IPCTNL_MSG_CT_GET", body =>
        {
            if (body.Length > HeaderSize)
                visitor(new TrackedConnection(body));
        });
    }

    /// <summary>Deletes the matching entries, so their next packets start new connections.</summary>
    /// <returns>The number of matching entries.</returns>
    /// <exception cref="LinuxException">See <see cref="Visit"/>.</exception>
    public static int DeleteEntries(Func<TrackedConnection, bool> predicate)
    {
        var found = new List<(byte Family, byte[] Id)>();
        Visit((in TrackedConnection connection) =>
        {
            if (predicate(connection))
                found.Add((connection.Family, connection.Id));
        });
        if (found.Count > 0)
            DeleteEntries(found);
        return found.Count;
    }

    /// <summary>Deletes entries by their <see cref="TrackedConnection.Id"/>. An entry that no longer exists is not an error.</summary>
    public static void DeleteEntries(IEnumerable<(byte Family, byte[] Id)> connections)
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.Netfilter);
        foreach (var (family, id) in connections)
            _ = socket.Send(BuildRequest(DeleteMessage, 0, family, id));
    }

    /// <summary>Creates entries. One whose tuples are in use is skipped.</summary>
    /// <exception cref="LinuxException">The kernel rejected an entry, for example because its table is full.</exception>
    public static void CreateEntries(IEnumerable<(byte Family, byte[] Attributes)> entries)
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.Netfilter);
        var buffer = new byte[4096];
        foreach (var (family, attributes) in entries)
        {
            var errno = socket.Send(BuildRequest(New, NetlinkMessage.Create | NetlinkMessage.Exclusive, family, attributes));
            // The kernel replies only to a failed request, and does so before Send returns.
            if (errno == 0 && socket.Receive(buffer) > NetlinkMessage.HeaderSize)
                errno = NetlinkMessage.ReadErrno(buffer.AsSpan(NetlinkMessage.HeaderSize));
            if (errno is not (0 or Errno.Exists))
                throw new LinuxException("IPCTNL_MSG_CT_NEW", errno);
        }
    }

    private static byte[] BuildRequest(ushort type, ushort flags, byte family, byte[] attributes)
    {
        var message = new byte[NetlinkMessage.HeaderSize + HeaderSize + attributes.Length];
        var end = NetlinkMessage.Begin(message, type, (ushort)(NetlinkMessage.Request | flags), HeaderSize);
        message[NetlinkMessage.HeaderSize] = family;
        attributes.CopyTo(message, end);
        NetlinkMessage.End(message, message.Length);
        return message;
    }
}
