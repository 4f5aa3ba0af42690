using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Link.Netlink;

/// <summary>A host on the segment that this node communicates with.</summary>
/// <param name="IsGateway">Routes of this node go through it.</param>
internal readonly record struct NeighbourEntry(WireAddress Address, MacAddress Mac, bool IsGateway);

/// <summary>
/// The kernel's neighbours (<c>ip neigh</c>) and gateways (<c>ip route</c>) of an interface, in the calling thread's namespace.
/// </summary>
internal static class NeighbourTable
{
    private const ushort NewRoute = 24;         // RTM_NEWROUTE, linux/rtnetlink.h
    private const ushort GetRoute = 26;         // RTM_GETROUTE
    private const ushort NewNeighbour = 28;      // RTM_NEWNEIGH
    private const ushort DelNeighbour = 29;      // RTM_DELNEIGH
    private const ushort GetNeighbour = 30;      // RTM_GETNEIGH
    private const int NeighbourSize = 12;        // struct ndmsg, linux/neighbour.h
    private const int RouteSize = 12;           // struct rtmsg
    private const ushort NeighbourAddress = 1;   // NDA_DST
    private const ushort NeighbourMac = 2;       // NDA_LLADDR
    private const ushort RouteInterface = 4;    // RTA_OIF
    private const ushort RouteGateway = 5;      // RTA_GATEWAY

    // NUD_REACHABLE, NUD_STALE, NUD_DELAY, NUD_PROBE, NUD_PERMANENT: the states with a usable MAC address.
    private const ushort Known = 0x02 | 0x04 | 0x08 | 0x10 | 0x80;

    private const ushort Unresolved = 0x01 | 0x20;      // NUD_INCOMPLETE, NUD_FAILED

    /// <summary>Returns one neighbour per MAC address and family, gateways first. May block briefly; allocates.</summary>
    /// <param name="resolvesGateways">True to make the kernel resolve the missing gateways, so that a later call returns them.</param>
    /// <exception cref="LinuxException">The kernel rejected the request.</exception>
    public static IReadOnlyList<NeighbourEntry> Read(int interfaceIndex, bool resolvesGateways = false)
    {
        using var socket = new NetlinkSocket();
        var gateways = new HashSet<WireAddress>();
        var neighbours = new List<NeighbourEntry>();
        Dump(socket, GetRoute, RouteSize, NewRoute, body =>
        {
            var attributes = body[RouteSize..];
            if (NetlinkMessage.FindAttribute(attributes, RouteInterface) is { Length: sizeof(int) } index
                && MemoryMarshal.Read<int>(index) == interfaceIndex
                && NetlinkMessage.FindAttribute(attributes, RouteGateway) is { Length: WireAddress.V4Size or WireAddress.V6Size } gateway)
            {
                gateways.Add(WireAddress.Read(gateway));
            }
        });
        Dump(socket, GetNeighbour, NeighbourSize, NewNeighbour, body =>
        {
            // struct ndmsg: family, padding, interface, state.
            var state = MemoryMarshal.Read<ushort>(body[8..]);
            if (MemoryMarshal.Read<int>(body[4..]) != interfaceIndex || (state & Known) == 0)
                return;
            var attributes = body[NeighbourSize..];
            if (NetlinkMessage.FindAttribute(attributes, NeighbourAddress) is { Length: WireAddress.V4Size or WireAddress.V6Size } bytes
                && NetlinkMessage.FindAttribute(attributes, NeighbourMac) is { Length: MacAddress.Size } mac)
            {
                neighbours.Add(
                    new NeighbourEntry(WireAddress.Read(bytes), MacAddress.Read(mac), gateways.Contains(WireAddress.Read(bytes))));
            }
        });
        foreach (var gateway in resolvesGateways ? gateways.Except(neighbours.Select(neighbour => neighbour.Address)) : [])
            Resolve(socket, interfaceIndex, gateway);
        return
        [
            .. neighbours.OrderByDescending(neighbour => neighbour.IsGateway)
                .DistinctBy(neighbour => (neighbour.Mac, neighbour.Address.IsV6)),
        ];
    }

    /// <summary>
    /// Deletes unresolved entries, so that the kernel resolves them immediately on next use instead of waiting a second between attempts.
    /// May block briefly; allocates.
    /// </summary>
    /// <exception cref="LinuxException">The kernel rejected the request.</exception>
    public static void DeleteUnresolved(int interfaceIndex)
    {
        using var socket = new NetlinkSocket();
        var deletions = new List<byte[]>();
        Dump(socket, GetNeighbour, NeighbourSize, NewNeighbour, body =>
        {
            if (MemoryMarshal.Read<int>(body[4..]) != interfaceIndex || (MemoryMarshal.Read<ushort>(body[8..]) & Unresolved) == 0)
                return;
            var message = new byte[NetlinkMessage.HeaderSize + NeighbourSize + 4 + WireAddress.V6Size];
            var end = NetlinkMessage.Begin(message, DelNeighbour, NetlinkMessage.Request | NetlinkMessage.Acknowledge, NeighbourSize);
            body[..NeighbourSize].CopyTo(message.AsSpan(NetlinkMessage.HeaderSize));
            end = NetlinkMessage.Append(
                message, end, NeighbourAddress, NetlinkMessage.FindAttribute(body[NeighbourSize..], NeighbourAddress));
            NetlinkMessage.End(message, end);
            deletions.Add(message[..end]);
        });
        // An entry that has been resolved or removed in the meantime is not an error.
        foreach (var message in deletions)
            _ = socket.Send(message);
    }

    private static void Resolve(NetlinkSocket socket, int interfaceIndex, WireAddress address)
    {
        const byte use = 0x01;      // NTF_USE
        var message = new byte[NetlinkMessage.HeaderSize + NeighbourSize + 4 + WireAddress.V6Size];
        var end = NetlinkMessage.Begin(message, NewNeighbour, NetlinkMessage.Request | NetlinkMessage.Create, NeighbourSize);
        message[NetlinkMessage.HeaderSize] = address.IsV4 ? NetlinkMessage.Inet : NetlinkMessage.Inet6;
        MemoryMarshal.Write(message.AsSpan(NetlinkMessage.HeaderSize + 4), interfaceIndex);
        message[NetlinkMessage.HeaderSize + 10] = use;
        end = NetlinkMessage.Append(message, end, NeighbourAddress, address.ToIPAddress().GetAddressBytes());
        NetlinkMessage.End(message, end);
        _ = socket.Send(message.AsSpan(0, end));
    }

    private static void Dump(NetlinkSocket socket, ushort requestType, int fixedSize, ushort replyType, Action<ReadOnlySpan<byte>> read)
    {
        var buffer = new byte[32 * 1024];
        var end = NetlinkMessage.Begin(buffer, requestType, NetlinkMessage.Request | NetlinkMessage.Dump, fixedSize);
        NetlinkDump.Read(socket, buffer, end, replyType, $"rtnetlink message {requestType}", read);
    }
}
