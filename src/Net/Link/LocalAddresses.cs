using System.Runtime.InteropServices;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Link;

/// <summary>The addresses of the calling thread's network namespace.</summary>
internal static class LocalAddresses
{
    private const int LoopbackIndex = 1;    // LOOPBACK_IFINDEX, net/flow.h

    /// <exception cref="LinuxException">The query failed.</exception>
    public static HashSet<WireAddress> ReadAll(bool includeLoopback = true)
    {
        using var socket = new NetlinkSocket();
        var (buffer, all) = (new byte[32 * 1024], new HashSet<WireAddress>());
        var end = NetlinkMessage.Begin(
            buffer, NetlinkMessage.GetAddress, NetlinkMessage.Request | NetlinkMessage.Dump, NetlinkMessage.AddressSize);
        NetlinkDump.Read(socket, buffer, end, NetlinkMessage.NewAddress, "RTM_GETADDR", body =>
        {
            if (!includeLoopback && MemoryMarshal.Read<int>(body[4..]) == LoopbackIndex)
                return;
            var attributes = body[NetlinkMessage.AddressSize..];
            // IPv6 addresses are in IFA_ADDRESS. For IPv4, prefer IFA_LOCAL, because IFA_ADDRESS may hold the peer of a point-to-point
            // link.
            var address = NetlinkMessage.FindAttribute(attributes, NetlinkMessage.IfaLocal) is { IsEmpty: false } local
                ? local
                : NetlinkMessage.FindAttribute(attributes, NetlinkMessage.IfaAddress);
            all.Add(WireAddress.Read(address));
        });
        return all;
    }
}
