using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Stats;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Admin;

public sealed class VisitTotalsTests
{
    [Fact]
    public void Backend_has_the_requests_and_errors_of_its_clients() =>
        Assert.Equal((5, 1), Count(new() { Requests = 4, Answers = [0, 2, 0, 0, 2, 0], NoServer = 9, Visits = 5, FailedVisits = 1 }));

    [Fact]
    public void Release_0_4_has_one_error_for_each_5xx_response() =>
        Assert.Equal((4, 2), Count(new() { Requests = 4, Answers = [0, 2, 0, 0, 2, 0], NoServer = 9, BadAnswers = 2 }));

    [Fact]
    public void Failed_connections_are_the_errors_of_mode_tcp() => Assert.Equal((0, 6), Count(new() { NoServer = 6 }));

    private static (long Requests, long Errors) Count(ExchangeCounters read)
    {
        var entries = new TrafficEntries().Of([new("app", [])], new([], [new("app", 0) { Exchanges = read }])).Last().Entries;
        var traffic = TrafficMessages.ClusterTraffic.None with { Reports = [new("h1", 1, 1, "app", [.. entries])] };
        var row = Assert.Single(TrafficTables.BuildTable(Samples.Settings("h1", []), traffic, withServers: false).Rows);
        return (row.ClientRequests, row.Errors);
    }
}
