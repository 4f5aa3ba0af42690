using System.Collections.Concurrent;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Gossip;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Health.Schedule;
using HaActors.Net.Redundancy;
using HaActors.Net.Relay;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Gossip;

public sealed class GossipActorTests : ActorTest
{
    [Fact]
    public void Health_reports_that_arrive_together_produce_one_snapshot()
    {
        var gossip = StartUnjoined(
            GossipActor.Props(
                Samples.Settings("h1", []),
                Services.Gossip,
                Timings with { ReportInterval = TestTimeout * 4, ReportDelay = TimeSpan.FromMilliseconds(500) }));

        gossip.Tell(new ClusterMessages.NodeReport("h2", 1, 1, 1, 0, "", 100, false, [], []));
        for (var i = 0; i < 3; i++)
        {
            gossip.Tell(
                new ClusterMessages.HealthReport("h2", 1, 1, "app", [new($"s{i}", "up", "L4OK", "", 1, 0)]) { Piece = new(i, 2 - i) });
        }

        var first = Expect<ClusterSnapshot>(picture => picture.Health.Pages.Any());
        Assert.Equal(["s0", "s1", "s2"], first.Health.Pages.SelectMany(piece => piece.Servers).Select(verdict => verdict.Server));
    }

    [Fact]
    public void Peer_report_without_a_significant_change_does_not_trigger_an_immediate_snapshot()
    {
        var gossip = StartUnjoined(
            GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings with { ReportInterval = TestTimeout * 4 }));
        var report =
            new ClusterMessages.NodeReport("h2", 1, 1, 1, 0, "", 100, false, [], [], new ClusterMessages.NodeLoad(5, 0, 0, [], []));

        gossip.Tell(report);
        gossip.Tell(report with { Version = 2, Load = new ClusterMessages.NodeLoad(6, 0, 0, [], []) });
        gossip.Tell(report with { Version = 3, Drained = true });

        Assert.Equal(
            [1, 3], new[] { 0, 1 }.Select(before => Expect<ClusterSnapshot>(picture => VersionIn(picture) > before)).Select(VersionIn));

        static long VersionIn(ClusterSnapshot picture) => picture.Reports.GetValueOrDefault("h2")?.Version ?? 0;
    }

    [Fact]
    public void Unchanged_snapshots_are_published_less_often_over_time()
    {
        // The clock is frozen, so the version of the node's own report equals the round number.
        using var checks = new CheckScheduler();
        var services =
            new NodeServices(Lan.Join("h1"), DataPlane, Handover, Probes, checks, Names, new RetainedClusterState(), new ManualClock());
        var gossip = StartUnjoined(
            GossipActor.Props(
                Samples.Settings("h1", []), services.Gossip, Timings with { ReportInterval = TimeSpan.FromMilliseconds(20) }));

        long[] rounds = [.. Enumerable.Range(0, 13).Select(_ => NextRound())];
        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 16, 21], rounds);
        // Operators still see the rounds in between.
        Assert.Equal(22, Expect<GossipMessages.UnchangedSnapshot>().Snapshot.Reports["h1"].Version);

        gossip.Tell(new ClusterMessages.NodeReport("h2", 1, 1, 1, 0, "", 100, false, [], []));
        Expect<ClusterSnapshot>(picture => picture.Reports.ContainsKey("h2"));
        var next = NextRound();
        Assert.Equal(next + 1, NextRound());

        long NextRound() => Expect<ClusterSnapshot>().Reports["h1"].Version;
    }

    [Fact]
    public async Task Peer_that_is_reachable_again_receives_the_full_state()
    {
        using var received = new BlockingCollection<object>();
        var peer = ActorSystem.Create(System.Name, System.Settings.Config);
        peer.ActorOf(Props.Create(() => new Peer(received)));
        var view = Snapshots.Of(2).View;
        Membership With(bool reachable) => view with
        {
            Nodes = view.Nodes.SetItem(
                "h2", view.Nodes["h2"] with { Address = Akka.Cluster.Cluster.Get(peer).SelfAddress, Reachable = reachable }),
        };
        var gossip = StartUnjoined(
            GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings with { ReportInterval = TestTimeout * 4 }));

        gossip.Tell(With(reachable: true));
        Assert.True(received.TryTake(out _, TestTimeout), "nothing came at first");
        gossip.Tell(With(reachable: false));
        gossip.Tell(With(reachable: true));
        Assert.True(received.TryTake(out var again, TestTimeout), "nothing came again");

        Assert.Equal("h1", Assert.IsType<ClusterMessages.NodeReport>(again).Node);
        await peer.Terminate();
    }

    [Fact]
    public void Full_state_is_sent_to_a_restarted_peer_but_not_when_a_second_node_uses_the_peers_name()
    {
        using var received = new BlockingCollection<object>();
        using var receivedAfterRestart = new BlockingCollection<object>();
        var (member, duplicate) =
            (System.ActorOf(Props.Create(() => new Recorder(received))), System.ActorOf(Props.Create(() => new Recorder(received))));
        var gossip = System.ActorOf(
            GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings with { ReportInterval = TestTimeout * 4 }));
        var picture = Snapshots.Of(2);
        var report = picture.Reports["h2"];
        gossip.Tell(VipMessages.VipStatesReported.Instance);
        gossip.Tell(picture.View);

        gossip.Tell(report with { Version = 1 }, member);
        gossip.Tell(report with { Version = 2, Incarnation = report.Incarnation + 1 }, duplicate);
        gossip.Tell(report with { Version = 3 }, member);
        gossip.Tell(report with { Version = 4 }, System.ActorOf(Props.Create(() => new Recorder(receivedAfterRestart))));

        Assert.True(receivedAfterRestart.TryTake(out var message, TestTimeout), "nothing came");
        Assert.Equal("h1", Assert.IsType<ClusterMessages.NodeReport>(message).Node);
        member.Tell("the end");
        Assert.True(received.TryTake(out var first, TestTimeout));
        Assert.Equal("the end", first);
    }

    [Fact]
    public void Node_report_lists_moved_vips_whose_connections_the_node_still_serves()
    {
        Handover.Connections = 1;
        Services.Relay.Configure([Samples.Vip("web"), Samples.Vip("mail")], TimeSpan.Zero);
        Services.Relay.SetCluster(new RelayCluster([new RelayMember("h2", [], true, false, TimeSpan.Zero)], [], []));
        Services.Redundancy.Open(Samples.Vip("web"), 100);
        Services.Redundancy.Open(Samples.Vip("mail"), 100);
        Services.Redundancy.Close("web", "moved");

        StartUnjoined(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings));

        Assert.Equal("web", Assert.Single(Expect<ClusterSnapshot>(picture => picture.Reports.ContainsKey("h1")).Reports["h1"].Kept!.Value));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Stored_plan_is_reused_after_a_fault_but_not_after_an_actor_system_restart(bool isSameSystem)
    {
        var plan = Services.Memory.Last = PlacementPlanner.CreatePlan(PlannerInputs.Of(1, 1));
        Services.Memory.Incarnation = Akka.Cluster.Cluster.Get(System).SelfUniqueAddress.Uid + (isSameSystem ? 0L : 1L);

        StartUnjoined(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings));

        Assert.Same(isSameSystem ? plan : Plan.None, Expect<ClusterSnapshot>().Plan);
    }

    [Fact]
    public void Plan_is_adopted_only_when_a_majority_recognizes_its_author_as_leader()
    {
        var gossip = StartUnjoined(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings));
        var picture = Snapshots.Of(3, leader: 2);
        var plan = PlacementPlanner.CreatePlan(PlannerInputs.Of(3, 1)) with { Leader = picture.View.Leader!.ToString() };

        gossip.Tell(picture.View);
        gossip.Tell(plan);
        gossip.Tell(picture.Reports["h3"] with { Leader = "another" });
        Assert.Same(Plan.None, Expect<ClusterSnapshot>(shown => shown.Reports.ContainsKey("h3")).Plan);

        gossip.Tell(picture.Reports["h2"] with { Leader = plan.Leader });
        Expect<ClusterSnapshot>(shown => shown.Plan.Stamp == plan.Stamp);
    }

    [Theory]
    [InlineData(1L, true)]
    [InlineData(2L, false)]
    [InlineData(null, false)]
    public void Plan_supersedes_an_earlier_one_of_the_same_leader_and_epoch_if_both_times_are_known(long? otherMadeAt, bool supersedes)
    {
        var plan = PlacementPlanner.CreatePlan(PlannerInputs.Of(3, 1)) with { MadeAt = 2 };
        var other = plan with { MadeAt = otherMadeAt };

        Assert.Equal(supersedes, plan.Supersedes(other));
        Assert.Equal(!supersedes, other.Stamp.Matches(plan.Stamp));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void First_snapshot_has_the_members_and_the_owned_vips(bool areMembersFirst)
    {
        var gossip = Start(GossipActor.Props(Samples.Settings("h1", [Samples.Vip("web")]), Services.Gossip, Timings));
        var view = Snapshots.Of(1).View;

        gossip.Tell(Snapshots.Of(2).Reports["h2"]);
        if (areMembersFirst)
            gossip.Tell(view);
        gossip.Tell(new VipMessages.VipStateChanged("web", VipState.Master, 254, default, ""));
        gossip.Tell(VipMessages.VipStatesReported.Instance);
        gossip.Tell(view);

        Assert.Equal("h1", Expect<ClusterSnapshot>().Owners()["web"]);
    }

    private IActorRef StartUnjoined(Props props)
    {
        var gossip = Start(props);
        gossip.Tell(VipMessages.VipStatesReported.Instance);
        gossip.Tell(ClusterSnapshot.Empty(Akka.Cluster.Cluster.Get(System).SelfAddress).View);
        return gossip;
    }

    /// <summary>On another node, at the path of the actor under test.</summary>
    private sealed class Peer : ReceiveActor
    {
        public Peer(BlockingCollection<object> received)
        {
            Context.ActorOf(Props.Create(() => new Recorder(received)), "child");
            ReceiveAny(_ => { });
        }
    }

    private sealed class Recorder : ReceiveActor
    {
        public Recorder(BlockingCollection<object> received) => ReceiveAny(received.Add);
    }
}
