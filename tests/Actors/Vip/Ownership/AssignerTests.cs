using System.Net;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip.Ownership;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Peers;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Ownership;

public sealed class AssignerTests
{
    private static readonly VipSettings Vip = Samples.Vip("v1") with { Requires = ["app"] };

    [Fact]
    public void Master_outside_the_cluster_uses_the_priority_for_isolated_nodes_and_does_not_yield_on_timeout()
    {
        var outside = NodeOf(seeds: 3, ClusterSnapshot.Empty(Snapshots.Of(1).View.Self)).Select(isMaster: true, followsPlan: false);

        Assert.Equal(OwnerPriority.Isolated, outside.WhileMaster);
        Assert.Equal(Tenure.UntilMoved, outside.Tenure);
    }

    [Fact]
    public void Unhealthy_master_without_a_plan_drops_to_the_minimum_priority()
    {
        var snapshot = Snapshots.Of(1).Reporting("h1", report => report with { FailedBackends = ["app"] });

        Assert.Equal(RankPriority.Spared, NodeOf(seeds: 3, snapshot).Select(isMaster: true, followsPlan: false).WhileMaster);
    }

    [Theory]
    [InlineData(1, 1, OwnerPriority.Planned)]
    [InlineData(2, 3, OwnerPriority.Planned)]
    [InlineData(1, 2, OwnerPriority.Isolated)]
    [InlineData(1, 3, OwnerPriority.Isolated)]
    [InlineData(2, 5, OwnerPriority.Isolated)]
    public void Node_that_starts_without_a_majority_uses_the_lowest_master_priority(int members, int seeds, byte priority) =>
        Assert.Equal(priority, NodeOf(seeds, Snapshots.Of(members, PlanFor("h1"))).Select(true, true).WhileMaster);

    [Theory]
    [InlineData(2, OwnerPriority.Planned, OwnerPriority.Uncertain)]
    [InlineData(3, OwnerPriority.Provisional, OwnerPriority.Isolated)]
    public void Master_that_has_lost_all_peers_uses_a_higher_priority_while_it_has_client_traffic(int nodes, byte withClients, byte without)
    {
        var node = NodeOf(seeds: nodes, Snapshots.Of(nodes, PlanFor("h1", "h2")));
        node.Update(Snapshots.Of(1, PlanFor("h1")));

        node.OnTrafficRead(100);
        node.OnTrafficRead(100);
        Assert.Equal(withClients, node.Select(true, true).WhileMaster);

        node.OnTrafficRead(100);
        Assert.Equal(without, node.Select(true, true).WhileMaster);
    }

    [Fact]
    public void Rejoining_master_keeps_its_vip_despite_a_plan_made_in_its_absence()
    {
        var preference = NodeOf(seeds: 3, Snapshots.Of(3, PlanFor("h2", "h3"))).Select(isMaster: true, followsPlan: true);

        Assert.Equal((OwnerPriority.Provisional, Tenure.UntilMoved), (preference.WhileMaster, preference.Tenure));
    }

    [Theory]
    [InlineData("h2", true, true)]
    [InlineData("h2", false, false)]
    [InlineData(null, true, false)]
    public void Starting_node_leaves_a_vip_with_its_owner_until_its_frontends_listen(string? owner, bool awaitsListeners, bool mustWait)
    {
        var snapshot = Snapshots.Of(2, PlanFor("h1", "h2")).Owning("h1").Owning("h2", owner is null ? [] : ["v1"]).WithOrderedMoves();
        var assigner = new Assigner(Samples.Settings("h1", [Vip]), snapshot, snapshot.Plan, new(), HeardPeers.None, false)
        {
            AwaitsListeners = awaitsListeners,
        };

        Assert.Equal(mustWait, assigner.Assign(Vip, ["h1"], isMaster: false, followsPlan: true).Role == VipRole.Waiting);
    }

    [Theory]
    [InlineData("h2", false)]
    [InlineData("h3", true)]
    public void Top_ranked_node_waits_while_the_current_owner_is_missing_from_the_plan(string owner, bool mustWait)
    {
        var ordered = Snapshots.Of(3, PlanFor("h1", "h2")).Owning("h1").Owning("h2", "v1").WithOrderedMoves();
        var snapshot = ordered.Owning("h2").Owning(owner, "v1");

        Assert.Equal(mustWait, NodeOf(seeds: 3, snapshot).Select(isMaster: false, followsPlan: true).Role == VipRole.Waiting);
    }

    [Theory]
    [InlineData(PeerPhase.Alive, OwnerPriority.Isolated)]
    [InlineData(PeerPhase.Dead, RankPriority.Spared)]
    public void Drained_sole_member_drops_to_the_minimum_priority_only_if_no_other_node_is_alive(PeerPhase peer, byte priority)
    {
        var plan = PlanFor("h1");
        var node = NodeOf(
            seeds: 2, Snapshots.Of(1, plan with { Rankings = plan.Rankings.SetItem("v1", plan.Rankings["v1"] with { IsSpared = true }) }));
        node.Peers = HeardPeers.None.With(new NodeLiveness([IPAddress.Parse("127.77.0.12")], peer), default);

        Assert.Equal(priority, node.Select(true, true).WhileMaster);
    }

    [Fact]
    public void Healthy_owner_waits_indefinitely_for_the_handover()
    {
        var preference = NodeOf(seeds: 3, Snapshots.Of(3, PlanFor("h2", "h3", "h1"))).Select(true, true);

        Assert.Equal(new Outcome(VipRole.Successor, Tenure.UntilMoved, OwnerPriority.Holding), preference);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Restarted_node_has_a_higher_priority_than_the_idle_last_cluster_member_only_if_it_has_client_traffic(bool hasSeenBothLeave)
    {
        var alone = Snapshots.Of(1, PlanFor("h1"));
        var restarted = NodeOf(seeds: 3, alone);
        var last = NodeOf(seeds: 3, Snapshots.Of(3, PlanFor("h1")));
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
        var before = NodeOf(seeds: 3, alone);
        for (var reading = 0; reading <= idleReadings; reading++)
            before.OnTrafficRead(100);

        var reloaded = NodeOf(seeds: 3, alone);
        reloaded.Evidence = before.Evidence;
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
        var node = NodeOf(seeds: 2, Snapshots.Of(1, plan).With(absent));

        node.OnTrafficRead(100);

        Assert.Equal(priority, PriorityOf(node));
    }

    [Fact]
    public void Partitioned_master_with_client_traffic_has_a_priority_above_an_idle_master_and_below_a_newly_elected_master()
    {
        var node = NodeOf(seeds: 3, Snapshots.Of(3, PlanFor("h1")));
        node.CutOff();
        var idle = PriorityOf(node);

        node.OnTrafficRead(100);

        Assert.InRange(PriorityOf(node), idle + 1, OwnerPriority.Provisional - 1);
    }

    [Theory]
    [InlineData("h1", true, OwnerPriority.Uncertain)]
    [InlineData("h2", true, 214)]
    [InlineData("h1", false, RankPriority.DeafOwner)]
    [InlineData("h2", false, RankPriority.Spared)]
    public void Master_without_peer_heartbeats_keeps_a_high_priority_only_for_its_planned_vips_and_only_with_client_traffic(
        string plannedOwner, bool hasClients, byte priority)
    {
        var node = NodeOf(seeds: 3, Snapshots.Of(3, plannedOwner == "h1" ? PlanFor("h1", "h2", "h3") : PlanFor("h2", "h1", "h3")));
        node.Peers = DeadPeers("127.77.0.12", "127.77.0.13");
        node.CutOff();
        node.OnTrafficRead(hasClients ? 100 : 0);

        Assert.Equal(priority, PriorityOf(node));
    }

    [Theory]
    [InlineData(3, RankPriority.Spared)]
    [InlineData(2, OwnerPriority.Isolated)]
    public void Idle_master_outside_the_cluster_lowers_its_priority_without_peer_heartbeats_except_in_a_two_node_cluster(
        int seeds, byte priority)
    {
        var node = NodeOf(seeds, ClusterSnapshot.Empty(Snapshots.Of(1).View.Self));
        node.Peers = DeadPeers("127.77.0.12");

        Assert.Equal(priority, node.Select(isMaster: true, followsPlan: false).WhileMaster);
    }

    [Fact]
    public void Master_whose_peers_are_all_dead_raises_its_priority_for_a_vip_planned_for_a_peer_if_client_traffic_continues()
    {
        var node = NodeOf(seeds: 3, Snapshots.Of(3, PlanFor("h2", "h1", "h3")));
        node.Peers = DeadPeers("127.77.0.12", "127.77.0.13");
        node.CutOff();
        node.OnTrafficRead(100);

        node.OnTrafficRead(200);
        Assert.Equal(OwnerPriority.Uncertain, PriorityOf(node));
    }

    [Theory]
    [InlineData("h1", RankPriority.DeafOwner)]
    [InlineData("h2", RankPriority.Spared)]
    public void Idle_master_of_a_pair_lowers_its_priority_while_no_other_host_replies(string plannedOwner, byte priority)
    {
        var node = NodeOf(seeds: 2, Snapshots.Of(2, plannedOwner == "h1" ? PlanFor("h1", "h2") : PlanFor("h2", "h1")));
        var peer = new NodeLiveness([IPAddress.Parse("127.77.0.12")], PeerPhase.Dead);

        node.Peers = node.Peers.With(peer with { IsLinkIsolated = true }, default);
        Assert.Equal(priority, PriorityOf(node));

        node.Peers = node.Peers.With(peer, default);
        Assert.InRange(PriorityOf(node), OwnerPriority.Isolated, OwnerPriority.Planned);
    }

    [Fact]
    public void Master_keeps_its_priority_if_it_is_isolated_on_only_one_of_two_interfaces()
    {
        var node = NodeOf(seeds: 2, Snapshots.Of(2, PlanFor("h1", "h2")));

        node.Peers = DeadPeers("127.77.0.12")
            .With(new NodeLiveness([IPAddress.Parse("127.78.0.12")], PeerPhase.Dead) { IsLinkIsolated = true }, default);

        Assert.InRange(PriorityOf(node), OwnerPriority.Isolated, OwnerPriority.Planned);
    }

    [Fact]
    public void Isolated_master_yields_although_it_had_clients_a_moment_ago()
    {
        var node = NodeOf(seeds: 2, Snapshots.Of(2, PlanFor("h1", "h2")));
        node.OnTrafficRead(100);

        node.Peers = node.Peers.With(
            new NodeLiveness([IPAddress.Parse("127.77.0.12")], PeerPhase.Dead) { IsLinkIsolated = true }, default);
        node.OnTrafficRead(200);
        Assert.Equal(RankPriority.DeafOwner, PriorityOf(node));

        // Clients still arrive, so the gateway merely ignores the probes.
        node.OnTrafficRead(300);
        Assert.Equal(OwnerPriority.Planned, PriorityOf(node));
    }

    [Fact]
    public void First_and_second_node_have_the_same_priority_as_backups()
    {
        var first = NodeOf(seeds: 3, Snapshots.Of(3, PlanFor("h1", "h2", "h3"))).Assign(isMaster: false, followsPlan: true);
        var second = NodeOf(seeds: 3, Snapshots.Of(3, PlanFor("h2", "h1", "h3"))).Assign(isMaster: false, followsPlan: true);

        Assert.Equal(second.BackupPriority, first.BackupPriority);
    }

    private static HeardPeers DeadPeers(params string[] addresses) =>
        new([.. addresses.Select(address => new HeardPeer(new NodeLiveness([IPAddress.Parse(address)], PeerPhase.Dead), default))]);

    private static int PriorityOf(Node node) => node.Select(true, true).WhileMaster!.Value;

    private static Plan PlanFor(params string[] nodes) => Plan.None with
    {
        Epoch = 1,
        Members = [.. nodes],
        Rankings = Plan.None.Rankings.Add("v1", new VipRanking([.. nodes], "test")),
    };

    private static Node NodeOf(int seeds, ClusterSnapshot snapshot)
    {
        var settings = Samples.Settings("h1", [Vip]) with { Seeds = [.. Enumerable.Range(1, seeds).Select(i => $"127.77.0.{10 + i}:1")] };
        var node = new Node(settings, snapshot);
        node.Update(snapshot);
        return node;
    }

    private sealed record Outcome(VipRole Role, Tenure Tenure, byte? WhileMaster);

    private sealed class Node(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        public HeardPeers Peers { get; set; } = HeardPeers.None;

        public ConnectivityEvidence Evidence { get; set; } = new();

        public void Update(ClusterSnapshot next) => Evidence = Evidence.With(Quorum.GetReachableShare(snapshot = next, settings.Seeds));

        public void OnTrafficRead(long bytesIn) => Evidence = Evidence.WithReading(bytesIn, Peers);

        public void CutOff() => Evidence = Evidence with { IsCutOff = true };

        public Assignment Assign(bool isMaster, bool followsPlan) =>
            new Assigner(settings, snapshot, snapshot.Plan, Evidence, Peers, false).Assign(Vip, ["h1"], isMaster, followsPlan);

        public Outcome Select(bool isMaster, bool followsPlan)
        {
            var assignment = Assign(isMaster, followsPlan);
            return new Outcome(assignment.Role, assignment.Tenure, PriorityTable.Find(assignment, OwnershipPhase.Owning));
        }
    }
}
