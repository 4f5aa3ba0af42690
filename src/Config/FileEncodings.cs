using System.Text.RegularExpressions;
using System.Text.Unicode;
using HaActors.Config.Syntax;
using HaActors.Net.Files;

namespace HaActors.Config;

/// <summary>
/// Refuses the files that a configuration names, if an entry is not valid text. They are undecided settings, so a node that has run with
/// one still reads it through <see cref="EncodingMigration"/>.
/// </summary>
internal static partial class FileEncodings
{
    /// <summary>Returns the text of a page or key, or null as <see cref="ConfigReadContext.ReadFile"/> does.</summary>
    public static string? ReadText(ConfigReadContext reading, ConfigScalar file, int maxBytes)
    {
        if (reading.ReadFile(file, name => InputFile.ReadBytes(name, maxBytes)) is not { } bytes)
            return null;
        Report(reading, file.Path, file.Text, FindInvalidLine(bytes, CommentOfPage()), CommentOfPage());
        return EncodingMigration.Decode(bytes);
    }

    /// <summary>Records a list, map or password file as <see cref="ConfigReadContext.RecordFile"/> does, and validates it.</summary>
    /// <param name="comments">Matches the file's comments, if they differ from those of a list.</param>
    public static void RecordList(this ConfigReadContext reading, string path, string file, Regex? comments = null)
    {
        reading.RecordFile(path, file);
        Validate(reading, path, file, comments ?? CommentOfList());
    }

    /// <summary>The caller reports an unreadable file.</summary>
    public static void Validate(ConfigReadContext reading, string path, string file, Regex comments) =>
        Report(reading, path, file, FindInvalidLine(file, comments), comments);

    /// <summary>Returns the number of the first line with invalid bytes outside a comment. Null also for an unreadable file.</summary>
    public static int? FindInvalidLine(string file, Regex comments)
    {
        try
        {
            return ListScope.Once((file, comments), () => FindInvalidLine(ListSource.Of(file).ReadBytes(), comments));
        }
        catch (InputFileException)
        {
            return null;
        }
    }

    /// <summary>A comment line, and the comment after a network or a password's hash.</summary>
    [GeneratedRegex(@"^[ \t]*(?:(?:[0-9a-fA-F]*[.:][0-9a-fA-F.:/]+)?[ \t]*[#;]|[^:\n\uFFFD]+:\$[^:\n\uFFFD]+:).*", RegexOptions.Multiline)]
    public static partial Regex CommentOfList();

    /// <summary>From a word that begins with <c>#</c> to the end of its line.</summary>
    [GeneratedRegex(@"(?<!\S)#.*")]
    public static partial Regex CommentAfterWords();

    /// <summary>For a file in which invalid bytes do no harm, so that only UTF-16 without a byte-order mark is refused.</summary>
    [GeneratedRegex(".+")]
    public static partial Regex AnyLine();

    [GeneratedRegex(@"<!--(?s:.*?)-->|^#.*", RegexOptions.Multiline)]
    private static partial Regex CommentOfPage();

    private static int? FindInvalidLine(byte[] bytes, Regex comments)
    {
        if (EncodingMigration.FindUnmarkedUtf16(bytes) is not null)
            return 1;
        if (Utf8.IsValid(bytes))
            return null;
        if (FindAppendedLine(bytes) is { } appended)
            return appended;
        var text = comments.Replace(FileText.Decode(bytes), comment => comment.Value.Replace(FileText.Unreadable, '?'));
        return text.IndexOf(FileText.Unreadable) is >= 0 and var at ? FileText.LineAt(text, at) : null;
    }

    /// <summary>Finds UTF-8 that a shell has appended to UTF-16. It decodes without an error, as East Asian letters.</summary>
    private static int? FindAppendedLine(byte[] bytes)
    {
        if (bytes is not ([0xFF, 0xFE, .., (byte)'\n'] or [0xFE, 0xFF, .., (byte)'\n']))
            return null;
        // Each ASCII character of UTF-16 has a zero byte, so the appended text follows the last such character.
        var start = Math.Max(2, (Array.LastIndexOf(bytes, (byte)0) | 1) + 1);
        var rest = bytes.AsSpan(Math.Min(start, bytes.Length));
        if (rest.IndexOf((byte)'\n') < 2 || !Utf8.IsValid(rest) || rest.ContainsAnyInRange((byte)1, (byte)8))
            return null;
        var text = FileText.Decode(bytes[..start]);
        return FileText.LineAt(text, text.Length);
    }

    private static void Report(ConfigReadContext reading, string path, string file, int? line, Regex comments)
    {
        if (line is null)
            return;
        var original = reading.OriginalOf(file);
        reading.FailUndecided(new ConfigError(path, null, $"line {line} of {original} {FileText.InvalidEncoding}", $"{original}:{line}")
        {
            IsCorrectedHere = original != file && File.Exists(original) && FindInvalidLine(original, comments) is null,
        });
    }
}
