using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class PlacementTests
{
    [Fact]
    public async Task Vips_are_distributed_evenly_over_three_nodes()
    {
        await using var cluster = new TestCluster();

        await cluster.StartAsync(3);
        await cluster.AgreedVipsAsync();

        Assert.Equal([2, 2, 2], cluster.Loads().Values);
    }

    [Fact]
    public async Task Crash_leaves_the_survivors_balanced_and_the_restart_moves_exactly_two_vips()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.AgreedVipsAsync();

        // Failover on the LAN is immediate, long before the cluster detects the crash.
        var crashed = await cluster.CrashAsync("h3");
        Assert.Equal([3, 3], cluster.Loads().Values);
        var afterCrash = cluster.Lan.Owners;

        await Poll.UntilAsync(
            async () => (await cluster["h1"].AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows.Any(row =>
                row is { Name: "h3", Status: NodeStatus.Down }),
            "the crashed node is given up");
        await Poll.UntilAsync(
            async () => (await cluster.AgreedVipsAsync()).Rows.All(row => !row.Ranking.Contains("h3")),
            "the plan no longer ranks it");
        Assert.Equal(afterCrash, cluster.Lan.Owners);

        var takeoversBefore = cluster.Lan.Takeovers.Length;
        cluster.Restart(crashed);
        await Poll.UntilAsync(() => cluster.Loads().GetValueOrDefault("h3") == 2, "the returned node has its share");
        await cluster.AgreedVipsAsync();
        Assert.Equal([2, 2, 2], cluster.Loads().Values);
        Assert.Equal(["h3", "h3"], cluster.Lan.Takeovers.Skip(takeoversBefore).Select(takeover => takeover.Node));
    }

    [Fact]
    public async Task Orderly_close_of_a_cluster_connection_triggers_no_liveness_probe()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);

        // This transport reports no abrupt close.
        await cluster.CrashAsync("h3");

        await Poll.UntilAsync(
            () => cluster.RunningNodes.All(node => Akka.Cluster.Cluster.Get(node.System).State.Members.Count == 2), "h3 is removed");
        Assert.All(cluster.RunningNodes, node => Assert.Empty(node.Engine.Suspected));
    }

    [Fact]
    public async Task Failed_health_checks_move_the_vips_that_require_the_backend()
    {
        await using var cluster = new TestCluster
        {
            Vips = [.. Samples.Vips(6).Select((vip, i) => i < 3 ? vip with { Requires = ["app"] } : vip)],
        };
        await cluster.StartAsync(3);

        foreach (var server in new[] { "s1", "s2" })
            cluster["h1"].Probes.Set(server, ProbeCode.L4CON);

        await Poll.UntilAsync(
            () => new[] { "v1", "v2", "v3" }.All(vip => cluster.Lan.Owners[vip] != "h1") && cluster.Imbalance() <= 1,
            "h1 holds none of the addresses that require app, and the rest is even");
        await Poll.UntilAsync(
            async () => (await cluster["h2"].AskAsync<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance)).Rows
                .Where(row => row.State == "down").Select(row => row.Node).Distinct().SequenceEqual(["h1"]),
            "h2 shows h1's viewpoint");
    }
}
