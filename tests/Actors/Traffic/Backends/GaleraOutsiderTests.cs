using HaActors.Net.Status;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>A server that is "alone" runs without Galera. One that is "bootstrapped" has a cluster of its own.</summary>
public sealed class GaleraOutsiderTests : GaleraTest
{
    [Theory]
    [InlineData("s3", "stopped synced synced", "alone synced synced", "alone stopped synced")]
    [InlineData("s3", "stopped synced synced", "bootstrapped synced synced", "bootstrapped stopped synced")]
    [InlineData("s2", "alone synced synced")]
    [InlineData("", "stopped synced synced", "alone synced synced", "alone stopped cut-off")]
    [InlineData("s1", "stopped synced synced", "alone synced synced", "stopped synced synced", Synced, "synced stopped synced")]
    [InlineData("s3", "stopped stopped stopped", "stopped stopped bootstrapped")]
    public void Next_writer_is_a_member_of_the_last_writers_cluster(string writer, params string[] steps)
    {
        var node = StartNode("h1");
        Probe(node, steps);

        Assert.Equal(writer, node.Writer);
    }

    [Theory]
    [InlineData("alone")]
    [InlineData("bootstrapped")]
    public void Starting_node_uses_the_largest_cluster_and_warns_until_an_operator_chooses(string lone)
    {
        var node = StartNode("h1", $"{lone} synced synced");
        Advance(5 * Second);
        Assert.Equal("s2", node.Writer);
        Assert.Equal(ProblemKind.DisjointCluster, Assert.Single(Services.Problems.Current).Kind);

        SetState(node, "s2 s3", "maint");
        Assert.Equal("s1", node.Writer);
    }

    [Fact]
    public void Server_that_rejoins_is_no_warning()
    {
        var node = StartNode("h1");
        Probe(node, "stopped synced synced", Synced);
        Advance(5 * Second);

        Assert.Empty(Services.Problems.Current);
    }
}
