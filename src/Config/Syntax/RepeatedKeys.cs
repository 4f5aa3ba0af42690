namespace HaActors.Config.Syntax;

/// <summary>
/// Finds keys that one file sets twice in blocks of the same VIP, frontend, backend or track. HOCON merges blocks with the same name and
/// keeps the last value, so of two VIPs both named web by copy and paste, the first would silently vanish. A dotted path such as
/// <c>ha.vips.web.id = 52</c>, or a value in another file, counts as an intentional override.
/// </summary>
internal static class RepeatedKeys
{
    public static IEnumerable<ConfigError> Find(ConfigText text)
    {
        var first = new Dictionary<(string File, string Path), int>();
        foreach (var (key, line) in text.Statements().Where(
            statement => statement.Key is { IsPlain: true, Path: ["ha", "vips" or "frontends" or "backends" or "track", _, ..] }))
        {
            var source = text.Lines[line];
            var fileAndPath = (FileOf(source), string.Join('.', key.Path));
            if (first.TryAdd(fileAndPath, line))
                continue;
            // A file that is included twice repeats its keys at the same source line, which is not an error.
            var before = text.Lines[first[fileAndPath]];
            if (first[fileAndPath] == line || before != source)
            {
                yield return new ConfigError(fileAndPath.Item2, null,
                    $"is given twice, first at {before}; blocks with the same name are merged, "
                    + "so keep one value, or append to a list with +=",
                    source);
            }
        }
    }

    /// <summary>Extracts the file from FILE:LINE. Text without a file counts as one file.</summary>
    private static string FileOf(string source) => source.LastIndexOf(':') is >= 0 and var colon ? source[..colon] : "";
}
