namespace HaActors.Config.Syntax;

/// <summary>Expands <c>*</c> and <c>?</c> in any part of an absolute path.</summary>
internal static class Wildcards
{
    // Skips hidden files, such as those of editors. An unreadable folder must fail rather than appear empty.
    private static readonly EnumerationOptions Listing = new() { IgnoreInaccessible = false };

    public static bool IsPattern(string path) => path.AsSpan().ContainsAny('*', '?');

    /// <summary>The folder before the first wildcard, with a trailing slash.</summary>
    public static string FolderOf(string pattern) => pattern[..(pattern.LastIndexOf('/', pattern.AsSpan().IndexOfAny('*', '?')) + 1)];

    /// <summary>Returns the matching files in the order of their names, compared by character code.</summary>
    /// <exception cref="IOException">The folder before the first wildcard does not exist.</exception>
    public static string[] FindFiles(string pattern)
    {
        var split = FolderOf(pattern).Length;
        var names = pattern[split..].Split('/', StringSplitOptions.RemoveEmptyEntries);
        string[] folders = [pattern[..split]];
        foreach (var name in names[..^1])
            folders = [.. folders.SelectMany(folder => Directory.GetDirectories(folder, name, Listing))];
        return [.. folders.SelectMany(folder => Directory.GetFiles(folder, names[^1], Listing)).Order(StringComparer.Ordinal)];
    }
}
