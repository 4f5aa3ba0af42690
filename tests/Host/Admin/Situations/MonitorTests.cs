using HaActors.Host.Rollout;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Actors.Findings.StatusLevel;
using static HaActors.Host.Tests.Admin.Situations.VirtualNode;

namespace HaActors.Host.Tests.Admin.Situations;

public sealed class MonitorTests
{
    [Fact]
    public Task Outage_names_the_url_and_its_result() => Task.Run(() =>
    {
        var node = Create(1).Respond(404).Run(60).Sent("(shop.test unavailable): status 404 for the monitor /check on h1");

        Assert.Equal("failed: status 404", node.Status.Entries[0].Monitor!.Result);
        Assert.Equal("passed: status 200", node.Respond(200).Run(11).Was(Good).Status.Entries[0].Monitor!.Result);
    });

    [Fact]
    public Task Failing_visitors_only_warn_but_still_stop_a_rollout() => Task.Run(() =>
    {
        var node = Create(1).Respond(path => path == "/check" ? 200 : 500).Run(60, "/").Was(Warning, 50).Sent("WARNING");
        var failing = node.Pipeline.Monitor.ListFailingVisits();

        var states = ServiceStates.Compute(node.Pipeline.Settings, node.Status.Observations.Service with { FailingVisits = failing });

        Assert.Equal(ServiceState.Down, states[$"site {Site}"]);
    });

    [Fact]
    public Task Outage_begins_when_the_last_working_server_is_lost() => Task.Run(() =>
    {
        var node = Create(2);
        node.App.BrokenServer = First;
        Assert.Equal($"passed, except on {First}: status 500", node.Run(100).Was(Good, 100).Status.Entries[0].Monitor!.Result);

        node.Stop(Second).Run(40).Was(Bad, 37).Start(Second).Run(10).Was(Good);

        Assert.InRange(Assert.Single(node.Incidents, row => row.Kind == "outage").Seconds, 36, 44);
    });

    [Fact]
    public Task Restart_of_a_failing_server_continues_its_alert_and_outage() => Task.Run(() =>
    {
        var node = Create(1).Respond(500).Run(60).Stop().Run(20).Start().Run(60).Was(Bad, 120).Respond(200).Run(60);

        Assert.Equal(["CRITICAL", "RESOLVED"], node.Messages.Select(message => message.Label));
        Assert.InRange(Assert.Single(node.Incidents).Seconds, 130, 150);
    });

    [Fact]
    public Task Monitor_shows_the_recovery_of_a_suspect_server() => Task.Run(() =>
    {
        var node = Create(2);
        node.App.BrokenServer = First;
        node.Suspicion = ServerFault.Errors;
        node.Run(40).Suspicion = null;
        node.Run(60).Was(Warning, 90).App.BrokenServer = null;

        node.Run(60).Was(Good);
    });

    private static VirtualNode Create(int servers)
    {
        var node = new VirtualNode(servers);
        var settings = node.Pipeline.Settings;
        var monitor = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.sites."{{Site}}" { to = "{{First}}", https = off, monitor = "/check" }
            """).Services.Sites[0].Monitor!;
        node.Pipeline.Settings = settings with
        {
            Sites = [settings.Sites[0] with { Monitor = monitor with { Backend = Site, Covered = [Site] } }],
            Backends = [settings.Backends[0] with { UsesStatusProbe = false }],
        };
        return node.Run(6, "/");
    }
}
