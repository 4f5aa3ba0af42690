using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Wire;

/// <summary>
/// An IPv4 or IPv6 address as a number, for the wire code and the state machines. It does not allocate and sorts in wire byte order, with
/// IPv4 before all but the lowest IPv6 addresses. The default value means no address.
/// </summary>
public readonly record struct WireAddress : IComparable<WireAddress>
{
    /// <summary>Length of an IPv4 address, bytes.</summary>
    public const int V4Size = 4;

    /// <summary>Length of an IPv6 address, bytes.</summary>
    public const int V6Size = 16;

    // IPv4 is stored in the mapped form ::ffff:a.b.c.d (RFC 4291 section 2.5.5.2), which no packet carries.
    private const ulong MappedPrefix = 0xffff;
    private const uint LinkLocalPrefix = 0xfe80 >> 6;   // fe80::/10, RFC 4291 section 2.4

    // A solicited-node multicast address is ff02::1:ff00:0/104 followed by the last three bytes of the unicast address.
    private const ulong LinkScopeMulticastPrefix = 0xff02ul << 48;
    private const ulong SolicitedNodePrefix = 0x1_ff00_0000;
    private const ulong SolicitedNodeBits = 0xff_ffff;

    // Two ulong fields are used instead of a UInt128. Methods that use UInt128 are not compiled ahead of time, so the redundancy thread
    // would have to JIT-compile them at the first node failure.
    private readonly ulong _high;
    private readonly ulong _low;

    private WireAddress(ulong high, ulong low) => (_high, _low) = (high, low);

    /// <summary>No address at all.</summary>
    public bool IsNone => (_high | _low) == 0;

    public bool IsV4 => _high == 0 && _low >> 32 == MappedPrefix;

    public bool IsV6 => !IsV4 && !IsNone;

    /// <summary>True for an IPv6 link-local address.</summary>
    public bool IsLinkLocal => _high >> 54 == LinkLocalPrefix;

    /// <summary>The multicast group that receives neighbour solicitations for this IPv6 address (RFC 4291 section 2.7.1).</summary>
    public WireAddress SolicitedNodeGroup => new(LinkScopeMulticastPrefix, SolicitedNodePrefix | (_low & SolicitedNodeBits));

    /// <summary>Length of the address on the wire, bytes.</summary>
    public int Size => IsV4 ? V4Size : V6Size;

    /// <summary>The IPv4 address as a number; 192.0.2.1 is 0xc0000201.</summary>
    public uint V4 => (uint)_low;

    /// <summary>The IPv4 address of a number, host order.</summary>
    public static implicit operator WireAddress(uint v4) => new(0, (MappedPrefix << 32) | v4);

    /// <exception cref="ArgumentException">The address is neither IPv4 nor IPv6.</exception>
    public static WireAddress From(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[V6Size];
        if (address.AddressFamily is not (AddressFamily.InterNetwork or AddressFamily.InterNetworkV6)
            || !address.TryWriteBytes(bytes, out var size))
        {
            throw new ArgumentException($"{address} is neither an IPv4 nor an IPv6 address.", nameof(address));
        }

        return Read(bytes[..size]);
    }

    /// <summary>Reads four bytes as IPv4, sixteen as IPv6.</summary>
    public static WireAddress Read(ReadOnlySpan<byte> bytes) => bytes.Length == V4Size
        ? BinaryPrimitives.ReadUInt32BigEndian(bytes)
        : new WireAddress(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[sizeof(ulong)..]));

    /// <summary>Writes <see cref="Size"/> bytes and returns that count.</summary>
    public int Write(Span<byte> bytes)
    {
        if (IsV4)
        {
            BinaryPrimitives.WriteUInt32BigEndian(bytes, V4);
            return V4Size;
        }

        BinaryPrimitives.WriteUInt64BigEndian(bytes, _high);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[sizeof(ulong)..], _low);
        return V6Size;
    }

    /// <summary>Allocates; intended for messages to operators.</summary>
    public IPAddress ToIPAddress()
    {
        Span<byte> bytes = stackalloc byte[V6Size];
        return new IPAddress(bytes[..Write(bytes)]);
    }

    /// <summary>Whether another address of the same family has the same first bits.</summary>
    public bool SharesPrefix(WireAddress other, int length) =>
        UInt128.LeadingZeroCount(new UInt128(_high ^ other._high, _low ^ other._low)) >= (uint)(((V6Size - Size) * 8) + length);

    public int CompareTo(WireAddress other) => _high == other._high ? _low.CompareTo(other._low) : _high.CompareTo(other._high);

    public override string ToString() => ToIPAddress().ToString();
}
