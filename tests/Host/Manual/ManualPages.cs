using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace HaActors.Host.Tests.Manual;

/// <summary>The README and all pages under docs/.</summary>
internal static partial class ManualPages
{
    public static readonly string Root = FindRoot();

    /// <summary>Paths relative to the repository.</summary>
    public static IEnumerable<string> All =>
        Directory.GetFiles(Path.Combine(Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Select(page => Path.GetRelativePath(Root, page)).Append("README.md");

    public static string Read(string page) => File.ReadAllText(Path.Combine(Root, page));

    /// <summary>The contents of a page's code blocks in the given languages. An empty name selects untagged blocks.</summary>
    public static IEnumerable<string> Blocks(string page, params string[] languages) =>
        from block in CodeBlock().Matches(Read(page))
        where languages.Contains(block.Groups[1].Value)
        select block.Groups[2].Value;

    /// <summary>Returns the Lua block whose first line names a file.</summary>
    public static string FindScript(string file) =>
        All.SelectMany(page => Blocks(page, "lua")).Single(block => block.StartsWith($"-- {file}\n", StringComparison.Ordinal));

    public static IEnumerable<string> CodeSpans(string page) =>
        CodeSpan().Matches(CodeBlock().Replace(Read(page), "")).Select(span => span.Groups[1].Value);

    private static string FindRoot([CallerFilePath] string file = "") => Path.GetFullPath("../../..", Path.GetDirectoryName(file)!);

    [GeneratedRegex(@"```(\w*)\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex CodeSpan();
}
