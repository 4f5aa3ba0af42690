using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Tests.Intent;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Cluster;

public sealed class PlannerActorTests : ActorTest
{
    private static readonly ServiceSettings Settings = Samples.Settings("h1", Samples.Vips(2)) with
    {
        Placement = new PlacementSettings { HoldDown = TimeSpan.FromMinutes(1) },
        Seeds = ["127.77.0.12:1"],
    };

    private static readonly ServiceSettings Hasty = Settings with
    {
        Placement = new PlacementSettings { HoldDown = TimeSpan.FromMilliseconds(10) },
        Seeds = ["127.77.0.13:1"],
    };

    [Fact]
    public void Change_of_the_intent_is_planned_without_the_hold_down()
    {
        var planner = Start(PlannerActor.Props(Settings with { Seeds = [] }, Timings, TimeProvider.System, Services.Outside));
        var picture = LedHere(Picture(2, PlacementPlanner.Make(Worlds.Of(2, 2))));

        planner.Tell(picture with { Intent = OperatorIntent.Empty.With(IntentKey.Drain, "h2", OperatorIntent.Drained) });

        Assert.Equal(["h2"], Expect<GossipMessages.PlanMade>().Plan.Drains);
    }

    [Fact]
    public void Plan_does_not_wait_once_the_last_missing_node_is_there()
    {
        var planner = Start(PlannerActor.Props(Settings, Timings, TimeProvider.System, Services.Outside));

        planner.Tell(LedHere(Picture(2, Plan.None)));

        // It would not be patient enough for the quiet time.
        Assert.Equal(["h1", "h2"], Expect<GossipMessages.PlanMade>().Plan.Rankings["v1"].Nodes.Order());
    }

    [Fact]
    public async Task First_plan_waits_for_a_seed_that_is_about_to_join()
    {
        Services.Outside.AreComing = true;
        var planner = Start(PlannerActor.Props(Hasty, Timings, new HandClock(), Services.Outside));

        planner.Tell(LedHere(Picture(2, Plan.None)));
        await Task.Delay(Hasty.Placement.HoldDown * 50);
        planner.Tell(LedHere(Picture(3, Plan.None)));

        Assert.Equal(["h1", "h2", "h3"], Expect<GossipMessages.PlanMade>().Plan.Rankings["v1"].Nodes.Order());
    }

    [Fact]
    public void First_plan_is_made_without_a_seed_that_never_joins()
    {
        Services.Outside.AreComing = true;
        var planner = Start(PlannerActor.Props(Hasty, Timings, TimeProvider.System, Services.Outside));

        planner.Tell(LedHere(Picture(2, Plan.None)));

        Assert.Equal(["h1", "h2"], Expect<GossipMessages.PlanMade>().Plan.Rankings["v1"].Nodes.Order());
    }

    [Fact]
    public void Move_that_waited_for_an_owner_out_of_reach_happens_when_it_is_back()
    {
        var planner = Start(PlannerActor.Props(Hasty, Timings, new HandClock(), Services.Outside));
        var before = PlacementPlanner.Make(Worlds.Of(3, 2));
        var vip = before.Rankings.Single(pair => pair.Value.Nodes[0] == "h2").Key;
        var whole = LedHere(Picture(3, before)) with { Intent = OperatorIntent.Empty.With(IntentKey.Pin, vip, "h3") };
        planner.Tell(whole.With("h2", node => node with { Reachable = false }));
        var frozen = PlanWith(plan => plan.Pins.ContainsKey(vip));
        Assert.Equal("h2", frozen.Rankings[vip].Nodes[0]);

        planner.Tell(whole);

        Assert.Equal("h3", PlanWith(plan => plan.Epoch > frozen.Epoch).Rankings[vip].Nodes[0]);
    }

    [Fact]
    public void Node_that_was_out_of_reach_when_a_plan_was_made_gets_its_share_when_it_is_back()
    {
        var planner = Start(PlannerActor.Props(Hasty with { Vips = Samples.Settings("h1", Samples.Vips(3)).Vips }, Timings, new HandClock(), Services.Outside));
        var whole = LedHere(Picture(3, Plan.None));
        planner.Tell(whole.With("h3", node => node with { Reachable = false }));
        Assert.DoesNotContain("h3", Firsts(Expect<GossipMessages.PlanMade>().Plan));

        planner.Tell(whole);

        Assert.Equal(["h1", "h2", "h3"], Firsts(Expect<GossipMessages.PlanMade>().Plan));

        static IEnumerable<string> Firsts(Plan plan) => plan.Rankings.Values.Select(ranking => ranking.Nodes[0]).Order();
    }

    private Plan PlanWith(Func<Plan, bool> condition) => Expect<GossipMessages.PlanMade>(made => condition(made.Plan)).Plan;

    private ClusterPicture LedHere(ClusterPicture picture)
    {
        var self = Akka.Cluster.Cluster.Get(System).SelfAddress;
        var nodes = picture.View.Nodes.SetItem("h1", picture.View.Nodes["h1"] with { Address = self });
        return picture.With(new NodeView(self, self, nodes));
    }
}
