using System.Collections.Immutable;
using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Stats;
using HaActors.Net.Health;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Stats;

public sealed class ClusterTrafficTotalsTests
{
    private readonly ClusterTrafficTotals _totals = new();

    [Fact]
    public void Session_total_never_decreases()
    {
        _totals.Merge(Report("h2", began: 1, version: 1, total: 10, open: 2));
        _totals.Merge(Report("h3", began: 1, version: 1, total: 30, open: 1));
        Assert.Equal((3, 40), Sums());

        _totals.ClearSessions("h3");                                                                  // h3 dies
        Assert.Equal((2, 40), Sums());
        _totals.Merge(Report("h3", began: 2, version: 1, total: 1, open: 1) with { Incarnation = 2 });      // h3 restarts
        Assert.Equal((3, 41), Sums());
        _totals.Merge(Report("h3", began: 2, version: 2, total: 5, open: 0) with { Incarnation = 2 });
        Assert.Equal((2, 45), Sums());
    }

    [Fact]
    public void Sessions_of_a_node_that_rejoins_without_a_process_restart_are_not_counted_twice()
    {
        _totals.Merge(Report("h2", began: 1, version: 9, total: 10, open: 2));
        _totals.ClearSessions("h2");
        _totals.Merge(Report("h2", began: 1, version: 1, total: 12, open: 1) with { Incarnation = 2 });
        Assert.Equal((1, 12), Sums());
    }

    [Fact]
    public void Out_of_order_traffic_report_is_ignored()
    {
        _totals.Merge(Report("h2", began: 1, version: 2, total: 12, open: 0));
        _totals.Merge(Report("h2", began: 1, version: 1, total: 10, open: 2));
        Assert.Equal((0, 12), Sums());
    }

    [Fact]
    public void Totals_from_a_chunked_report_are_kept_after_the_node_restarts()
    {
        _totals.Merge(Report("h2", began: 1, version: 1, total: 10, open: 0) with { Piece = new(0, 1) });
        _totals.Merge(Report("h2", began: 1, version: 1, total: 5, open: 0, server: "s2") with { Piece = new(1, 0) });
        _totals.Merge(new ClusterMessages.TrafficReport("h2", 2, 1, "app", [new("s1", 0, 1), new("s2", 0, 2)]) { Began = 2 });
        Assert.Equal((0, 11), Sums());
        Assert.Equal((0, 7), Sums("s2"));
    }

    private (long Sessions, long Total) Sums(string server = "s1")
    {
        var settings = Samples.Settings("h1", []);
        var known = settings.Backends[0].Servers.Select(each => new HealthMessages.BackendServer(
            each.Name, "", 100, HealthState.Up, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero), DateTimeOffset.UnixEpoch));
        var row = ClusterTables.BuildServerTable(
            settings,
            new Dictionary<string, HealthMessages.BackendChanged> { ["app"] = new("app", false, [.. known]) },
            ImmutableDictionary<string, TrafficMessages.BackendTraffic>.Empty,
            new TrafficMessages.ClusterTraffic([.. _totals.Reports], _totals.Before)).Rows.Single(row => row.Server == server);
        return (row.Sessions, row.Total);
    }

    private static ClusterMessages.TrafficReport Report(
        string node, long began, long version, long total, long open, string server = "s1") =>
        new(node, 1, version, "app", [new ClusterMessages.ServerSessions(server, open, total)]) { Began = began };
}
