using System.Net;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;
using static HaActors.Actors.Tests.Monitoring.MixedSite;

namespace HaActors.Actors.Tests.Monitoring;

/// <summary>Planning for nodes with different configurations.</summary>
public sealed class EligibilityTests
{
    private static readonly NodeConfiguration FourVips = Full with { Vips = Samples.Vips(4) };

    private static readonly NodeConfiguration MoreBackends = Full with
    {
        Frontends = [Samples.Frontend with { ServerNames = [new ServerNameRule("api.example", "api")] }],
        Backends = [Samples.Backend, Samples.Backend with { Name = "api" }],
    };

    [Fact]
    public void VIP_missing_from_the_leaders_configuration_is_planned_and_can_be_moved()
    {
        var site = new MixedSite(FourVips, Full, Full);

        Assert.Equal(["h2", "h3"], site.Ranked("v5"));
        Assert.Equal(["h1", "h2", "h3"], site.Ranked("v4"));
        Assert.Null(PlanningPolicy.ValidateMove(site.Snapshot, FourVips, "v5", "h3"));
        Assert.Equal("h1 does not have v5 in its configuration", PlanningPolicy.ValidateMove(site.Snapshot, FourVips, "v5", "h1"));
    }

    [Fact]
    public void Node_that_lacks_a_frontend_is_left_out_of_the_VIP_rankings()
    {
        var site = new MixedSite(Full, Full, NoFrontend);

        Assert.All(Full.Vips, vip => Assert.Equal(["h1", "h2"], site.Ranked(vip.Name)));
        Assert.Equal("h3 lacks a frontend on port 80, backend app", PlanningPolicy.ValidateMove(site.Snapshot, Full, "v1", "h3"));
    }

    [Fact]
    public void Node_that_lacks_a_backend_is_left_out_of_the_VIP_ranking() =>
        Assert.Equal(["h2", "h3"], new MixedSite(Full, MoreBackends, MoreBackends).Ranked("v1"));

    [Fact]
    public void Node_that_lacks_a_frontend_bound_to_one_VIP_stays_eligible_for_other_VIPs()
    {
        var bound = Full with { Frontends = [Samples.Frontend with { Binds = [new IPEndPoint(Full.Vips[0].Addresses[0].Address, 80)] }] };
        var site = new MixedSite(bound, bound, NoFrontend);

        Assert.Equal((2, 3), (site.Ranked("v1").Length, site.Ranked("v2").Length));
    }

    [Fact]
    public void Node_that_lacks_a_frontend_remains_the_VRRP_backup_in_a_two_node_cluster() =>
        Assert.All(new MixedSite(NoFrontend, Full).Plan.Rankings.Values, ranking => Assert.Equal("h2 h1", string.Join(' ', ranking.Nodes)));

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Rolling_reload_that_adds_or_renames_frontends_and_backends_moves_no_VIP(int nodes)
    {
        var renamed = Full with
        {
            Frontends = [Samples.Frontend with { Name = "web", Backend = "shop" }],
            Backends = [Samples.Backend with { Name = "shop" }],
        };
        foreach (var next in new[] { MorePorts, MoreBackends, renamed })
        {
            var site = new MixedSite([.. Enumerable.Repeat(Full, nodes)]);
            Assert.All(Enumerable.Range(1, nodes), node => Assert.Equal(0, site.Reload(node, next)));
        }
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    [InlineData(3, 1, 2)]
    public void Removing_a_port_or_an_address_node_by_node_moves_no_VIP(params int[] order)
    {
        var extra = new IpPrefix(IPAddress.Parse("10.77.0.200"), 24);
        var first = Full.Vips[0] with { Addresses = Full.Vips[0].Addresses.Add(extra) };
        var moreAddresses = Full with { Vips = Full.Vips.SetItem(0, first) };
        foreach (var before in new[] { MorePorts, moreAddresses })
        {
            var site = new MixedSite([.. order.Select(_ => before)]);
            Assert.All(order, node => Assert.Equal(0, site.Reload(node, Full)));
        }
    }

    [Fact]
    public void Node_that_alone_has_removed_a_port_loses_its_VIPs_after_the_rollout_grace_period()
    {
        var site = new MixedSite(MorePorts, MorePorts);
        Assert.Equal(0, site.Reload(2, Full));

        site.Clock.Advance(ServiceCatalog.RolloutTime);

        Assert.Equal(3, site.Replan());
    }

    [Fact]
    public void Node_that_lacks_a_new_frontend_port_loses_its_VIPs_after_the_rollout_grace_period()
    {
        var site = new MixedSite(Full, Full, Full);
        site.Reload(1, MorePorts);
        site.Reload(2, MorePorts);
        var trigger = PlanningPolicy.BuildReplanKey(site.Input, 1, []);

        site.Clock.Advance(ServiceCatalog.RolloutTime);

        Assert.NotEqual(trigger, PlanningPolicy.BuildReplanKey(site.Input, 1, []));
        Assert.Equal(2, site.Replan());
        Assert.Equal(["h1", "h2"], site.Ranked("v1"));
    }

    [Fact]
    public void Adding_a_frontend_port_on_one_node_moves_no_VIP_and_blocks_moves_to_nodes_without_that_port()
    {
        var site = new MixedSite(Full, Full, Full);
        site.Reload(1, MorePorts);
        site.Clock.Advance(ServiceCatalog.RolloutTime);

        Assert.Equal(0, site.Replan());
        var served = site.Plan.Rankings.Keys.First(vip => site.Plan.Owner(vip) == "h1");
        Assert.Equal("h2 lacks a frontend on port 443", PlanningPolicy.ValidateMove(site.Snapshot, MorePorts, served, "h2"));
    }

    [Fact]
    public void All_nodes_stay_eligible_for_VIPs_if_no_node_has_every_frontend_port()
    {
        var other = Full with { Frontends = [Samples.Frontend with { Binds = [new IPEndPoint(IPAddress.Any, 8080)] }] };
        Assert.All(new MixedSite(Full, other).Input.Nodes, node => Assert.Empty(node.Gaps));
    }

    [Fact]
    public void Node_of_an_older_version_is_assumed_to_have_the_leaders_configuration()
    {
        var site = new MixedSite(FourVips, Full, null);

        Assert.Equal(["h1", "h2", "h3"], site.Ranked("v1"));
        Assert.Equal(["h2"], site.Ranked("v5"));
    }

    [Fact]
    public void Vip_group_goes_to_the_node_that_has_all_its_VIPs_configured()
    {
        var all = Full with { Vips = [.. Samples.Vips(2).Select(vip => vip with { Together = "both" })] };
        var site = new MixedSite(all with { Vips = [all.Vips[0]] }, all);

        Assert.Equal(("h2", "h2"), (site.Plan.Owner("v1"), site.Plan.Owner("v2")));
    }

    [Fact]
    public void Vip_placement_waits_until_a_node_with_a_different_configuration_has_reported_what_it_has_configured()
    {
        var snapshot = new MixedSite(FourVips, Full).Snapshot;

        Assert.True(snapshot.IsSettled());
        Assert.False(snapshot.Reporting("h2", report => report with { Catalog = null }).IsSettled());
    }
}
