using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace HaActors.Config.Syntax;

/// <summary>
/// Decodes a text file. Supports UTF-8 with or without a byte-order mark (BOM), UTF-16 and UTF-32 with a BOM, and UTF-16 without a BOM if
/// the pattern of zero bytes identifies it. Any other byte is decoded as one character, as in the legacy encodings of Windows and Linux.
/// </summary>
internal static class FileText
{
    // Windows-1252 is Latin-1 with quotes, dashes and similar characters in place of control characters.
    private static readonly Encoding Windows1252 = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    /// <param name="isUtf">False if the encoding of non-ASCII characters is a guess.</param>
    public static string Decode(ReadOnlySpan<byte> bytes, out bool isUtf)
    {
        isUtf = true;
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.UTF32, Encoding.Unicode, Encoding.BigEndianUnicode })
        {
            if (bytes.StartsWith(encoding.Preamble))
                return encoding.GetString(bytes[encoding.Preamble.Length..]);
        }

        if (DetectUtf16(bytes) is { } wide)
            return wide.GetString(bytes);
        isUtf = Utf8.IsValid(bytes);
        return isUtf ? Encoding.UTF8.GetString(bytes) : DecodeMixed(bytes);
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
