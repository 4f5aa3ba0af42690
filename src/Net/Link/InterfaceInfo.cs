using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Net.Link;

/// <summary>A snapshot of a network interface from rtnetlink, in the calling thread's namespace.</summary>
/// <param name="HasCarrier">IFF_UP and IFF_LOWER_UP are both set.</param>
/// <param name="Mac">Zero if it has no Ethernet address.</param>
/// <param name="Addresses">Its IPv4 addresses in the kernel's order; the first is the primary one.</param>
public sealed record InterfaceInfo(string Name, int Index, bool HasCarrier, MacAddress Mac, ImmutableArray<WireAddress> Addresses)
{
    private const uint Up = 1 << 0;             // IFF_UP, linux/if.h
    private const uint LowerUp = 1 << 16;       // IFF_LOWER_UP
    private const int MaxNameLength = 15;         // IFNAMSIZ - 1
    private const byte LinkScope = 253;         // RT_SCOPE_LINK, linux/rtnetlink.h
    private const byte Permanent = 0x80;        // IFA_F_PERMANENT, linux/if_addr.h: no lifetime
    private const byte Tentative = 0x40;        // IFA_F_TENTATIVE
    private const byte TentativeOrFailed = 0x48;       // IFA_F_TENTATIVE and IFA_F_DADFAILED
    private const byte NotOwn = 0x69;           // TentativeOrFailed plus IFA_F_TEMPORARY and IFA_F_DEPRECATED (set on our VIPs)

    /// <summary>
    /// The subset of <see cref="Addresses"/> that are the node's own. Our VIPs are marked (<see cref="NetlinkAddressTable"/>).
    /// </summary>
    public ImmutableArray<WireAddress> OwnV4 { get; init; } = [];

    /// <summary>True if one of the <see cref="Addresses"/> has host scope.</summary>
    public bool HasHostScopeV4 { get; init; }

    /// <summary>
    /// The IPv6 link-local address; default if there is none or it has not yet passed duplicate address detection (RFC 4862).
    /// </summary>
    public WireAddress LinkLocal { get; init; }

    /// <summary>The node's other usable IPv6 addresses, in the kernel's order.</summary>
    public ImmutableArray<WireAddress> GlobalsV6 { get; init; } = [];

    /// <summary>True if no address is waiting for duplicate address detection.</summary>
    public bool IsDuplicateDetectionDone { get; init; } = true;

    /// <summary>True if IPv6 forwarding is enabled on this interface.</summary>
    public bool IsRouter { get; init; }

    /// <summary>Finds an interface by name; null if there is none.</summary>
    public static InterfaceInfo? Find(string name)
    {
        if (name.Length is 0 or > MaxNameLength)
            return null;
        using var socket = new NetlinkSocket();
        var buffer = new byte[32 * 1024];
        var end = NetlinkMessage.Begin(buffer, NetlinkMessage.GetLink, NetlinkMessage.Request, NetlinkMessage.LinkSize);
        end = NetlinkMessage.Append(buffer, end, NetlinkMessage.LinkName, Encoding.UTF8.GetBytes(name + '\0'));
        NetlinkMessage.End(buffer, end);
        var errno = socket.Send(buffer.AsSpan(0, end));
        if (errno != 0)
            throw new LinuxException("RTM_GETLINK", errno);
        ReadOnlySpan<byte> datagram = buffer.AsSpan(0, Math.Max(0, socket.Receive(buffer)));
        if (!NetlinkMessage.TryReadNext(ref datagram, out var type, out var body) || type != NetlinkMessage.NewLink)
            return null;
        var index = MemoryMarshal.Read<int>(body[4..]);
        var info = new InterfaceInfo(name, index, ParseCarrier(body), ParseMac(body), []) { IsRouter = IsIPv6ForwardingOn(name) };
        return WithAddresses(info, socket, buffer);
    }

    /// <summary>Reads the flags of an RTM_NEWLINK body.</summary>
    internal static bool ParseCarrier(ReadOnlySpan<byte> body)
    {
        var flags = MemoryMarshal.Read<uint>(body[8..]);
        return (flags & (Up | LowerUp)) == (Up | LowerUp);
    }

    /// <summary>Reads the MAC address of an RTM_NEWLINK body; default if it has no six-byte address.</summary>
    internal static MacAddress ParseMac(ReadOnlySpan<byte> body)
    {
        var mac = NetlinkMessage.FindAttribute(body[NetlinkMessage.LinkSize..], NetlinkMessage.LinkAddress);
        return mac.Length == MacAddress.Size ? MacAddress.Read(mac) : default;
    }

    private static bool IsIPv6ForwardingOn(string name)
    {
        try
        {
            return File.ReadAllText($"/proc/sys/net/ipv6/conf/{name}/forwarding").Trim() != "0";
        }
        catch (IOException)
        {
            return false;   // no IPv6 in this kernel
        }
    }

    private static InterfaceInfo WithAddresses(InterfaceInfo info, NetlinkSocket socket, byte[] buffer)
    {
        var end = NetlinkMessage.Begin(
            buffer, NetlinkMessage.GetAddress, NetlinkMessage.Request | NetlinkMessage.Dump, NetlinkMessage.AddressSize);
        NetlinkMessage.End(buffer, end);
        var errno = socket.Send(buffer.AsSpan(0, end));
        if (errno != 0)
            throw new LinuxException("RTM_GETADDR", errno);
        var addresses = ImmutableArray.CreateBuilder<WireAddress>();
        var own = ImmutableArray.CreateBuilder<WireAddress>();
        var globals = ImmutableArray.CreateBuilder<WireAddress>();
        WireAddress linkLocal = default;
        var isSettled = true;
        var hasHostScope = false;
        for (var length = socket.Receive(buffer); length > 0; length = socket.Receive(buffer))
        {
            ReadOnlySpan<byte> datagram = buffer.AsSpan(0, length);
            while (NetlinkMessage.TryReadNext(ref datagram, out var type, out var body))
            {
                if (type != NetlinkMessage.NewAddress || MemoryMarshal.Read<int>(body[4..]) != info.Index)
                    continue;
                var attributes = body[NetlinkMessage.AddressSize..];
                if (body[0] == NetlinkMessage.Inet
                    && NetlinkMessage.FindAttribute(attributes, NetlinkMessage.IfaLocal) is { Length: WireAddress.V4Size } local)
                {
                    addresses.Add(WireAddress.Read(local));
                    hasHostScope |= body[3] == NetlinkMessage.HostScope;
                    if (NetlinkAddressTable.IsOwnV4(body))
                        own.Add(WireAddress.Read(local));
                }

                if (body[0] != NetlinkMessage.Inet6)
                    continue;

                // struct ifaddrmsg: family, prefix length, flags, scope.
                var (flags, isLinkLocal) = (body[2], body[3] == LinkScope);
                var address = WireAddress.Read(NetlinkMessage.FindAttribute(attributes, NetlinkMessage.IfaAddress));
                isSettled &= (flags & TentativeOrFailed) != Tentative;
                if (isLinkLocal && linkLocal.IsNone && (flags & (Permanent | TentativeOrFailed)) == Permanent)
                    linkLocal = address;
                else if (!isLinkLocal && (flags & NotOwn) == 0)
                    globals.Add(address);
            }
        }

        return info with
        {
            Addresses = addresses.ToImmutable(),
            OwnV4 = own.ToImmutable(),
            HasHostScopeV4 = hasHostScope,
            LinkLocal = linkLocal,
            GlobalsV6 = globals.ToImmutable(),
            IsDuplicateDetectionDone = isSettled,
        };
    }
}
