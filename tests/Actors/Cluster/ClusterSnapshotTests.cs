using HaActors.Net.Providers;

namespace HaActors.Actors.Tests.Cluster;

public sealed class ClusterSnapshotTests
{
    [Fact]
    public void Owners_reflect_new_reports_after_an_earlier_query()
    {
        var before = Snapshots.Of(2).Owning("h2", "v1");
        Assert.Equal("h2", before.Owners()["v1"]);
        Assert.Equal("h1", before.Owning("h2").Owning("h1", "v1").Owners()["v1"]);
        Assert.Equal("h2", before.Owners()["v1"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Route_has_not_left_a_node_whose_claim_may_still_take_effect(bool hasLateClaim)
    {
        var route = new RouteStatus("v1", "hoster", IsRouted: false, "", "", 0);
        var snapshot = Snapshots.Of(2)
            .Reporting("h1", report => report with { Routes = [route with { HasLateClaim = hasLateClaim }] })
            .Reporting("h2", report => report with { Routes = [route with { IsRouted = true }] });
        Assert.Equal(!hasLateClaim, snapshot.IsRoutedAwayFrom("v1", "h1"));
    }
}
