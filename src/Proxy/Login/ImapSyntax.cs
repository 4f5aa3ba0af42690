using System.Buffers;
using System.Text;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Login;

/// <summary>Reads and writes the tags and strings of IMAP (RFC 9051 section 4).</summary>
internal static class ImapSyntax
{
    private static readonly SearchValues<byte> TagCharacters = SearchValues.Create(
        [.. Enumerable.Range('!', '~' - '!' + 1).Where(each => !"(){%*\"\\+".Contains((char)each)).Select(each => (byte)each)]);

    public static bool IsTag(ReadOnlySpan<byte> word) => !word.IsEmpty && !word.ContainsAnyExcept(TagCharacters);

    /// <summary>Reads the <c>{N}</c> or <c>{N+}</c> with which a line announces a literal.</summary>
    /// <param name="length">Stops growing once it is above <see cref="LoginLimits.MaxInputLength"/>.</param>
    /// <param name="awaitsContinuation">True if the client sends the literal only after the server's "+".</param>
    public static bool EndsWithLiteral(ReadOnlySpan<byte> line, out int length, out bool awaitsContinuation)
    {
        length = 0;
        awaitsContinuation = !line.EndsWith("+}"u8);
        var open = line.LastIndexOf((byte)'{');
        if (open < 0 || line[^1] != '}')
            return false;
        var digits = line[(open + 1)..^(awaitsContinuation ? 1 : 2)];
        if (digits.IsEmpty || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
            return false;
        foreach (var digit in digits)
            length = Math.Min((length * 10) + digit - '0', LoginLimits.MaxInputLength + 1);
        return true;
    }

    /// <summary>Removes an atom, a quoted string or a literal, and the space after it. A quoted string is decoded in place.</summary>
    public static bool TryTakeString(scoped ref Span<byte> text, out Span<byte> value)
    {
        value = default;
        if (text.IsEmpty)
            return false;
        if (text[0] is not ((byte)'"' or (byte)'{'))
        {
            value = Lines.TakeWord(ref text);
            return !value.IsEmpty;
        }

        var end = text[0] == '"' ? ReadQuoted(text, out value) : ReadLiteral(text, out value);
        if (end < 0 || (end < text.Length && text[end] != ' '))
            return false;
        text = text[Math.Min(end + 1, text.Length)..];
        return true;
    }

    /// <summary>Writes a quoted string. For other text than ASCII, it only announces a literal and returns false.</summary>
    public static bool TryWriteQuoted(ReadOnlySpan<byte> value, ref HeadWriter output)
    {
        if (!Ascii.IsValid(value))
        {
            output.Add((byte)'{');
            output.Add((long)value.Length);
            output.Add("}\r\n"u8);
            return false;
        }

        output.Add((byte)'"');
        foreach (var each in value)
        {
            if (each is (byte)'"' or (byte)'\\')
                output.Add((byte)'\\');
            output.Add(each);
        }

        output.Add((byte)'"');
        return true;
    }

    /// <returns>The offset after the string, or -1.</returns>
    private static int ReadQuoted(Span<byte> text, out Span<byte> value)
    {
        value = default;
        var length = 0;
        for (var i = 1; i < text.Length; i++)
        {
            if (text[i] == '"')
            {
                value = text[..length];
                return i + 1;
            }

            if (text[i] == '\\' && i + 1 < text.Length)
                i++;
            text[length++] = text[i];
        }

        return -1;
    }

    /// <returns>The offset after the literal, or -1.</returns>
    private static int ReadLiteral(Span<byte> text, out Span<byte> value)
    {
        value = default;
        var start = Lines.FindEnd(text, 0);
        if (start < 0 || text[1..start].Contains((byte)'{'))
            return -1;
        if (!EndsWithLiteral(Lines.TrimEnd(text[..start]), out var length, out _) || start + length > text.Length)
            return -1;
        value = text.Slice(start, length);
        return start + length;
    }
}
