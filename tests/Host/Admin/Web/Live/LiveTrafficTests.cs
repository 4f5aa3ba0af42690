using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Admin.Web.Live;

namespace HaActors.Host.Tests.Admin.Web.Live;

public sealed class LiveTrafficTests
{
    private static readonly AdminMessages.TrafficRow Frontend =
        new(TrafficType.Frontend, "", "www", "h1", FrontendState.Open, 3, 10, 0, 0, 100, 0, 0) { Errors = 1 };
    private static readonly AdminMessages.TrafficRow Backend =
        new(TrafficType.Backend, "app", "app", "h1", FrontendState.None, 3, 9, 1, 2, 100, 0, 0);

    [Fact]
    public void Traffic_is_summed_over_all_nodes_and_latency_ignores_idle_nodes()
    {
        LiveTraffic[] expected =
        [
            new("frontend", "www", "h2", 6, 20, 0, 0, 400, 2, 0, "", "", 7.5),
            new("backend", "app", "", 9, 18, 3, 3, 300, 0, 0, "", "", 7.5),
        ];

        var rows = LiveTraffic.FromRows(
            [
                Frontend,
                Frontend with { Node = "h2", State = FrontendState.Closed, ClientRequests = 300 },
                Backend,
                Backend with { Node = "h2", Rate = 0, LatencyMs = 13 },
                Backend with { Node = "h3", LatencyMs = 0 },
                Backend with { Type = TrafficType.Server, Name = "s1" },
            ],
            new Dictionary<string, TrafficSeries>());

        Assert.Equal(expected, rows);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(100, true)]
    [InlineData(150, false)]
    public void Only_a_recent_error_is_red(int seconds, bool isRed)
    {
        var series = TrafficSeries.Empty.WithSample(0, failed: 0, 0);
        for (var sample = 0; sample < seconds / TrafficHistory.Interval.TotalSeconds; sample++)
            series = series.WithSample(1, failed: 1, 0);

        Assert.Equal((isRed, 1), (series.HasRecentFailures(1), series.FailuresInWindow(1)));
    }

    [Fact]
    public void History_records_the_traffic_between_two_samples()
    {
        var history = new TrafficHistory(() => null, TimeProvider.System);
        foreach (var (total, errors, latency) in new[] { (100, 5, 2), (130, 6, 3), (130, 6, 4), (10, 0, 5) })
            history.Add(LiveTraffic.FromRows([Backend with { Total = total, Errors = errors, LatencyMs = latency }], history.Lines));

        var line = history.Lines["backend app"];
        Assert.Equal(("30 0 0", "3 4 5"), (line.CountText, line.LatencyText));
        Assert.Equal(2, line.FailuresInWindow(7));
    }

    [Fact]
    public void History_covers_one_hour_and_drops_backends_that_no_longer_exist()
    {
        var history = new TrafficHistory(() => null, TimeProvider.System);
        for (var sample = 0; sample <= 1000; sample++)
        {
            history.Add(
                LiveTraffic.FromRows([Backend with { Total = 3 * sample, Errors = sample, LatencyMs = sample }], history.Lines));
            var (counts, step) = (history.Lines["backend app"].Counts, history.Lines["backend app"].Step);
            Assert.True(counts.Length <= 120 && counts.All(count => count == 3 * step), $"after {sample} looks");
        }

        var line = history.Lines["backend app"];
        Assert.Equal(TimeSpan.FromHours(1), line.Counts.Length * line.Step * TrafficHistory.Interval);
        Assert.Equal(line.Counts.Length * line.Step, line.FailuresInWindow(line.Latencies[^1]));
        history.Add(LiveTraffic.FromRows([Frontend], history.Lines));
        Assert.Equal(["frontend www"], history.Lines.Keys);
    }
}
