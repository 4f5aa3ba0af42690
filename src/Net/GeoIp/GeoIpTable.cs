using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace HaActors.Net.GeoIp;

/// <summary>IPv4 addresses with one value. The range ends where the next one starts.</summary>
internal readonly record struct IPv4Range(uint Start, uint Value);

/// <summary>The same for IPv6.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 4)]
internal readonly record struct IPv6Range(ulong High, ulong Low, uint Value)
{
    public IPv6Range(UInt128 start, uint value)
        : this((ulong)(start >> 64), (ulong)start, value)
    {
    }

    public UInt128 Start => new(High, Low);
}

/// <summary>
/// Maps addresses to one number each: a <see cref="CountryCodes">country</see> or an autonomous system. Sorted ranges need fewer memory
/// accesses than the search tree of an MMDB file. Immutable; a lookup allocates nothing.
/// </summary>
public sealed class GeoIpTable
{
    private const int HeaderLength = 2 * sizeof(int), IndexBits = 16, IPv4RangeLength = 8, IPv6RangeLength = 20;

    private readonly Range _ipv4, _ipv6, _aliases;

    // For each value of an address's first bits, the last range that starts at or before the lowest such address.
    private readonly int[] _ipv4Index, _ipv6Index;

    /// <param name="content">The <see cref="Content"/> of another table.</param>
    public GeoIpTable(byte[] content)
    {
        Content = content;
        var counts = MemoryMarshal.Cast<byte, int>(content.AsSpan(0, HeaderLength));
        _ipv4 = HeaderLength..(HeaderLength + (counts[0] * IPv4RangeLength));
        _ipv6 = _ipv4.End..(_ipv4.End.Value + (counts[1] * IPv6RangeLength));
        _aliases = _ipv6.End..;
        _ipv4Index = CreateIndex(counts[0], i => (UInt128)IPv4[i].Start << 96);
        _ipv6Index = CreateIndex(counts[1], i => IPv6[i].Start);
    }

    /// <summary>The table as it is sent to the worker.</summary>
    public byte[] Content { get; }

    private ReadOnlySpan<IPv4Range> IPv4 => MemoryMarshal.Cast<byte, IPv4Range>(Content.AsSpan(_ipv4));

    private ReadOnlySpan<IPv6Range> IPv6 => MemoryMarshal.Cast<byte, IPv6Range>(Content.AsSpan(_ipv6));

    // RFC 4291 section 2.5.5.2.
    private static ReadOnlySpan<byte> MappedPrefix => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

    /// <summary>Returns 0 for an unknown or private address.</summary>
    /// <param name="address">4 or 16 bytes.</param>
    public uint Find(ReadOnlySpan<byte> address)
    {
        if (address.StartsWith(MappedPrefix))
            address = address[MappedPrefix.Length..];
        if (IsPrivate(address))
            return 0;
        if (address.Length == 4)
            return FindIPv4(BinaryPrimitives.ReadUInt32BigEndian(address));
        var number = BinaryPrimitives.ReadUInt128BigEndian(address);
        foreach (var alias in MemoryMarshal.Cast<byte, IPv6Range>(Content.AsSpan(_aliases)))
        {
            var rest = (number ^ alias.Start) >> (96 - (int)alias.Value);
            if (rest <= uint.MaxValue)
                return FindIPv4((uint)rest);
        }

        return FindIPv6(number);
    }

    /// <param name="ipv4">Sorted, and starting at 0, like the next.</param>
    /// <param name="aliases">The prefixes that an IPv4 address follows, such as 2002::/16. Their value is their length, 1-96.</param>
    internal static GeoIpTable Create(ReadOnlySpan<IPv4Range> ipv4, ReadOnlySpan<IPv6Range> ipv6, ReadOnlySpan<IPv6Range> aliases)
    {
        ReadOnlySpan<int> counts = [ipv4.Length, ipv6.Length];
        return new(
        [
            .. MemoryMarshal.AsBytes(counts), .. MemoryMarshal.AsBytes(ipv4), .. MemoryMarshal.AsBytes(ipv6),
            .. MemoryMarshal.AsBytes(aliases),
        ]);
    }

    private static int[] CreateIndex(int count, Func<int, UInt128> startOf)
    {
        var index = new int[(1 << IndexBits) + 1];
        for (int bits = 0, last = 0; bits < 1 << IndexBits; bits++)
        {
            while (last + 1 < count && startOf(last + 1) <= (UInt128)bits << (128 - IndexBits))
                last++;
            index[bits] = last;
        }

        index[^1] = count - 1;
        return index;
    }

    private uint FindIPv4(uint address)
    {
        var ranges = IPv4;
        var bits = address >> (32 - IndexBits);
        var (low, high) = (_ipv4Index[bits], _ipv4Index[bits + 1]);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = ranges[middle].Start <= address ? (middle, high) : (low, middle - 1);
        }

        return ranges[low].Value;
    }

    private uint FindIPv6(UInt128 address)
    {
        var ranges = IPv6;
        var bits = (int)(address >> (128 - IndexBits));
        var (low, high) = (_ipv6Index[bits], _ipv6Index[bits + 1]);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            (low, high) = ranges[middle].Start <= address ? (middle, high) : (low, middle - 1);
        }

        return ranges[low].Value;
    }

    // RFC 1918, RFC 4193, and the unspecified, loopback and link-local addresses. Some files give them a country.
    private static bool IsPrivate(ReadOnlySpan<byte> address) => address.Length == 4
        ? address is [0 or 10 or 127, ..] or [172, >= 16 and < 32, ..] or [192, 168, ..] or [169, 254, ..]
        : address is [0xfc or 0xfd, ..] or [0xfe, >= 0x80 and < 0xc0, ..] || !address[..^1].ContainsAnyExcept((byte)0);
}
