using System.Collections.Immutable;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>The part of an ACL after the criterion: flags, and patterns of which one must match (HAProxy manual, section 7.1).</summary>
/// <param name="Match">The match method after <c>-m</c>; null for the criterion's default.</param>
/// <param name="UnreadableFiles">Pattern files that cannot be read on this machine.</param>
internal sealed record AclPatterns(string? Match, ImmutableArray<AclPattern> All, ImmutableArray<string> UnreadableFiles)
{
    /// <summary>
    /// The file that is the only source of the patterns, and that a reload should read again. Null if there is no such file, or if the file
    /// is an HAProxy map.
    /// </summary>
    public string? File { get; private init; }

    public ImmutableArray<string> Values => [.. All.Select(pattern => pattern.Text)];

    /// <param name="words">The words after the criterion.</param>
    public static AclPatterns Read(ReadOnlySpan<string> words)
    {
        string? match = null;
        var (ignoresCase, isMap, at) = (false, false, 0);
        var all = ImmutableArray.CreateBuilder<AclPattern>();
        var missing = ImmutableArray.CreateBuilder<string>();
        var files = new List<string>();
        for (; at < words.Length && words[at] is ['-', _] or "--"; at++)
        {
            var value = at + 1 < words.Length ? words[at + 1] : "";
            switch (words[at])
            {
                case "-i":
                    ignoresCase = true;
                    break;
                case "-M":
                    isMap = true;
                    break;
                case "-m":
                    match = value;
                    at++;
                    break;
                case "-u":
                    at++;
                    break;
                case "-f":
                    files.Add(value);
                    if (PatternFile.TryReadLines(value) is { } lines)
                        all.AddRange(lines.Select(line => new AclPattern(isMap ? line.Split([' ', '\t'], 2)[0] : line, ignoresCase)));
                    else
                        missing.Add(value);
                    at++;
                    break;
                case "-n":
                    break;
                case "--":
                    at++;
                    goto default;
                default:
                    return Rest(words[at..]);
            }
        }

        // The index may be past the end, because the last flag may lack its value.
        return Rest(at < words.Length ? words[at..] : []);

        AclPatterns Rest(ReadOnlySpan<string> rest)
        {
            var file = files is [['/', ..] only] && rest.IsEmpty && !isMap ? only : null;
            foreach (var text in rest)
                all.Add(new AclPattern(text, ignoresCase));
            return new AclPatterns(match, all.ToImmutable(), missing.ToImmutable()) { File = file };
        }
    }
}

/// <summary>A value that a sample is compared with.</summary>
internal readonly record struct AclPattern(string Text, bool IgnoresCase);

/// <summary>Reads pattern and map files: one entry per line, skipping empty lines and comments.</summary>
internal static class PatternFile
{
    /// <summary>Returns null if the file cannot be read.</summary>
    public static ImmutableArray<string>? TryReadLines(string file)
    {
        try
        {
            return
            [
                .. ImportFile.Read(file)
                    .ReplaceLineEndings("\n")
                    .Split('\n')
                    .Where(line => line.Trim().Length > 0 && line[0] != '#')
                    .Select(line => line.Trim()),
            ];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
