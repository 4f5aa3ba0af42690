using System.Text;

namespace HaActors.Config.Syntax;

/// <summary>Finds the substitutions, such as <c>${a.b}</c>, in a HOCON text.</summary>
internal static class Substitutions
{
    public static IEnumerable<string[]> FindPaths(string text) => Find(text).Select(token => PathOf(text, token));

    /// <param name="textOf">Returns the replacement for a path and its opening characters, or null to keep the substitution.</param>
    public static string Replace(string text, Func<string[], string, string?> textOf)
    {
        var replaced = new StringBuilder();
        var done = 0;
        foreach (var token in Find(text))
        {
            if (textOf(PathOf(text, token), OpeningOf(text, token)) is not { } replacement)
                continue;
            replaced.Append(text, done, token.Start - done).Append(replacement);
            done = token.End;
        }

        return replaced.Append(text.AsSpan(done)).ToString();
    }

    private static IEnumerable<HoconToken> Find(string text) =>
        text.Contains("${", StringComparison.Ordinal) ? HoconTokenizer.Split(text).Where(each => each.Kind == TokenKind.Substitution) : [];

    private static string OpeningOf(string text, HoconToken token) => text.AsSpan(token.Start).StartsWith("${?") ? "${?" : "${";

    private static string[] PathOf(string text, HoconToken token) =>
        [.. HoconTokenizer.ReadPath(text, token.Start + OpeningOf(text, token).Length, out _)];
}
