using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Routing;

/// <summary>Splits a rule into words as HAProxy does: at spaces, except inside quotes.</summary>
internal static partial class RuleTokenizer
{
    /// <summary>The words; null if a quote is not closed.</summary>
    public static List<string>? Split(string line) =>
        Scan(line) is var words && words.Any(word => word.Groups["open"].Success) ? null : [.. words.Select(TextOf)];

    /// <summary>The words as written, with their quotes and positions. An unclosed quote extends to the end.</summary>
    public static Match[] Scan(string line) => WordPattern().Matches(line).ToArray();

    /// <summary>A word without its quotes.</summary>
    public static string TextOf(Match word) => string.Concat(word.Groups["text"].Captures.Select(part => part.Value));

    /// <summary>
    /// Returns the index of the <c>if</c> or <c>unless</c> that starts a rule's condition. Returns the number of words if there is no
    /// condition.
    /// </summary>
    public static int FindCondition(Match[] words)
    {
        // "if" and "unless" may also occur as arguments of the action, or as values inside braces.
        var found = words.Length;
        for (var i = 0; i < words.Length && !(found < i && OpensBrace(words[i])); i++)
        {
            if (words[i].Value == "if" || (words[i].Value == "unless" && found > i && i + 1 < words.Length))
                found = i;
        }

        return found;
    }

    public static bool OpensBrace(Match word) => word.Value.TrimStart('!', '(') == "{";

    public static bool ClosesBrace(Match word) => word.Value.TrimEnd(')') == "}";

    /// <summary>Parses a whole number.</summary>
    /// <exception cref="FormatException">The text is not a number, or is out of range.</exception>
    public static T ParseNumber<T>(string text, T min, T max)
        where T : struct, IBinaryInteger<T> =>
        T.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw new FormatException($"{text}: must be a whole number, {min}-{max}");

    /// <summary>Parses the period of a rate counter.</summary>
    /// <exception cref="FormatException">The text is not a duration, or is out of range.</exception>
    public static TimeSpan ParsePeriod(string text) =>
        Durations.TryParse(text, out var period) && period >= TimeSpan.FromSeconds(1) && period <= LimitSettings.MaxPeriod
            ? period
            : throw new FormatException($"{text}: must be a duration with a unit, 1s-24h");

    /// <summary>The parts of <c>NAME(ARGUMENT)</c>; the argument is null where there are no parentheses.</summary>
    public static (string Name, string? Argument) SplitCall(string word)
    {
        var open = word.IndexOf('(');
        return open > 0 && word.EndsWith(')') ? (word[..open], word[(open + 1)..^1]) : (word, null);
    }

    [GeneratedRegex("""(?:"(?<text>[^"]*)(?:"|(?<open>\z))|'(?<text>[^']*)(?:'|(?<open>\z))|(?<text>[^ \t"']+))+""")]
    private static partial Regex WordPattern();
}
