namespace HaActors.Lab.Tests.Engine;

/// <summary>
/// Partitions the cluster's network with real packet loss in one direction, whose effect depends on the kernel's TCP. The majority must
/// survive, and the removed node must rejoin it. The other partitions are in tests/Cluster/Hosting.
/// </summary>
[RunsInPairs]
public sealed class PartitionTests(ITestOutputHelper output)
{
    private const string Timing = "down-after = 3s";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_way_packet_loss_counts_as_a_partition(bool incoming)
    {
        using var cluster = ClusterUnderTest.Start(Timing);
        PacketLoss.Cut("h3", ["10.77.0.11", "10.77.0.12"], incoming, outgoing: !incoming);
        AssertMajoritySurvives(cluster);

        PacketLoss.Clear("h3");
        AssertClusterHeals(cluster);
    }

    private void AssertMajoritySurvives(ClusterUnderTest cluster)
    {
        var removed = cluster.AwaitRemoved(cluster.Nodes[2]);
        var alone = cluster.AwaitMembers(cluster.Nodes[..2], up: 2);
        output.WriteLine($"minority removed after {removed.TotalSeconds:0.0} s, two members {alone.TotalSeconds:0.0} s later");
        Assert.DoesNotContain(cluster.Nodes[..2], ClusterUnderTest.WasRemoved);
    }

    private void AssertClusterHeals(ClusterUnderTest cluster)
    {
        var healed = cluster.AwaitMembers(cluster.Nodes, up: 3);
        output.WriteLine($"three members again {healed.TotalSeconds:0.0} s after the end of the loss");
        Assert.All(cluster.Nodes, node => Assert.True(node.IsRunning, node.Name));
        Assert.All(cluster.Nodes, node => Assert.DoesNotContain("cannot search for other clusters", File.ReadAllText(node.Log)));
    }
}
