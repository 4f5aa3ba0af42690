using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Matching;

/// <summary>A list matches the same texts as a plain loop over its entries. HA_LIST_SEEDS=N runs N seeds.</summary>
public sealed class GeneratedListTests
{
    private const int TextsPerList = 300;

    // With pairs that differ like the cases of an ASCII letter, but are none.
    private const string Letters = "aaabbA/.?:@`\0 äÄ";

    private static readonly string[] Words = ["a", "b", "ab", "bot", "Bot", "k", "K", "/", "-", " ", "1", "_", "{", "]"];
    private static readonly string[] WideWords = ["ä", "Ä", "ж", "Ж", "\u212a", "\u0130", "\u200d", "\u0903", "😀"];
    private static readonly string[] TextParts = [.. Words, .. Words, .. Words, .. WideWords, "\n", ".", "B", "i", "<"];
    private static readonly string[] Quantifiers = ["?", "*", "+", "*?", "{2}", "{0}", "{1,3}", "{2,}", "{,2}"];
    private static readonly string[] Groups = ["(", "(", "(?:", "(?i:", "(?-i:", "(?<n>"];

    private static readonly string[] Tokens =
    [
        ".", @"\.", "^", "$", @"\b", @"\B", @"\A", @"\z", @"\Z", @"\d", @"\w", @"\W", @"\s", @"\n", "[ab]", "[^a]", "[bB]", "[]a]", "[a-k]",
        @"[a\u0436]", @"\x41", @"\u212A", @"\p{Lu}", "(?i)", "(?-i)", @"\<", "[[:alpha:]]", ".{0,4}", "[^b]{1,5}?",
    ];

    private static readonly string[] RareTokens =
        ["(?s)", "(?m)", "(?x)", "(?#a)", "[a-k-[b]]", @"\141", @"\cJ", @"\G", @"(a)\<1>", "(?=a)", "a{10000}", "a.{12}", "(", "[", "+"];

    private static IEnumerable<int> Seeds => TestSeeds.List("HA_LIST_SEEDS", 20);

    [Theory]
    [InlineData(HttpMatch.Exact)]
    [InlineData(HttpMatch.Begin)]
    [InlineData(HttpMatch.End)]
    [InlineData(HttpMatch.Contains)]
    [InlineData(HttpMatch.Directory)]
    [InlineData(HttpMatch.Domain)]
    public void Literals_match_like_a_loop(HttpMatch match)
    {
        foreach (var seed in Seeds)
        {
            var random = new Random(seed);
            var ignoreCase = seed % 2 == 0;
            var values = Enumerable.Range(0, random.Next(1, 120)).Select(_ => CreateLiteral(random, Letters, seed % 5, 8)).ToArray();
            var test = new HttpCondition.Text(HttpSubject.Header, "a", match, [.. values], ignoreCase);
            var matcher = new TextMatcher(test, new TextValues(test, values.Select(Encoding.Latin1.GetBytes)), []);
            var folded = Array.ConvertAll(values, Fold);
            for (var i = 0; i < TextsPerList; i++)
            {
                var near = string.Concat(Pick(random, values).Select(letter => random.Next(6) == 0 ? (char)(letter ^ 0x20) : letter));
                var text = CreateLiteral(random, Letters, 0, 3) + near + CreateLiteral(random, Letters, 0, 3);
                var compared = Fold(text);
                var expected = folded.Any(value => Compare(match, compared, value));
                Assert.True(expected == matcher.Matches(Encoding.Latin1.GetBytes(text)), $"seed {seed}: {text}");
            }

            string Fold(string text) =>
                string.Concat(text.Select(letter => ignoreCase && char.IsAscii(letter) ? char.ToLowerInvariant(letter) : letter));
        }
    }

    [Theory]
    [InlineData(HttpMatch.Exact)]
    [InlineData(HttpMatch.Begin)]
    [InlineData(HttpMatch.End)]
    public void Map_yields_the_longest_prefix_and_otherwise_the_first_match(HttpMatch match)
    {
        using var files = new TempFiles();
        foreach (var seed in Seeds)
        {
            var random = new Random(seed);
            var entries = Enumerable.Range(0, seed % 50).Select(line => (Key: CreateLiteral(random, "aA.", 1, 5), Line: line)).ToArray();
            var map = TextMap.Load(files.Write("map", string.Concat(entries.Select(entry => $"{entry.Key} {entry.Line}\n"))), match);
            var ordered = entries.OrderByDescending(entry => match == HttpMatch.Begin ? entry.Key.Length : 0).ToArray();
            for (var i = 0; i < TextsPerList; i++)
            {
                var text = CreateLiteral(random, "aA.", 0, 7);
                var expected = ordered.Where(entry => Compare(match, text, entry.Key)).Select(entry => $"{entry.Line}").FirstOrDefault("");
                var found = map.Find(Encoding.ASCII.GetBytes(text), out _);
                Assert.True(expected == Encoding.ASCII.GetString(found ?? []), $"seed {seed}: {text}");
            }
        }
    }

    [Fact]
    public void Expressions_load_and_match_like_a_loop_over_the_engine_of_the_platform()
    {
        foreach (var seed in Seeds)
        {
            var random = new Random(seed);
            var ignoreCase = seed % 2 == 0;
            var words = seed % 3 == 0 ? [.. Words, .. WideWords] : Words;
            var regexes = Enumerable.Range(0, 8).Select(_ => TryLoad(CreatePattern(random, words, 2), ignoreCase)).OfType<Regex>().ToList();
            var texts = Enumerable.Range(0, TextsPerList).Select(_ => CreateText(random)).ToArray();
            // Each also runs without the others, which would hide its misses.
            foreach (var regex in regexes)
                AssertSame([regex], texts, ignoreCase);
            AssertSame(regexes.FindAll(regex => !regex.IsMatch("")), texts, ignoreCase);
        }
    }

    private static void AssertSame(List<Regex> regexes, byte[][] texts, bool ignoreCase)
    {
        var list = new PatternList([.. regexes.Select(regex => $"{regex}")], ignoreCase);
        var indexed = new PatternList([.. regexes.SelectMany(regex => Enumerable.Repeat($"{regex}", PatternList.MinIndexed))], ignoreCase);
        var readsUtf8 = regexes.Exists(regex => !Ascii.IsValid($"{regex}"));
        foreach (var text in texts)
        {
            var expected = regexes.Any(regex => regex.IsMatch(Encoding.Latin1.GetString(text))
                || (readsUtf8 && Utf8.IsValid(text) && regex.IsMatch(Encoding.UTF8.GetString(text))));
            if (expected != list.Matches(text) || expected != indexed.Matches(text))
                Assert.Fail($"{string.Join('\n', regexes)}\n-i: {ignoreCase}; {Convert.ToHexString(text)}: expected {expected}");
        }
    }

    private static Regex? TryLoad(string pattern, bool ignoreCase)
    {
        Regex? regex = null;
        var expected = Record.Exception(() => regex = Patterns.Compile(pattern, ignoreCase));
        Assert.True(expected?.Message == Record.Exception(() => Patterns.Validate(pattern, ignoreCase))?.Message, pattern);
        return regex;
    }

    private static bool Compare(HttpMatch match, string text, string value) => match switch
    {
        HttpMatch.Exact => text == value,
        HttpMatch.Begin => text.StartsWith(value, StringComparison.Ordinal),
        HttpMatch.End => text.EndsWith(value, StringComparison.Ordinal),
        HttpMatch.Contains => text.Contains(value, StringComparison.Ordinal),
        _ => ContainsWord($"/{text}/", value, match == HttpMatch.Domain ? "/?.:" : "/?"),
    };

    private static bool ContainsWord(string text, string value, string delimiters) =>
        value.Trim([.. delimiters]) is { Length: > 0 } word && text.Contains(word, StringComparison.Ordinal)
        && delimiters.Any(before => delimiters.Any(after => text.Contains($"{before}{word}{after}", StringComparison.Ordinal)));

    private static string Pick(Random random, string[] choices) => choices[random.Next(choices.Length)];

    private static string CreateLiteral(Random random, string letters, int min, int max) =>
        random.GetString(letters, random.Next(min, max));

    private static byte[] CreateText(Random random) => (random.Next(4) == 0 ? Encoding.Latin1 : Encoding.UTF8)
        .GetBytes(string.Concat(random.GetItems(TextParts, random.Next(random.Next(2) == 0 ? 5 : 40))));

    private static string CreatePattern(Random random, string[] words, int depth)
    {
        var pattern = new StringBuilder();
        for (var count = random.Next(1, 5); count > 0; count--)
        {
            pattern.Append(random.Next(40) switch
            {
                0 => Pick(random, RareTokens),
                < 13 => Pick(random, Tokens),
                < 20 when depth > 0 => $"{Pick(random, Groups)}{CreatePattern(random, words, depth - 1)})",
                _ => Pick(random, words),
            });
            pattern.Append(random.Next(4) == 0 ? Pick(random, Quantifiers) : "").Append(random.Next(10) == 0 ? "|" : "");
        }

        return pattern.ToString();
    }
}
