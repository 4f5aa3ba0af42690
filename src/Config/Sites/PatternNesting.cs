using System.Text.RegularExpressions;
using HaActors.Proxy.Matching;

namespace HaActors.Config.Sites;

/// <summary>Compares two patterns by their text. Each method returns false when in doubt.</summary>
internal static partial class PatternNesting
{
    private const string SegmentEnd = "(/|$)";

    /// <summary>Whether the outer pattern matches every path that the inner one does.</summary>
    public static bool LiesInside(this PathKey inner, PathKey outer)
    {
        // Only a star of the outer pattern matches a star in the text of the inner one.
        if (outer.Text is not ['~', ..])
            return AsWildcard(inner) is { } text && SharedPattern.Get(outer.Pattern!).IsMatch(text);

        var narrow = inner.Pattern!;
        var wide = outer.Pattern!.EndsWith(".*", StringComparison.Ordinal) ? outer.Pattern[..^2] : outer.Pattern;
        if (HasAlternatives(narrow))
            return false;
        if (wide.EndsWith(SegmentEnd, StringComparison.Ordinal) && Continues(narrow, $"{wide[..^SegmentEnd.Length]}/"))
            return true;
        return Continues(narrow, wide) || (wide is ['/' or '\\' or '[', ..] && narrow.EndsWith(wide, StringComparison.Ordinal));
    }

    /// <summary>Whether no path matches both patterns.</summary>
    public static bool IsApartFrom(this PathKey one, PathKey other)
    {
        if (AsWildcard(one) is not ['/', ..] first || AsWildcard(other) is not ['/', ..] second)
            return false;
        return first.Split('/').Zip(second.Split('/'), (left, right) => new PathKey(left).MayOverlap(new PathKey(right))).Contains(false);
    }

    private static bool Continues(string regex, string start) =>
        regex.StartsWith(start, StringComparison.Ordinal) && regex[start.Length..] is not ['?' or '*' or '{', ..];

    /// <summary>Returns an encoded key with stars that matches at least the same paths, or null.</summary>
    private static string? AsWildcard(PathKey key)
    {
        if (key.Text is not ['~', ..])
            return Patterns.PercentEncode(key.Text);
        if (HasAlternatives(key.Pattern!) || LiteralStart().Match(key.Pattern!) is not { Success: true } start)
            return null;
        var text = AnySegment().Replace(start.Value[1..], "*").Replace(@"\.", ".").Replace("[.]", ".");
        return key.Pattern![start.Length..] is "$" or SegmentEnd ? text : $"{text}*";
    }

    /// <summary>Whether a regular expression has a bar outside all groups.</summary>
    private static bool HasAlternatives(string regex)
    {
        var depth = 0;
        foreach (var character in EscapeOrClass().Replace(regex, ""))
        {
            if (character == '(')
                depth++;
            else if (character == ')')
                depth--;
            else if (character == '|' && depth <= 0)
                return true;
        }

        return false;
    }

    [GeneratedRegex(@"^\^(?=/)(([\w/%~-]|\\\.|\[\.\]|\[\^/\][*+])(?![?*+{]))+")]
    private static partial Regex LiteralStart();

    [GeneratedRegex(@"\[\^/\][*+]")]
    private static partial Regex AnySegment();

    [GeneratedRegex(@"\\.|\[\^?\]?(\\.|[^\]\\])*\]")]
    private static partial Regex EscapeOrClass();
}
