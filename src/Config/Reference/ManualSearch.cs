namespace HaActors.Config.Reference;

/// <summary>
/// Finds the topic of the manual that a wrong key or command is most likely about. Each word of the guess, and each pair of neighbours,
/// scores by its rarity and by its place: a title counts most, then the text. A synonym counts a little less than the word itself.
/// </summary>
internal static class ManualSearch
{
    private const int MaxGuessLength = 200, MaxWords = 6;

    private const double TitleWeight = 3, PageWeight = 0.8, BodyWeight = 2, SynonymTrust = 0.85, PairWeight = 0.7;
    private const double TaskFactor = 1.15, AreaFactor = 1.3, SidePageFactor = 0.7;

    // The number of terms in a typical text, and the mentions in it that earn half of the text's weight.
    private const double TypicalLength = 100, HalfMentions = 1.5;

    // A topic must mention this share of the words, weighed by their rarity.
    private const double MinCoverage = 0.6;

    // These mention many subjects in passing.
    private static readonly string[] SidePages = ["docs/migrate/", "docs/reference/", "docs/operations/problems.md"];

    /// <summary>Returns a sentence that names a task or heading with its page, or null if none fits.</summary>
    /// <param name="area">The folder of the manual that is preferred, such as <c>docs/web/</c>; null for none.</param>
    public static string? Describe(string guess, string? area = null) =>
        Find(guess, area) is { } topic ? $"Closest task in the manual: \"{topic.Title}\", {topic.Link}" : null;

    public static ManualTopic? Find(string guess, string? area = null)
    {
        var words = guess.Length > MaxGuessLength ? [] : new SearchTerms().Split(guess).Distinct().Take(MaxWords).ToList();
        if (words.Count == 0)
            return null;
        var index = ManualIndex.Load();
        var singles = words.ConvertAll(word => Match(index, $" {word} "));
        List<Scores> pairs = [.. words.Zip(words.Skip(1), (first, second) => Match(index, $" {first} {second} ", $" {first}{second} "))];

        // A command names its subject first, as in "server disable", and a task its verb.
        if (words is [var subject, var verb])
            pairs.Add(Match(index, $" {verb} {subject} "));
        var rarity = singles.Sum(each => each.Rarity);
        var best = Enumerable.Range(0, index.Topics.Count).MaxBy(Score);
        return Score(best) > 0 ? index.Topics[best] : null;

        double Score(int topic)
        {
            var hasPair = pairs.Exists(each => each.ByTopic[topic] > 0);
            var mentioned = singles.Where(each => each.ByTopic[topic] > 0).Sum(each => each.Rarity);
            var coverage = hasPair && words.Count == 2 ? 1 : mentioned / rarity;
            if (coverage < MinCoverage)
                return 0;
            var sum = singles.Sum(each => each.Of(topic)) + (PairWeight * pairs.Sum(each => each.Of(topic)));
            return sum * coverage * Prefer(index.Topics[topic], area);
        }
    }

    private static double Prefer(ManualTopic topic, string? area)
    {
        if (area is "docs/cluster/" && topic.Link.StartsWith("docs/web/", StringComparison.Ordinal))
            return 0;
        var factor = area is not null && topic.Link.StartsWith(area, StringComparison.Ordinal) ? AreaFactor : 1;
        if (topic.IsTask)
            return factor * TaskFactor;
        return Array.Exists(SidePages, page => topic.Link.StartsWith(page, StringComparison.Ordinal)) ? factor * SidePageFactor : factor;
    }

    /// <param name="spellings">Texts of terms that mean the same.</param>
    private static Scores Match(ManualIndex index, params string[] spellings)
    {
        List<string> synonyms = [.. spellings.SelectMany(spelling => index.Synonyms[spelling])];
        var byTopic = index.Topics.ConvertAll(topic => Math.Max(
            spellings.Max(phrase => Weigh(topic, phrase)),
            SynonymTrust * synonyms.Select(phrase => Weigh(topic, phrase)).DefaultIfEmpty().Max()));
        return new Scores(byTopic, Math.Log(1 + (byTopic.Count / (5.0 + byTopic.Count(weight => weight > 0)))));
    }

    private static double Weigh(ManualTopic topic, string phrase)
    {
        // A term takes about six characters.
        var length = topic.BodyTerms.Length / 6.0;
        var mentions = topic.BodyTerms.AsSpan().Count(phrase) / (0.5 + (0.5 * length / TypicalLength));
        var weight = BodyWeight * mentions / (mentions + HalfMentions);
        if (topic.TitleTerms.Contains(phrase, StringComparison.Ordinal))
            return TitleWeight + (weight / 2);
        return topic.PageTerms.Contains(phrase, StringComparison.Ordinal) ? PageWeight + weight : weight;
    }

    private sealed record Scores(List<double> ByTopic, double Rarity)
    {
        public double Of(int topic) => ByTopic[topic] * Rarity;
    }
}
