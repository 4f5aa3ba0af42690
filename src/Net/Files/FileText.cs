using System.Text;

namespace HaActors.Net.Files;

/// <summary>Decodes a text file: as UTF-8, or as its byte-order mark says. All lines of the result end with a line feed alone.</summary>
public static class FileText
{
    /// <summary>The Unicode replacement character, which stands for invalid bytes. They are harmless in a comment.</summary>
    public const char Unreadable = '\uFFFD';

    /// <summary>The error for a value or entry that contains <see cref="Unreadable"/>.</summary>
    public const string InvalidEncoding = "contains invalid UTF-8: save the file as UTF-8";

    public static string Decode(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes), Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
        return Normalize(reader.ReadToEnd());
    }

    /// <summary>The number of the line that contains a position, from 1.</summary>
    public static int LineAt(string text, int index) => 1 + text.AsSpan(0, index).Count('\n');

    /// <summary>Unifies line ends, and removes byte-order marks (joined files have several) and the end-of-file mark of DOS.</summary>
    public static string Normalize(string text) =>
        text.Replace("\r\n", "\n").Replace('\r', '\n').Replace("\n\uFEFF", "\n").TrimStart('\uFEFF').TrimEnd('\x1a');
}
