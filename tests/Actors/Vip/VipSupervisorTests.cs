using System.Net;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip;

public sealed class VipSupervisorTests : VirtualTimeTest
{
    private FakeRedundancyEngine Engine => (FakeRedundancyEngine)Services.Redundancy;

    [Fact]
    public void Without_a_plan_vips_start_with_the_fallback_ranking()
    {
        Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(2)), Services.Vips, Timings));

        var changed = Expect<VipMessages.VipStateChanged>(state => state.State == VipState.Master);

        Assert.Equal(RankPriority.HighestFallback, changed.Priority);
    }

    [Fact]
    public void Stored_ranking_is_used_while_the_cluster_has_no_plan()
    {
        Services.Memory.Last = PlanFor("v1", "h2", "h1", "h3");

        Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings));

        Assert.Equal(RankPriority.ForFallbackRank(1, 3), Expect<VipMessages.VipStateChanged>().Priority);
    }

    [Theory]
    [InlineData("h1 h2 h3", OwnerPriority.Claiming)]
    [InlineData("h2 h3 h1", 174)]
    public void Cluster_member_derives_its_vip_priority_from_the_plan(string ranking, byte priority)
    {
        var supervisor = Start(VipSupervisor.Props(
            Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { FallbackAfter = TestTimeout }));

        // Another node owns the VIP, because h1 is not the first to start.
        Lan.Join("h9").Open(Samples.Vip("v1"), 254);
        supervisor.Tell(Snapshots.Of(3, PlanFor("v1", ranking.Split(' '))));

        Expect<VipMessages.VipStateChanged>(state => state.Priority == priority);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, int.MaxValue)]
    public void Heartbeats_are_expected_from_every_cluster_member_and_from_known_nodes_outside_the_cluster(
        bool areOutside, int others)
    {
        Services.Outside.ArePresent = areOutside;
        var supervisor = Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings));

        supervisor.Tell(Snapshots.Of(3, PlanFor("v1", "h1")));

        Until(() => Engine.Others == others);
    }

    /// <summary>An inbound connection comes from an arbitrary port, so only the peer's host is known.</summary>
    [Theory]
    [InlineData("127.77.0.12", "v1 v2")]
    [InlineData("127.77.0.13", "v2")]
    public void Lost_connection_marks_a_node_as_suspect_only_if_no_other_node_shares_its_host(string second, string suspected)
    {
        var vips = Samples.Vips(3);
        var plan = PlanFor("v1", "h2", "h1");
        // Only the next-ranked node probes, so this one leaves v3 alone.
        plan = plan with { Rankings = plan.Rankings.Add("v3", new VipRanking(["h2", "h3", "h1"], "test")) };
        var snapshot = Snapshots.Of(4, plan with { Rankings = plan.Rankings.Add("v2", new VipRanking(["h4", "h1"], "test")) })
            .Owning("h2", "v1", "v3")
            .Owning("h4", "v2")
            .With("h2", node => node with { Address = node.Address.WithHost(second) });
        var supervisor = Start(VipSupervisor.Props(Samples.Settings("h1", vips), Services.Vips, Timings));
        supervisor.Tell(snapshot);
        Until(() => Engine.Others == 3);

        Sys.EventStream.Publish(new GossipMessages.ConnectionLost(second));
        Sys.EventStream.Publish(new GossipMessages.ConnectionLost("127.77.0.14"));

        Until(() => Engine.Suspected.Contains("v2"));
        Assert.Equal(suspected, string.Join(' ', Engine.Suspected.Distinct()));
    }

    [Fact]
    public void Node_does_not_preempt_a_vip_until_its_required_backend_has_a_healthy_server()
    {
        var (requiresBackend, other) = (Samples.Vip("v1") with { Requires = ["app"] }, Samples.Vip("v2", 2));
        var owner = Lan.Join("h2");
        owner.Open(requiresBackend, RankPriority.ForPlannedRank(1, 2));
        owner.Open(other, RankPriority.ForPlannedRank(1, 2));
        var plan = PlanFor("v1", "h1", "h2");
        var snapshot = Snapshots.Of(2, plan with { Rankings = plan.Rankings.Add("v2", plan.Rankings["v1"]) })
            .Owning("h1")
            .Owning("h2", "v1", "v2")
            .WithOrderedMoves()
            .With(HealthReportOf("h2", "up"));
        var supervisor = Start(VipSupervisor.Props(
            Samples.Settings("h1", [requiresBackend, other]),
            Services.Vips,
            Timings with { FallbackAfter = TestTimeout, HandoverTimeout = TimeSpan.FromMilliseconds(50) }));

        supervisor.Tell(snapshot.With(HealthReportOf("h1", "going-down")));
        Until(() => Lan.Owners["v2"] == "h1");
        Assert.Equal(RankPriority.ForPlannedRank(1, 2), Engine.Priorities["v1"]);

        supervisor.Tell(snapshot.With(HealthReportOf("h1", "up")));
        Until(() => Lan.Owners["v1"] == "h1");

        static ClusterMessages.HealthReport HealthReportOf(string node, string state) =>
            new(node, 1, 1, "app", [new ClusterMessages.ServerHealth("s1", state, "", "", 0, 0)]);
    }

    [Fact]
    public void Starting_node_does_not_preempt_a_vip_until_its_frontends_listen()
    {
        var vip = Samples.Vip("v1");
        Lan.Join("h2").Open(vip, RankPriority.ForPlannedRank(1, 2));
        var supervisor = Start(VipSupervisor.Props(
            Samples.Settings("h1", [vip]), Services.Vips, Timings with { HandoverTimeout = TimeSpan.FromMilliseconds(50) }));

        supervisor.Tell(TrafficMessages.ListenersPending.Instance);
        supervisor.Tell(Snapshots.Of(2, PlanFor("v1", "h1", "h2")).Owning("h1").Owning("h2", "v1").WithOrderedMoves());
        Advance(Timings.FirstCheckTimeout);
        Assert.Equal("h2", Lan.Owners["v1"]);

        supervisor.Tell(new TrafficMessages.ListenersReady([]));
        Until(() => Lan.Owners["v1"] == "h1");
    }

    [Fact]
    public void Node_does_not_preempt_a_vip_owned_by_a_node_outside_the_cluster()
    {
        Services.Outside.ArePresent = true;
        // h9 is in the middle of a move within its own cluster.
        Lan.Join("h9").Open(Samples.Vip("v1"), 174);
        var supervisor = Start(VipSupervisor.Props(
            Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { FallbackAfter = TestTimeout }));

        supervisor.Tell(Snapshots.Of(2, PlanFor("v1", "h1", "h2")).Owning("h1"));

        var state = Expect<VipMessages.VipStateChanged>();
        Assert.Equal((VipState.Backup, RankPriority.HighestFallback), (state.State, state.Priority));
        Assert.Equal("h9", Lan.Owners["v1"]);

        // The new owner must switch to its planned priority before another member learns of the takeover and preempts it under the plan.
        Lan.Crash("h9");
        Until(() => Engine.Priorities["v1"] == RankPriority.HighestPlanned);
    }

    [Fact]
    public void Engine_warning_is_forwarded_as_a_warning()
    {
        Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings));
        Expect<VipMessages.VipStateChanged>(state => state.State == VipState.Master);

        Engine.RaiseWarning("v1", "10.0.0.101 is also claimed by 02:00:00:00:00:ee");

        Assert.Equal(new VipMessages.VipWarning("v1", "10.0.0.101 is also claimed by 02:00:00:00:00:ee"), Expect<VipMessages.VipWarning>());
    }

    [Fact]
    public void Node_waits_for_the_newer_plan_that_a_peer_reports_before_it_sets_a_priority()
    {
        var supervisor = Start(VipSupervisor.Props(
            Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { FallbackAfter = TestTimeout }));
        var plan = PlanFor("v1", "h1", "h2");
        var snapshot = Snapshots.Of(2, plan);
        var newer = snapshot.Reports["h2"] with { Version = 2, Epoch = plan.Epoch + 1 };

        supervisor.Tell(snapshot.With(newer));
        supervisor.Tell(snapshot.With(newer).With(PlanFor("v1", "h2", "h1") with { Epoch = plan.Epoch + 1 }));

        Assert.Equal(RankPriority.ForPlannedRank(1, 2), Expect<VipMessages.VipStateChanged>().Priority);
    }

    [Fact]
    public void Sole_cluster_member_does_not_preempt_a_peer_and_uses_the_planned_priority_once_it_is_master()
    {
        var supervisor = Start(
            VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { FallbackAfter = TestTimeout }));
        // h2 took over as second in rank and is now cut off on the cluster port only.
        Lan.Join("h2").Open(Samples.Vip("v1"), RankPriority.ForPlannedRank(1, 2));

        supervisor.Tell(Snapshots.Of(1, PlanFor("v1", "h1", "h2")));
        Expect<VipMessages.VipStateChanged>(state => state is { State: VipState.Backup, Priority: RankPriority.HighestFallback });
        Lan.Crash("h2");
        Expect<VipMessages.VipStateChanged>(state => state.State == VipState.Master);
        supervisor.Tell(Snapshots.Of(1, PlanFor("v1", "h1", "h2")));

        Until(() => Engine.Priorities["v1"] == RankPriority.HighestPlanned);
    }

    [Fact]
    public void First_node_waits_for_a_shared_plan_if_other_nodes_are_about_to_join()
    {
        Services.Outside.AreJoining = true;
        var supervisor = Start(
            VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { FallbackAfter = TestTimeout }));
        Expect<VipMessages.VipStatesReported>();

        supervisor.Tell(Snapshots.Of(1, Plan.None));
        supervisor.Tell(Snapshots.Of(2, PlanFor("v1", "h2", "h1")));

        Assert.Equal(RankPriority.ForPlannedRank(1, 2), Expect<VipMessages.VipStateChanged>().Priority);
    }

    [Fact]
    public void Sole_cluster_member_preempts_an_external_router_if_the_plan_assigns_it_the_vip()
    {
        var supervisor = Start(
            VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { FallbackAfter = TestTimeout }));
        Lan.Join("keepalived").Open(Samples.Vip("v1"), 150);

        supervisor.Tell(Snapshots.Of(1, PlanFor("v1", "h1")).Owning("h1").WithExternalMaster("h1", "v1", "10.77.0.9"));

        Until(() => Lan.Owners["v1"] == "h1");
    }

    [Fact]
    public void Demoted_master_keeps_the_vip_until_the_top_ranked_node_takes_over()
    {
        var supervisor = Start(
            VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { HandoverTimeout = TestTimeout }));
        supervisor.Tell(Snapshots.Of(3, PlanFor("v1", "h1", "h2", "h3")));
        Expect<VipMessages.VipStateChanged>(state => state is { State: VipState.Master, Priority: 254 });
        var second = Lan.Join("h3");
        second.Open(Samples.Vip("v1"), RankPriority.ForPlannedRank(1, 3));

        supervisor.Tell(Snapshots.Of(3, PlanFor("v1", "h2", "h3", "h1") with { Epoch = 2 }));
        Expect<VipMessages.VipStateChanged>(state => state is { State: VipState.Master } && state.Priority == OwnerPriority.Holding);
        Lan.Join("h2").Open(Samples.Vip("v1"), 254);

        Until(() => Engine.Priorities["v1"] == RankPriority.ForPlannedRank(2, 3));
        Assert.Equal(["h1", "h2"], Lan.Takeovers.Select(takeover => takeover.Node));
    }

    [Fact]
    public void Unhealthy_owner_drops_to_the_priority_of_its_rank_when_the_handover_times_out()
    {
        var supervisor = Start(VipSupervisor.Props(
            Samples.Settings("h1", [Samples.Vip("v1") with { Requires = ["app"] }]),
            Services.Vips,
            Timings with { HandoverTimeout = TimeSpan.FromMilliseconds(50) }));
        supervisor.Tell(Snapshots.Of(3, PlanFor("v1", "h1", "h2", "h3")));
        Expect<VipMessages.VipStateChanged>(state => state is { State: VipState.Master, Priority: 254 });

        supervisor.Tell(Snapshots.Of(3, PlanFor("v1", "h2", "h3", "h1") with { Epoch = 2 })
            .Reporting("h1", report => report with { FailedBackends = ["app"] }));

        Until(() => Engine.Priorities["v1"] == RankPriority.ForPlannedRank(2, 3));
    }

    [Fact]
    public void Master_cut_off_from_the_majority_lowers_its_priority_until_its_peers_return()
    {
        var supervisor = Start(VipSupervisor.Props(
            Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings with { CutOffAfter = TimeSpan.FromMilliseconds(20) }));
        supervisor.Tell(Snapshots.Of(3, PlanFor("v1", "h1", "h2", "h3")));
        Expect<VipMessages.VipStateChanged>(state => state is { State: VipState.Master, Priority: OwnerPriority.Planned });

        SetPeers(PeerPhase.Dead);
        Until(() => Engine.Priorities["v1"] == RankPriority.DeafOwner);
        SetPeers(PeerPhase.Alive);
        Until(() => Engine.Priorities["v1"] == OwnerPriority.Planned);

        void SetPeers(PeerPhase phase)
        {
            Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("127.77.0.12")], phase));
            Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("127.77.0.13")], phase));
        }
    }

    [Fact]
    public void Released_vips_are_not_reactivated_by_a_later_plan()
    {
        var supervisor = Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(3)), Services.Vips, Timings));
        ExpectOwnerOf(3);

        supervisor.Tell(new VipMessages.ReleaseVips("shutdown"));
        Assert.Equal(3, Expect<VipMessages.VipsReleased>().Count);
        supervisor.Tell(Snapshots.Of(1, PlanFor("v1", "h1")));
        supervisor.Tell(new VipMessages.ReleaseVips("again"));

        Assert.Equal(0, Expect<VipMessages.VipsReleased>().Count);
        Assert.Empty(Engine.Priorities);
    }

    [Fact]
    public void Failed_network_actor_resumes_from_its_previous_state()
    {
        Engine.Failures = 2;
        Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings));

        ExpectOwnerOf(1);
        Engine.Close("v1", "test");
        Expect<VipMessages.VipStateChanged>(state => state.State == VipState.Initialize);
    }

    [Fact]
    public void Vips_owned_before_a_reload_are_reported_and_released()
    {
        Engine.Open(Samples.Vip("v1"), 254);
        var supervisor = Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(2)), Services.Vips, Timings));
        supervisor.Tell(new VipMessages.ReleaseVips("shutdown"));

        Assert.Equal("v1", Expect<VipMessages.VipStateChanged>().Vip);
        Expect<VipMessages.VipStatesReported>();
        Assert.Equal(1, Expect<VipMessages.VipsReleased>().Count);
        Assert.Empty(Engine.Priorities);
    }

    [Fact]
    public async Task Vips_stay_active_when_the_actor_system_stops()
    {
        Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(2)), Services.Vips, Timings));
        ExpectOwnerOf(2);

        await Sys.Terminate();

        Assert.Equal(2, Engine.Priorities.Count);
    }

    [Fact]
    public void Reload_opens_added_vips_closes_removed_ones_and_leaves_the_others_alone()
    {
        var before = Samples.Settings("h1", Samples.Vips(2));
        var supervisor = Start(VipSupervisor.Props(before, Services.Vips, Timings));
        ExpectOwnerOf(2);

        supervisor.Tell(new SettingsChanged(before, Samples.Settings("h1", Samples.Vips(3).RemoveAt(0))));

        Until(() => Engine.Priorities.Keys.Order().SequenceEqual(["v2", "v3"]));
        Assert.Equal(["v3"], Received<VipMessages.VipStateChanged>().Select(changed => changed.Vip).Distinct());
    }

    [Fact]
    public void Vip_that_was_removed_while_the_actors_restarted_is_closed()
    {
        Engine.Open(Samples.Vip("old"), 254);

        Start(VipSupervisor.Props(Samples.Settings("h1", []), Services.Vips, Timings));

        Until(() => Engine.Priorities.Count == 0);
    }

    [Fact]
    public void Vip_is_announced_when_a_second_owner_reports_that_it_has_given_up()
    {
        var supervisor = Start(VipSupervisor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Vips, Timings));
        var snapshot = Snapshots.Of(2, PlanFor("v1", "h1", "h2")).Owning("h1", "v1");
        ExpectOwnerOf(1);

        supervisor.Tell(snapshot.Owning("h2", "v1"));
        Advance(Tick);
        Assert.Empty(Engine.Announced);
        supervisor.Tell(snapshot.Owning("h2"));

        Until(() => Engine.Announced.Contains("v1"));
    }

    [Theory]
    [InlineData(FastTakeover.On, false)]
    [InlineData(FastTakeover.Off, true)]
    public void Isolated_owner_outranks_the_backups_for_three_intervals_where_a_move_does_harm(FastTakeover mode, bool waits)
    {
        var vip = Samples.Vip("v1") with { FastTakeover = mode, AdvertInterval = TimeSpan.FromSeconds(1) };
        Start(VipSupervisor.Props(Samples.Settings("h1", [vip]), Services.Vips, Timings)).Tell(Snapshots.Of(2, PlanFor("v1", "h1", "h2")));
        Expect<VipMessages.VipStateChanged>(state => state is { State: VipState.Master, Priority: > OwnerPriority.Claiming });

        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("127.77.0.12")], PeerPhase.Dead) { IsLinkIsolated = true });

        Advance(TimeSpan.FromSeconds(2.9));
        Assert.Equal(waits, Engine.Priorities["v1"] > OwnerPriority.Claiming);
        Advance(TimeSpan.FromSeconds(0.2));
        Assert.Equal(RankPriority.DeafOwner, Engine.Priorities["v1"]);
    }

    /// <summary>Each VIP reports this priority once, as the last step of a takeover without a cluster.</summary>
    private void ExpectOwnerOf(int vips)
    {
        for (var i = 0; i < vips; i++)
            Expect<VipMessages.VipStateChanged>(state => state is { State: VipState.Master, Priority: OwnerPriority.Isolated });
    }

    private static Plan PlanFor(string vip, params string[] nodes) => Plan.None with
    {
        Epoch = 1,
        Leader = "leader",
        Rankings = Plan.None.Rankings.Add(vip, new VipRanking([.. nodes], "test")),
    };
}
