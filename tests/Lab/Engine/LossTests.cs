namespace HaActors.Lab.Tests.Engine;

/// <summary>Tests packet loss without a partition.</summary>
public sealed class LossTests(ITestOutputHelper output)
{
    private static readonly TimeSpan LossDuration = TimeSpan.FromSeconds(20);

    /// <summary>
    /// TCP retransmits within 200 ms. It takes five consecutive losses (one packet in 100000) to silence a peer for longer than the
    /// tolerated pause plus down-after.
    /// </summary>
    [Fact]
    public void Ten_percent_packet_loss_removes_no_node()
    {
        using var cluster = ClusterUnderTest.Start("down-after = 3s");
        StartLossOnAllNodes(cluster, percent: 10);
        Thread.Sleep(LossDuration);
        StopLossOnAllNodes(cluster);

        cluster.AwaitMembers(cluster.Nodes, up: 3);
        Assert.DoesNotContain(cluster.Nodes, ClusterUnderTest.WasRemoved);
    }

    /// <summary>
    /// At this loss rate TCP stalls for seconds. A node may be removed, but a single cluster of three must form afterwards.
    /// </summary>
    [Fact]
    public void Cluster_recovers_after_thirty_percent_packet_loss()
    {
        using var cluster = ClusterUnderTest.Start("down-after = 3s");
        StartLossOnAllNodes(cluster, percent: 30);
        Thread.Sleep(LossDuration);
        StopLossOnAllNodes(cluster);

        var healed = cluster.AwaitMembers(cluster.Nodes, up: 3);
        output.WriteLine(
            $"{cluster.Nodes.Count(ClusterUnderTest.WasRemoved)} of 3 were removed; "
            + $"three members {healed.TotalSeconds:0.0} s after the end of the loss");
        Assert.All(cluster.Nodes, node => Assert.True(node.IsRunning, node.Name));
    }

    private static void StartLossOnAllNodes(ClusterUnderTest cluster, int percent)
    {
        foreach (var node in cluster.Nodes)
            PacketLoss.Random(node.Name, percent);
    }

    private static void StopLossOnAllNodes(ClusterUnderTest cluster)
    {
        foreach (var node in cluster.Nodes)
            PacketLoss.Clear(node.Name);
    }
}
