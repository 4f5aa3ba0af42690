namespace HaActors.Net.Wire.Hpack;

/// <summary>
/// Writes the fields of header blocks (RFC 7541) with what both sides know from the start, so it keeps nothing for a connection and any block
/// can be left out or sent again.
/// </summary>
public static class HpackEncoder
{
    /// <summary>A shorter cookie could be guessed letter by letter from the length of blocks (section 7.1.3), bytes.</summary>
    private const int SafeCookie = 20;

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
    /// <param name="name">In lower case, as HTTP/2 has it.</param>
    /// <param name="written">Bytes of the target that the field takes; 0 if it has no room for it.</param>
    public static bool TryWrite(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, Span<byte> target, out int written)
    {
        written = 0;
        var number = StaticFields.Find(name, value, out var hasValue);
        if (hasValue)
            return TryNumber(0x80, 7, number, target, ref written);

        // No proxy on the way may put a secret into a table either.
        var isSecret = number is StaticFields.Authorization or StaticFields.ProxyAuthorization || number == StaticFields.Cookie && value.Length < SafeCookie;
        if (TryNumber(isSecret ? 0x10 : 0, 4, number, target, ref written) && (number > 0 || TryText(name, target, ref written)) && TryText(value, target, ref written))
            return true;
        written = 0;
        return false;
    }

    /// <param name="bits">How many of the first byte belong to the number; the others are those of <paramref name="kind"/>.</param>
    private static bool TryNumber(int kind, int bits, int number, Span<byte> target, ref int written)
    {
        if (written == target.Length)
            return false;
        var most = (1 << bits) - 1;
        target[written++] = (byte)(kind | Math.Min(number, most));
        if (number < most)
            return true;
        for (number -= most; written < target.Length; number >>= 7)
        {
            target[written++] = (byte)(number < 0x80 ? number : number | 0x80);
            if (number < 0x80)
                return true;
        }

        return false;
    }

    private static bool TryText(ReadOnlySpan<byte> text, Span<byte> target, ref int written)
    {
        var coded = HuffmanCode.Measure(text);
        var isCoded = coded < text.Length;
        var length = isCoded ? coded : text.Length;
        if (!TryNumber(isCoded ? 0x80 : 0, 7, length, target, ref written) || length > target.Length - written)
            return false;
        if (isCoded)
            HuffmanCode.Write(text, target.Slice(written, length));
        else
            text.CopyTo(target[written..]);
        written += length;
        return true;
    }
}
