using HaActors.Actors.Admin;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Serving;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

public sealed class EditedVipTests
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Vip_is_served_while_a_peer_owns_its_address_under_another_name(int address, bool isServed)
    {
        var own = Samples.Settings("h1", [Samples.Vips(2)[address] with { Name = "web" }]);
        var peer = Samples.Settings("h2", Samples.Vips(1));
        var snapshot = Snapshots.Of(2).Owning("h2", "v1")
            .Reporting("h1", report => report with { CatalogHash = "1", Catalog = ServiceCatalog.From(own, _ => true) })
            .Reporting("h2", report => report with { CatalogHash = "2", Catalog = ServiceCatalog.From(peer, _ => true) });

        Assert.Equal(isServed, !new ServiceCheck(own, snapshot).FindUnserved().Any());
        Assert.All([own, peer], settings =>
        {
            var rows = ClusterTables.BuildVipTable(settings, snapshot, new Dictionary<string, VipMessages.VipStateChanged>()).Rows;
            rows = ObservedOwners.CompleteRows(rows, new(settings, snapshot, SegmentSnapshot.Empty, new ManualClock()));
            Assert.Equal(["h2", isServed ? "h2" : ""], rows.Select(row => row.Owner));
        });
    }

    [Theory]
    [InlineData("address-in-use", true)]
    [InlineData("vip-interface", false)]
    public void Vip_without_an_owner_takes_no_entry_down_while_it_waits_for_its_address(string problem, bool isServed)
    {
        var snapshot = Snapshots.Of(1).Owning("h1", "v1").Reporting("h1", own => own with { Problems = [new(problem, "v2", true, "", 0)] });
        var backends = new Dictionary<string, HealthMessages.BackendChanged>();

        var service = new ServiceSurvey(Samples.Settings("h1", Samples.Vips(2)), snapshot, backends, snapshot.Owners()).Build();

        Assert.Equal(isServed, Assert.Single(service.Entries).IsServed);
    }
}
