using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests.Reloads;

/// <summary>Tests reloads that change only some backends. The actors of other backends and of the VIPs keep running.</summary>
public sealed class BackendReloadTests
{
    private static readonly BackendSettings Other =
        Samples.Backend with { Name = "other", Servers = [new ServerSettings("o1", "127.0.0.1", 9001, 100, false)] };

    [Fact]
    public async Task Revision_waits_for_a_backend_that_only_a_rule_selects()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var frontend = Samples.Frontend with { Http = new HttpSettings { Rules = [new(null, new UseBackendAction(Other.Name))] } };
        var before = Samples.Settings(node.Name, cluster.Vips) with { Frontends = [frontend], Backends = [Samples.Backend, Other] };
        await node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(before with { Revision = 2 }));
        var moved = Other with
        {
            Servers = [Other.Servers[0] with { Name = "o2" }],
            Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) },
        };

        await node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(
            before with { Revision = 3, Backends = [Samples.Backend, moved] }));

        Assert.Equal("o2", Assert.Single(node.DataPlane.Applied.Last().Pools[Other.Name].Members).Name);
    }

    [Fact]
    public async Task Status_tables_show_the_new_configuration_revision_and_the_added_server_after_a_reload()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var owners = (await cluster.AgreedVipsAsync()).Rows.Select(row => row.Owner);
        var node = cluster["h1"];

        await ReloadAsync(node, 2, Samples.Backend, Other);

        await Poll.UntilAsync(
            async () => await ServersAsync(node) == "s1 up, s2 up, o1 up", "h1 shows the old servers and the new one");
        await Poll.UntilAsync(
            async () =>
                (await cluster["h2"].AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows.Select(row => row.Revision)
                    .SequenceEqual([2, 1]),
            "h2 shows the revision of h1");
        Assert.Equal(owners, (await cluster.AgreedVipsAsync()).Rows.Select(row => row.Owner));
    }

    [Fact]
    public async Task Readded_backend_has_unknown_health_until_it_is_checked()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var node = cluster["h1"];
        foreach (var each in cluster.RunningNodes)
            await ReloadAsync(each, 2, Samples.Backend, Other);
        await Poll.UntilAsync(async () => await HealthStatesAsync(node) == "h1 up, h2 up", "both have judged o1");
        var checks = await node.System.ActorSelection($"/user/ha/health/{Other.Name}").ResolveOne(TestCluster.WaitTimeout);

        // A new server takes its state from a peer, and a reload does not wait until the peers have received its reports.
        await ReloadAsync(cluster["h2"], 3, Samples.Backend);
        await Poll.UntilAsync(async () => await HealthStatesAsync(node) == "h1 up", "h2 has withdrawn its result");
        await ReloadAsync(node, 3, Samples.Backend);
        Assert.DoesNotContain("o1", await ServersAsync(node), StringComparison.Ordinal);
        // A reload does not wait for the checks that it ends. Until then they still probe, and a fresh result rightly counts.
        await checks.WatchAsync().WaitAsync(TestCluster.WaitTimeout);
        await ReloadAsync(
            node, 4, Samples.Backend, Other with { Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) } });

        await Poll.UntilAsync(async () => await HealthStatesAsync(node) == "h1 starting", "no verdict of before counts");
    }

    /// <summary>An unchecked server gets no traffic, so forgetting the state would empty the pool when the peer leaves.</summary>
    [Fact]
    public async Task New_server_keeps_the_state_that_it_took_from_a_peer_until_its_first_check()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var node = cluster["h1"];
        await ReloadAsync(cluster["h2"], 2, Samples.Backend, Other);
        await ReloadAsync(node, 2, Samples.Backend, Other with { Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) } });
        await Poll.UntilAsync(async () => await HealthStatesAsync(node) == "h1 up, h2 up", "h1 has taken the state from h2");

        await ReloadAsync(cluster["h2"], 3, Samples.Backend);
        await Poll.UntilAsync(async () => await HealthStatesAsync(node) == "h1 up", "h2 has withdrawn its result");
        node.Probes.Set("s2", ProbeCode.L4CON);

        await Poll.UntilAsync(async () => await ServersAsync(node) == "s1 up, s2 down, o1 up", "o1 is still up in a later report");
        Assert.Equal("o1", Assert.Single(node.DataPlane.Pools[Other.Name].Servers).Name);
    }

    [Fact]
    public async Task Node_withdraws_its_health_results_for_a_removed_backend()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        await ReloadAsync(cluster["h2"], 2, Samples.Backend, Other);
        await ReloadAsync(cluster["h1"], 2, Samples.Backend, Other);
        await Poll.UntilAsync(async () => await HealthStatesAsync(cluster["h1"]) == "h1 up, h2 up", "both have judged o1");

        await ReloadAsync(cluster["h2"], 3, Samples.Backend);

        await Poll.UntilAsync(async () => await HealthStatesAsync(cluster["h1"]) == "h1 up", "h1 relies on no word of h2");
    }

    /// <summary>The periodic resend, one backend per three reports, would take longer than this test waits.</summary>
    [Fact]
    public async Task Node_has_the_health_results_of_its_peers_after_a_reload()
    {
        BackendSettings[] many =
        [
            Samples.Backend,
            .. Enumerable.Range(0, 120)
                .Select(i => Other with { Name = $"b{i}", Check = Samples.Check with { Inter = TimeSpan.FromHours(1) } }),
        ];
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var node = cluster["h1"];
        Task HasAllAsync() => Poll.UntilAsync(
            async () =>
                (await node.AskAsync<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance)).Rows.Count(row =>
                    row is { Node: "h2", Server: "o1", State: "up" }) == 120,
            "h1 has all verdicts of h2");
        await ReloadAsync(node, 2, many);
        await ReloadAsync(cluster["h2"], 2, many);
        await HasAllAsync();

        await ReloadAsync(node, 3, many);

        await HasAllAsync();
    }

    [Fact]
    public async Task Backend_unchanged_by_a_reload_still_reacts_to_health_checks_and_operator_commands()
    {
        await using var cluster = new TestCluster { AwaitsAllNodes = true };
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await Poll.UntilAsync(async () => await ServersAsync(node) == "s1 up, s2 up", "both servers are checked");

        var command = node.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer("app", "s1", AdminState.Maint, null));
        await ReloadAsync(node, 2, Samples.Backend, Other);
        Assert.True((await command).Accepted);
        Assert.True(node.DataPlane.Pools["app"].Servers is [{ Name: "s2" }], "s1 gets nothing");

        node.Probes.Set("s2", ProbeCode.L4CON);
        await Poll.UntilAsync(() => node.DataPlane.Pools["app"].Servers.IsEmpty, "s2 gets nothing");
    }

    [Fact]
    public async Task Reload_result_reports_a_frontend_that_still_cannot_listen()
    {
        await using var cluster = new TestCluster { AwaitsAllNodes = true };
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await node.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetFrontend("www", AdminState.Drain));
        Assert.True(node.DataPlane.Frontends.IsEmpty, "www is closed");
        node.DataPlane.ListenError = new ListenException("the port is taken", 98);
        await node.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetFrontend("www", AdminState.Ready));
        await Poll.UntilAsync(
            async () => (await node.AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(2000, "", 0))).Rows.Any(row =>
                row.Text.Contains("the port is taken", StringComparison.Ordinal)),
            "www cannot listen");

        Assert.Equal("the port is taken", await ReloadAsync(node, 2, Samples.Backend, Other));
        Assert.Equal("the port is taken", await ReloadAsync(node, 3, Samples.Backend, Other));

        node.DataPlane.ListenError = null;
        Assert.Null(await ReloadAsync(node, 4, Samples.Backend));
    }

    [Fact]
    public async Task Rejected_reload_restores_the_previous_settings_in_all_actors()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var next = Samples.Settings("h1", cluster.Vips) with { Revision = 2, Backends = [Samples.Backend, Other] };
        node.DataPlane.Rejection = new ListenException("the worker was killed", 22);

        var reply = await node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(next));

        Assert.True(reply.IsRefused);
        Assert.EndsWith("the worker was killed", reply.Failure);
        var added = new AdminMessages.SetServer(Other.Name, Other.Servers[0].Name, AdminState.Maint, null);
        Assert.False((await node.AskAsync<AdminMessages.ChangeResult>(added)).Accepted);
        node.DataPlane.Rejection = null;
        Assert.Null(await ReloadAsync(node, 2, Samples.Backend, Other));
        Assert.True((await node.AskAsync<AdminMessages.ChangeResult>(added)).Accepted);
    }

    [Fact]
    public async Task Stop_during_a_reload_drains_the_changed_backend()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        node.DataPlane.Servers = [new ServerCounters("app", "s1", 3, 3, 0, 0, 0)];

        var reloaded = ReloadAsync(node, 2, Samples.Backend with { Balance = BalanceAlgorithm.First });
        var stopped = await node.AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TimeSpan.FromSeconds(3)));

        Assert.Equal(new GuardianMessages.StoppedGracefully(cluster.Vips.Length, 3), stopped);
        Assert.Null(await reloaded);
    }

    /// <returns>The part that could not be applied, or null.</returns>
    private static async Task<string?> ReloadAsync(TestNode node, int revision, params BackendSettings[] backends) =>
        (await node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(
            Samples.Settings(node.Name, Samples.Vips(6)) with
            {
                Revision = revision,
                Backends = [.. backends],
            }))).Failure;

    private static async Task<string> ServersAsync(TestNode node) =>
        string.Join(
            ", ",
            (await node.AskAsync<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows.Select(row =>
                $"{row.Server} {row.State}"));

    private static async Task<string> HealthStatesAsync(TestNode node) => string.Join(
        ", ",
        (await node.AskAsync<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance)).Rows.Where(row => row.Backend == Other.Name)
            .Select(row => $"{row.Node} {row.State}"));
}
