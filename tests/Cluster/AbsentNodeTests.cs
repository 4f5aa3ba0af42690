using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Tests how absent nodes are shown to operators.</summary>
public sealed class AbsentNodeTests
{
    [Fact]
    public async Task Crashed_node_is_shown_as_down_on_all_nodes_until_an_operator_removes_it()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.AllUpAsync();

        await cluster.CrashAsync("h3");
        await WaitForNodeTableAsync(cluster, "h1 up, h2 up, h3 down");
        Assert.All(await RowsAsync(cluster["h1"]), row => Assert.Equal(row.Name == "h3", row.DownSince.Length > 0));

        // A node that joins later learns of the crash from the others.
        cluster.Start("h4");
        await WaitForNodeTableAsync(cluster, "h1 up, h2 up, h3 down, h4 up");

        Assert.False((await ForgetAsync(cluster["h4"], "h1")).Accepted);
        Assert.False((await ForgetAsync(cluster["h4"], "h5")).Accepted);
        Assert.True((await ForgetAsync(cluster["h4"], "h3")).Accepted);
        await WaitForNodeTableAsync(cluster, "h1 up, h2 up, h4 up");
    }

    [Fact]
    public async Task Node_that_left_gracefully_is_not_listed_and_a_restarted_node_is_up()
    {
        await using var cluster = new TestCluster();
        await cluster.StartAsync(3);
        await cluster.AllUpAsync();

        Akka.Cluster.Cluster.Get(cluster["h2"].System).Leave(cluster["h2"].Address);
        await WaitForNodeTableAsync(cluster, "h1 up, h3 up", "h1", "h3");

        var crashed = await cluster.CrashAsync("h3");
        await WaitForNodeTableAsync(cluster, "h1 up, h3 down", "h1");
        cluster.Restart(crashed);
        await WaitForNodeTableAsync(cluster, "h1 up, h3 up", "h1", "h3");

        Assert.True((await ForgetAsync(cluster["h1"], "h2")).Accepted);
        Assert.False((await ForgetAsync(cluster["h1"], "h2")).Accepted);
    }

    private static Task<AdminMessages.ChangeResult> ForgetAsync(TestNode node, string lost) =>
        node.AskAsync<AdminMessages.ChangeResult>(new AdminMessages.ForgetNode(lost));

    private static async Task<IEnumerable<AdminMessages.NodeRow>> RowsAsync(TestNode node) =>
        (await node.AskAsync<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows;

    /// <param name="queriedNodes">The nodes to query; empty for all running nodes.</param>
    private static Task WaitForNodeTableAsync(TestCluster cluster, string table, params string[] queriedNodes) => Poll.UntilAsync(
        async () =>
        {
            var nodes = cluster.RunningNodes.Where(node => queriedNodes.Length == 0 || queriedNodes.Contains(node.Name));
            var tables = await Task.WhenAll(nodes.Select(RowsAsync));
            return tables.All(rows => string.Join(", ", rows.Select(row => $"{row.Name} {Words.Of(row.Status)}")) == table);
        },
        table);
}
