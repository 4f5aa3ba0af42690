using System.Text.RegularExpressions;

namespace HaActors.Lab.Tests.Manual;

/// <summary>A page of the manual. Its console blocks are steps to run, each with the hocon block before it.</summary>
internal sealed partial class HowToPage(string file, string text)
{
    public static readonly string Repository = Path.GetFullPath("../..", Programs.Folder);

    /// <summary>The pages beside the guides that explain a subject, and have no steps to follow.</summary>
    private static readonly string[] Topics =
    [
        "admin", "alerts", "cache", "cluster-key", "connections", "everyday-tasks", "health-checks", "http", "http3", "kernel-mode",
        "monitoring", "overload", "partitions", "problems", "rate-limits", "replication", "server-failover", "static-files", "tls",
        "traffic", "troubleshooting", "upgrade", "vips",
    ];

    public static IEnumerable<HowToPage> All =>
        Directory.GetFiles(Path.Combine(Repository, "docs"), "*.md", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(path => Path.GetFileName(Path.GetDirectoryName(path)) != "contributing")
            .Select(path => new HowToPage(path, File.ReadAllText(path)));

    public string Name => Path.GetFileNameWithoutExtension(file);

    public bool IsGuide =>
        Path.GetFileName(Path.GetDirectoryName(file)) is "web" or "servers" or "cluster" or "operations" && !Topics.Contains(Name);

    public string Configuration => Blocks("hocon").First();

    public IEnumerable<HowToExample> Examples =>
        from part in Regex.Split(text, "(?=```hocon\n)")
        let steps = ReadSteps(part).ToList()
        where steps.Count > 0
        select new HowToExample(Name, ReadBlocks(part, "hocon").FirstOrDefault("ha { }"), steps);

    /// <summary>The test classes that a comment names for the parts that one node cannot show.</summary>
    public IEnumerable<string> TestedBy => TestComment().Matches(text).SelectMany(comment => comment.Groups[1].Value.Split(", "));

    public override string ToString() => Name;

    public HowToPage Section(string heading) =>
        new(file, text.Split("\n## ").Single(section => section.StartsWith($"{heading}\n", StringComparison.Ordinal)));

    public IEnumerable<string> Blocks(string language) => ReadBlocks(text, language);

    private static IEnumerable<HowToStep> ReadSteps(string text) =>
        from block in ReadBlocks(text, "console")
        from step in $"\n{block}".Split("\n$ ", StringSplitOptions.RemoveEmptyEntries)
        let lines = step.Replace("\\\n", "", StringComparison.Ordinal).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        select new HowToStep(lines[0], lines[1..]);

    private static IEnumerable<string> ReadBlocks(string text, string language) =>
        Regex.Matches(text, $"```{language}\n(.*?)```", RegexOptions.Singleline).Select(block => block.Groups[1].Value);

    [GeneratedRegex("<!-- Tested by (.*?) -->")]
    private static partial Regex TestComment();
}

/// <summary>A complete configuration and the steps that demonstrate it.</summary>
internal sealed record HowToExample(string Page, string Configuration, IReadOnlyList<HowToStep> Steps)
{
    public bool HasVips => Configuration.Contains("vips", StringComparison.Ordinal);
}

/// <summary>A shell command and an excerpt of its output, in which three dots stand for any text within a line.</summary>
internal sealed record HowToStep(string Command, string[] Excerpt)
{
    /// <summary>True if the output has the excerpt's lines in order. The width of white space does not matter.</summary>
    public bool Matches(string output)
    {
        var found = 0;
        foreach (var line in output.Split('\n').Select(Squeeze))
        {
            if (found < Excerpt.Length && Regex.IsMatch(line, Pattern(Excerpt[found])))
                found++;
        }

        return found == Excerpt.Length;
    }

    private static string Pattern(string line) =>
        $"^{string.Join(".*", Squeeze(line).Split("...", StringSplitOptions.TrimEntries).Select(Regex.Escape))}$";

    private static string Squeeze(string line) => string.Join(' ', line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries));
}
