using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Network;

namespace HaActors.Actors.Tests.Vip;

public sealed class SuccessorSelectorTests : VirtualTimeTest
{
    private readonly SuccessorSelector _succession = new();

    [Theory]
    [InlineData("h2", "v1")]
    [InlineData("h3", "")]
    [InlineData("h1", "")]
    public void Only_the_next_ranked_node_takes_over_from_a_failed_owner(string self, string vips) =>
        Assert.Equal(vips, string.Join(' ', _succession.OnDisconnected("h1", ThreeNodes(), self)));

    [Fact]
    public void Failed_node_is_skipped_as_successor()
    {
        _succession.OnDisconnected("h2", ThreeNodes(), "h3");
        Assert.Equal("v1 v2", string.Join(' ', _succession.OnDisconnected("h1", ThreeNodes(), "h3")));
    }

    [Fact]
    public void Disconnected_node_is_a_successor_again_once_it_sends_a_new_report()
    {
        _succession.OnDisconnected("h2", ThreeNodes(), "h3");
        _succession.Update(ThreeNodes().With(ThreeNodes().Reports["h2"] with { Version = 2 }));
        Assert.Empty(_succession.OnDisconnected("h1", ThreeNodes(), "h3"));
    }

    [Fact]
    public void Unreachable_successor_is_skipped()
    {
        var snapshot = ThreeNodes();
        var silent = snapshot.WithStaleNodes(["h2"]);
        Assert.Equal("v1", Assert.Single(_succession.OnDisconnected("h1", silent, "h3")));
    }

    private static ClusterSnapshot ThreeNodes() => Snapshots.Of(3, Plan.None with
    {
        Epoch = 1,
        Leader = "leader",
        Rankings =
            Plan.None.Rankings.Add("v1", new VipRanking(["h1", "h2", "h3"], "test")).Add("v2", new VipRanking(["h2", "h1", "h3"], "test")),
    });
}
