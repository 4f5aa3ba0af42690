using System.Buffers.Binary;

namespace HaActors.Net.Wire.Hpack;

/// <summary>
/// The Huffman code of RFC 7541 appendix B. It is canonical (ordered by length, then by symbol), so the code lengths define it completely.
/// Most text has codes of 5 to 8 bits, which one table lookup decodes.
/// </summary>
internal static class HuffmanCode
{
    private const int EndOfString = 256;
    private const int MaxCodeLength = 30;
    private const int LookupBits = 10;

    /// <summary>The code length of each symbol in bits. The last symbol is EOS, which is never sent.</summary>
    private static readonly byte[] Lengths =
    [
        13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 28,
        6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
        13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6,
        15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28,
        20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24,
        22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23,
        26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27,
        20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26,
        30,
    ];

    /// <summary>All symbols in the order of their codes.</summary>
    private static readonly ushort[] Symbols =
        [.. Enumerable.Range(0, Lengths.Length).OrderBy(symbol => Lengths[symbol]).Select(symbol => (ushort)symbol)];

    private static readonly uint[] Codes = new uint[Lengths.Length];

    /// <summary>Indexed by code length: the first 32-bit value beyond the codes of that length.</summary>
    private static readonly ulong[] Ends = new ulong[MaxCodeLength + 1];

    /// <summary>Indexed by code length: the offset from a code to its index in symbol order.</summary>
    private static readonly int[] Offsets = new int[MaxCodeLength + 1];

    /// <summary>Indexed by the next input bits: the symbol and its code length, or 0 if the code is longer than the index.</summary>
    private static readonly ushort[] Lookup = new ushort[1 << LookupBits];

    static HuffmanCode()
    {
        var (code, index) = (0u, 0);
        for (var length = 1; length <= MaxCodeLength; length++)
        {
            code <<= 1;
            Offsets[length] = index - (int)code;
            for (; index < Symbols.Length && Lengths[Symbols[index]] == length; index++, code++)
            {
                Codes[Symbols[index]] = code;
                if (length <= LookupBits)
                {
                    Lookup.AsSpan((int)code << (LookupBits - length), 1 << (LookupBits - length))
                        .Fill((ushort)(Symbols[index] << 8 | length));
                }
            }

            Ends[length] = (ulong)code << (32 - length);
        }
    }

    /// <summary>The maximum decoded length in bytes, given that the shortest code has 5 bits.</summary>
    public static int MaxDecodedLength(int coded) => (int)(coded * 8L / 5);

    /// <summary>The encoded length of a string in bytes.</summary>
    public static int GetEncodedLength(ReadOnlySpan<byte> text)
    {
        var bits = 0L;
        foreach (var symbol in text)
            bits += Lengths[symbol];
        return (int)((bits + 7) / 8);
    }

    /// <summary>Encodes a string. The target must have the length returned by <see cref="GetEncodedLength"/>.</summary>
    public static void Encode(ReadOnlySpan<byte> text, Span<byte> target)
    {
        var (bits, count, written) = (0ul, 0, 0);
        foreach (var symbol in text)
        {
            bits = bits << Lengths[symbol] | Codes[symbol];
            count += Lengths[symbol];
            if (count < 32)
                continue;
            count -= 32;
            BinaryPrimitives.WriteUInt32BigEndian(target[written..], (uint)(bits >> count));
            written += 4;
        }

        // Pad the last byte with the prefix of EOS, which is all ones.
        for (; count > 0; count -= 8)
            target[written++] = (byte)(count >= 8 ? bits >> (count - 8) : bits << (8 - count) | 0xffu >> count);
    }

    /// <summary>Decodes a string into a target of at least <see cref="MaxDecodedLength"/> bytes.</summary>
    /// <returns>
    /// The decoded length, or -1 if the input contains EOS, or its padding is longer than 7 bits or not all ones (section 5.2).
    /// </returns>
    public static int Decode(ReadOnlySpan<byte> coded, Span<byte> target)
    {
        // Pending bits are left-aligned and followed by zeros.
        var (bits, count, written) = (0ul, 0, 0);
        while (true)
        {
            if (count < 32 && coded.Length >= 4)
            {
                bits |= (ulong)BinaryPrimitives.ReadUInt32BigEndian(coded) << (32 - count);
                count += 32;
                coded = coded[4..];
            }

            for (; count <= 56 && coded.Length is > 0 and < 4; count += 8, coded = coded[1..])
                bits |= (ulong)coded[0] << (56 - count);

            int symbol = Lookup[bits >> (64 - LookupBits)];
            var length = symbol & 0xff;
            symbol >>= 8;
            if (length == 0)
                symbol = DecodeLongCode((uint)(bits >> 32), out length);
            if (length > count)
                return count < 8 && bits == ~(ulong.MaxValue >> count) ? written : -1;
            if (symbol == EndOfString)
                return -1;
            target[written++] = (byte)symbol;
            bits <<= length;
            count -= length;
        }
    }

    private static int DecodeLongCode(uint bits, out int length)
    {
        length = LookupBits + 1;
        while (bits >= Ends[length])
            length++;
        return Symbols[(int)(bits >> (32 - length)) + Offsets[length]];
    }
}
