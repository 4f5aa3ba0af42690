using HaActors.Actors.Messages;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests;

/// <summary>Tests the query for the busiest paths across real cluster connections.</summary>
public sealed class RankingTests
{
    [Fact]
    public async Task Ranking_sums_the_nodes_and_names_one_that_is_cut_off()
    {
        await using var cluster = new TestCluster { CanPartition = true };
        await cluster.StartAsync(3);
        await cluster.AllUpAsync();
        foreach (var node in cluster.RunningNodes)
            node.DataPlane.TopSamples.Enqueue(new([new("shop.test", "/cart", new(2, 0, 0, 0, 0))], []));

        await Poll.UntilAsync(
            async () => await QueryAsync(cluster["h1"]) is { Entries: [{ Counts.Requests: 6 }], Missing: [] }, "all nodes are included");

        await cluster.PartitionAsync("h3", async () =>
            Assert.True(await QueryAsync(cluster["h1"]) is { Entries: [{ Counts.Requests: <= 4 }], Missing: [.., "h3"] }));
    }

    private static Task<TopMessages.ClusterRanking> QueryAsync(TestNode node) =>
        node.AskAsync<TopMessages.ClusterRanking>(new TopMessages.GetClusterRanking(new(TopSubject.Paths, TopOrder.Requests, "")));
}
