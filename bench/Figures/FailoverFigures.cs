using HaActors.Bench.Failover;

namespace HaActors.Bench.Figures;

/// <summary>The outage after the loss of a host, as a table and as docs/failover.svg.</summary>
internal static class FailoverFigures
{
    private const int Trials = 3;

    public static SectionResult Measure(string programs)
    {
        // Every lane of the chart needs pings until keepalived has taken over, which takes up to 3.4 s.
        var bench = new FailoverBench(programs, Trials) { MinLossDuration = TimeSpan.FromSeconds(3.5) };
        var ours = MeasureRow(bench, FailoverReport.Default, "HaActors, defaults");
        var theirs = MeasureRow(bench, FailoverReport.DefaultKeepalived, "keepalived, defaults");
        var oursFast = MeasureRow(bench, FailoverReport.Fast, "HaActors, adverts every 10 ms");
        var theirsFast = MeasureRow(bench, FailoverReport.FastKeepalived, "keepalived, adverts every 10 ms");
        Row[] rows = [ours, theirs, oursFast, theirsFast];
        File.WriteAllText("docs/failover.svg", FailoverChart.Draw([.. rows.Select(row => (row.Label, row.Median))]));
        var cells = rows.Select(row => new[] { row.Label, Outage(row.Median), Outage(row.Longest) });
        return new SectionResult(
            Markdown.Table(["", "median outage", "longest outage"], cells),
            [new("gap in pings after the loss of a host, with defaults", Outage(ours.Median), Outage(theirs.Median))]);
    }

    private static Row MeasureRow(FailoverBench bench, string contender, string label)
    {
        var trials = bench.Measure(FailoverReport.HostLoss, contender).OrderBy(trial => trial.Ping.Longest).ToList();
        return trials.Exists(trial => trial.Ping.IsOngoing)
            ? throw new BenchException($"{contender}: the VIP was still unreachable at the end of a trial")
            : new Row(label, trials[Trials / 2], trials[^1]);
    }

    private static string Outage(Trial trial) => $"{trial.Ping.Longest.TotalMilliseconds:N0} ms";

    private sealed record Row(string Label, Trial Median, Trial Longest);
}
