using System.Buffers.Binary;
using System.Net;

namespace HaActors.Net.Traffic.Limits;

/// <summary>
/// A set of IP networks that scales to hundreds of thousands. Lookups use binary search. In long lists, an IPv4 lookup searches only the
/// address's /16.
/// </summary>
internal sealed class AddressRanges
{
    private const int MinIndexedCount = 1024;
    private const int Bits4 = 32;
    private const int Bits16 = 16;

    // The first address of each range. IPv4 and IPv6 ranges are sorted together, with IPv4 stored as IPv4-mapped addresses (RFC 4291
    // section 2.5.5.2).
    private readonly UInt128[] _first;
    private readonly UInt128[] _last;

    // The number of ranges that start before each IPv4 /16. Empty for short lists.
    private readonly int[] _prefixIndex = [];

    public AddressRanges(IEnumerable<IPNetwork> networks)
    {
        var merged = new List<(UInt128 First, UInt128 Last)>();
        foreach (var range in networks.Select(Range).OrderBy(range => range.First))
        {
            if (merged.Count > 0 && range.First <= merged[^1].Last)
                merged[^1] = (merged[^1].First, UInt128.Max(range.Last, merged[^1].Last));
            else
                merged.Add(range);
        }

        (_first, _last) = ([.. merged.Select(range => range.First)], [.. merged.Select(range => range.Last)]);
        if (merged.Count < MinIndexedCount)
            return;
        _prefixIndex = new int[(1 << Bits16) + 1];
        for (var (i, at) = (0, 0); i < _prefixIndex.Length; i++)
        {
            while (at < _first.Length && _first[at] < ((UInt128)0xFFFF << Bits4) + ((UInt128)i << Bits16))
                at++;
            _prefixIndex[i] = at;
        }
    }

    /// <param name="address">4 or 16 bytes.</param>
    public bool Contains(ReadOnlySpan<byte> address)
    {
        if (_first.Length == 0)
            return false;
        var number = ToUInt128(address);
        var (from, to) = (0, _first.Length);
        if (address.Length == 4 && _prefixIndex.Length > 0)
        {
            var part = BinaryPrimitives.ReadUInt16BigEndian(address);
            (from, to) = (_prefixIndex[part], _prefixIndex[part + 1]);
        }

        var at = _first.AsSpan(from, to - from).BinarySearch(number);
        // Without an exact match, check the range that starts before the address.
        return at >= 0 || (~at + from > 0 && number <= _last[~at + from - 1]);
    }

    private static (UInt128 First, UInt128 Last) Range(IPNetwork network)
    {
        var address = network.BaseAddress.GetAddressBytes();
        var hostBits = (address.Length * 8) - network.PrefixLength;
        var first = ToUInt128(address);
        return (first, hostBits == 128 ? UInt128.MaxValue : first + ((UInt128.One << hostBits) - 1));
    }

    /// <summary>Converts an address of 4 or 16 bytes to a 128-bit number. An IPv4 address is converted in its IPv4-mapped form.</summary>
    internal static UInt128 ToUInt128(ReadOnlySpan<byte> address) =>
        address.Length == 4
            ? ((UInt128)0xFFFF << 32) + BinaryPrimitives.ReadUInt32BigEndian(address)
            : BinaryPrimitives.ReadUInt128BigEndian(address);
}
