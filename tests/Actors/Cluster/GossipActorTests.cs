using System.Collections.Concurrent;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Health.Schedule;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Cluster;

public sealed class GossipActorTests : ActorTest
{
    [Fact]
    public void Verdicts_that_come_together_make_one_picture()
    {
        var gossip = Start(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings with { ReportInterval = Patience * 4, ReportDelay = TimeSpan.FromMilliseconds(500) }));

        gossip.Tell(new ClusterMessages.NodeReport("h2", 1, 1, 1, 0, "", 100, false, [], []));
        for (var i = 0; i < 3; i++)
            gossip.Tell(new ClusterMessages.HealthReport("h2", 1, 1, "app", [new($"s{i}", "up", "L4OK", "", 1, 0)]) { Piece = new(i, 2 - i) });

        var first = Expect<ClusterPicture>(picture => picture.Health.Pieces.Any());
        Assert.Equal(["s0", "s1", "s2"], first.Health.Pieces.SelectMany(piece => piece.Servers).Select(verdict => verdict.Server));
    }

    [Fact]
    public void Report_without_news_waits_for_the_next_round()
    {
        var gossip = Start(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings with { ReportInterval = Patience * 4 }));
        var report = new ClusterMessages.NodeReport("h2", 1, 1, 1, 0, "", 100, false, [], [], new ClusterMessages.NodeLoad(5, 0, 0, [], []));

        gossip.Tell(report);
        gossip.Tell(report with { Version = 2, Load = new ClusterMessages.NodeLoad(6, 0, 0, [], []) });
        gossip.Tell(report with { Version = 3, Drained = true });

        Assert.Equal([1, 3], new[] { 0, 1 }.Select(before => Expect<ClusterPicture>(picture => VersionIn(picture) > before)).Select(VersionIn));

        static long VersionIn(ClusterPicture picture) => picture.Reports.GetValueOrDefault("h2")?.Version ?? 0;
    }

    [Fact]
    public void Pictures_without_news_come_seldom_after_a_while()
    {
        // The clock stands, so that the version of the node's own report is the number of the round.
        using var checks = new CheckScheduler();
        var services = new NodeServices(Lan.Join("h1"), DataPlane, Handover, Probes, checks, Names, new PlanMemory(), new HandClock());
        var gossip = Start(GossipActor.Props(Samples.Settings("h1", []), services.Gossip, Timings with { ReportInterval = TimeSpan.FromMilliseconds(20) }));

        long[] rounds = [.. Enumerable.Range(0, 13).Select(_ => NextRound())];
        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 16, 21], rounds);
        // Operators see the rounds between.
        Assert.Equal(22, Expect<GossipMessages.QuietPicture>().Picture.Reports["h1"].Version);

        gossip.Tell(new ClusterMessages.NodeReport("h2", 1, 1, 1, 0, "", 100, false, [], []));
        Expect<ClusterPicture>(picture => picture.Reports.ContainsKey("h2"));
        var next = NextRound();
        Assert.Equal(next + 1, NextRound());

        long NextRound() => Expect<ClusterPicture>().Reports["h1"].Version;
    }

    [Fact]
    public async Task Peer_that_is_back_in_reach_is_told_everything()
    {
        using var heard = new BlockingCollection<object>();
        var peer = ActorSystem.Create(System.Name, System.Settings.Config);
        peer.ActorOf(Props.Create(() => new Peer(heard)));
        var view = Pictures.Of(2).View;
        NodeView With(bool reachable) => view with
        {
            Nodes = view.Nodes.SetItem("h2", view.Nodes["h2"] with { Address = Akka.Cluster.Cluster.Get(peer).SelfAddress, Reachable = reachable }),
        };
        var gossip = Start(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings with { ReportInterval = Patience * 4 }));

        gossip.Tell(With(reachable: true));
        Assert.True(heard.TryTake(out _, Patience), "nothing came at first");
        gossip.Tell(With(reachable: false));
        gossip.Tell(With(reachable: true));
        Assert.True(heard.TryTake(out var again, Patience), "nothing came again");

        Assert.Equal("h1", Assert.IsType<ClusterMessages.NodeReport>(again).Node);
        await peer.Terminate();
    }

    [Fact]
    public void Peer_that_has_begun_anew_is_told_everything_and_a_second_machine_of_its_name_is_none()
    {
        using var heard = new BlockingCollection<object>();
        using var heardAnew = new BlockingCollection<object>();
        var (member, namesake) = (System.ActorOf(Props.Create(() => new Ear(heard))), System.ActorOf(Props.Create(() => new Ear(heard))));
        var gossip = System.ActorOf(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings with { ReportInterval = Patience * 4 }));
        var picture = Pictures.Of(2);
        var report = picture.Reports["h2"];
        gossip.Tell(picture.View);

        gossip.Tell(report with { Version = 1 }, member);
        gossip.Tell(report with { Version = 2, Incarnation = report.Incarnation + 1 }, namesake);
        gossip.Tell(report with { Version = 3 }, member);
        gossip.Tell(report with { Version = 4 }, System.ActorOf(Props.Create(() => new Ear(heardAnew))));

        Assert.True(heardAnew.TryTake(out var told, Patience), "nothing came");
        Assert.Equal("h1", Assert.IsType<ClusterMessages.NodeReport>(told).Node);
        member.Tell("the end");
        Assert.True(heard.TryTake(out var first, Patience));
        Assert.Equal("the end", first);
    }

    [Fact]
    public void Node_reports_whose_connections_it_keeps()
    {
        Services.Moves.Set(Samples.Vip("web"), HandoverState.Initial with { Keeping = new Keeping(1, "h2", null, true, 0) });
        Services.Moves.Set(Samples.Vip("mail"), HandoverState.Initial);

        Start(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings));

        Assert.Equal("web", Assert.Single(Expect<ClusterPicture>(picture => picture.Reports.ContainsKey("h1")).Reports["h1"].Kept!.Value));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Remembered_plan_outlives_a_reload_but_is_not_brought_into_the_next_cluster(bool isSameSystem)
    {
        var plan = Services.Memory.Last = PlacementPlanner.Make(Worlds.Of(1, 1));
        Services.Memory.Incarnation = Akka.Cluster.Cluster.Get(System).SelfUniqueAddress.Uid + (isSameSystem ? 0L : 1L);

        Start(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings));

        Assert.Same(isSameSystem ? plan : Plan.None, Expect<ClusterPicture>().Plan);
    }

    [Fact]
    public void Plan_is_adopted_only_when_a_majority_follows_its_leader()
    {
        var gossip = Start(GossipActor.Props(Samples.Settings("h1", []), Services.Gossip, Timings));
        var picture = Pictures.Of(3, leader: 2);
        var plan = PlacementPlanner.Make(Worlds.Of(3, 1)) with { Leader = picture.View.Leader!.ToString() };

        gossip.Tell(picture.View);
        gossip.Tell(plan);
        gossip.Tell(picture.Reports["h3"] with { Leader = "another" });
        Assert.Same(Plan.None, Expect<ClusterPicture>(shown => shown.Reports.ContainsKey("h3")).Plan);

        gossip.Tell(picture.Reports["h2"] with { Leader = plan.Leader });
        Expect<ClusterPicture>(shown => shown.Plan.Stamp == plan.Stamp);
    }

    /// <summary>On another node, at the path of the actor under test.</summary>
    private sealed class Peer : ReceiveActor
    {
        public Peer(BlockingCollection<object> heard)
        {
            Context.ActorOf(Props.Create(() => new Ear(heard)), "child");
            ReceiveAny(_ => { });
        }
    }

    private sealed class Ear : ReceiveActor
    {
        public Ear(BlockingCollection<object> heard) => ReceiveAny(heard.Add);
    }
}
