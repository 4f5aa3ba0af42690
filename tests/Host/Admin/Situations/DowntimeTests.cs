using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

public sealed class DowntimeTests
{
    private const string Calls = "/api/1 /api/2";

    [Theory]
    [InlineData(15)]
    [InlineData(54)]
    public Task Outage_of_a_quiet_api_ends_at_its_last_failure_and_is_unknown_until_a_success(int seconds) => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, Calls).Respond(path => path == "/" ? 404 : 500).Run(seconds, Calls).Respond(200).Run(200);
        Assert.InRange(Assert.Single(node.Incidents).Seconds, seconds - 2, seconds + 2);

        var span = Assert.Single(Assert.Single(node.Run(1, Calls).Run(60).Pipeline.History.Incidents).Spans);

        Assert.InRange(span.UnknownUntil - span.End, 198_000, 204_000);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    public Task Outage_begins_with_the_last_second_that_also_had_a_success(int mixedSeconds) => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, "/api?good").Respond(url => url == "/api?bad" ? 500 : 200);

        node.Run(mixedSeconds, "/api?good /api?bad").Run(30, "/api?bad").Run(20, "/api?good");

        Assert.InRange(Assert.Single(node.Incidents, row => row.Kind == "outage").Seconds, 28, 33);
    });

    [Theory]
    [InlineData(0, 5)]
    [InlineData(0, 40)]
    [InlineData(3, 5)]
    [InlineData(3, 40)]
    public Task Outages_with_different_causes_keep_their_own(int earlierStops, int pause) => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, "/");
        node.Do(_ => node.Stop().Run(30, "/").Start().Run(pause, "/"), earlierStops + 1);

        node.Respond(500).Run(20, "/").Respond(200).Run(60, "/");

        foreach (var rows in new[] { node.Incidents, node.Pipeline.ListIncidents("") })
        {
            Assert.All(rows.Where(row => row.Kind == "outage").SkipLast(1), row => Assert.Contains("Connection refused", row.Cause));
            Assert.Contains("status 500", rows[^1].Cause);
            Assert.InRange(rows[^1].Seconds, 15, 25);
        }
    });

    [Theory]
    [InlineData(7200)]
    [InlineData(-7200)]
    public Task Step_of_the_clock_does_not_lengthen_an_outage(int step) => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, "/").Stop().Run(30, "/").StepClock(step).Run(30, "/").Start().Run(60, "/");

        Assert.InRange(node.Incidents.Sum(row => row.Seconds), 20, 70);
    });

    [Fact]
    public Task Hang_has_one_duration_in_its_message_and_its_incident() => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, "/").Respond(VirtualApplication.Hangs).Run(60, "/").Respond(200).Run(60, "/");

        var recovery = node.Messages[^1].Entries[0];
        var row = Assert.Single(node.Incidents);
        Assert.All([(recovery.Until - recovery.Since) / 1000, row.Seconds], seconds => Assert.InRange(seconds, 56, 64));
        Assert.StartsWith("shop.test unavailable: requests to 10.0.0.21:80 fail (", row.Cause);
    });

    [Fact]
    public Task Site_without_the_status_probe_is_judged_by_its_visitors() => Task.Run(() =>
    {
        var node = new VirtualNode(1) { Suspicion = ServerFault.Errors };
        var settings = node.Pipeline.Settings;
        node.Pipeline.Settings = settings with { Backends = [settings.Backends[0] with { UsesStatusProbe = false }] };

        node.Run(6, "/").Respond(VirtualApplication.Hangs).Run(80, "/").Sent("CRITICAL");

        Assert.Equal(0, node.App.ProbeCount);
    });

    [Fact]
    public Task Clients_that_leave_a_long_poll_after_a_burst_of_events_cause_no_outage() => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, "/").Respond(HoldPolls).Run(10, "/poll");

        node.Respond(200).Run(3, "/poll").Respond(HoldPolls).Run(90, "/poll");

        Assert.Empty(node.Messages);
        Assert.Empty(node.Incidents);

        static int HoldPolls(string path) => path == "/poll" ? VirtualApplication.Hangs : 200;
    });

    [Fact]
    public Task Api_that_slows_down_and_then_hangs_beside_its_home_page_gets_a_message() => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, "/ /api").Respond(Hang).Run(8, "/api").Respond(200).Run(1, "/api");

        node.Respond(Hang).Run(90, "/api").Sent("CRITICAL");

        static int Hang(string path) => path == "/api" ? VirtualApplication.Hangs : 200;
    });

    [Fact]
    public Task Quiet_api_whose_calls_and_probe_fail_gets_a_warning_after_five_calls() => Task.Run(() =>
    {
        var node = new VirtualNode(1).Run(6, "/api?first").Respond(500);

        for (var call = 0; call < 5; call++)
            node.Run(1, $"/api?{call}").Run(9);

        node.Run(35).Sent("WARNING");
    });

    [Fact]
    public Task Outages_that_overflow_the_incident_of_a_broken_neighbour_stay_separate() => Task.Run(() =>
    {
        var clock = new ManualClock { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
        var sites = Enumerable.Range(0, 60)
            .Select(i => (Name: $"{new string('s', 240)}{i}.test", Visits: new VisitCounter(clock))).ToList();
        var node = new StatusPipeline(sites.Select(site => site.Name), 1, new VirtualApplication(clock), clock);
        var server = new HealthMessages.BackendServer("10_0_0_21_80", VirtualNode.First, 100, HealthState.Up, default, default);

        for (var second = 0; second < 130; second++, clock.AdvanceSeconds(1))
        {
            foreach (var (i, site) in sites.Index())
                site.Visits.Count("/", (i == 0 ? second : second % 40) >= 20 ? 500 : 200, 0);
            node.Add(new([], [.. sites.Select(site => new BackendCounters(site.Name, 0) { Exchanges = site.Visits.Read(0) })]), [server]);
        }

        Assert.False(Assert.Single(node.History.Incidents, each => each.Kind == IncidentKind.Outage).IsTruncated);
        Assert.All(sites.Skip(1), site => Assert.Equal(3, node.ListIncidents(site.Name).Count(row => row.Seconds is >= 17 and <= 24)));
    });
}
