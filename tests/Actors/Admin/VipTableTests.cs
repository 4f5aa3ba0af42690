using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Admin;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Admin;

public sealed class VipTableTests
{
    [Theory]
    [InlineData(false, "eth0")]
    [InlineData(true, "vrrp.51 00:00:5e:00:01:33")]
    public void Link_column_shows_the_interface_or_the_virtual_mac_device(bool isVirtual, string link)
    {
        var vip = Samples.Vip("web", 51) with
        {
            Interface = "eth0",
            VirtualMac = isVirtual ? new VirtualMacSettings("vrrp.51", FromOwnMac: false) : null,
        };
        var table = ClusterTables.BuildVipTable(Samples.Settings("h1", [vip]), null, new Dictionary<string, VipMessages.VipStateChanged>());
        Assert.Equal(("web", link), (table.Rows[0].Name, table.Rows[0].Link));
    }

    [Fact]
    public void Node_without_a_cluster_is_shown_as_owner_of_the_vips_for_which_it_is_master()
    {
        var master = new VipMessages.VipStateChanged("v1", VipState.Master, 100, DateTimeOffset.UnixEpoch, "nobody else was heard");
        var table = ClusterTables.BuildVipTable(
            Samples.Settings("h2", Samples.Vips(2)),
            ClusterSnapshot.Empty(new Address("akka.tcp", "ha")),
            new Dictionary<string, VipMessages.VipStateChanged> { ["v1"] = master });

        Assert.Equal([("v1", "h2", master.Cause), ("v2", "", "")], table.Rows.Select(row => (row.Name, row.Owner, row.Cause)));
    }

    [Fact]
    public void Connection_count_of_a_node_is_shown_even_if_the_node_has_no_hash_slots()
    {
        var snapshot = Snapshots.Of(3)
            .Reporting(
                "h2",
                report => report with
                {
                    Seats = [new ClusterMessages.SpreadMember("v1", new NodeRoute("h2", "10.77.0.12", ""), 1) { Connections = 7 }],
                });
        SpreadMessages.SlotShare[] shares = [new("h1", 1024, null), new("h2", 0, "is drained"), new("h3", 0, "is not responding")];

        var table = ClusterTables.BuildVipTable(
            Samples.Settings("h1", Samples.Vips(2)), snapshot, new Dictionary<string, VipMessages.VipStateChanged>(),
            new Dictionary<string, ImmutableArray<SpreadMessages.SlotShare>> { ["v1"] = [.. shares] });

        Assert.Equal([("h1:1024", "h1:0 h2:7"), ("", "")], table.Rows.Select(row => (row.Slots, row.Connections)));
    }

    [Theory]
    [InlineData("10.77.0.9", "10.77.0.9", "not a node of this cluster; its adverts: vrrp3, priority 100")]
    [InlineData("127.77.0.12", "", "")]     // h2, which has not yet reported that it is the owner
    public void Vip_owner_outside_the_cluster_is_shown_by_its_IP_address(string advertiser, string owner, string cause)
    {
        var row = ClusterTables.BuildVipTable(
            Samples.Settings("h1", Samples.Vips(1)),
            Snapshots.Of(2).WithExternalMaster("h1", "v1", advertiser),
            new Dictionary<string, VipMessages.VipStateChanged>()).Rows[0];
        Assert.Equal((owner, cause), (row.Owner, row.Cause));
    }

    [Theory]
    [InlineData(TransitionCause.LinkDown, "; here: link down: there is no interface eth1")]
    [InlineData(TransitionCause.Shutdown, "")]      // the node left the election on purpose
    public void Local_fault_is_shown_next_to_the_owner(TransitionCause trigger, string expectedCause)
    {
        var kept = new VipMessages.VipStateChanged(
            "v1", VipState.Initialize, 100, default, "link down: there is no interface eth1")
        { Trigger = trigger };
        var table = ClusterTables.BuildVipTable(
            Samples.Settings("h1", Samples.Vips(1)),
            Snapshots.Of(2).Owning("h2", "v1"),
            new Dictionary<string, VipMessages.VipStateChanged> { ["v1"] = kept });

        Assert.Equal(("h2", expectedCause), (table.Rows[0].Owner, table.Rows[0].Cause));
    }
}
