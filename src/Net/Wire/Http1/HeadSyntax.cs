using System.Buffers;

namespace HaActors.Net.Wire.Http1;

/// <summary>The character classes of HTTP/1 heads. Searches for invalid characters examine 16 or 32 bytes at a time.</summary>
internal static class HeadSyntax
{
    /// <summary><c>tchar</c>, RFC 9110 section 5.6.2: names of fields and methods.</summary>
    public static readonly SearchValues<byte> Token =
        SearchValues.Create("!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"u8);

    /// <summary>
    /// The characters allowed in a request target: visible ASCII except <c>#</c>, as a fragment is never sent. RFC 3986 forbids a few more,
    /// but browsers send them and servers interpret them consistently.
    /// </summary>
    public static readonly SearchValues<byte> Target =
        SearchValues.Create([.. Enumerable.Range(0x21, 0x7E - 0x20).Select(c => (byte)c).Where(c => c != (byte)'#')]);

    /// <summary><see cref="Target"/> and the bytes outside ASCII, which curl sends as they were typed.</summary>
    public static readonly SearchValues<byte> LenientTarget =
        SearchValues.Create([.. Enumerable.Range(0x21, 0xFF - 0x20).Select(c => (byte)c).Where(c => c is not ((byte)'#' or 0x7F))]);

    /// <summary>The characters forbidden in a field value: control characters except tab (RFC 9110 section 5.5).</summary>
    public static readonly SearchValues<byte> Controls =
        SearchValues.Create([.. Enumerable.Range(0, 0x20).Select(c => (byte)c).Where(c => c != (byte)'\t'), 0x7F]);

    /// <summary>A host and port, RFC 3986 section 3.2.2: unreserved, percent-encoded, sub-delims, and <c>[:]</c>.</summary>
    public static readonly SearchValues<byte> Host =
        SearchValues.Create("-._~%!$&'()*+,;=:[]0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"u8);

    /// <summary>Optional white space, RFC 9110 section 5.6.3.</summary>
    public static bool IsWhiteSpace(byte character) => character is (byte)' ' or (byte)'\t';

    public static ReadOnlySpan<byte> Trim(ReadOnlySpan<byte> text) => text.Trim(" \t"u8);

    /// <summary>Takes the next element off a comma-separated list, trimmed; elements may be empty (RFC 9110 section 5.6.1).</summary>
    public static bool TryReadElement(ref ReadOnlySpan<byte> list, out ReadOnlySpan<byte> element)
    {
        element = default;
        if (list.IsEmpty)
            return false;
        var comma = list.IndexOf((byte)',');
        element = Trim(comma < 0 ? list : list[..comma]);
        list = comma < 0 ? default : list[(comma + 1)..];
        return true;
    }

    /// <summary>True if all elements of a list are equal.</summary>
    /// <param name="length">The length of the first element.</param>
    public static bool AllElementsEqual(ReadOnlySpan<byte> list, out int length)
    {
        TryReadElement(ref list, out var first);
        length = first.Length;
        while (TryReadElement(ref list, out var element))
        {
            if (!element.SequenceEqual(first))
                return false;
        }

        return true;
    }

    /// <summary>Parses a number that consists only of digits. Also returns false if it is too large.</summary>
    public static bool TryParseDigits(ReadOnlySpan<byte> text, out long number)
    {
        number = 0;
        if (text.IsEmpty || text.Length > 18)
            return false;
        foreach (var digit in text)
        {
            if (digit is < (byte)'0' or > (byte)'9')
                return false;
            number = (number * 10) + (digit - '0');
        }

        return true;
    }
}
