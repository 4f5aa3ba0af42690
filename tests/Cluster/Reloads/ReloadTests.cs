using System.Globalization;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests.Reloads;

public sealed class ReloadTests
{
    [Fact]
    public async Task Reload_with_unchanged_settings_moves_no_vip()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        var before = (await cluster.AgreedVipsAsync()).Rows;

        foreach (var node in cluster.RunningNodes)
        {
            var reply = await ReloadAsync(node, Samples.Settings(node.Name, cluster.Vips) with { Revision = 2 });
            Assert.Null(reply.Failure);
        }

        var after = (await cluster.AgreedVipsAsync()).Rows;
        Assert.Equal(before.Select(row => (row.Name, row.Owner)), after.Select(row => (row.Name, row.Owner)));
        // The time is recomputed from two clocks, which a busy machine reads a few milliseconds apart.
        Assert.All(before.Zip(after), rows => Assert.Equal(When(rows.First), When(rows.Second), TimeSpan.FromMilliseconds(500)));

        static DateTime When(AdminMessages.VipRow row) => DateTime.Parse(row.Since, CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task Reload_of_the_leader_raises_no_membership_events()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        await cluster.AllUpAsync();
        var leader = cluster[await cluster.LeaderAsync()];
        await cluster.AgreedVipsAsync();
        var before = await NodeEventsAsync(leader);

        await ReloadAsync(leader, Samples.Settings(leader.Name, cluster.Vips) with { Revision = 2 });
        await Poll.UntilAsync(
            async () =>
                (await leader.AskAsync<AdminMessages.NodeTable>(
                    AdminMessages.GetNodes.Instance)).Rows.Count(row => row.Status == NodeStatus.Up) == 2,
            "the leader sees all members again");

        Assert.Equal(before, await NodeEventsAsync(leader));
    }

    [Fact]
    public async Task Reload_releases_a_removed_vip_and_serves_an_added_one()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        var kept = cluster.Vips.RemoveAt(0);
        var stayed = (await cluster.AgreedVipsAsync()).Rows.Where(row => row.Name != "v1").ToDictionary(row => row.Name, row => row.Owner);

        foreach (var node in cluster.RunningNodes)
            await ReloadAsync(node, Samples.Settings(node.Name, kept.Add(Samples.Vip("v7", 7))) with { Revision = 2 });

        await Poll.UntilAsync(() => !cluster.Lan.Owners.ContainsKey("v1"), "v1 has no owner");
        await Poll.UntilAsync(() => cluster.Lan.Owners.ContainsKey("v7"), "v7 has an owner");
        await Poll.UntilAsync(() => cluster.Imbalance() == 0, "the addresses are spread");
        Assert.Equal(["v2", "v3", "v4", "v5", "v6", "v7"], (await cluster.AgreedVipsAsync()).Rows.Select(row => row.Name));
        Assert.All(stayed, vip => Assert.Equal(vip.Value, cluster.Lan.Owners[vip.Key]));
    }

    [Fact]
    public async Task Reload_does_not_disturb_connections_draining_on_the_previous_vip_owner()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        var (from, to) = await MovedAsync(cluster);

        foreach (var node in cluster.RunningNodes)
        {
            await ReloadAsync(node, Samples.Settings(node.Name, cluster.Vips) with { Revision = 2 });
            Assert.True(from.Handover.Holds("v1") && to.Handover.Lists(from.Handover));
        }

        from.Handover.Connections = 0;
        await cluster.WaitForHandoversAsync();
        Assert.Empty(from.HandoverCalls("v1"));
    }

    [Fact]
    public async Task Reload_aborts_the_draining_connections_of_a_removed_vip()
    {
        await using var cluster = new TestCluster { Vips = Samples.Vips(2) };
        var (from, to) = await MovedAsync(cluster);

        await ReloadAsync(from, Samples.Settings(from.Name, cluster.Vips.RemoveAt(0)) with { Revision = 2 });

        await Poll.UntilAsync(() => from.HandoverCalls("v1").Contains("abort v1"), "the former owner ends them");
        await Poll.UntilAsync(() => !from.Handover.Holds("v1") && to.Handover.Holds("v1"), "only the new owner holds it");
    }

    [Fact]
    public async Task Reload_closes_a_removed_frontend_and_opens_an_added_one()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await node.AskAsync<GuardianMessages.StartResult>(GuardianMessages.GetStartResult.Instance);
        var next = Samples.Settings("h1", cluster.Vips) with { Revision = 2, Frontends = [Samples.Frontend with { Name = "other" }] };

        Assert.Null((await ReloadAsync(node, next)).Failure);

        Assert.Equal(["other"], node.DataPlane.Frontends.Keys);
        Assert.False(node.DataPlane.HasClosedLastFrontend);
    }

    [Fact]
    public async Task Reload_takes_a_removed_backend_out_of_the_data_plane()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await node.AskAsync<GuardianMessages.StartResult>(GuardianMessages.GetStartResult.Instance);
        var settings = Samples.Settings("h1", cluster.Vips);
        var kept = settings.Backends[0] with { Http = new() { Cache = new() } };
        await ReloadAsync(node, settings with { Revision = 2, Backends = [kept, kept with { Name = "removed" }] });

        await ReloadAsync(node, settings with { Revision = 3, Backends = [kept] });

        Assert.Equal([kept.Name], node.DataPlane.Pools.Keys);
    }

    [Fact]
    public async Task Added_server_gets_no_traffic_while_peers_report_it_down()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        var (first, second) = (cluster["h1"], cluster["h2"]);
        second.Probes.Set("s3", ProbeCode.L7STS);
        var s3 = Samples.Backend.Servers[0] with { Name = "s3", Port = 8083 };
        var known = Samples.Backend with { Servers = Samples.Backend.Servers.Add(s3) };
        await ReloadAsync(second, With(second, 2, known));
        await Poll.UntilAsync(async () => await StateAsync(second, "h2", "s3") == "down", "s3 is down");

        // h1 would not run its own check for an hour.
        var never = Samples.Check with { StartDelay = TimeSpan.FromHours(1) };
        var own = ServerHealthSettings.None with { Check = never };
        await ReloadAsync(first, With(first, 2, known with { Servers = known.Servers.SetItem(2, s3 with { Health = own }) }));
        await Poll.UntilAsync(async () => await StateAsync(first, "h1", "s3") == "down", "h1 goes by the other's word");

        Assert.Equal(0, first.Probes.CountOf("s3"));
        Assert.DoesNotContain(first.DataPlane.AllPools, pool => pool.Servers.Any(server => server.Name == "s3"));
        second.Probes.Set("s3", ProbeCode.L7OK);
        await Poll.UntilAsync(() => first.DataPlane.Pools["app"].Servers.Length == 3, "h1 hears that s3 is up");
        // The peer's result does not apply once a reload points the name s3 at a different endpoint.
        await ReloadAsync(
            first, With(first, 3, known with { Servers = known.Servers.SetItem(2, s3 with { Port = 8084, Health = own }) }));
        await Poll.UntilAsync(async () => await StateAsync(first, "h1", "s3") == "starting", "s3 is unknown");
        await Poll.UntilAsync(() => first.DataPlane.Pools["app"].Servers.Length == 2, "s3 gets nothing");
        Assert.DoesNotContain(first.DataPlane.AllPools, pool => pool.Servers.Any(server => server is { Name: "s3", Endpoint.Port: 8084 }));
    }

    [Fact]
    public async Task Removed_and_readded_server_has_unknown_health()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        await AllUpAsync(node, servers: 2);
        await ReloadAsync(node, With(node, 2, Samples.Backend with { Servers = [Samples.Backend.Servers[1]] }));

        var later = Samples.Backend with { Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) } };
        await ReloadAsync(node, With(node, 3, later));

        await Poll.UntilAsync(async () => await StateAsync(node, "h1", "s1") == "starting", "s1 is unknown");
        // s2 was never removed.
        Assert.Equal("up", await StateAsync(node, "h1", "s2"));
        Assert.Equal("s2", Assert.Single(node.DataPlane.Pools["app"].Servers).Name);
    }

    [Fact]
    public async Task Reload_ignores_late_results_from_old_actors_for_a_removed_backend()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var health = await node.System.ActorSelection("/user/ha/health").ResolveOne(TestCluster.WaitTimeout);
        var next =
            With(node, 2, Samples.Backend with { Name = "other" }) with { Frontends = [Samples.Frontend with { Backend = "other" }] };

        var reply = ReloadAsync(node, next);
        node.Guardian.Tell(
            new HealthMessages.ServerChecked(
                "app", "s1", HealthState.Down, new ProbeResult(ProbeCode.L4CON, "", TimeSpan.Zero), DateTimeOffset.UnixEpoch), health);

        Assert.Null((await reply).Failure);
        await Poll.UntilAsync(
            () => node.DataPlane.Pools.TryGetValue("other", out var pool) && pool.Servers.Length == 2, "the new backend serves");
    }

    [Fact]
    public async Task Server_put_in_maintenance_by_its_agent_gets_no_traffic_after_a_reload()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var agent = new AgentSettings(null, 9999, TimeSpan.FromMilliseconds(50), "");
        var withAgent = Samples.Backend.Servers[0] with { Health = ServerHealthSettings.None with { Agent = agent } };
        var backend = Samples.Backend with { Servers = Samples.Backend.Servers.SetItem(0, withAgent) };
        node.Probes.Agents["s1"] = "maint";
        await ReloadAsync(node, With(node, 2, backend));
        await Poll.UntilAsync(() => node.DataPlane.Pools["app"].Servers is [{ Name: "s2" }], "the agent is heard");

        // The agent is now unreachable.
        node.Probes.Agents.Clear();
        node.DataPlane.AllPools.Clear();
        await ReloadAsync(node, With(node, 3, backend with { Balance = BalanceAlgorithm.First }));

        await Poll.UntilAsync(() => !node.DataPlane.AllPools.IsEmpty, "the new actors have made a pool");
        Assert.All(node.DataPlane.AllPools, pool => Assert.Equal("s2", Assert.Single(pool.Servers).Name));
    }

    [Fact]
    public async Task Tracking_servers_keep_their_health_after_a_reload()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var trackers = Samples.Backend with
        {
            Name = "app-tls",
            Check = null,
            Servers =
            [
                .. Samples.Backend.Servers.Select(server =>
                    server with { Health = ServerHealthSettings.None with { Track = [new ServerName("app", server.Name)] } }),
            ],
        };
        await ReloadAsync(node, With(node, 2, Samples.Backend) with { Backends = [Samples.Backend, trackers] });
        await AllUpAsync(node, servers: 4);

        // s2 gets no new check result.
        var late = ServerHealthSettings.None with { Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) } };
        var backend =
            Samples.Backend with { Servers = Samples.Backend.Servers.SetItem(1, Samples.Backend.Servers[1] with { Health = late }) };
        node.DataPlane.AllPools.Clear();
        await ReloadAsync(node, With(node, 3, backend) with { Backends = [backend, trackers with { Balance = BalanceAlgorithm.First }] });

        await Poll.UntilAsync(() => node.DataPlane.AllPools.Any(pool => pool.Name == "app-tls"), "the new actors have made a pool");
        Assert.All(node.DataPlane.AllPools, pool => Assert.Equal(2, pool.Servers.Length));
    }

    [Fact]
    public async Task Reload_during_a_stop_is_refused()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);
        var node = cluster["h1"];
        var stopped = node.AskAsync<GuardianMessages.StoppedGracefully>(new GuardianMessages.StopGracefully(TimeSpan.FromSeconds(1)));

        Assert.Equal("the node is stopping", (await ReloadAsync(node, Samples.Settings("h1", cluster.Vips))).Failure);
        await stopped;
    }

    /// <summary>Starts a two-node cluster in which v1 has moved and the previous owner still has one of its connections.</summary>
    private static async Task<(TestNode From, TestNode To)> MovedAsync(TestCluster cluster)
    {
        await cluster.StartAsync(2);
        await cluster.WaitForHandoversAsync();
        var from = cluster[cluster.Lan.Owners["v1"]];
        var to = cluster.RunningNodes.First(node => node != from);
        from.Handover.Connections = 1;
        var counts = from.Handover.CountCalls;
        Assert.True((await from.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip("v1", to.Name))).Accepted);
        await Poll.UntilAsync(() => cluster.Lan.Owners["v1"] == to.Name, $"{to.Name} owns v1");
        await Poll.UntilAsync(() => from.Handover.CountCalls > counts, $"{from.Name} counts what it keeps");
        return (from, to);
    }

    private static NodeConfiguration With(TestNode node, int revision, BackendSettings backend) =>
        Samples.Settings(node.Name, Samples.Vips(6)) with
        {
            Revision = revision,
            Backends = [backend],
        };

    /// <summary>Waits for check results, because the pool of a new backend contains its servers before they are checked.</summary>
    private static Task AllUpAsync(TestNode node, int servers) => Poll.UntilAsync(
        async () =>
            (await node.AskAsync<AdminMessages.ServerTable>(
                AdminMessages.GetServers.Instance)).Rows.Count(row => row.State == "up") == servers,
        "all servers are up");

    private static async Task<string> StateAsync(TestNode node, string viewpoint, string server) =>
        (await node.AskAsync<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance)).Rows
        .FirstOrDefault(row => row.Node == viewpoint && row.Server == server)?.State ?? "";

    private static async Task<List<string>> NodeEventsAsync(TestNode node) =>
    [
        .. (await node.AskAsync<EventMessages.EventTable>(new EventMessages.GetEvents(2000, "", 0))).Rows.Where(row => row.Kind == "node")
            .Select(row => $"{row.Time} {row.Subject} {row.Text}"),
    ];

    private static Task<GuardianMessages.Reconfigured> ReloadAsync(TestNode node, NodeConfiguration next) =>
        node.AskAsync<GuardianMessages.Reconfigured>(new GuardianMessages.Reconfigure(next));
}
