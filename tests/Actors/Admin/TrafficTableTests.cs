using System.Collections.Immutable;
using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Stats;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Admin;

public sealed class TrafficTableTests
{
    private static readonly ExchangeCounters Exchanges = ExchangeCounters.None with
    {
        Requests = 8,
        Answers = [0, 6, 0, 1, 1, 0],
        BadAnswers = 1,
        Latencies = [5, 3],
        LatencyTotal = 9,
        Times = [(1, 2), (2, 3), (4, 9), (50, 90)],
    };

    private static readonly DataPlaneCounters Counters = new(
        [
            new FrontendCounters("www", 2, 9, 0, 100, 200)
            {
                IsOpen = true,
                Rate = 1,
                RequestRate = 5,
                Requests = 8,
                Answers = [0, 6, 0, 1, 1, 0],
                Denied = 1,
                BadRequests = 2,
            },
        ],
        [
            new BackendCounters("app", 7)
            {
                Exchanges = Exchanges with { NoServer = 2 },
                Servers =
                [
                    new ServerCounters("app", "s1", 2, 8, 1, 90, 190) { Waiting = 3, Retries = 4, Redispatches = 6, Exchanges = Exchanges },
                ],
            },
        ]);

    private readonly ClusterTrafficTotals _totals = new();

    [Fact]
    public void Table_has_a_row_for_each_frontend_backend_and_server_on_every_node()
    {
        Report("h1", began: 1, Counters);
        Report("h2", began: 1, new DataPlaneCounters([new FrontendCounters("www", 0, 0, 0, 0, 0)], []));

        var rows = Rows();

        Assert.Equal(
            [
                "frontend www h1 open", "frontend www h2 closed", "server s1 h1 ", "server s1 h2 ", "server s2 h1 ", "server s2 h2 ",
                "backend app h1 ",
            ],
            rows.Select(row => $"{Words.Of(row.Type)} {row.Name} {row.Node} {Words.Of(row.State)}"));
        Assert.Equal(
            (2, 5, 9, 100, 8, 6, 1, 2),
            (rows[0].Sessions, rows[0].Rate, rows[0].Total, rows[0].BytesIn, rows[0].Requests, rows[0].Answers2xx, rows[0].Denied,
                rows[0].BadRequests));
        Assert.Equal(
            (3, 7, 8, 1, 1, 4, 6),
            (rows[2].Waiting, rows[2].LatencyMs, rows[2].Total, rows[2].ConnectErrors, rows[2].BadAnswers, rows[2].Retries,
                rows[2].Redispatches));
        Assert.Equal(
            (10, 8, 190, 3, 9, "5 3"),
            (rows[6].Waiting, rows[6].Total, rows[6].BytesOut, rows[6].ConnectErrors, rows[6].LatencyTotal, rows[6].Latencies));
    }

    [Fact]
    public void Server_rows_can_be_omitted_from_the_traffic_table()
    {
        Report("h1", began: 1, Counters);

        Assert.Equal(["frontend www", "backend app"], Rows(withServers: false).Select(row => $"{Words.Of(row.Type)} {row.Name}"));
    }

    [Fact]
    public void Totals_do_not_decrease_when_a_node_dies_or_restarts()
    {
        Report("h2", began: 1, Counters);
        _totals.ClearSessions("h2");
        var dead = Rows()[0];
        Assert.Equal((0, 0, 9, 100, 8, 6), (dead.Sessions, dead.Rate, dead.Total, dead.BytesIn, dead.Requests, dead.Answers2xx));

        Report("h2", began: 2, new DataPlaneCounters([new FrontendCounters("www", 1, 1, 0, 5, 5) { Requests = 1 }], []));
        var back = Rows()[0];
        Assert.Equal((1, 10, 105, 9, 6), (back.Sessions, back.Total, back.BytesIn, back.Requests, back.Answers2xx));
    }

    [Fact]
    public void Server_counters_are_kept_when_a_restarted_node_reports_none()
    {
        Report("h2", began: 1, Counters);
        Report("h2", began: 2, new DataPlaneCounters([], []));

        var row = Assert.Single(Rows(), row => row.Name == "s1");
        Assert.Equal((0, 8, 190), (row.Sessions, row.Total, row.BytesOut));
    }

    [Fact]
    public void Cache_table_has_a_row_for_each_running_node()
    {
        var cache = new CacheCounters { Hits = 4, Stale = 1, Revalidated = 1, Misses = 3, Bypassed = 9, NotStored = [0, 1, 0, 0, 0, 2] };
        Report("h1", began: 1, new DataPlaneCounters([], [new BackendCounters("app", 0) { Cache = cache }]));
        foreach (var node in new[] { "h2", "h3" })
            Report(node, began: 1, new DataPlaneCounters([], [new BackendCounters("app", 0) { Cache = new() }]));
        _totals.ClearSessions("h3");
        var settings = Samples.Settings("h1", []);
        settings = settings with { Backends = [settings.Backends[0] with { Http = new() { Cache = new() } }] };

        var rows = CacheTables.BuildRows(settings, new TrafficMessages.ClusterTraffic([.. _totals.Reports], _totals.Before));

        Assert.Equal([("h1", 66.7, "private:2 method:1"), ("h2", null, "")], rows.Select(row => (row.Node, row.HitPercent, row.NotStored)));
    }

    private void Report(string node, long began, DataPlaneCounters counters)
    {
        var servers = new TrafficMessages.BackendTraffic("app", [.. from name in new[] { "s1", "s2" }
                                                                    let read = counters.Servers.FirstOrDefault(server =>
                                                                        server.Server == name)
                                                                    select new TrafficMessages.ServerTraffic(
                                                                        name, read?.Sessions ?? 0, read?.Total ?? 0)]);
        foreach (var (backend, entries) in new TrafficEntries().Of([servers], counters))
        {
            _totals.Merge(
                new ClusterMessages.TrafficReport(
                    node, began, 1, backend, TrafficEntries.WithoutUnusedServers(backend, [.. entries]))
                { Began = began });
        }
    }

    private ImmutableArray<AdminMessages.TrafficRow> Rows(bool withServers = true) => TrafficTables.BuildTable(
        Samples.Settings("h1", []),
        new TrafficMessages.ClusterTraffic([.. _totals.Reports], _totals.Before) { CountsBefore = _totals.CountsBefore },
        withServers).Rows;
}
