using System.Buffers.Binary;
using System.Numerics;

namespace HaActors.Proxy.Matching;

/// <summary>
/// Finds the keys that occur anywhere in a text. A bitmap of the keys' first four bytes rules out most positions, and an
/// <see cref="AffixTable"/> decides the others. Immutable, and a search allocates nothing.
/// </summary>
internal sealed class SubstringTable
{
    // Fewer than one position in a hundred passes the bitmap by chance.
    private const int BitsPerKey = 128, MaxBits = 1 << 24;
    private const uint CaseBits = 0x20202020;
    private const uint GoldenRatio = 0x9e3779b1;

    private readonly ulong[] _bitmap;
    private readonly int _shift;
    private readonly uint[] _masks;     // one for each length, up to four bytes, that a key has

    public SubstringTable(byte[][] keys, bool ignoreCase)
    {
        Keys = new AffixTable(keys, ignoreCase);
        var bits = BitOperations.RoundUpToPowerOf2((uint)Math.Clamp((long)keys.Length * BitsPerKey, BitsPerKey, MaxBits));
        _bitmap = new ulong[bits / 64];
        _shift = 32 - BitOperations.Log2(bits);
        _masks = [.. keys.Select(MaskOf).Distinct()];
        foreach (var key in keys)
        {
            var bit = Hash(ReadStart(key), MaskOf(key));
            _bitmap[bit >> 6] |= 1UL << bit;
        }
    }

    public AffixTable Keys { get; }

    public bool OccursIn(ReadOnlySpan<byte> text)
    {
        var position = 0;
        return FindNext(text, ref position) != AffixTable.None;
    }

    /// <summary>Returns the longest key at the next position that has one, or <see cref="AffixTable.None"/>.</summary>
    /// <param name="position">Start with 0.</param>
    public int FindNext(ReadOnlySpan<byte> text, ref int position)
    {
        for (var at = position; at <= text.Length; at++)
        {
            var key = MayBeKey(ReadStart(text[at..])) ? Keys.FindLongest(text[at..]) : AffixTable.None;
            if (key == AffixTable.None)
                continue;
            position = at + 1;
            return key;
        }

        return AffixTable.None;
    }

    private static uint MaskOf(byte[] key) => key.Length >= sizeof(uint) ? uint.MaxValue : (1u << (8 * key.Length)) - 1;

    private static uint ReadStart(ReadOnlySpan<byte> text)
    {
        if (BinaryPrimitives.TryReadUInt32LittleEndian(text, out var start))
            return start;
        for (var i = 0; i < text.Length; i++)
            start |= (uint)text[i] << (8 * i);
        return start;
    }

    private int Hash(uint start, uint mask) => (int)((((start | CaseBits) & mask) * GoldenRatio) >> _shift);

    private bool MayBeKey(uint start)
    {
        foreach (var mask in _masks)
        {
            var bit = Hash(start, mask);
            if ((_bitmap[bit >> 6] & (1UL << bit)) != 0)
                return true;
        }

        return false;
    }
}
