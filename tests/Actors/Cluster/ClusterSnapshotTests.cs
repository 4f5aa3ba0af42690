using HaActors.Net.Providers;

namespace HaActors.Actors.Tests.Cluster;

public sealed class ClusterSnapshotTests
{
    [Fact]
    public void Updated_snapshot_returns_the_new_vip_owners_and_the_original_is_unchanged()
    {
        var before = Snapshots.Of(2).Owning("h2", "v1");
        Assert.Equal("h2", before.Owners()["v1"]);
        Assert.Equal("h1", before.Owning("h2").Owning("h1", "v1").Owners()["v1"]);
        Assert.Equal("h2", before.Owners()["v1"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Vip_is_not_considered_routed_to_a_peer_while_a_local_route_request_may_still_take_effect(bool hasLateClaim)
    {
        var route = new RouteStatus("v1", "hoster", IsRouted: false, "", "", 0);
        var snapshot = Snapshots.Of(2)
            .Reporting("h1", report => report with { Routes = [route with { HasLateClaim = hasLateClaim }] })
            .Reporting("h2", report => report with { Routes = [route with { IsRouted = true }] });
        Assert.Equal(!hasLateClaim, snapshot.IsRoutedAwayFrom("v1", "h1"));
    }
}
