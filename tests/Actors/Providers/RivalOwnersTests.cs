using HaActors.Actors.Cluster;
using HaActors.Actors.Providers;
using HaActors.Net.Providers;

namespace HaActors.Actors.Tests.Providers;

public sealed class RivalOwnersTests
{
    [Theory]
    [InlineData("h2", 2, "", true)]
    [InlineData("h1", 2, "", false)]
    [InlineData("h2", 1, "", false)]
    [InlineData("h2", 2, "HTTP 401", false)]
    public void Second_owner_yields_only_while_the_first_keeps_reporting_and_can_claim(string self, int version, string error, bool yields)
    {
        var rivals = new RivalOwners();

        Assert.False(rivals.ShouldYield(TwoOwners(1, error), self, "v1"));
        Assert.Equal(yields, rivals.ShouldYield(TwoOwners(version, error), self, "v1"));
    }

    private static ClusterSnapshot TwoOwners(int version, string error)
    {
        var snapshot = Snapshots.Of(2).Owning("h1", "v1").Owning("h2", "v1");
        var report = snapshot.Reports["h1"] with { Version = version, Routes = [new RouteStatus("v1", "hoster", false, "", error, 0)] };
        return snapshot with { Reports = snapshot.Reports.SetItem("h1", report) };
    }
}
