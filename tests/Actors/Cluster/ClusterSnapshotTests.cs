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
}
