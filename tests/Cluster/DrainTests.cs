using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

public sealed class DrainTests
{
    [Fact]
    public async Task Drained_node_gets_no_vips_after_a_restart_and_a_leader_crash()
    {
        await using var cluster = new TestCluster { AwaitsAllNodes = true };
        await cluster.StartAsync(4);
        await cluster.AgreedVipsAsync();

        var reply = await cluster["h2"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.DrainNode("h3", true));
        Assert.True(reply.Accepted, reply.Text);
        Assert.True(await ShowsDrainedAsync(cluster, "h3"));
        Assert.True(cluster["h3"].DataPlane.IsStopping);
        Assert.False(cluster["h2"].DataPlane.IsStopping);
        await Poll.UntilAsync(() => !cluster.Lan.Owners.Values.Contains("h3") && cluster.ImbalanceWithout("h3") <= 1, "h3 is empty");

        cluster.Restart(await cluster.CrashAsync("h3"));
        await cluster.AllUpAsync();
        await Poll.UntilAsync(() => ShowsDrainedAsync(cluster, "h3"));

        var leader = await cluster.LeaderAsync();
        await cluster.CrashAsync(leader == "h3" ? "h1" : leader);
        await Poll.UntilAsync(
            async () => (await NodesAsync(cluster.RunningNodes.First(node => node.Name != "h3")))
                .Count(row => row.Status != NodeStatus.Down) == 3,
            "the lost one is given up");
        await cluster.AgreedVipsAsync();
        Assert.DoesNotContain("h3", cluster.Lan.Owners.Values);

        reply = await cluster["h3"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.DrainNode("h3", false));
        Assert.True(reply.Accepted, reply.Text);
        await Poll.UntilAsync(() => cluster.Imbalance() == 0, "h3 has its share");
        await Poll.UntilAsync(() => cluster["h3"].DataPlane.IsStopping == false, "its data plane knows");
    }

    [Fact]
    public async Task Last_node_keeps_its_vips_although_it_is_drained()
    {
        await using var cluster = new TestCluster { AwaitsAllNodes = true };
        await cluster.StartAsync(2);
        foreach (var node in new[] { "h1", "h2" })
        {
            var reply = await cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.DrainNode(node, true));
            Assert.True(reply.Accepted, reply.Text);
            Assert.True(await ShowsDrainedAsync(cluster, node));
        }

        await cluster.AgreedVipsAsync();
        Assert.Equal(6, cluster.Lan.Owners.Count);
    }

    [Fact]
    public async Task Drain_of_an_unknown_node_is_rejected()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(2);

        Assert.Equal(
            new AdminMessages.ChangeResult(false, "h9 is not currently a cluster member"),
            await cluster["h1"].AskAsync<AdminMessages.ChangeResult>(new AdminMessages.DrainNode("h9", true)));
    }

    private static async Task<bool> ShowsDrainedAsync(TestCluster cluster, string drained)
    {
        var tables = await Task.WhenAll(cluster.RunningNodes.Select(NodesAsync));
        return tables.All(rows => rows.Any(row => row.Name == drained && row.Drained));
    }

    private static async Task<IEnumerable<AdminMessages.NodeRow>> NodesAsync(TestNode node) =>
        (await node.AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows;
}
