using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Admin;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic;
using HaActors.Actors.Traffic.Stats;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests;

/// <summary>Verifies that a node's work scales with the number of changes, not with the size of the site.</summary>
public sealed class LargeSiteTests : VirtualTimeTest
{
    [Fact]
    public void Stick_table_and_rate_limit_timers_slow_down_when_those_features_are_unused()
    {
        var (timings, plain) = (new NodeTimings(), Samples.Settings("h1", []));
        var limit = new LimitSettings(
            "crowd",
            new LimitKey(StickKey.Source),
            LimitCount.Connections,
            1,
            TimeSpan.FromSeconds(10),
            new LimitAction.Ban(TimeSpan.FromHours(1)));
        var stick = new BalanceSettings { Stick = new StickSettings(StickKey.Source, "", 10, TimeSpan.FromHours(1)) };

        Assert.Equal(
            timings with { StickInterval = timings.ReportInterval, LimitInterval = timings.ReportInterval },
            timings.WithIdleIntervals(plain));
        Assert.Equal(
            timings,
            timings.WithIdleIntervals(
                plain with
                {
                    Frontends = [Samples.Frontend with { Limits = [limit] }],
                    Backends = [Samples.Backend with { Balancing = stick }],
                }));
    }

    [Fact]
    public void Traffic_reports_omit_servers_without_traffic()
    {
        var gossip = Start(TrafficTotalsActor.Props(Replication, new ClusterTrafficTotals(), 1, Timings.ReportInterval));

        gossip.Tell(new TrafficMessages.BackendTraffic("app", [new("s1", 0, 0), new("s2", 0, 5)]));

        var published = Expect<TrafficMessages.ClusterTraffic>(traffic => traffic.Reports.Any(report => report.Backend == "app"));
        Assert.Equal(["s2"], published.Reports.Single(report => report.Backend == "app").Servers.Select(entry => entry.Server));
    }

    [Fact]
    public void Backend_traffic_message_is_reused_while_the_counters_are_unchanged()
    {
        var handler = Start(ConnectionHandlerActor.Props(Samples.Backend, Services.DataPlane, Services.Time));
        ImmutableArray<ServerCounters> unused = [new ServerCounters("app", "s1", 0, 0, 0, 0, 0)];
        TrafficMessages.BackendTraffic TrafficFor(ImmutableArray<ServerCounters> servers)
        {
            handler.Tell(new TrafficMessages.CountersRead(servers, 0));
            return Expect<TrafficMessages.BackendTraffic>();
        }

        Assert.Same(TrafficFor(unused), TrafficFor(unused));
        Assert.Equal(7, TrafficFor([new ServerCounters("app", "s1", 0, 7, 0, 0, 0)]).Servers[0].Total);
    }

    /// <summary>Searching all reports for each server would take minutes.</summary>
    [Fact]
    public async Task Table_of_100000_servers_is_built_within_the_timeout()
    {
        var names = Enumerable.Range(0, 100_000).Select(i => $"s{i}").ToList();
        var good = new ProbeResult(ProbeCode.L4OK, "", TimeSpan.Zero);
        var backend = new HealthMessages.BackendChanged(
            "app", false, [.. names.Select(name => new HealthMessages.BackendServer(name, "", 100, HealthState.Up, good, default))]);
        var report =
            new ClusterMessages.TrafficReport("h2", 1, 1, "app", [.. names.Select(name => new ClusterMessages.ServerSessions(name, 1, 1))]);

        var table = await Task.Run(() => ClusterTables.BuildServerTable(
            Samples.Settings("h1", []),
            new Dictionary<string, HealthMessages.BackendChanged> { ["app"] = backend },
            ImmutableDictionary<string, TrafficMessages.BackendTraffic>.Empty,
            TrafficMessages.ClusterTraffic.None with { Reports = [report, report with { Node = "h3" }] })).WaitAsync(2 * TestTimeout);

        Assert.Equal(2 * names.Count, table.Rows.Sum(row => row.Sessions));
    }
}
