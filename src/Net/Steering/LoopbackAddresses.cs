using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Steering;

/// <summary>
/// Manages addresses on the loopback interface, which let a host accept packets for an address without announcing it. Each address has a
/// lifetime. It is also tagged with VRRP's protocol number (IFA_PROTO, Linux 5.18), so that a later run recognizes it. Like VIPs on other
/// interfaces, they are never the source of the node's own connections (<see cref="NetlinkAddressTable"/>). Used by one thread.
/// </summary>
internal sealed class LoopbackAddresses : IDisposable
{
    private const int Loopback = 1;                 // LOOPBACK_IFINDEX, net/flow.h
    private const byte Origin = 112;                // IPPROTO_VRRP
    private const byte Permanent = 0x80;            // IFA_F_PERMANENT, linux/if_addr.h: no lifetime

    // IFA_F_NODAD and IFA_F_NOPREFIXROUTE of linux/if_addr.h. Without the second flag, the kernel would keep a route for the prefix until
    // the address's lifetime ends.
    private const uint V6Flags = 0x02 | 0x200;

    private readonly NetlinkSocket _socket = new();
    private readonly byte[] _buffer = new byte[32 * 1024];
    private readonly Dictionary<IPAddress, long> _expiry = [];       // in Stopwatch time, for the addresses that this run has added
    private readonly HashSet<IPAddress> _foreign = [];

    /// <summary>The state to monitor while the addresses are needed.</summary>
    public KernelState State => new("addresses on lo that preserve the connections of moved VIPs", () => Missing().Count == 0, AddMissing);

    /// <summary>Adds an address, or restarts its lifetime. An address that the operator has put on lo is left as it is.</summary>
    /// <returns>0, or errno.</returns>
    public int Add(IPAddress address, TimeSpan lifetime)
    {
        var seconds = (uint)Math.Ceiling(lifetime.TotalSeconds);
        var errno = SendAddressRequest(NetlinkMessage.NewAddress, NetlinkMessage.Create | NetlinkMessage.Exclusive, address, seconds);
        if (errno == Errno.Exists && List().Any(entry => entry.IsPermanent && entry.Address.Equals(address)))
        {
            _expiry.Remove(address);
            _foreign.Add(address);
            return 0;
        }

        _foreign.Remove(address);
        _expiry[address] = Stopwatch.GetTimestamp() + (long)(lifetime.TotalSeconds * Stopwatch.Frequency);
        return errno == Errno.Exists
            ? SendAddressRequest(NetlinkMessage.NewAddress, NetlinkMessage.Create | NetlinkMessage.Replace, address, seconds)
            : errno;
    }

    /// <summary>Removes an address unless it is the operator's. A missing address is not a failure.</summary>
    /// <returns>0, or errno.</returns>
    public int Remove(IPAddress address)
    {
        if (_foreign.Remove(address))
            return 0;
        _expiry.Remove(address);
        var errno = SendAddressRequest(NetlinkMessage.DelAddress, 0, address, null);
        return errno == Errno.AddressNotAvailable ? 0 : errno;
    }

    /// <summary>True if <see cref="Add"/> found that the operator had put the address on lo.</summary>
    public bool IsForeign(IPAddress address) => _foreign.Contains(address);

    /// <summary>The addresses that this or an earlier run has added. Empty before Linux 5.18, where leftovers expire instead.</summary>
    public List<IPAddress> ListOwnAddresses() => [.. List().Where(entry => entry.HasOurOrigin).Select(entry => entry.Address)];

    public void Dispose() => _socket.Dispose();

    private List<(IPAddress Address, bool HasOurOrigin, bool IsPermanent)> List()
    {
        var entries = new List<(IPAddress, bool, bool)>();
        var end = NetlinkMessage.Begin(
            _buffer, NetlinkMessage.GetAddress, NetlinkMessage.Request | NetlinkMessage.Dump, NetlinkMessage.AddressSize);
        NetlinkDump.Read(_socket, _buffer, end, NetlinkMessage.NewAddress, "RTM_GETADDR", body =>
        {
            if (MemoryMarshal.Read<int>(body[4..]) != Loopback)
                return;
            var attributes = body[NetlinkMessage.AddressSize..];
            var address = new IPAddress(NetlinkMessage.FindAttribute(attributes, NetlinkMessage.IfaAddress));
            entries.Add(
                (address, NetlinkMessage.FindAttribute(attributes, NetlinkMessage.IfaProtocol) is [Origin], (body[2] & Permanent) != 0));
        });
        return entries;
    }

    /// <summary>The addresses that another program has removed, with their remaining lifetimes.</summary>
    private List<(IPAddress Address, TimeSpan Left)> Missing()
    {
        // Linux before 5.18 does not report which program added an address (IFA_PROTO), so any entry with the address counts as present.
        var (present, now) = (List().Select(entry => entry.Address).ToHashSet(), Stopwatch.GetTimestamp());
        return
        [
            .. _expiry.Where(one => one.Value - now > Stopwatch.Frequency && !present.Contains(one.Key))
                .Select(one => (one.Key, Stopwatch.GetElapsedTime(now, one.Value))),
        ];
    }

    private string? AddMissing()
    {
        var failure = 0;
        foreach (var (address, left) in Missing())
            failure = Add(address, left) is var errno and not 0 ? errno : failure;
        return failure == 0 ? null : new LinuxException("RTM_NEWADDR on lo", failure).Message;
    }

    private int SendAddressRequest(ushort type, int flags, IPAddress address, uint? lifetimeSeconds)
    {
        var bytes = address.GetAddressBytes();
        var end = NetlinkMessage.Begin(
            _buffer, type, (ushort)(NetlinkMessage.Request | NetlinkMessage.Acknowledge | flags), NetlinkMessage.AddressSize);
        _buffer[NetlinkMessage.HeaderSize] = bytes.Length == 4 ? NetlinkMessage.Inet : NetlinkMessage.Inet6;
        _buffer[NetlinkMessage.HeaderSize + 1] = (byte)(bytes.Length * 8);
        // The scope matters only for IPv4.
        _buffer[NetlinkMessage.HeaderSize + 3] = NetlinkMessage.HostScope;
        MemoryMarshal.Write(_buffer.AsSpan(NetlinkMessage.HeaderSize + 4), Loopback);
        end = NetlinkMessage.Append(_buffer, end, NetlinkMessage.IfaLocal, bytes);
        end = NetlinkMessage.Append(_buffer, end, NetlinkMessage.IfaAddress, bytes);
        if (lifetimeSeconds is { } lifetime)
        {
            // struct ifa_cacheinfo: preferred, valid, created, updated.
            ReadOnlySpan<uint> times = [bytes.Length == 4 ? lifetime : 0, lifetime, 0, 0];
            end = NetlinkMessage.Append(_buffer, end, NetlinkMessage.IfaCacheInfo, MemoryMarshal.AsBytes(times));
            end = NetlinkMessage.Append(_buffer, end, NetlinkMessage.IfaProtocol, [Origin]);
            if (bytes.Length == 16)
                end = NetlinkMessage.Append(_buffer, end, NetlinkMessage.IfaFlags, BitConverter.GetBytes(V6Flags));
        }

        NetlinkMessage.End(_buffer, end);
        var errno = _socket.Send(_buffer.AsSpan(0, end));
        if (errno != 0)
            return errno;
        ReadOnlySpan<byte> reply = _buffer.AsSpan(0, Math.Max(0, _socket.Receive(_buffer)));
        return NetlinkMessage.TryReadNext(ref reply, out var kind, out var body) && kind == NetlinkMessage.Error
            ? NetlinkMessage.ReadErrno(body)
            : 0;
    }
}
