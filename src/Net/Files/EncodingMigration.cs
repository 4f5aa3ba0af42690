using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace HaActors.Net.Files;

/// <summary>
/// Opens the files that release 0.12 accepted in other encodings: the copies in stored revisions, and the files with which a node has run.
/// Their bytes, and so their digests, stay as they are. The configuration's reader refuses all other such files.
/// </summary>
public static class EncodingMigration
{
    /// <summary>Latin-1 with quotes, dashes and similar characters in place of control characters.</summary>
    public static readonly Encoding Windows1252 = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    /// <summary>Equals <see cref="FileText.Decode"/> for a valid file.</summary>
    public static string Decode(byte[] bytes)
    {
        if (FindUnmarkedUtf16(bytes) is { } wide)
            return FileText.Normalize(wide.GetString(bytes));
        return HasWideMark(bytes) || Utf8.IsValid(bytes) ? FileText.Decode(bytes) : FileText.Normalize(DecodeMixed(bytes));
    }

    /// <summary>Returns null unless every second byte is zero, as in ASCII text that was saved as UTF-16.</summary>
    public static Encoding? FindUnmarkedUtf16(byte[] bytes)
    {
        var length = HasWideMark(bytes) ? 0 : Math.Min(bytes.Length, 1024);
        var zeros = Enumerable.Range(0, length).Where(index => bytes[index] == 0).CountBy(index => index % 2).ToList();
        if (zeros is not [var (parity, count)] || count <= length / 4)
            return null;
        return parity == 1 ? Encoding.Unicode : Encoding.BigEndianUnicode;
    }

    private static bool HasWideMark(byte[] bytes) => bytes is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..];

    private static string DecodeMixed(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            var isValid = Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done;
            text.Append(isValid ? rune.ToString() : Windows1252.GetString(bytes[..length]));
            bytes = bytes[length..];
        }

        return text.ToString();
    }
}
