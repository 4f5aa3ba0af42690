using System.Text.RegularExpressions;

namespace HaActors.Config.Reference;

/// <summary>A task of "Find a task", or a heading of the manual. The texts of terms are those of <see cref="SearchTerms"/>.</summary>
/// <param name="Link">The page's path in the repository, perhaps with an anchor.</param>
/// <param name="TitleTerms">The task's words and its heading's.</param>
/// <param name="BodyTerms">The text below the heading.</param>
internal sealed record ManualTopic(string Title, string Link, string TitleTerms, string PageTerms, string BodyTerms)
{
    public bool IsTask { get; init; }
}

/// <summary>The topics of the manual's pages that the build has embedded, and the synonyms of the search on its web site.</summary>
internal sealed partial class ManualIndex
{
    private const string TaskPage = "docs/start/tasks.md", SynonymFile = "synonyms.txt";

    // Only a mistake needs the index, so a running node does not keep its megabytes.
    private static readonly WeakReference<ManualIndex?> Latest = new(null);

    private ManualIndex()
    {
        var terms = new SearchTerms();
        var pages = typeof(ManualIndex).Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith("docs/", StringComparison.Ordinal) && name != TaskPage)
            .Order(StringComparer.Ordinal);
        List<ManualTopic> sections = [.. pages.SelectMany(page => ReadSections(page, terms))];
        Topics = [.. ReadTasks(sections, terms), .. sections];
        Synonyms = ReadSynonyms(terms).ToLookup(pair => pair.Guess, pair => pair.Meaning);
    }

    public List<ManualTopic> Topics { get; }

    /// <summary>The manual's words for a reader's, both as texts of terms.</summary>
    public ILookup<string, string> Synonyms { get; }

    public static ManualIndex Load()
    {
        lock (Latest)
        {
            if (!Latest.TryGetTarget(out var index))
                Latest.SetTarget(index = new ManualIndex());
            return index;
        }
    }

    private static string ReadResource(string name)
    {
        using var reader = new StreamReader(typeof(ManualIndex).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    private static IEnumerable<ManualTopic> ReadSections(string page, SearchTerms terms)
    {
        var text = ReadResource(page);
        var headings = HeadingOrCodePattern().Matches(text).Where(match => match.Groups["heading"].Success).ToList();
        var pageTitle = headings[0].Groups["heading"].Value;
        foreach (var (i, match) in headings.Index())
        {
            var heading = match.Groups["heading"].Value;
            var end = i + 1 < headings.Count ? headings[i + 1].Index : text.Length;
            var body = terms.Reduce(LinkTargetPattern().Replace(text[(match.Index + match.Length)..end], ""));
            var anchor = NotInAnchorPattern().Replace(heading.ToLowerInvariant(), "").Replace(' ', '-');
            yield return i == 0
                ? new ManualTopic(heading, page, terms.Reduce(heading), terms.Reduce(pageTitle), body)
                : new ManualTopic($"{pageTitle}: {heading}", $"{page}#{anchor}", terms.Reduce(heading), terms.Reduce(pageTitle), body);
        }
    }

    private static IEnumerable<ManualTopic> ReadTasks(List<ManualTopic> sections, SearchTerms terms)
    {
        foreach (Match task in TaskPattern().Matches(ReadResource(TaskPage)))
        {
            var target = task.Groups["target"].Value;
            var link = target.StartsWith("../", StringComparison.Ordinal) ? $"docs/{target[3..]}" : $"docs/start/{target}";
            var title = task.Groups["title"].Value;
            var section = sections.Find(each => each.Link == link);
            var titleTerms = terms.Reduce(title) + section?.TitleTerms;
            yield return new ManualTopic(title, link, titleTerms, section?.PageTerms ?? "", section?.BodyTerms ?? "") { IsTask = true };
        }
    }

    /// <summary>The words of a line "a, b" are equivalent. In "a, b => c, d", a and b also mean c and d.</summary>
    private static IEnumerable<(string Guess, string Meaning)> ReadSynonyms(SearchTerms terms) =>
        from line in ReadResource(SynonymFile).Split('\n')
        where line is [not '#', ..]
        let sides = line.Split("=>")
        from guess in sides[0].Split(',')
        from meaning in sides[^1].Split(',')
        select (terms.Reduce(guess), terms.Reduce(meaning));

    // A comment in a block of code is not a heading.
    [GeneratedRegex(@"^```(?s:.*?)^```|^#{1,3} (?<heading>.+)$", RegexOptions.Multiline)]
    private static partial Regex HeadingOrCodePattern();

    [GeneratedRegex(@"^- \[(?<title>[^\]]+)\]\((?<target>[^)]+)\)", RegexOptions.Multiline)]
    private static partial Regex TaskPattern();

    [GeneratedRegex(@"\]\([^)]*\)|<!--.*?-->")]
    private static partial Regex LinkTargetPattern();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex NotInAnchorPattern();
}
