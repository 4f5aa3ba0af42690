using System.Text.RegularExpressions;

namespace HaActors.Config.Reference;

/// <summary>
/// Reduces the manual and a guess to the same terms: the stems of their words, in lower case. A text of terms has a space before and after
/// each, so that one search finds a term or a phrase. Not thread-safe.
/// </summary>
internal sealed partial class SearchTerms
{
    private const int MinStemLength = 3;

    private static readonly HashSet<string> CommonWords =
        [.. "a an and are as at be by for from how if in is it its of on or s that the their this to with your".Split(' ')];

    private static readonly (string Ending, string Replacement)[] Endings =
        [("ies", "y"), ("s", ""), ("ication", "icate"), ("ation", "ate"), ("ment", ""), ("ing", ""), ("ed", ""), ("e", "")];

    private readonly Dictionary<string, string> _stems = new() { ["https"] = "https", ["keepalived"] = "keepalived", ["ips"] = "ip" };

    public string Reduce(string text) => $" {string.Join(' ', Split(text))} ";

    public List<string> Split(string text)
    {
        List<string> terms = [];
        foreach (var match in WordPattern().EnumerateMatches(text))
        {
            var word = text.Substring(match.Index, match.Length).ToLowerInvariant();
            if (CommonWords.Contains(word))
                continue;
            if (!_stems.TryGetValue(word, out var stem))
                _stems[word] = stem = Stem(word);
            terms.Add(stem);
        }

        return terms;
    }

    private static string Stem(string word)
    {
        foreach (var (ending, replacement) in Endings)
        {
            var isPartOfStem = ending == "s" && word is [.., 's' or 'u', 's'];
            if (word.Length >= MinStemLength + ending.Length && word.EndsWith(ending, StringComparison.Ordinal) && !isPartOfStem)
                word = word[..^ending.Length] + replacement;
        }

        // "logging" and "log".
        return word.Length > MinStemLength && word[^1] == word[^2] && char.IsLetter(word[^1]) ? word[..^1] : word;
    }

    [GeneratedRegex("[A-Za-z0-9]+")]
    private static partial Regex WordPattern();
}
