using HaActors.Tests.Shared;
using static HaActors.Cluster.Tests.Hosting.HostedCluster;

namespace HaActors.Cluster.Tests.Hosting;

/// <summary>At most one side of a partition continues, and the removed nodes rejoin it.</summary>
public sealed class RejoinTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Seed_in_the_minority_keeps_serving_forms_no_second_cluster_and_rejoins(int seed)
    {
        await using var cluster = new HostedCluster(3);
        await cluster.StartAsync();
        var lost = cluster.Nodes[seed];
        HostedNode[] majority = [.. cluster.Nodes.Except([lost])];

        lost.SetIsolated(true);
        await Poll.UntilAsync(() => lost.WasRemoved && !lost.Cluster.IsTerminated);
        await AwaitMembersAsync(majority);
        // Each round probes both other seeds. The first seed could form a cluster after the first round.
        var probes = lost.FailedProbes;
        await Poll.UntilAsync(() => lost.FailedProbes >= probes + 6);
        Assert.Empty(lost.Cluster.State.Members);

        lost.SetIsolated(false);
        await AwaitMembersAsync(cluster.Nodes);

        Assert.DoesNotContain(majority, node => node.WasRemoved);
        Assert.False(lost.DataPlane.HasClosedLastFrontend);
        Assert.All(cluster.Nodes, node => Assert.DoesNotContain("cannot search for other clusters", node.Log));
        Assert.True((await lost.Console.SetServerAsync("app", "s1", "drain", "")).Ok);
    }
}
