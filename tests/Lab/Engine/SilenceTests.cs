namespace HaActors.Lab.Tests.Engine;

/// <summary>Tests peers that go silent without leaving the cluster and return before they are removed.</summary>
public sealed class SilenceTests(ITestOutputHelper output)
{
    /// <summary>The peers still have open connections to the dead process. The new process has the same address and port.</summary>
    [Fact]
    public void Peer_killed_without_closing_its_connections_rejoins()
    {
        using var cluster = ClusterUnderTest.Start();
        var lost = cluster.Nodes[2];
        PacketLoss.Cut("h3", ["10.77.0.11", "10.77.0.12"]);
        lost.Kill();
        PacketLoss.Clear("h3");
        lost.Start();

        var back = cluster.AwaitMembers(cluster.Nodes, up: 3);
        output.WriteLine($"three members {back.TotalSeconds:0.0} s after the new process was started");
        Assert.DoesNotContain(cluster.Nodes, ClusterUnderTest.WasRemoved);
    }

    [Fact]
    public void Killed_process_is_removed_without_waiting_for_down_after()
    {
        using var cluster = ClusterUnderTest.Start("down-after = 1h");
        cluster.Nodes[2].Kill();
        cluster.AwaitMembers(cluster.Nodes[..2], up: 2);
    }

    /// <summary>
    /// The connections either survive through retransmission or are replaced. In both cases the members become reachable again.
    /// </summary>
    [Fact]
    public void Partition_shorter_than_down_after_removes_no_node()
    {
        using var cluster = ClusterUnderTest.Start();
        PacketLoss.Cut("h3", ["10.77.0.11", "10.77.0.12"]);
        cluster.AwaitUnreachable(cluster.Nodes[0]);
        cluster.AwaitUnreachable(cluster.Nodes[2]);
        PacketLoss.Clear("h3");

        var healed = cluster.AwaitMembers(cluster.Nodes, up: 3);
        output.WriteLine($"three members again {healed.TotalSeconds:0.0} s after the end of the cut");
        Assert.DoesNotContain(cluster.Nodes, ClusterUnderTest.WasRemoved);
    }
}
