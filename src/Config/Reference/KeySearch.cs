using System.Text.RegularExpressions;
using HaActors.Config.Values;

namespace HaActors.Config.Reference;

/// <summary>A key of the reference that may be what the operator meant.</summary>
/// <param name="Key">As it is written in the searched block. It starts with "ha." if it belongs elsewhere.</param>
/// <param name="Score">0-100.</param>
internal sealed record KeyMatch(string Key, KeyEntry Entry, int Score)
{
    /// <summary>True if the word is the key's name, or the name of the same setting in another program.</summary>
    public bool IsCertain => Score >= KeySearch.CertainScore;

    public string Example => KeyExamples.Format(Key, Entry);
}

/// <summary>Searches the names and descriptions of the reference for a word that is not a key.</summary>
internal static partial class KeySearch
{
    public const int CertainScore = 72;

    private const int MinScore = 24;
    private const int MaxMatches = 3;
    private const int MaxDepth = 2;
    private const int MaxWordLength = 100;
    private const int LevelPenalty = 6;
    private const int OutsidePenalty = 40;

    // An entry and the defaults of its kind count as one block.
    private static readonly ILookup<string, KeyEntry> Blocks = KeyReference.All.ToLookup(entry => BlockOf(ParentOf(entry.Path)));

    // The blocks whose keys are described elsewhere.
    private static readonly Dictionary<string, string> Described = new()
    {
        ["backend"] = "ha.backend-defaults",
        ["check"] = "ha.check-defaults",
        ["server-defaults"] = "ha.server-defaults",
        ["acme"] = "ha.frontend-defaults.tls.acme",
        ["cache"] = "ha.backend-defaults.cache",
    };

    /// <summary>Returns the best matches among a block's keys, those below them, and keys of related blocks with just this name.</summary>
    /// <param name="validKeys">The keys of the block, which identify it.</param>
    public static List<KeyMatch> FindInBlock(string word, IReadOnlyCollection<string> validKeys)
    {
        var block = FindBlock(validKeys);
        var inside = EntriesOf(block).Where(entry => validKeys.Contains(entry.Name))
            .SelectMany(entry => Search(word, entry, entry.Name, depth: 0));
        var outside = KeyReference.All.Where(entry => !entry.Path.Contains("NAME", StringComparison.Ordinal) && !entry.IsBlock)
            .Where(entry => block is "" or "ha" || SubjectOf(entry.Path) == SubjectOf(block))
            .Select(entry => new KeyMatch(entry.Path, entry, Score(word, entry)))
            .Where(match => match.IsCertain)
            .Select(match => match with { Score = match.Score - OutsidePenalty });
        return Best(inside.Concat(outside), match => match.Entry.Path);
    }

    public static List<KeyMatch> FindAnywhere(string word) =>
        Best(KeyReference.All.Select(entry => new KeyMatch(entry.Path, entry, Score(word, entry))), match => match.Key);

    /// <summary>Returns the path of the block in the reference that has these keys.</summary>
    public static string FindBlock(IReadOnlyCollection<string> keys) =>
        Blocks.MaxBy(block => (block.DistinctBy(entry => entry.Name).Count(entry => keys.Contains(entry.Name)), -block.Count()))!.Key;

    /// <summary>Finds the entry of a key in a block with these defaults, such as <c>ha.vip-defaults</c>.</summary>
    public static KeyEntry? FindEntry(string block, string key) => EntriesOf(block).FirstOrDefault(entry => entry.Name == key);

    /// <summary>The keys within a block, or none if the entry is not a block.</summary>
    public static IEnumerable<KeyEntry> ChildrenOf(KeyEntry entry)
    {
        // The backend of a frontend is a name.
        var isDescribedElsewhere = Described.ContainsKey(entry.Name) && entry.Default is null && !entry.IsRequired;
        return EntriesOf(isDescribedElsewhere ? Described[entry.Name] : entry.Path);
    }

    /// <summary>True if the word is the key in another spelling, or a key that a site or service passes to its <c>backend</c>.</summary>
    public static bool IsSpellingOf(string word, string key) =>
        HaveSameLetters(word, key.Split('.') is ["backend", var name] ? name : key);

    /// <summary>True if the description names the word as another program's setting, and the key has another name.</summary>
    public static bool IsForeignName(string word, KeyEntry entry) =>
        !HaveSameLetters(word, entry.Name)
        && ForeignNamePattern().Matches(entry.Description).SelectMany(match => match.Groups["name"].Captures)
            .Any(foreign => HaveSameLetters(word, foreign.Value));

    private static bool HaveSameLetters(string first, string second) => string.Concat(Split(first)) == string.Concat(Split(second));

    private static IEnumerable<KeyEntry> EntriesOf(string block) => Blocks[BlockOf(block)];

    private static List<KeyMatch> Best(IEnumerable<KeyMatch> matches, Func<KeyMatch, string> identify) =>
        [.. matches.Where(match => match.Score >= MinScore).OrderByDescending(match => match.Score).DistinctBy(identify).Take(MaxMatches)];

    private static IEnumerable<KeyMatch> Search(string word, KeyEntry entry, string key, int depth)
    {
        var children = depth < MaxDepth ? ChildrenOf(entry) : [];
        return children.SelectMany(child => Search(word, child, $"{key}.{child.Name}", depth + 1))
            .Prepend(new KeyMatch(key, entry, Score(word, entry) - (depth * LevelPenalty)));
    }

    private static int Score(string word, KeyEntry entry)
    {
        if (word.Length > MaxWordLength || Split(word) is not [_, ..] words)
            return 0;
        var name = Split(entry.Name);
        var nameInBlock = Split(string.Join('.', entry.Path.Split('.').TakeLast(2)));
        if (string.Concat(words) == string.Concat(name) || words.SequenceEqual(nameInBlock))
            return 100;

        var phrase = $" {string.Join(' ', words)} ";
        if (IsForeignName(word, entry))
            return 97;

        var described = Split(entry.Description);
        var text = $" {string.Join(' ', described)} ";
        var position = text.IndexOf(phrase, StringComparison.Ordinal);
        var inName = words.Count(each => name.Exists(part => HaveSameStem(each, part)));
        var inText = words.Count(each => described.Exists(part => HaveSameStem(each, part)));
        int[] scores =
        [
            (55 * 2 * inName / (words.Count + name.Count)) + (15 * inText / words.Count),
            inText == words.Count && words.Count > 1 ? 30 : 0,
            // The first sentence says what a key is for.
            position < 0 ? 0 : (words.Count > 1 ? 50 : word.Length > 4 ? 30 : 20) + (position < 60 ? 15 : 0),
            IsMisspelling(word, entry.Name) ? 50 : 0,
        ];
        return Math.Min(scores.Max(), CertainScore - 1);
    }

    private static bool IsMisspelling(string word, string name) =>
        word.Length > 4 && word.Length <= name.Length + 1 && word[0] == name[0] && Spelling.Correct(word, [name]) is not null;

    public static bool HaveSameStem(string first, string second) => first == second
        || (Math.Min(first.Length, second.Length) >= 4
            && (first.StartsWith(second, StringComparison.Ordinal) || second.StartsWith(first, StringComparison.Ordinal)));

    private static List<string> Split(string text) => [.. WordPattern().Matches(text).Select(word => word.Value.ToLowerInvariant())];

    /// <summary>Blocks are related if they configure the same subject.</summary>
    private static string SubjectOf(string path) => BlockOf(path).Split('.').ElementAtOrDefault(1) switch
    {
        "site-defaults" or "service-defaults" or "frontend-defaults" or "backend-defaults" or "server-defaults" or "check-defaults"
            or "clients" => "traffic",
        "vip-defaults" or "track-defaults" or "provider-defaults" or "placement" => "addresses",
        _ => "node",
    };

    private static string ParentOf(string path) => path[..Math.Max(0, path.LastIndexOf('.'))];

    private static string BlockOf(string path) => EntryPattern().Replace(path, "ha.$1-defaults");

    [GeneratedRegex("[A-Z]?[a-z0-9]+|[A-Z]+(?![a-z])")]
    private static partial Regex WordPattern();

    [GeneratedRegex(@"^ha\.(?:backends\.NAME\.(?<1>server)s|(?<1>vip|site|service|frontend|backend|track)s?)\.NAME")]
    private static partial Regex EntryPattern();

    // Descriptions name the settings of other programs as in "(HAProxy option forwardfor, nginx proxy_pass or fastcgi_pass)".
    [GeneratedRegex(@"\b(?:HAProxy|keepalived|nginx|Caddy|hfm) (?:option )?(?<name>[\w. -]+?)(?: (?:or|and) (?<name>[\w-]+))*(?:[,)]|\.$)")]
    private static partial Regex ForeignNamePattern();
}
