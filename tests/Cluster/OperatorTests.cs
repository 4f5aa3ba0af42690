using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Limits;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class OperatorTests
{
    [Fact]
    public async Task Move_command_sent_to_any_node_pins_the_vip_until_the_pin_is_released()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        var before = await cluster.AgreedVipsAsync();
        var moved = before.Rows.First(row => row.Owner == "h1").Name;

        var reply = await cluster["h3"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip(moved, "h2"));
        Assert.True(reply.Accepted, reply.Text);
        await Poll.UntilAsync(() => cluster.Lan.Owners[moved] == "h2", "the address is on h2");
        await Poll.UntilAsync(() => cluster.Imbalance() == 0, "another took its place");

        reply = await cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.ReleaseVip(moved));
        Assert.True(reply.Accepted, reply.Text);
        Assert.Equal("h2", (await cluster.AgreedVipsAsync()).Rows.First(row => row.Name == moved).Owner);
        reply = await cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.ReleaseVip(moved));
        Assert.False(reply.Accepted);
    }

    [Theory]
    [InlineData("nothing", "h1", "there is no VIP nothing")]
    [InlineData("v1", "h9", "h9 is not currently a cluster member")]
    public async Task Invalid_move_is_rejected_with_the_reason(string vip, string node, string reason)
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);

        var reply = await cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.MoveVip(vip, node));

        Assert.Equal(new AdminMessages.ChangeResult(false, reason), reply);
    }

    [Fact]
    public async Task Drained_server_stays_drained_on_all_nodes_after_a_node_crash()
    {
        await using var cluster = new TestCluster { AwaitsAllNodes = true };
        await cluster.StartAsync(3);
        await PoolsAreAsync(cluster, "s1 s2");

        var reply =
            await cluster["h2"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer("app", "s1", AdminState.Drain, null));
        Assert.True(reply.Accepted, reply.Text);
        Assert.All(cluster.RunningNodes, node => Assert.Equal("s2", Assert.Single(node.DataPlane.Pools["app"].Servers).Name));

        var crashed = await cluster.CrashAsync("h2");
        await Poll.UntilAsync(() => cluster.Lan.Owners.Values.All(owner => owner != "h2"), "the others took over");
        cluster.Restart(crashed);
        await PoolsAreAsync(cluster, "s2");
        await cluster["h2"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer("app", "", AdminState.Ready, 7));
        await PoolsAreAsync(cluster, "s1 s2");
        await Poll.UntilAsync(
            () => cluster.RunningNodes.All(node => node.DataPlane.Pools["app"].Servers.All(server => server.Weight == 7)),
            "the weight everywhere");
    }

    [Fact]
    public async Task Command_for_thousands_of_servers_reaches_all_nodes_including_a_restarted_node()
    {
        // Names of maximum length: a single message with all of them would be ten times the frame size limit.
        var servers = Enumerable.Range(0, 5000)
            .Select(i => new ServerSettings($"{i:D4}{new string('s', 59)}", "127.0.0.1", 8081, 100, false))
            .ToImmutableArray();
        var backend = Samples.Backend with { Check = null, Servers = servers };
        await using var cluster = new TestCluster { Backend = backend, AwaitsAllNodes = true };
        await cluster.StartAsync(2);
        await Poll.UntilAsync(() => cluster.RunningNodes.All(node => node.DataPlane.Pools.ContainsKey("app")), "the pools");

        var reply = await cluster["h2"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer("app", "", AdminState.Ready, 7));

        Assert.True(reply.Accepted, reply.Text);
        Assert.All(cluster.RunningNodes, node => Assert.True(HasWeights(node)));
        var crashed = await cluster.CrashAsync("h2");
        cluster.Restart(crashed);
        await Poll.UntilAsync(() => HasWeights(cluster["h1"]) && HasWeights(cluster["h2"]));

        bool HasWeights(TestNode node) => node.DataPlane.Pools.TryGetValue("app", out var pool)
            && pool.Servers.Length == servers.Length && pool.Servers.All(server => server.Weight == 7);
    }

    [Fact]
    public async Task Drained_frontend_is_closed_on_all_nodes_until_it_is_set_ready()
    {
        await using var cluster = new TestCluster { AwaitsAllNodes = true };
        await cluster.StartAsync(2);

        await cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetFrontend("www", AdminState.Drain));
        Assert.Equal(
            AdminState.Drain,
            (await cluster["h1"].AskAsync<AdminMessages.FrontendAdminState>(new AdminMessages.GetFrontendAdminState("www"))).State);
        Assert.True(cluster.RunningNodes.All(node => node.DataPlane.Frontends.IsEmpty), "no listener");
        await cluster["h2"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetFrontend("www", AdminState.Ready));
        Assert.Equal(
            AdminState.Ready,
            (await cluster["h2"].AskAsync<AdminMessages.FrontendAdminState>(new AdminMessages.GetFrontendAdminState("www"))).State);
        Assert.True(cluster.RunningNodes.All(node => node.DataPlane.Frontends.Count == 1), "all listen");
    }

    [Fact]
    public async Task Stick_table_entries_reach_all_nodes_including_a_restarted_node()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        StickEntry[] entries = [.. Enumerable.Range(0, 600).Select(i => new StickEntry("app", $"192.0.2.{i}", $"s{i % 3}", 1000 + i))];

        foreach (var entry in entries)
            cluster["h1"].DataPlane.PendingStickChanges.Enqueue(entry);

        await Poll.UntilAsync(
            () => cluster.RunningNodes.All(node => node.DataPlane.StickEntries.Count == entries.Length), "the entries everywhere");

        // Entries recorded on a node before it crashes survive on the others and return to it when it restarts.
        var crashed = await cluster.CrashAsync("h1");
        cluster["h2"].DataPlane.PendingStickChanges.Enqueue(entries[0] with { Server = "s9", UsedUnixMs = 5000 });
        await Poll.UntilAsync(
            () => cluster["h3"].DataPlane.StickEntries[("app", entries[0].Key)].Server == "s9", "a change while the node is away");
        cluster.Restart(crashed);
        await Poll.UntilAsync(
            () => cluster["h1"].DataPlane.StickEntries.Count == entries.Length, "the entries on the node that came back");
        Assert.Equal("s9", cluster["h1"].DataPlane.StickEntries[("app", entries[0].Key)].Server);
        Assert.Equal(
            entries.Skip(1).ToHashSet(), cluster["h1"].DataPlane.StickEntries.Values.Where(entry => entry.Server != "s9").ToHashSet());
    }

    [Fact]
    public async Task Ban_applies_on_all_nodes_including_a_restarted_node_until_it_is_lifted()
    {
        await using var cluster = new TestCluster { AwaitsAllNodes = true };
        await cluster.StartAsync(3);
        Task<AdminMessages.ChangeResult> BanAsync(string node, string network) =>
            cluster[node].AskAsync<AdminMessages.ChangeResult>(
                new ClientMessages.AddBan(IPNetwork.Parse(network), TimeSpan.FromHours(1), "test"));
        bool IsBanned(string node, string address) =>
            cluster[node].DataPlane.Guard.Bans.Contains(IPAddress.Parse(address).GetAddressBytes());

        await BanAsync("h1", "192.0.2.0/24");
        Assert.All(cluster.RunningNodes, node => Assert.True(IsBanned(node.Name, "192.0.2.7")));

        var crashed = await cluster.CrashAsync("h1");
        await BanAsync("h2", "198.51.100.1/32");
        cluster.Restart(crashed);
        await Poll.UntilAsync(
            () => IsBanned("h1", "192.0.2.7") && IsBanned("h1", "198.51.100.1"), "the bans on the node that came back");

        var lifted =
            await cluster["h3"].AskAsync<AdminMessages.ChangeResult>(new ClientMessages.RemoveBan(IPNetwork.Parse("192.0.2.0/24")));
        Assert.Equal("192.0.2.0/24 is no longer banned", lifted.Text);
        await Poll.UntilAsync(
            () => cluster.RunningNodes.All(node => !IsBanned(node.Name, "192.0.2.7")), "the end of the ban everywhere");
        Assert.Equal(
            "198.51.100.1",
            Assert.Single((await cluster["h1"].AskAsync<ClientMessages.BanTable>(ClientMessages.GetBans.Instance)).Rows).Network);
    }

    [Fact]
    public async Task Limit_counts_a_clients_connections_across_all_nodes()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        var limit = new LimitSettings(
            "crowd", new LimitKey(StickKey.Source), LimitCount.Connections, 30, TimeSpan.FromHours(1), new LimitAction.Reject());
        var source = LimitSource.FromAddress([192, 0, 2, 1], limit.Key);
        var tables =
            cluster.RunningNodes.ToDictionary(node => node.Name, node => node.DataPlane.Limits.UpdateLimits("www", [limit]).Single());
        bool IsOver(string node) => tables[node].IsExceeded(source, Environment.TickCount64);
        var other = LimitSource.FromAddress([192, 0, 2, 2], limit.Key);
        foreach (var table in tables.Values)
            table.Count(other, Environment.TickCount64, 5);

        foreach (var table in tables.Values)
        {
            for (var i = 0; i < 11; i++)
                table.Count(source, Environment.TickCount64, 1);
        }

        await Poll.UntilAsync(() => tables.Keys.All(IsOver), "33 of 30 connections on every node");
        Assert.All(tables.Values, table => Assert.False(table.IsExceeded(other, Environment.TickCount64)));
    }

    [Fact]
    public async Task Replicated_stick_entries_are_applied_once_the_stick_table_exists()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);
        cluster["h2"].DataPlane.HasStickTables = false;

        cluster["h1"].DataPlane.PendingStickChanges.Enqueue(new StickEntry("app", "192.0.2.1", "s1", 1000));
        cluster["h1"].DataPlane.PendingStickChanges.Enqueue(new StickEntry("app", "192.0.2.2", "s1", 1000));
        await Poll.UntilAsync(() => cluster["h2"].DataPlane.Refused > 0, "what h2 has no table for");
        cluster["h2"].DataPlane.HasStickTables = true;

        await Poll.UntilAsync(() => cluster["h2"].DataPlane.StickEntries.Count == 2, "the entries");
        var shown = await cluster["h2"].AskAsync<AdminMessages.StickEntries>(new AdminMessages.GetStickEntries("app", "192.0.2.2", null));
        Assert.Equal(("192.0.2.2", "s1"), (Assert.Single(shown.Rows).Key, shown.Rows[0].Server));
        var none = await cluster["h2"].AskAsync<AdminMessages.StickEntries>(new AdminMessages.GetStickEntries("mail", null, null));
        Assert.Equal("backend mail has no stick table; backends that have one: app", none.Failure);
    }

    [Fact]
    public async Task Sessions_of_all_nodes_are_summed()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);

        cluster["h1"].DataPlane.Servers = [new ServerCounters("app", "s1", 3, 10, 0, 0, 0)];
        cluster["h2"].DataPlane.Servers = [new ServerCounters("app", "s1", 4, 20, 0, 0, 0)];

        foreach (var node in cluster.RunningNodes)
        {
            await Poll.UntilAsync(
                async () => (await node.AskAsync<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows[0] is
                { Sessions: 7, Total: 30, PerNode: "h1:3/10 h2:4/20" },
                $"the sums on {node.Name}");
        }
    }

    [Theory]
    [InlineData("nothing", "", "there is no backend nothing; available: app")]
    [InlineData("app", "s9", "backend app has no server s9; available: s1, s2")]
    public async Task Invalid_server_command_is_rejected_with_the_reason(string backend, string server, string reason)
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(1);

        var reply =
            await cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.SetServer(backend, server, AdminState.Drain, null));

        Assert.Equal(new AdminMessages.ChangeResult(false, reason), reply);
    }

    private static Task PoolsAreAsync(TestCluster cluster, string servers) => Poll.UntilAsync(
        () => cluster.RunningNodes.All(node => node.DataPlane.Pools.TryGetValue("app", out var pool)
            && string.Join(' ', pool.Servers.Select(server => server.Name)) == servers),
        $"pools of {servers} everywhere");

    [Fact]
    public async Task All_nodes_report_the_same_vip_node_and_server_status()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);

        var vips = await cluster.AgreedVipsAsync();
        Assert.All(vips.Rows, row => Assert.Equal(row.Owner, row.Ranking.Split(' ')[0]));
        foreach (var node in cluster.RunningNodes)
        {
            await Poll.UntilAsync(
                async () =>
                {
                    var nodes = await node.AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance);
                    var health = await node.AskAsync<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance);
                    return nodes.Rows.Select(row => (row.Name, row.Status, row.Vips))
                        .SequenceEqual([("h1", NodeStatus.Up, 2), ("h2", NodeStatus.Up, 2), ("h3", NodeStatus.Up, 2)])
                        && health.Rows.Count(row => row.State == "up") == 6;
                },
                $"{node.Name} shows three nodes and every viewpoint");
            var servers = await node.AskAsync<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance);
            Assert.Equal(["s1", "s2"], servers.Rows.Select(row => row.Server));
        }
    }

    [Fact]
    public async Task Graceful_stop_hands_over_every_vip_and_closes_the_frontends()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.AgreedVipsAsync();

        var stopped = await cluster["h2"].AskAsync<GuardianMessages.StoppedGracefully>(
            new GuardianMessages.StopGracefully(TimeSpan.FromSeconds(1)));

        Assert.Equal(2, stopped.VipsReleased);
        Assert.DoesNotContain("h2", cluster.Lan.Owners.Values);
        Assert.Equal(6, cluster.Lan.Owners.Count);
        Assert.Empty(cluster["h2"].DataPlane.Frontends);
    }
}
