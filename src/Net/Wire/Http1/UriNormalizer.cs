using System.Buffers;
using System.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>
/// Reduces the spellings of a path or host that servers treat as equal to a single one (RFC 3986 section 6.2.2). The result is never
/// longer than the input, and a normalized path is still a valid request target. No method allocates.
/// </summary>
internal static class UriNormalizer
{
    private static readonly SearchValues<byte> Unreserved =
        SearchValues.Create("-._~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"u8);

    // The characters that may appear unescaped in a path. "%" and "?" are excluded, because decoding them would change the meaning of the
    // characters after them.
    private static readonly SearchValues<byte> LiteralInPath =
        SearchValues.Create(
            [.. Enumerable.Range('!', '~' - ' ').Where(code => code is not ('%' or '?' or '#')).Select(code => (byte)code)]);

    /// <summary>False if the path and query are certainly normalized already, as those of most requests are.</summary>
    public static bool MayNeedNormalizing(ReadOnlySpan<byte> path, ReadOnlySpan<byte> query) =>
        path.ContainsAny((byte)'%', (byte)'\\') || path.IndexOf("//"u8) >= 0 || path.IndexOf("/."u8) >= 0 || query.Contains((byte)'%');

    /// <summary>Decodes escapes, merges slashes and removes dot segments. A backslash counts as a slash, as in IIS and Node.js.</summary>
    /// <param name="hasDotSegments">Whether a <c>.</c> or <c>..</c> segment was removed.</param>
    /// <returns>The length of the result.</returns>
    public static int NormalizePath(ReadOnlySpan<byte> path, Span<byte> destination, out bool hasDotSegments)
    {
        var decoded = destination[..DecodePath(path, destination)];
        decoded.Replace((byte)'\\', (byte)'/');
        hasDotSegments = false;
        if (decoded is not [(byte)'/', ..])
            return decoded.Length;

        // Normalize in place. The result so far is decoded[..length], which ends with a slash until the last segment is copied.
        var length = 1;
        for (var start = 1; start < decoded.Length;)
        {
            var slash = decoded[start..].IndexOf((byte)'/');
            var segment = slash < 0 ? decoded[start..] : decoded.Slice(start, slash + 1);
            start += segment.Length;
            var dots = CountDots(segment);
            hasDotSegments |= dots > 0;
            if (dots == 2 && length > 1)
            {
                length = decoded[..(length - 1)].LastIndexOf((byte)'/') + 1;
            }
            else if (dots == 0 && slash != 0)
            {
                segment.CopyTo(decoded[length..]);
                length += segment.Length;
            }
        }

        return length;
    }

    /// <summary>
    /// Only decodes escapes, which is the first step of <see cref="NormalizePath"/>. Used for values that are only part of a path.
    /// </summary>
    public static int DecodePath(ReadOnlySpan<byte> path, Span<byte> destination) => Decode(path, destination, LiteralInPath);

    /// <summary>Normalizes a query. Only unreserved characters are decoded, because the others may separate parameters.</summary>
    public static int NormalizeQuery(ReadOnlySpan<byte> query, Span<byte> destination) => Decode(query, destination, Unreserved);

    /// <summary>Writes the name in lower case without trailing dots, followed by the port without leading zeros.</summary>
    /// <param name="nameLength">The length of the result without the port.</param>
    /// <returns>The length of the result.</returns>
    public static int NormalizeHost(ReadOnlySpan<byte> host, Span<byte> destination, out int nameLength)
    {
        var colon = host.LastIndexOf((byte)':');
        var hasPort = colon >= 0 && !host[(colon + 1)..].ContainsAnyExceptInRange((byte)'0', (byte)'9');
        var name = destination[..Decode(hasPort ? host[..colon] : host, destination, Unreserved)];
        Ascii.ToLowerInPlace(name, out _);
        nameLength = name.TrimEnd((byte)'.').Length;
        var port = hasPort ? host[(colon + 1)..].TrimStart((byte)'0') : default;
        if (port.IsEmpty)
            return nameLength;
        destination[nameLength] = (byte)':';
        port.CopyTo(destination[(nameLength + 1)..]);
        return nameLength + 1 + port.Length;
    }

    /// <summary>Copies a text, and changes only the case of its escapes.</summary>
    public static Span<byte> WithEscapeCase(ReadOnlySpan<byte> text, Span<byte> buffer, bool isUpper)
    {
        for (var i = 0; i < text.Length; i++)
        {
            var isInEscape = text[..i] is [.., (byte)'%'] or [.., (byte)'%', _];
            var lower = text[i] | 0x20;
            if (isInEscape && lower is >= 'a' and <= 'f')
                buffer[i] = (byte)(isUpper ? lower & ~0x20 : lower);
            else
                buffer[i] = text[i];
        }

        return buffer[..text.Length];
    }

    /// <summary>1 or 2 for a dot segment, otherwise 0. Servlet containers ignore parameters, so <c>..;x</c> is a dot segment too.</summary>
    private static int CountDots(ReadOnlySpan<byte> segment)
    {
        var end = segment.IndexOfAny((byte)'/', (byte)';');
        var name = end < 0 ? segment : segment[..end];
        return name.Length <= 2 && !name.ContainsAnyExcept((byte)'.') ? name.Length : 0;
    }

    /// <summary>Decodes the escapes of some characters, and writes all other escapes in upper case.</summary>
    private static int Decode(ReadOnlySpan<byte> text, Span<byte> destination, SearchValues<byte> decodable)
    {
        var length = 0;
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i..] is not [(byte)'%', var high, var low, ..] || !char.IsAsciiHexDigit((char)high)
                || !char.IsAsciiHexDigit((char)low))
            {
                destination[length++] = text[i];
                continue;
            }

            i += 2;
            var value = (byte)((HexValue(high) << 4) | HexValue(low));
            // After a stray percent sign a decoded digit would form a new escape: "%%36%31" must not become "%61".
            var formsEscape = char.IsAsciiHexDigit((char)value) && EndsInsideEscape(destination[..length]);
            if (decodable.Contains(value) && !formsEscape)
            {
                destination[length++] = value;
                continue;
            }

            destination[length++] = (byte)'%';
            destination[length++] = "0123456789ABCDEF"u8[value >> 4];
            destination[length++] = "0123456789ABCDEF"u8[value & 15];
        }

        return length;
    }

    private static bool EndsInsideEscape(ReadOnlySpan<byte> text) =>
        text is [.., (byte)'%'] || (text is [.., (byte)'%', var digit] && char.IsAsciiHexDigit((char)digit));

    private static int HexValue(byte digit) => digit <= '9' ? digit - '0' : (digit | 0x20) - 'a' + 10;
}
