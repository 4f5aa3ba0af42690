using System.Text.RegularExpressions;

namespace HaActors.Lab.Tests.Manual;

/// <summary>A page of docs/how-to. Its first hocon block is the configuration, and its console blocks are the steps to run.</summary>
internal sealed partial class HowToPage(string file)
{
    public static readonly string Repository = Path.GetFullPath("../..", Programs.Folder);

    private readonly string _text = File.ReadAllText(file);

    public static IEnumerable<HowToPage> All =>
        Directory.GetFiles(Path.Combine(Repository, "docs", "how-to"), "*.md").Order(StringComparer.Ordinal)
            .Select(path => new HowToPage(path));

    public string Name => Path.GetFileNameWithoutExtension(file);

    public string Configuration => Blocks("hocon").FirstOrDefault("ha.node.interface = eth0");

    public bool HasVips => Configuration.Contains("vips", StringComparison.Ordinal);

    public IEnumerable<HowToStep> Steps =>
        from block in Blocks("console")
        from step in $"\n{block}".Split("\n$ ", StringSplitOptions.RemoveEmptyEntries)
        let lines = step.Replace("\\\n", "", StringComparison.Ordinal).Split('\n', StringSplitOptions.RemoveEmptyEntries)
        select new HowToStep(lines[0], lines[1..]);

    /// <summary>The test classes that a comment names for the parts that one node cannot show.</summary>
    public IEnumerable<string> TestedBy => TestComment().Matches(_text).SelectMany(comment => comment.Groups[1].Value.Split(", "));

    public override string ToString() => Name;

    public IEnumerable<string> Blocks(string language) =>
        Regex.Matches(_text, $"```{language}\n(.*?)```", RegexOptions.Singleline).Select(block => block.Groups[1].Value);

    [GeneratedRegex("<!-- Tested by (.*?) -->")]
    private static partial Regex TestComment();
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
