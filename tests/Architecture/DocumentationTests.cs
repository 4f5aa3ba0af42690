using System.Text.RegularExpressions;

namespace HaActors.Architecture.Tests;

/// <summary>Verifies that the log lines quoted in the operator docs, and the targets of their links, exist.</summary>
public sealed partial class DocumentationTests
{
    private static readonly string Root = Repository.Root;

    private static readonly string[] Pages = Directory.GetFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories);

    /// <summary>Operators search the page for journal lines, so the texts must match.</summary>
    [Fact]
    public void Log_lines_quoted_in_troubleshooting_exist_in_the_source()
    {
        var source = string.Concat(new[] { "src", "embedded" }
            .SelectMany(folder => Directory.GetFiles(Path.Combine(Root, folder), "*.cs", SearchOption.AllDirectories))
            .Select(file => LiteralContinuation().Replace(File.ReadAllText(file), "")));
        var quoted = from row in Section("operations/troubleshooting.md", "Log messages").Split('\n')
                     where row.StartsWith("| `", StringComparison.Ordinal)
                     from Match code in Code().Matches(row.Split(" | ")[0])
                     from part in Placeholder().Split(code.Groups[1].Value)
                     select part.Trim();
        var missing = quoted.Where(part => !source.Contains(part, StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(quoted);
        Assert.Empty(missing);
    }

    [Fact]
    public void Every_documentation_link_points_to_an_existing_file_and_heading()
    {
        var broken = from page in Pages.Concat(Directory.GetFiles(Root, "*.md"))
                     from Match link in Link().Matches(CodeSpanOrBlock().Replace(File.ReadAllText(page), ""))
                     let path = link.Groups[1].Value
                     let target = path.Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, path)
                     let heading = link.Groups[2].Value
                     where !Path.Exists(target) || (heading.Length > 0 && !Headings(target).Contains(heading))
                     select $"{Path.GetRelativePath(Root, page)}: {link.Value}";

        Assert.All(broken, link => Assert.Fail(link));
    }

    /// <summary>Each method is listed after the name of its file.</summary>
    [Fact]
    public void Methods_listed_in_the_code_map_exist_in_their_files()
    {
        var files = Directory.GetFiles(Path.Combine(Root, "src"), "*.cs", SearchOption.AllDirectories).ToLookup(Path.GetFileName);
        var rows = File.ReadLines(Path.Combine(Root, "docs", "contributing", "code-maps.md")).Where(line => line.StartsWith('|'));
        var (file, named, lost) = ("", 0, new List<string>());
        foreach (var name in rows.SelectMany(row => Code().Matches(row)).Select(code => code.Groups[1].Value))
        {
            if (name.EndsWith(".cs", StringComparison.Ordinal))
            {
                file = Path.GetFileName(name);
            }
            else if (Identifier().IsMatch(name)
                && ++named > 0
                && !files[file].Any(path => Regex.IsMatch(File.ReadAllText(path), $@"\b{name}\b")))
            {
                lost.Add($"{file}: {name}");
            }
        }

        Assert.InRange(named, 10, int.MaxValue);
        Assert.Empty(lost);
    }

    [Fact]
    public void Readme_links_to_the_index_and_the_index_to_every_page()
    {
        var index = Path.Combine(Root, "docs", "README.md");
        var linked = from list in new[] { index, Path.Combine(Root, "docs", "reference", "configuration.md") }
                     from Match link in Link().Matches(File.ReadAllText(list))
                     select Path.Combine(Path.GetDirectoryName(list)!, link.Groups[1].Value);

        Assert.Contains("(docs/README.md)", File.ReadAllText(Path.Combine(Root, "README.md")));
        Assert.Empty(Pages.Except(linked.Append(index)).Select(Path.GetFileName));
    }

    [Fact]
    public void Each_section_of_the_index_lists_the_folder_of_its_name()
    {
        var misplaced = from section in File.ReadAllText(Path.Combine(Root, "docs", "README.md")).Split("\n## ").Skip(1)
                        let folder = section.Split('\n')[0].ToLowerInvariant()
                        from Match link in Link().Matches(section)
                        where folder is not ("guide" or "project")
                        where !link.Groups[1].Value.StartsWith($"{folder}/", StringComparison.Ordinal)
                        select link.Value;

        Assert.Empty(misplaced);
    }

    [Fact]
    public void Pages_named_in_messages_and_comments_exist()
    {
        var missing = from folder in new[] { "src", "hocon", "packaging", "systemd", "lab" }
                      from file in Directory.GetFiles(Path.Combine(Root, folder), "*", SearchOption.AllDirectories)
                      from Match page in PagePath().Matches(File.ReadAllText(file))
                      where !File.Exists(Path.Combine(Root, page.Value))
                      select $"{Path.GetRelativePath(Root, file)}: {page.Value}";

        Assert.All(missing, page => Assert.Fail(page));
    }

    [Fact]
    public void Limits_state_the_number_of_known_faults_on_each_reference_page()
    {
        var links = FaultsLink().Matches(File.ReadAllText(Path.Combine(Root, "docs", "limits.md")));

        Assert.NotEmpty(links);
        Assert.All(links, link =>
        {
            var rows = Section(link.Groups["page"].Value, "Known faults").Split("\n|---|---|")[1].Split("\n| ").Length - 1;
            Assert.Equal(link.Groups["count"].Value, $"{rows}");
        });
    }

    private static string Section(string page, string heading) =>
        File.ReadAllText(Path.Combine(Root, "docs", page))
            .Split("\n## ")
            .Single(section => section.StartsWith(heading, StringComparison.Ordinal));

    /// <summary>Headings as link anchors: lower case, hyphens for spaces, no other punctuation.</summary>
    private static IEnumerable<string> Headings(string page) =>
        from line in File.ReadLines(page)
        where line.StartsWith('#')
        select Punctuation().Replace(line.TrimStart('#').Trim().ToLowerInvariant(), "").Replace(' ', '-');

    /// <summary>Matches the point where a string literal continues on the next line.</summary>
    [GeneratedRegex("""
        "\s*\+\s*\$?"
        """)]
    private static partial Regex LiteralContinuation();

    [GeneratedRegex(@"\[(?<count>\d+) \w+ cases\]\((?<page>[^)#]+)#known-faults\)")]
    private static partial Regex FaultsLink();

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md")]
    private static partial Regex PagePath();

    [GeneratedRegex("^[A-Z][A-Za-z0-9]+$")]
    private static partial Regex Identifier();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Code();

    [GeneratedRegex(@"(`+).+?\1", RegexOptions.Singleline)]
    private static partial Regex CodeSpanOrBlock();

    /// <summary>Upper-case words are placeholders. A substituted value may end with punctuation.</summary>
    [GeneratedRegex(@"[:;()]|\b[A-Z]+(?:_[A-Z]+)*\b")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"\]\((?!https?:)([^)#]*)#?([^)]*)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();
}
