namespace HaActors.Net.Wire.Hpack;

/// <summary>
/// Encodes header fields (RFC 7541) using only the static table. It keeps no connection state, so any block can be dropped or sent again.
/// </summary>
public static class HpackEncoder
{
    /// <summary>
    /// Cookies shorter than this many bytes are marked as never indexed. Otherwise an attacker could guess them character by character from
    /// block lengths (section 7.1.3).
    /// </summary>
    private const int MinSafeCookieLength = 20;

    /// <summary>
    /// Writes a dynamic table size update to 0 (section 6.3). After the peer has reduced SETTINGS_HEADER_TABLE_SIZE, the next block must
    /// begin with an update, even if the table is never used (section 4.2).
    /// </summary>
    /// <returns>The number of bytes written.</returns>
    public static int WriteEmptyTableSize(Span<byte> target)
    {
        target[0] = 0x20;
        return 1;
    }

    /// <summary>Writes one field.</summary>
    /// <param name="name">In lower case, as HTTP/2 requires.</param>
    /// <param name="written">The number of bytes written; 0 if the target is too small.</param>
    public static bool TryWrite(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, Span<byte> target, out int written)
    {
        written = 0;
        var number = HpackStaticTable.Find(name, value, out var hasValue);
        if (hasValue)
            return TryWriteInteger(0x80, 7, number, target, ref written);

        // Mark secrets as never indexed, so that intermediaries do not index them either.
        var isSecret = number is HpackStaticTable.Authorization or HpackStaticTable.ProxyAuthorization
            || number == HpackStaticTable.Cookie && value.Length < MinSafeCookieLength;
        if (TryWriteInteger(isSecret ? 0x10 : 0, 4, number, target, ref written)
            && (number > 0 || TryWriteString(name, target, ref written))
            && TryWriteString(value, target, ref written))
        {
            return true;
        }

        written = 0;
        return false;
    }

    /// <param name="bits">The prefix length in bits. The other bits of the first byte come from <paramref name="kind"/>.</param>
    private static bool TryWriteInteger(int kind, int bits, int number, Span<byte> target, ref int written)
    {
        if (written == target.Length)
            return false;
        var max = (1 << bits) - 1;
        target[written++] = (byte)(kind | Math.Min(number, max));
        if (number < max)
            return true;
        for (number -= max; written < target.Length; number >>= 7)
        {
            target[written++] = (byte)(number < 0x80 ? number : number | 0x80);
            if (number < 0x80)
                return true;
        }

        return false;
    }

    private static bool TryWriteString(ReadOnlySpan<byte> text, Span<byte> target, ref int written)
    {
        var coded = HuffmanCode.GetEncodedLength(text);
        var isHuffman = coded < text.Length;
        var length = isHuffman ? coded : text.Length;
        if (!TryWriteInteger(isHuffman ? 0x80 : 0, 7, length, target, ref written) || length > target.Length - written)
            return false;
        if (isHuffman)
            HuffmanCode.Encode(text, target.Slice(written, length));
        else
            text.CopyTo(target[written..]);
        written += length;
        return true;
    }
}
