using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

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

    private static readonly ConditionalWeakTable<IPNetwork[], AddressRanges> Compiled = [];

    // The first address of each range. IPv4 and IPv6 ranges are sorted together, with IPv4 stored as IPv4-mapped addresses (RFC 4291
    // section 2.5.5.2).
    private readonly UInt128[] _first;
    private readonly UInt128[] _last;

    // The number of ranges that start before each IPv4 /16. Empty for short lists.
    private readonly int[] _prefixIndex = [];

    public AddressRanges(IEnumerable<IPNetwork> networks)
        : this(ToRanges(networks as IPNetwork[] ?? [.. networks]))
    {
    }

    /// <param name="ranges">The first and last address of each. The arrays are changed and kept.</param>
    public AddressRanges((UInt128[] First, UInt128[] Last) ranges)
    {
        (_first, _last) = ranges;
        Array.Sort(_first, _last);
        var count = 0;
        foreach (var (first, last) in _first.Zip(_last))
        {
            if (count > 0 && first <= _last[count - 1])
            {
                _last[count - 1] = UInt128.Max(last, _last[count - 1]);
                continue;
            }

            _first[count] = first;
            _last[count++] = last;
        }

        Array.Resize(ref _first, count);
        Array.Resize(ref _last, count);
        if (count < MinIndexedCount)
            return;
        _prefixIndex = new int[(1 << Bits16) + 1];
        for (var (i, at) = (0, 0); i < _prefixIndex.Length; i++)
        {
            while (at < _first.Length && _first[at] < ((UInt128)0xFFFF << Bits4) + ((UInt128)i << Bits16))
                at++;
            _prefixIndex[i] = at;
        }
    }

    /// <summary>Compiles a list once, however many rules and loops use it.</summary>
    public static AddressRanges Of(ImmutableArray<IPNetwork> networks) =>
        Compiled.GetValue(ImmutableCollectionsMarshal.AsArray(networks)!, static list => new AddressRanges(list));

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

    /// <summary>True if it has any address of a range.</summary>
    public bool Overlaps(UInt128 first, UInt128 last) => FindLastStartingBy(last) is >= 0 and var at && _last[at] >= first;

    /// <summary>True if a range lies within one of its networks.</summary>
    public bool Covers(UInt128 first, UInt128 last) => FindLastStartingBy(first) is >= 0 and var at && _last[at] >= last;

    private int FindLastStartingBy(UInt128 number) => _first.AsSpan().BinarySearch(number) is var at && at >= 0 ? at : ~at - 1;

    private static (UInt128[] First, UInt128[] Last) ToRanges(IPNetwork[] list) =>
        (Array.ConvertAll(list, network => Range(network).First), Array.ConvertAll(list, network => Range(network).Last));

    private static (UInt128 First, UInt128 Last) Range(IPNetwork network)
    {
        Span<byte> address = stackalloc byte[16];
        network.BaseAddress.TryWriteBytes(address, out var length);
        address = address[..length];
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
