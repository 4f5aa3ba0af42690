using System.Text.RegularExpressions;

namespace HaActors.Architecture.Tests;

/// <summary>Compares the tables of docs/operations/problems.md with the kinds that the source reports.</summary>
public sealed partial class ProblemKindTests
{
    private const string Literal = "\"(?<kind>[a-z]+[0-9]?(-[a-z]+)*)\"";

    private static readonly string[][] Rows =
    [
        .. File.ReadLines(Path.Combine(Repository.Root, "docs/operations/problems.md"))
            .Where(line => line.StartsWith("| ", StringComparison.Ordinal) && line != "| problem | remedy | kind |")
            .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries)),
    ];

    private static readonly string[] Documented = [.. Rows.SelectMany(row => row[^1].Split(", ")).Select(kind => kind.Trim('`'))];

    [Fact]
    public void Every_kind_has_one_row_with_a_remedy()
    {
        Assert.All(Rows, row => Assert.True(row is [[_, ..], [_, ..], _], $"{row[^1]} needs a condition and a remedy"));
        Assert.Equal(Documented.Distinct(), Documented);
    }

    [Fact]
    public void Documented_kinds_are_those_of_the_source()
    {
        var reported = Directory.GetFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(FindKinds).Select(match => match.Groups["kind"].Value).ToHashSet();

        Assert.Empty(reported.Except(Documented));
        Assert.Empty(Documented.Except(reported));
    }

    [Fact]
    public void Every_kind_is_in_the_table()
    {
        var table = File.ReadAllText(Path.Combine(Repository.Root, "src/Net/Status/ProblemKinds.cs"));

        Assert.All(Documented, kind => Assert.Contains($"new(\"{kind}\"", table));
    }

    private static IEnumerable<Match> FindKinds(string file)
    {
        var code = File.ReadAllText(file);
        IEnumerable<Match> found = FirstArgument().Matches(code);
        if (code.Contains(".Raise(", StringComparison.Ordinal))
            found = found.Concat(KindConstant().Matches(code));
        if (file.EndsWith("Problems.cs", StringComparison.Ordinal))
            found = found.Concat(KindInAListOfProblems().Matches(code));
        return found;
    }

    [GeneratedRegex($@"(\.Raise|ProblemRow)\(\s*{Literal}|\(\s*{Literal},\s*ProblemSeverity")]
    private static partial Regex FirstArgument();

    [GeneratedRegex($@"(const string \w+|Kind) = {Literal}")]
    private static partial Regex KindConstant();

    // A constant, the first argument of a method that builds a row, or the result for a fault.
    [GeneratedRegex($@"(const string \w+ = |(Warn|Rows?)\(\s*){Literal}|=>\s*\({Literal}, [^""]")]
    private static partial Regex KindInAListOfProblems();
}
