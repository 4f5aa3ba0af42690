using HaActors.Bench.Proxy;
using HaActors.Bench.Visitors;

namespace HaActors.Bench.Figures;

/// <summary>Many files, a long list and compression.</summary>
internal static class EverydayFigures
{
    private static readonly (string Scenario, string Label)[] Selection =
    [
        ("many files", $"one of {EverydayContent.FileCount:N0} files of 12 kB"),
        ("compressed file", "a compressed file of 200 kB"),
        ("long list", $"{EverydayContent.ListLength} regular expressions for User-Agent"),
    ];

    public static SectionResult Measure(string programs)
    {
        var visits = VisitorBench.MeasureCompression(programs, VisitorBench.DefaultVisits);
        var page = Markdown.Table(
            ["WordPress with compression", "HTML, styles and scripts", "first paint", "main photo"],
            visits.Select(string[] (each) =>
                [each.Key.Name, $"{each.Value["text"] / 1000:0.0} kB", $"{each.Value["paint"]:N0} ms", $"{each.Value["photo"]:N0} ms"]));
        var results = ProxyFigures.Compare(programs, Selection.Select(row => row.Scenario));
        var costs = ProxyFigures.FormatCostTable(Selection.Select(row => row.Label), results);
        var manyFiles = ProxyFigures.FormatCosts(results[0]);
        var summary = new SummaryRow($"the same for {Selection[0].Label}", manyFiles[0], manyFiles[1], manyFiles[2]);
        return new SectionResult($"{costs}\n\n{page}", [summary]);
    }
}
