using HaActors.Bench.Visitors;

namespace HaActors.Bench.Figures;

/// <summary>The waits of a browser on a slow link.</summary>
internal static class VisitorFigures
{
    public static SectionResult Measure(string programs)
    {
        var results = VisitorBench.Measure(programs, VisitorBench.DefaultVisits);
        SummaryRow[] summary =
        [
            Row($"a synthetic page is usable in Chromium, at {ShopSite.Megabits} Mbit/s", result => result.Hinted.Usable),
            Row("a small request beside a download on that link", result => result.Click),
        ];
        return new SectionResult(Format(results, VisitorBench.DefaultVisits), summary);

        SummaryRow Row(string label, Func<VisitorResult, double> time) => new(
            label,
            $"{time(results[VisitorBench.Ours]):N0} ms",
            $"{time(results[VisitorBench.Haproxy]):N0} ms",
            $"{time(results[VisitorBench.Nginx]):N0} ms");
    }

    /// <summary>Prints the table, and changes no page. Returns the exit status: 1 if a target is missed.</summary>
    public static int Print(string programs, int visits)
    {
        var results = VisitorBench.Measure(programs, visits);
        Console.WriteLine(Format(results, visits));
        var missed = VisitorBench.FindMissedTargets(results).ToList();
        missed.ForEach(target => Console.WriteLine($"missed: {target}"));
        return missed.Count == 0 ? 0 : 1;
    }

    private static string Format(Dictionary<VisitedProxy, VisitorResult> results, int visits)
    {
        string[] header =
            ["ms", "usable", "main photo", "complete", "no hint: usable", "main photo", "complete", "request beside a download"];
        var rows = results.Select(each =>
            (string[])[each.Key.Name, .. Cells(each.Value.Hinted), .. Cells(each.Value.Plain), $"{each.Value.Click:N0}"]);
        return $"{Markdown.Table(header, rows)}\n\nVisits per figure: {visits}. Chromium {Setup.ReadVersion("chromium", "--version")}, "
            + $"HAProxy {Setup.ReadVersion("haproxy", "-v")}, Caddy {Setup.ReadVersion("caddy", "version")}.";

        static string[] Cells(PageTimes page) => [$"{page.Usable:N0}", $"{page.MainPhoto:N0}", $"{page.Loaded:N0}"];
    }
}
