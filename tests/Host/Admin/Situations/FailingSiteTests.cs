using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Rollout;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using static HaActors.Actors.Findings.StatusLevel;
using static HaActors.Host.Tests.Admin.Situations.VirtualNode;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>Sites that fail a share of their requests, and what follows an outage. Times are seconds.</summary>
public sealed class FailingSiteTests
{
    [Theory]
    [InlineData(2, 10, 10)]
    [InlineData(10, 10, 10)]
    [InlineData(10, 5, 10)]
    [InlineData(2, 2, 10)]
    [InlineData(10, 50, 2)]
    public Task Share_at_the_threshold_is_never_green_after_90_s(int rate, int oneIn, int percent) => Task.Run(() =>
    {
        var node = Browse(Create(percent), 300, rate, turn => turn % oneIn == 0).Was(Warning, 210);

        Assert.Equal("WARNING", Assert.Single(node.Messages).Label);
        Assert.Equal(EntryState.Degraded, node.Status.Entries[0].State);
        Assert.True(node.Status.Entries[0].IsServed);
        Assert.Equal(ServiceState.Served, GetRolloutState(node));
        Browse(node, 90, rate, _ => false).Was(Good).Sent("RESOLVED");
    });

    [Theory]
    [InlineData(1, 2, 0.33)]
    [InlineData(2, 10, 0.33)]
    [InlineData(3, 10, 0.12)]
    public Task Random_failures_keep_one_warning(int seed, int rate, double share) => Task.Run(() =>
    {
        var random = new Random(seed);

        var node = Browse(Create(), 400, rate, _ => random.NextDouble() < share);

        Assert.DoesNotContain(Good, node.Levels.TakeLast(310));
        Assert.Equal("WARNING", Assert.Single(node.Messages).Label);
    });

    [Theory]
    [InlineData(100, 10)]
    [InlineData(20, 10)]
    [InlineData(5, 0)]
    [InlineData(5, 30)]
    public Task Share_below_the_threshold_is_good(int oneIn, int percent) =>
        Task.Run(() => Browse(Create(percent), 300, 10, turn => turn % oneIn == 0).Was(Good, 300));

    [Fact]
    public Task Warning_names_the_share_the_status_and_the_worst_path() => Task.Run(() =>
    {
        var node = Browse(Create(), 30, 10, turn => turn % 5 == 0);
        var kind = new FailureKind("www", Site, "", 500, SessionOutcome.ServerClosed, IsDenied: false);

        foreach (var request in "/reset/secret /checkout /checkout /feed /checkout".Split(' '))
            node.Pipeline.Monitor.AddFailures([new(kind, 1, "", $"POST {request}")]);

        Browse(node, 60, 10, turn => turn % 5 == 0);
        const string Public = "(shop.test degraded): 20% got status 500 on h1";
        Assert.EndsWith($"{Public}, most often for POST /checkout", node.Status.For(Audience.Operator).Findings[0].Text);
        Assert.EndsWith(Public, node.Status.For(Audience.Viewer).Findings[0].Text);
        Assert.EndsWith(Public, node.Status.For(Audience.Token).Findings[0].Text);
    });

    [Fact]
    public Task Alert_has_the_worst_path_but_the_incident_keeps_it_from_viewers() => Task.Run(() =>
    {
        var node = Create();
        var kind = new FailureKind("www", Site, "", 500, SessionOutcome.ServerClosed, IsDenied: false);

        node.Pipeline.Monitor.AddFailures(Enumerable.Repeat(new FailureCount(kind, 1, "", "POST /checkout"), 3));
        Browse(node, 120, 10, turn => turn % 5 == 0);

        Assert.EndsWith("POST /checkout", Assert.Single(Assert.Single(node.Messages).Entries).Text);
        var incident = Assert.Single(node.Pipeline.History.Incidents, each => each.Kind == IncidentKind.Warning);
        Assert.EndsWith("POST /checkout", incident.For(Audience.Operator).Cause);
        Assert.EndsWith("got status 500 on h1", incident.For(Audience.Viewer).Cause);
    });

    [Fact]
    public Task Warning_does_not_end_when_the_site_goes_down() => Task.Run(() =>
    {
        var node = Browse(Create(), 120, 10, turn => turn % 5 == 0).Respond(500).Run(200, "/ /cart");

        Assert.Equal(["WARNING", "CRITICAL"], node.Messages.Select(message => message.Label));
    });

    [Fact]
    public Task Site_whose_pages_fail_in_short_runs_only_warns() => Task.Run(() =>
    {
        var node = Create();

        node.Do(_ => node.Respond(500).Run(2, "/ /cart /checkout").Respond(200).Run(1, "/ /cart /checkout"), 60).Was(Warning, 120);

        Assert.Equal("WARNING", Assert.Single(node.Messages).Label);
    });

    [Theory]
    [InlineData(4, 2)]
    [InlineData(10, 5)]
    [InlineData(10, 20)]
    public Task Site_that_keeps_going_down_is_not_green_in_between(int down, int up) => Task.Run(() =>
    {
        var node = Create();

        node.Do(_ => node.Respond(500).Run(down, "/ /cart /checkout").Respond(200).Run(up, "/ /cart /checkout"), 200 / (down + up));

        Assert.DoesNotContain(Good, node.Levels.TakeLast(90));
        node.Run(120, "/ /cart").Was(Good, 60).Sent("RESOLVED");
    });

    [Fact]
    public Task Outage_beside_a_page_that_works_names_its_real_share() => Task.Run(() =>
    {
        var node = Create().Respond(path => path == "/" ? 200 : 500);

        node.Do(_ => node.Run(2, "/cart /checkout").Run(1, "/ /cart /checkout"), 40).Was(Bad, 90);

        Assert.Contains("86% got status 500", node.Status.Findings[0].Text);
        Assert.Equal(EntryState.Partial, node.Status.Entries[0].State);
    });

    [Fact]
    public Task Probe_that_pages_have_refuted_lets_no_scanner_take_the_site_down() => Task.Run(() =>
    {
        var node = Create().Respond(path => path == "/cart" ? 200 : 500).Run(20, "/x", 10).Run(1, "/cart");

        node.Do(_ => node.Run(60, "/x", 30).Run(1, "/cart"), 3).Was(Good, 180);
    });

    [Fact]
    public Task Change_that_breaks_several_pages_is_rolled_back_although_status_only_warns() => Task.Run(() =>
    {
        var node = Create().Respond(path => path == "/" ? 200 : 500).Run(10, "/ / /cart /checkout");

        Assert.DoesNotContain(Bad, node.Levels);
        Assert.Equal(ServiceState.Down, GetRolloutState(node));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Site_that_was_down_is_served_only_after_a_success(bool restartsServer) => Task.Run(() =>
    {
        var node = Create().Respond(path => path == "/" ? 200 : 500).Run(60, "/cart /checkout").Sent("CRITICAL");

        node.Do(_ => node.Stop().Run(10).Start(), restartsServer ? 1 : 0).Do(_ => node.Pipeline.Restart(), restartsServer ? 0 : 1);

        Assert.True(node.Run(120).Was(Warning, 110).Status.Entries[0] is { IsServed: false, IsUnconfirmed: true });
        Assert.Equal(ServiceState.Served, GetRolloutState(node));
        Assert.True(node.Respond(200).Run(3, "/cart").Was(Good).Status.Entries[0].IsServed);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Neighbour_with_an_open_alert_holds_back_no_message(bool hasMonitors) => Task.Run(() =>
    {
        var blog = new CrowdedSite("blog.test", 1) { Fault = CrowdFault.Hang };
        var shop = new CrowdedSite("shop.test", 1) { Fault = CrowdFault.Errors, FaultDelay = 100 };

        var server = new CrowdedServer([blog, shop], faultAt: 30, hasMonitors).Run();

        var first = server.Node.Messages.First(message => message.Entries.Any(entry => entry.ListSites().Contains(shop.Name)));
        Assert.InRange((first.Time - server.Node.Messages[0].Time).TotalSeconds, 60, 100);
    });

    [Fact]
    public Task Site_whose_only_busy_url_was_broken_gets_the_next_turn_of_its_monitor() => Task.Run(() =>
    {
        var sites = Enumerable.Range(0, 100).Select(i => new CrowdedSite($"s{i}.test")).ToList();
        sites[50] = sites[50] with { HasBrokenUrl = true, BotPeriod = 1, Fault = CrowdFault.Errors };

        Assert.InRange(new CrowdedServer(sites, faultAt: 160).Run().FindAlertTime("s50.test")!.Value, 0, 60);
    });

    [Theory]
    [InlineData(4, "s0.test")]
    [InlineData(10, "s0.test")]
    [InlineData(31, "s27.test")]
    [Trait("Tier", "Full")]
    public Task Occasional_bot_of_a_neighbour_does_not_take_the_turn_of_a_quiet_site(int seed, string site) =>
        Task.Run(() => Assert.NotNull(CrowdedServer.Draw(seed, hasMonitors: true).Run().FindAlertTime(site)));

    private static ServiceState GetRolloutState(VirtualNode node)
    {
        var service = node.Status.Observations.Service with { FailingVisits = node.Pipeline.Monitor.ListFailingVisits() };
        return ServiceStates.Compute(node.Pipeline.Settings, service)[$"site {Site}"];
    }

    private static VirtualNode Create(int percent = 10)
    {
        var node = new VirtualNode(1);
        var settings = node.Pipeline.Settings;
        node.Pipeline.Settings = settings with { Backends = [settings.Backends[0] with { FailingPercent = percent }] };
        return node.Run(200, "/ /cart /checkout").Respond(path => path == "/checkout" ? 500 : 200);
    }

    private static VirtualNode Browse(VirtualNode node, int seconds, int rate, Func<int, bool> fails)
    {
        for (var first = 1; first <= seconds * rate; first += rate)
            node.Run(1, string.Join(' ', Enumerable.Range(first, rate).Select(turn => fails(turn) ? "/checkout" : "/cart")));
        return node;
    }
}
