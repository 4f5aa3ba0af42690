using System.Collections.Immutable;
using HaActors.Actors.Gossip;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Gossip;

public sealed class LocalNodeStateTests
{
    [Fact]
    public void Vip_with_a_link_down_is_reported_as_idle_but_a_deliberately_stopped_vip_is_not()
    {
        var facts = LocalNodeState.Initial(Samples.Settings("h1", Samples.Vips(3)));
        facts = facts with
        {
            Vips = facts.Vips
                .Add(
                    "v1",
                    new VipMessages.VipStateChanged("v1", VipState.Initialize, 100, default, "plan 2 does not rank h1")
                    {
                        Trigger = TransitionCause.Shutdown,
                    })
                .Add("v2", new VipMessages.VipStateChanged("v2", VipState.Initialize, 100, default, "link down"))
                .Add("v3", new VipMessages.VipStateChanged("v3", VipState.Backup, 100, default, "startup")),
        };

        var report = facts.BuildReport(
            1, 1, Plan.None, Snapshots.Of(1).View, new RedundancyCounters(0, 0, ImmutableSortedDictionary<string, long>.Empty, default, 0));

        Assert.Equal("v2", Assert.Single(report.Load!.Idle));
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(0, 22, false)]
    [InlineData(20, 22, true)]
    [InlineData(20, 234, false)]
    public void Claim_with_the_lowest_priority_is_tentative_whatever_a_track_adds(int weight, byte priority, bool isTentative)
    {
        var track = new TrackSettings("t", new InterfaceTarget("eth1"), TimeSpan.FromSeconds(1), 1, 1, weight, false, false);
        var facts = LocalNodeState.Initial(Samples.Settings("h1", [Samples.Vip("web") with { Track = ["t"] }]));
        facts = facts with
        {
            Vips = facts.Vips.Add("web", new("web", VipState.Master, priority, default, "")),
            Tracks = facts.Tracks.Add("t", new(track, IsPending: false, new(IsFault: false, weight), "", 0)),
        };

        var report = facts.BuildReport(
            1, 1, Plan.None, Snapshots.Of(1).View, new RedundancyCounters(0, 0, ImmutableSortedDictionary<string, long>.Empty, default, 0));

        Assert.Equal(isTentative, Assert.Single(report.Owned).IsTentative);
    }

    [Theory]
    [InlineData(20, 21)]
    [InlineData(21, 1)]
    public void Unprobed_servers_are_omitted_from_reports_when_there_are_many(int unprobed, int reported)
    {
        var up = new HealthMessages.BackendServer("first", "", 100, HealthState.Up, new ProbeResult(ProbeCode.L4OK, "", default), default);
        var waiting = Enumerable.Range(0, unprobed)
            .Select(i => up with { Server = $"s{i}", State = HealthState.Starting, Last = up.Last with { Code = ProbeCode.Unknown } });

        var report = Assert.Single(
            LocalNodeState.Initial(Samples.Settings("h1", []))
                .BuildHealthReports(new HealthMessages.BackendChanged("app", false, [up, .. waiting]), 1, 1));

        Assert.Equal(("first", reported), (report.Servers[0].Server, report.Servers.Length));
    }

    /// <summary>A node of an earlier version sends no heartbeats and may be unable to reach the cluster port.</summary>
    [Theory]
    [InlineData("10.77.0.12", false)]
    [InlineData("10.77.0.13", true)]
    [InlineData("10.77.0.99", true)]
    public void Vip_owner_at_a_seed_address_counts_as_an_external_router_only_if_no_node_runs_at_that_address(
        string address, bool isExternal)
    {
        var facts = LocalNodeState.Initial(Samples.Settings("h1", Samples.Vips(1)) with { Seeds = ["10.77.0.12:4053", "10.77.0.13:4053"] });
        var owner = new ForeignMaster(System.Net.IPAddress.Parse(address), RedundancyProtocol.Vrrp2, 150);
        facts = facts with
        {
            Vips = facts.Vips.Add("v1", new VipMessages.VipStateChanged("v1", VipState.Backup, 100, default, "") { Foreign = owner }),
        };

        Assert.Equal(
            isExternal ? [new ClusterMessages.ForeignVip("v1", address, "vrrp2", 150)] : null,
            facts.ExternalMasters(["10.77.0.13"])?.AsEnumerable());
    }
}
