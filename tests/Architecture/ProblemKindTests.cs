using HaActors.Net.Status;

namespace HaActors.Architecture.Tests;

/// <summary>Compares the tables of docs/operations/problems.md with the kinds of problems.</summary>
public sealed class ProblemKindTests
{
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
    public void Documented_kinds_are_those_of_the_enum() =>
        Assert.Equal(Enum.GetValues<ProblemKind>().Except([ProblemKind.Unknown]).Select(ProblemKinds.GetName).Order(), Documented.Order());

    [Fact]
    public void Every_kind_has_traits() => Assert.All(Enum.GetValues<ProblemKind>(), kind => Assert.Equal(kind, kind.GetTraits().Kind));
}
