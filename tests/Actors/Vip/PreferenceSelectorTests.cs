using System.Net;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip;

public sealed class PreferenceSelectorTests
{
    private static readonly VipSettings Vip = Samples.Vip("v1") with { Requires = ["app"] };

    private readonly RetainedClusterState _memory = new();

    [Fact]
    public void Master_outside_the_cluster_uses_the_priority_for_isolated_nodes_and_does_not_yield_on_timeout()
    {
        var outside = Selector(seeds: 3, ClusterSnapshot.Empty(Snapshots.Of(1).View.Self)).Select(Vip, isMaster: true, followsPlan: false);

        Assert.Equal(OwnerPriority.Isolated, outside.WhileMaster);
        Assert.False(outside.YieldsOnTimeout);
    }

    [Fact]
    public void Unhealthy_master_without_a_plan_drops_to_the_minimum_priority()
    {
        var snapshot = Snapshots.Of(1).Reporting("h1", report => report with { FailedBackends = ["app"] });

        Assert.Equal(RankPriority.Spared, Selector(seeds: 3, snapshot).Select(Vip, isMaster: true, followsPlan: false).WhileMaster);
    }

    [Theory]
    [InlineData(1, 1, OwnerPriority.Planned)]
    [InlineData(2, 3, OwnerPriority.Planned)]
    [InlineData(1, 2, OwnerPriority.Isolated)]
    [InlineData(1, 3, OwnerPriority.Isolated)]
    [InlineData(2, 5, OwnerPriority.Isolated)]
    public void Node_that_starts_without_a_majority_uses_the_lowest_master_priority(int members, int seeds, byte priority) =>
        Assert.Equal(priority, Selector(seeds, Snapshots.Of(members, PlanFor("h1"))).Select(Vip, true, true).WhileMaster);

    [Theory]
    [InlineData(2, OwnerPriority.Planned, OwnerPriority.Uncertain)]
    [InlineData(3, OwnerPriority.Provisional, OwnerPriority.Isolated)]
    public void Master_that_has_lost_all_peers_uses_a_higher_priority_while_it_has_client_traffic(int nodes, byte withClients, byte without)
    {
        var selector = Selector(seeds: nodes, Snapshots.Of(nodes, PlanFor("h1", "h2")));
        selector.Update(Snapshots.Of(1, PlanFor("h1")));

        Assert.True(selector.OnTrafficRead(100));
        Assert.False(selector.OnTrafficRead(100));
        Assert.Equal(withClients, selector.Select(Vip, true, true).WhileMaster);

        Assert.True(selector.OnTrafficRead(100));
        Assert.Equal(without, selector.Select(Vip, true, true).WhileMaster);
    }

    [Fact]
    public void Rejoining_master_keeps_its_vip_despite_a_plan_made_in_its_absence()
    {
        var preference = Selector(seeds: 3, Snapshots.Of(3, PlanFor("h2", "h3"))).Select(Vip, isMaster: true, followsPlan: true);

        Assert.Equal((OwnerPriority.Provisional, false), (preference.WhileMaster, preference.YieldsOnTimeout));
    }

    [Theory]
    [InlineData("h2", false)]
    [InlineData("h3", true)]
    public void Top_ranked_node_waits_while_the_current_owner_is_missing_from_the_plan(string owner, bool mustWait)
    {
        var snapshot = Snapshots.Of(3, PlanFor("h1", "h2")).Owning("h1").Owning(owner, "v1");

        Assert.Equal(mustWait, Selector(seeds: 3, snapshot).Select(Vip, isMaster: false, followsPlan: true).MustWait);
    }

    [Theory]
    [InlineData(PeerPhase.Alive, OwnerPriority.Isolated)]
    [InlineData(PeerPhase.Dead, RankPriority.Spared)]
    public void Drained_sole_member_drops_to_the_minimum_priority_only_if_no_other_node_is_alive(PeerPhase peer, byte priority)
    {
        var plan = PlanFor("h1");
        var selector = Selector(
            seeds: 2, Snapshots.Of(1, plan with { Rankings = plan.Rankings.SetItem("v1", plan.Rankings["v1"] with { IsSpared = true }) }));
        selector.Peers = PeerLiveness.Unknown.With(new NodeLiveness([IPAddress.Parse("127.77.0.12")], peer));

        Assert.Equal(priority, selector.Select(Vip, true, true).WhileMaster);
    }

    [Fact]
    public void Healthy_owner_waits_indefinitely_for_the_handover()
    {
        var preference = Selector(seeds: 3, Snapshots.Of(3, PlanFor("h2", "h3", "h1"))).Select(Vip, true, true);

        Assert.Equal(new VipMessages.SetPreference(RankPriority.ForPlannedRank(2, 3), OwnerPriority.Holding, preference.Cause), preference);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Restarted_node_has_a_higher_priority_than_the_idle_last_cluster_member_only_if_it_has_client_traffic(bool hasSeenBothLeave)
    {
        var alone = Snapshots.Of(1, PlanFor("h1"));
        var restarted = Selector(seeds: 3, alone, new RetainedClusterState());
        var last = Selector(seeds: 3, Snapshots.Of(3, PlanFor("h1")));
        last.Update(alone.With(AbsenceTable.Empty
            .WithLocalEntry("h2", "127.77.0.12:1", true, DateTimeOffset.UnixEpoch)
            .WithLocalEntry("h3", "127.77.0.13:1", hasSeenBothLeave, DateTimeOffset.UnixEpoch)));
        Assert.True(PriorityOf(last) > PriorityOf(restarted));

        restarted.OnTrafficRead(100);

        Assert.True(PriorityOf(last) < PriorityOf(restarted));
    }

    [Theory]
    [InlineData(0, OwnerPriority.Provisional)]
    [InlineData(2, OwnerPriority.Isolated)]
    public void Priority_based_on_client_activity_is_unchanged_by_a_reload(int idleReadings, int priority)
    {
        var alone = Snapshots.Of(1, PlanFor("h1"));
        var before = Selector(seeds: 3, alone);
        for (var reading = 0; reading <= idleReadings; reading++)
            before.OnTrafficRead(100);

        var reloaded = Selector(seeds: 3, alone);
        Assert.Equal(priority, PriorityOf(reloaded));
        reloaded.OnTrafficRead(100);
        Assert.Equal(priority, PriorityOf(reloaded));
    }

    [Theory]
    [InlineData(false, OwnerPriority.Provisional)]
    [InlineData(true, RankPriority.Spared)]
    public void Drained_master_with_clients_keeps_a_high_priority_unless_its_peer_left_gracefully(bool hasPeerLeft, int priority)
    {
        var plan = PlanFor("h1");
        plan = plan with { Rankings = plan.Rankings.SetItem("v1", plan.Rankings["v1"] with { IsSpared = true }) };
        var absent = AbsenceTable.Empty.WithLocalEntry("h2", "127.77.0.12:1", hasPeerLeft, DateTimeOffset.UnixEpoch);
        var selector = Selector(seeds: 2, Snapshots.Of(1, plan).With(absent));

        selector.OnTrafficRead(100);

        Assert.Equal(priority, PriorityOf(selector));
    }

    [Fact]
    public void Partitioned_master_with_client_traffic_has_a_priority_above_an_idle_master_and_below_a_newly_elected_master()
    {
        var selector = Selector(seeds: 3, Snapshots.Of(3, PlanFor("h1")));
        _memory.IsCutOff = true;
        var idle = PriorityOf(selector);

        selector.OnTrafficRead(100);

        Assert.InRange(PriorityOf(selector), idle + 1, OwnerPriority.Provisional - 1);
    }

    [Theory]
    [InlineData("h1", true, OwnerPriority.Uncertain)]
    [InlineData("h2", true, 214)]
    [InlineData("h1", false, RankPriority.DeafOwner)]
    [InlineData("h2", false, RankPriority.Spared)]
    public void Master_without_peer_heartbeats_keeps_a_high_priority_only_for_its_planned_vips_and_only_with_client_traffic(
        string plannedOwner, bool hasClients, byte priority)
    {
        var selector = Selector(seeds: 3, Snapshots.Of(3, plannedOwner == "h1" ? PlanFor("h1", "h2", "h3") : PlanFor("h2", "h1", "h3")));
        selector.Peers = DeadPeers("127.77.0.12", "127.77.0.13");
        _memory.IsCutOff = true;
        selector.OnTrafficRead(hasClients ? 100 : 0);

        Assert.Equal(priority, PriorityOf(selector));
    }

    [Theory]
    [InlineData(3, RankPriority.Spared)]
    [InlineData(2, OwnerPriority.Isolated)]
    public void Idle_master_outside_the_cluster_lowers_its_priority_without_peer_heartbeats_except_in_a_two_node_cluster(
        int seeds, byte priority)
    {
        var selector = Selector(seeds, ClusterSnapshot.Empty(Snapshots.Of(1).View.Self));
        selector.Peers = DeadPeers("127.77.0.12");

        Assert.Equal(priority, selector.Select(Vip, isMaster: true, followsPlan: false).WhileMaster);
    }

    [Fact]
    public void Master_whose_peers_are_all_dead_raises_its_priority_for_a_vip_planned_for_a_peer_if_client_traffic_continues()
    {
        var selector = Selector(seeds: 3, Snapshots.Of(3, PlanFor("h2", "h1", "h3")));
        selector.Peers = DeadPeers("127.77.0.12", "127.77.0.13");
        _memory.IsCutOff = true;
        selector.OnTrafficRead(100);

        Assert.True(selector.OnTrafficRead(200));
        Assert.Equal(OwnerPriority.Uncertain, PriorityOf(selector));
    }

    [Theory]
    [InlineData("h1", RankPriority.DeafOwner)]
    [InlineData("h2", RankPriority.Spared)]
    public void Idle_master_of_a_pair_lowers_its_priority_while_no_other_host_replies(string plannedOwner, byte priority)
    {
        var selector = Selector(seeds: 2, Snapshots.Of(2, plannedOwner == "h1" ? PlanFor("h1", "h2") : PlanFor("h2", "h1")));
        var peer = new NodeLiveness([IPAddress.Parse("127.77.0.12")], PeerPhase.Dead);

        selector.Peers = selector.Peers.With(peer with { IsLinkIsolated = true });
        Assert.Equal(priority, PriorityOf(selector));

        selector.Peers = selector.Peers.With(peer);
        Assert.InRange(PriorityOf(selector), OwnerPriority.Isolated, OwnerPriority.Planned);
    }

    [Fact]
    public void Master_keeps_its_priority_if_it_is_isolated_on_only_one_of_two_interfaces()
    {
        var selector = Selector(seeds: 2, Snapshots.Of(2, PlanFor("h1", "h2")));

        selector.Peers = DeadPeers("127.77.0.12")
            .With(new NodeLiveness([IPAddress.Parse("127.78.0.12")], PeerPhase.Dead) { IsLinkIsolated = true });

        Assert.InRange(PriorityOf(selector), OwnerPriority.Isolated, OwnerPriority.Planned);
    }

    private static PeerLiveness DeadPeers(params string[] addresses) =>
        PeerLiveness.Unknown.With(new NodeLiveness([.. addresses.Select(IPAddress.Parse)], PeerPhase.Dead));

    private static int PriorityOf(PreferenceSelector selector) => selector.Select(Vip, true, true).WhileMaster!.Value;

    private static Plan PlanFor(params string[] nodes) => Plan.None with
    {
        Epoch = 1,
        Members = [.. nodes],
        Rankings = Plan.None.Rankings.Add("v1", new VipRanking([.. nodes], "test")),
    };

    private PreferenceSelector Selector(int seeds, ClusterSnapshot snapshot, RetainedClusterState? memory = null)
    {
        var settings = Samples.Settings("h1", [Vip]) with { Seeds = [.. Enumerable.Range(1, seeds).Select(i => $"127.77.0.{10 + i}:1")] };
        var selector = new PreferenceSelector(settings, memory ?? _memory, new OutsideNodes());
        selector.Update(snapshot);
        return selector;
    }
}
