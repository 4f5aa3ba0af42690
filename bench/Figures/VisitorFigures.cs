using HaActors.Bench.Visitors;

namespace HaActors.Bench.Figures;

/// <summary>The waits of a browser on a slow link.</summary>
internal static class VisitorFigures
{
    public static SectionResult Measure(string programs)
    {
        var results = VisitorBench.Measure(programs, VisitorBench.DefaultVisits);
        var summary = new SummaryRow(
            $"the main photo of a WordPress post in Chromium, at {ShopSite.Megabits} Mbit/s",
            Photo(VisitorBench.Ours),
            Photo(VisitorBench.Haproxy),
            $"{Photo(VisitorBench.Nginx)}; tuned: {Photo(VisitorBench.TunedNginx)}");
        return new SectionResult(Format(results, VisitorBench.DefaultVisits), [summary]);

        string Photo(VisitedProxy proxy) => $"{results[proxy].Post.MainPhoto:N0} ms";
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
        string[] ordinaryHeader = ["ms", "WordPress: first paint", "main photo", "deferred script: usable", "main photo", "complete"];
        var ordinaryRows = results.Select(each => (string[])
            [each.Key.Name, $"{each.Value.Post.FirstPaint:N0}", $"{each.Value.Post.MainPhoto:N0}", .. Cells(each.Value.Deferred)]);
        return $"{Markdown.Table(ordinaryHeader, ordinaryRows)}\n\n{Markdown.Table(header, rows)}\n\n"
            + $"Visits per figure: {visits}. Chromium {Setup.ReadVersion("chromium", "--version")}, "
            + $"HAProxy {Setup.ReadVersion("haproxy", "-v")}, Caddy {Setup.ReadVersion("caddy", "version")}.";

        static string[] Cells(PageTimes page) => [$"{page.Usable:N0}", $"{page.MainPhoto:N0}", $"{page.Loaded:N0}"];
    }
}
