using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace HaActors.Net.Files;

/// <summary>
/// Decodes a text file. Supports UTF-8 with or without a byte-order mark (BOM), UTF-16 and UTF-32 with a BOM, and UTF-16 without a BOM if
/// the pattern of zero bytes identifies it. Any other byte is decoded as one character, as in the legacy encodings of Windows and Linux.
/// All lines of the result end with a line feed alone.
/// </summary>
public static class FileText
{
    /// <summary>The Unicode replacement character.</summary>
    public const char Unreadable = '\uFFFD';

    // Windows-1252 is Latin-1 with quotes, dashes and similar characters in place of control characters.
    private static readonly Encoding Windows1252 = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    public static string Decode(ReadOnlySpan<byte> bytes) =>
        Normalize(TryDecodeWide(bytes) ?? (Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : DecodeMixed(bytes)));

    /// <summary>Like <see cref="Decode"/>, but bytes that are not valid UTF-8 become <see cref="Unreadable"/>.</summary>
    public static string DecodeUnicode(ReadOnlySpan<byte> bytes) => Normalize(TryDecodeWide(bytes) ?? Encoding.UTF8.GetString(bytes));

    /// <summary>Encodes a text with one byte per character. Returns null if Latin-1 and Windows-1252 lack one of them.</summary>
    public static byte[]? TryEncodeLegacy(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange('\0', '\xff'))
            return Encoding.Latin1.GetBytes(text);
        var bytes = Windows1252.GetBytes(text);
        return Windows1252.GetString(bytes) == text ? bytes : null;
    }

    /// <summary>The number of the line that contains a position, from 1.</summary>
    public static int LineAt(string text, int index) => 1 + text.AsSpan(0, index).Count('\n');

    /// <summary>Unifies line ends, and removes byte-order marks (joined files have several) and the end-of-file mark of DOS.</summary>
    public static string Normalize(string text) =>
        text.Replace("\r\n", "\n").Replace('\r', '\n').Replace("\n\uFEFF", "\n").TrimStart('\uFEFF').TrimEnd('\x1a');

    private static string? TryDecodeWide(ReadOnlySpan<byte> bytes)
    {
        foreach (var encoding in new[] { Encoding.UTF32, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            if (bytes.StartsWith(encoding.Preamble))
                return encoding.GetString(bytes);
        }

        return DetectUtf16(bytes)?.GetString(bytes);
    }

    /// <summary>
    /// Decodes valid UTF-8 sequences as UTF-8 and all other bytes as single characters, because two editors may have saved parts of the
    /// file in different encodings.
    /// </summary>
    private static string DecodeMixed(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done)
                text.Append(rune.ToString());
            else
                text.Append(Windows1252.GetString(bytes[..length]));
            bytes = bytes[length..];
        }

        return text.ToString();
    }

    /// <summary>Configuration text is mostly ASCII, so every second byte is zero in UTF-16.</summary>
    private static Encoding? DetectUtf16(ReadOnlySpan<byte> bytes)
    {
        var sample = bytes[..Math.Min(bytes.Length, 1024)];
        int even = 0, odd = 0;
        for (var i = 0; i < sample.Length; i++)
        {
            if (sample[i] == 0 && i % 2 == 0)
                even++;
            else if (sample[i] == 0)
                odd++;
        }

        return odd > sample.Length / 4 && even == 0
            ? Encoding.Unicode
            : even > sample.Length / 4 && odd == 0 ? Encoding.BigEndianUnicode : null;
    }
}
