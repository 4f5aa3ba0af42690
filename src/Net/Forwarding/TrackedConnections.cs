using HaActors.Net.Link;
using HaActors.Net.Native;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The connections that pass through the calling thread's network namespace, from the kernel's connection tracking (linux/netfilter/nfnetlink_conntrack.h).
/// </summary>
internal static class TrackedConnections
{
    /// <summary>Looks at one of them.</summary>
    public delegate void Visitor(in TrackedConnection connection);

    /// <summary>struct nfgenmsg.</summary>
    public const int HeadSize = 4;

    private const ushort New = 1 << 8;          // NFNL_SUBSYS_CTNETLINK, IPCTNL_MSG_CT_NEW
    private const ushort Get = New | 1;         // IPCTNL_MSG_CT_GET
    private const ushort Delete = New | 2;      // IPCTNL_MSG_CT_DELETE
    private const ushort Status = 3;            // CTA_STATUS
    private const byte DestinationNat = 1 << 5; // IPS_DST_NAT, linux/netfilter/nf_conntrack_common.h

    /// <summary>Shows every one of them; the kernel goes through all of its table.</summary>
    /// <param name="preferTranslated">Lets the kernel skip connections without DNAT. Linux before 5.15 ignores this filter.</param>
    /// <exception cref="LinuxException">The kernel does not answer such questions (nf_conntrack_netlink).</exception>
    public static void Visit(Visitor visitor, bool preferTranslated = false)
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.Netfilter);
        var buffer = new byte[64 * 1024];
        var end = NetlinkMessage.Begin(buffer, Get, NetlinkMessage.Request | NetlinkMessage.Dump, HeadSize);
        if (preferTranslated)
            end = NetlinkMessage.Append(buffer, end, Status, [0, 0, 0, DestinationNat]);
        NetlinkDump.Read(socket, buffer, end, New, "IPCTNL_MSG_CT_GET", body =>
        {
            if (body.Length > HeadSize)
                visitor(new TrackedConnection(body));
        });
    }

    /// <summary>Has the kernel forget those that are meant: their next packets are those of new connections.</summary>
    /// <returns>How many there were.</returns>
    /// <exception cref="LinuxException">As of <see cref="Visit"/>.</exception>
    public static int Forget(Func<TrackedConnection, bool> which)
    {
        var found = new List<(byte Family, byte[] Id)>();
        Visit((in TrackedConnection connection) =>
        {
            if (which(connection))
                found.Add((connection.Family, connection.Id));
        });
        if (found.Count > 0)
            Forget(found);
        return found.Count;
    }

    /// <summary>The same for some by their <see cref="TrackedConnection.Id"/>; one that has ended meanwhile is no failure.</summary>
    public static void Forget(IEnumerable<(byte Family, byte[] Id)> connections)
    {
        using var socket = new NetlinkSocket(protocol: NetlinkSocket.Netfilter);
        foreach (var (family, id) in connections)
        {
            var message = new byte[NetlinkMessage.HeaderSize + HeadSize + id.Length];
            var end = NetlinkMessage.Begin(message, Delete, NetlinkMessage.Request, HeadSize);
            message[NetlinkMessage.HeaderSize] = family;
            id.CopyTo(message, end);
            NetlinkMessage.End(message, message.Length);
            _ = socket.Send(message);
        }
    }
}
