using System.Text;

namespace HaActors.Proxy.Login;

/// <summary>Splits the lines of IMAP and POP3. Like Dovecot, it accepts a line that ends with LF alone.</summary>
internal static class Lines
{
    /// <summary>Returns the offset after the line that begins at an offset, or -1 if that line is incomplete.</summary>
    public static int FindEnd(ReadOnlySpan<byte> input, int start)
    {
        var length = start < input.Length ? input[start..].IndexOf((byte)'\n') : -1;
        return length < 0 ? -1 : start + length + 1;
    }

    /// <summary>Removes the line ending of a complete line.</summary>
    public static Span<byte> TrimEnd(Span<byte> line) => line.EndsWith("\r\n"u8) ? line[..^2] : line[..^1];

    /// <summary>Removes the text up to the first space, and that space. Returns that text.</summary>
    public static Span<byte> TakeWord(scoped ref Span<byte> text)
    {
        var end = text.IndexOf((byte)' ');
        var word = end < 0 ? text : text[..end];
        text = end < 0 ? default : text[(end + 1)..];
        return word;
    }

    public static bool Is(this Span<byte> word, ReadOnlySpan<byte> keyword) => Ascii.EqualsIgnoreCase(word, keyword);
}
