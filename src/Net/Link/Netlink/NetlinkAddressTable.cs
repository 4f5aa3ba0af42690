using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Link.Netlink;

/// <summary>
/// Implements <see cref="IAddressTable"/> with rtnetlink, one batch per write. Addresses have a lifetime, so the kernel removes them
/// if the process stops for any reason (measured on Linux 6.18, HZ 250: a lifetime of 1 s expired after 1.0-1.25 s, and one of 2 s after
/// 2.0-2.5 s). IPv4 addresses are added as /32 after the node's own address, so source selection and REDIRECT prefer that one
/// (inet_select_addr in net/ipv4/devinet.c). A narrower scope than global would put them first. IPv6 addresses are never preferred, and
/// skip duplicate address detection, which would delay them by a second or more. They add no prefix route, because when that route expired,
/// the kernel would also remove the identical route of the node's own address.
/// </summary>
internal sealed class NetlinkAddressTable : IAddressTable, IDisposable
{
    /// <summary>ifa_valid of struct ifa_cacheinfo, in seconds. This is the shortest lifetime that the kernel supports.</summary>
    public const uint LifetimeSeconds = 1;

    // Acknowledgements of one batch must fit the default receive buffer (net.core.rmem_default, 212992 bytes, about 1 KiB each).
    private const int BatchSize = 64;
    private const int MaxMessageLength = 96;

    private const uint NoDetection = 0x02;      // IFA_F_NODAD, linux/if_addr.h
    private const uint Tentative = 0x40;        // IFA_F_TENTATIVE, also with IFA_F_DADFAILED
    private const uint NoPrefixRoute = 0x200;   // IFA_F_NOPREFIXROUTE
    private const byte HostLength = 32;
    private const int LabelSize = 16;           // IFNAMSIZ, linux/if.h: includes the final NUL

    // Marks an IPv4 address as a VIP, with VRRP's protocol number. A /32 has no prefix route, so its metric has no other effect.
    private const uint VipMetric = 112;
    private const ushort IfaMetric = 9;         // IFA_RT_PRIORITY

    private readonly NetlinkSocket _socket = new();
    private readonly byte[] _out = new byte[BatchSize * MaxMessageLength];
    private readonly byte[] _in = new byte[8192];
    private int _acknowledged;      // messages of the last batch that succeeded and were acknowledged

    /// <summary>Replaces the lifetime of all addresses while an upgrade replaces the program, in seconds.</summary>
    public uint? FixedLifetime { get; set; }

    /// <summary>Whether an RTM_NEWADDR body is an IPv4 address that the node can send from. Release 0.3 gave VIPs host scope.</summary>
    public static bool IsOwnV4(ReadOnlySpan<byte> body)
    {
        // struct ifaddrmsg: family, prefix length, flags, scope, index.
        var metric = NetlinkMessage.FindAttribute(body[NetlinkMessage.AddressSize..], IfaMetric);
        var isVip = body[1] == HostLength && metric.Length == sizeof(uint) && MemoryMarshal.Read<uint>(metric) == VipMetric;
        return !isVip && body[3] != NetlinkMessage.HostScope;
    }

    /// <summary>Drops a socket's notifications of added or renewed IPv4 VIPs, because each VIP is renewed several times a second.</summary>
    /// <exception cref="LinuxException">The kernel rejected the filter.</exception>
    public static void FilterOutRenewals(NetlinkSocket socket)
    {
        const uint TypeOffset = 4, ValueOffset = 4;     // in struct nlmsghdr; after struct nlattr
        SocketFilter.Attach(socket.Fd,
        [
            SocketFilter.LoadByte(BitConverter.IsLittleEndian ? TypeOffset : TypeOffset + 1),
            SocketFilter.JumpIfEqual(NetlinkMessage.NewAddress, equal: 0, other: 9),
            SocketFilter.LoadByte(NetlinkMessage.HeaderSize + 1),
            SocketFilter.JumpIfEqual(HostLength, equal: 0, other: 7),
            SocketFilter.LoadConstant(NetlinkMessage.HeaderSize + NetlinkMessage.AddressSize),
            SocketFilter.SetIndex(IfaMetric),
            SocketFilter.FindNetlinkAttribute(),
            SocketFilter.JumpIfEqual(0, equal: 3, other: 0),
            SocketFilter.SetIndexToLoaded(),
            SocketFilter.LoadIndexedWord(ValueOffset),
            SocketFilter.JumpIfEqual((uint)IPAddress.HostToNetworkOrder((int)VipMetric), equal: 1, other: 0),
            SocketFilter.Accept(),
            SocketFilter.Drop(),
        ]);
    }

    public int Add(ReadOnlySpan<InterfaceAddress> addresses) =>
        Send(addresses, NetlinkMessage.NewAddress, NetlinkMessage.Create | NetlinkMessage.Replace | NetlinkMessage.Acknowledge);

    /// <summary>Requests no acknowledgements, so the kernel replies only on errors.</summary>
    public int Renew(ReadOnlySpan<InterfaceAddress> addresses) =>
        Send(addresses, NetlinkMessage.NewAddress, NetlinkMessage.Create | NetlinkMessage.Replace);

    /// <summary>
    /// Repeats the removal until the addresses are gone. Each netlink message removes one entry, and another program may have added the
    /// same address with a different prefix length (keepalived adds /32).
    /// </summary>
    public int Remove(ReadOnlySpan<InterfaceAddress> addresses)
    {
        int errno;
        do
            errno = Send(addresses, NetlinkMessage.DelAddress, NetlinkMessage.Acknowledge);
        while (errno == 0 && _acknowledged > 0);
        return errno;
    }

    /// <summary>
    /// Removes and re-adds each address, because the kernel does not clear a failed detection from an existing address (Linux 6.18).
    /// </summary>
    public int SkipDuplicateDetection(ReadOnlySpan<InterfaceAddress> addresses)
    {
        var failure = 0;
        foreach (ref readonly var address in addresses)
        {
            if (!address.Address.IsV6 || !TryFind(address, out var length, out var flags) || (flags & Tentative) == 0)
                continue;
            var errno = Remove(new ReadOnlySpan<InterfaceAddress>(in address));
            if (errno == 0)
                errno = AddPermanent(address, length, NoDetection | (flags & NoPrefixRoute));
            if (failure == 0)
                failure = errno;
        }

        return failure;
    }

    public int SetLinkUp(int interfaceIndex)
    {
        var end = NetlinkMessage.WriteLinkState(_out, interfaceIndex, up: true);
        var errno = _socket.Send(_out.AsSpan(0, end));
        return errno == 0 ? ReadReplies() : errno;
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>
    /// Returns the address flags. Only a link-local address on a dedicated virtual MAC link adds a prefix route. It needs that route, and
    /// the link has no other address that provides one.
    /// </summary>
    private static uint FlagsOf(in InterfaceAddress address) =>
        !address.Address.IsV6 ? 0 : NoDetection | (address.IsOnOwnLink && address.Address.IsLinkLocal ? 0 : NoPrefixRoute);

    private int Send(ReadOnlySpan<InterfaceAddress> addresses, ushort type, int flags)
    {
        var failure = 0;
        _acknowledged = 0;
        while (!addresses.IsEmpty)
        {
            var count = Math.Min(addresses.Length, BatchSize);
            var end = 0;
            foreach (var address in addresses[..count])
                end += Write(_out.AsSpan(end), type, (ushort)(NetlinkMessage.Request | flags), address);
            var errno = _socket.Send(_out.AsSpan(0, end));
            if (errno == 0)
                errno = ReadReplies();
            if (failure == 0)
                failure = errno;
            addresses = addresses[count..];
        }

        return failure;
    }

    private int Write(Span<byte> message, ushort type, ushort messageFlags, in InterfaceAddress address)
    {
        var v6 = address.Address.IsV6;
        var isNew = type == NetlinkMessage.NewAddress;
        var prefixLength = address.PrefixLength;

        // Removing an IPv6 address requires the correct prefix length (inet6_addr_del in net/ipv6/addrconf.c). For IPv4 it matters only if
        // IFA_ADDRESS is given (inet_rtm_deladdr in net/ipv4/devinet.c).
        if (v6 && !isNew)
            _ = TryFind(address, out prefixLength, out _);
        var end = BeginMessage(message, type, messageFlags, address, v6 ? prefixLength : HostLength);
        end = NetlinkMessage.Append(message, end, NetlinkMessage.IfaLocal, address.Address);
        if (isNew)
        {
            end = NetlinkMessage.Append(message, end, NetlinkMessage.IfaAddress, address.Address);
            // struct ifa_cacheinfo: preferred, valid, created, updated.
            var seconds = FixedLifetime ?? Math.Max(address.Lifetime, LifetimeSeconds);
            ReadOnlySpan<uint> lifetime = [v6 ? 0 : seconds, seconds, 0, 0];
            end = NetlinkMessage.Append(message, end, NetlinkMessage.IfaCacheInfo, MemoryMarshal.AsBytes(lifetime));
            ReadOnlySpan<uint> flags = [FlagsOf(address)];
            if (flags[0] != 0)
                end = NetlinkMessage.Append(message, end, NetlinkMessage.IfaFlags, MemoryMarshal.AsBytes(flags));
            ReadOnlySpan<uint> metric = [VipMetric];
            if (!v6)
                end = NetlinkMessage.Append(message, end, IfaMetric, MemoryMarshal.AsBytes(metric));
            if (address.Label is { } label)
                end = AppendLabel(message, end, label);
        }

        NetlinkMessage.End(message, end);
        return end;
    }

    private static int AppendLabel(Span<byte> message, int position, string label)
    {
        Span<byte> text = stackalloc byte[LabelSize];
        _ = Ascii.FromUtf16(label, text[..^1], out var length);
        text[length] = 0;
        return NetlinkMessage.Append(message, position, NetlinkMessage.IfaLabel, text[..(length + 1)]);
    }

    private static int BeginMessage(Span<byte> message, ushort type, ushort messageFlags, in InterfaceAddress address, byte prefixLength)
    {
        var end = NetlinkMessage.Begin(message, type, messageFlags, NetlinkMessage.AddressSize);
        message[NetlinkMessage.HeaderSize] = address.Address.IsV6 ? NetlinkMessage.Inet6 : NetlinkMessage.Inet;
        message[NetlinkMessage.HeaderSize + 1] = prefixLength;
        MemoryMarshal.Write(message[(NetlinkMessage.HeaderSize + 4)..], address.InterfaceIndex);
        return end;
    }

    /// <summary>Adds one of the node's own addresses permanently.</summary>
    private int AddPermanent(in InterfaceAddress address, byte prefixLength, uint flags)
    {
        ReadOnlySpan<uint> value = [flags];
        var end = BeginMessage(
            _out,
            NetlinkMessage.NewAddress,
            NetlinkMessage.Request | NetlinkMessage.Create | NetlinkMessage.Acknowledge,
            address,
            prefixLength);
        end = NetlinkMessage.Append(_out, end, NetlinkMessage.IfaLocal, address.Address);
        end = NetlinkMessage.Append(_out, end, NetlinkMessage.IfaFlags, MemoryMarshal.AsBytes(value));
        NetlinkMessage.End(_out, end);
        var errno = _socket.Send(_out.AsSpan(0, end));
        return errno == 0 ? ReadReplies() : errno;
    }

    /// <summary>Looks up an IPv6 address. An interface can have each IPv6 address only once.</summary>
    private bool TryFind(in InterfaceAddress address, out byte prefixLength, out uint flags)
    {
        Span<byte> request = stackalloc byte[MaxMessageLength];
        var end = BeginMessage(request, NetlinkMessage.GetAddress, NetlinkMessage.Request, address, 0);
        end = NetlinkMessage.Append(request, end, NetlinkMessage.IfaAddress, address.Address);
        NetlinkMessage.End(request, end);
        var length = _socket.Send(request[..end]) == 0 ? _socket.Receive(_in) : 0;
        ReadOnlySpan<byte> reply = _in.AsSpan(0, Math.Max(0, length));
        (prefixLength, flags) = (address.PrefixLength, 0);
        if (!NetlinkMessage.TryReadNext(ref reply, out var type, out var body) || type != NetlinkMessage.NewAddress)
            return false;
        prefixLength = body[1];
        if (NetlinkMessage.FindAttribute(body[NetlinkMessage.AddressSize..], NetlinkMessage.IfaFlags) is { Length: sizeof(uint) } value)
            flags = MemoryMarshal.Read<uint>(value);
        return true;
    }

    private int ReadReplies()
    {
        var failure = 0;
        for (var length = _socket.Receive(_in); length != 0; length = _socket.Receive(_in))
        {
            if (length < 0)
                return -length;
            ReadOnlySpan<byte> datagram = _in.AsSpan(0, length);
            while (NetlinkMessage.TryReadNext(ref datagram, out var type, out var body))
            {
                var errno = type == NetlinkMessage.Error ? NetlinkMessage.ReadErrno(body) : 0;
                if (errno == 0)
                    _acknowledged++;
                if (failure == 0 && errno != Errno.AddressNotAvailable)
                    failure = errno;
            }
        }

        return failure;
    }
}
