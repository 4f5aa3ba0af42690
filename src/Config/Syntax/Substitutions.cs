using System.Text.RegularExpressions;

namespace HaActors.Config.Syntax;

/// <summary>Finds the substitutions, such as <c>${a.b}</c>, in a HOCON text.</summary>
internal static partial class Substitutions
{
    public static IEnumerable<string[]> FindPaths(string text) =>
        text.Contains("${", StringComparison.Ordinal) ? Pattern().Matches(text).Select(PathOf).OfType<string[]>() : [];

    /// <param name="textOf">Returns the replacement for a path, or null to keep the substitution.</param>
    public static string Replace(string text, Func<string[], string?> textOf) =>
        Pattern().Replace(text, match => (PathOf(match) is { } path ? textOf(path) : null) ?? match.Value);

    private static string[]? PathOf(Match match) =>
        match.Groups["path"] is { Success: true } path ? path.Value.Replace("\"", "").Split('.', StringSplitOptions.TrimEntries) : null;

    // Comments and quoted strings are matched too, but only so that their content is skipped.
    [GeneratedRegex(""""(?:#|//).*|"""(?s:.*?)"""|"(?:\\.|[^"\\])*"|\$\{\??(?<path>[^}$]*)\}"""")]
    private static partial Regex Pattern();
}
