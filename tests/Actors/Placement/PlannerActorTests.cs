using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Placement;

public sealed class PlannerActorTests : VirtualTimeTest
{
    private static readonly NodeConfiguration Settings = Samples.Settings("h1", Samples.Vips(2)) with
    {
        Placement = new PlacementSettings { HoldDown = TimeSpan.FromSeconds(1) },
        Seeds = ["127.77.0.12:1"],
    };

    private static readonly NodeConfiguration WithThirdSeed = Settings with { Seeds = ["127.77.0.13:1"] };

    private static TimeSpan HoldDown => Settings.Placement.HoldDown;

    [Fact]
    public void Drain_command_triggers_a_plan_without_waiting_for_the_hold_down()
    {
        var planner = Start(PlannerActor.Props(Settings with { Seeds = [] }, Timings, Clock, Services.Outside));
        var snapshot = Snapshots.Of(2, PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 2)));

        planner.Tell(snapshot with { Intent = OperatorIntent.Empty.With(IntentKey.Drain, "h2", OperatorIntent.Drained) });

        Assert.Equal(["h2"], NewPlan().Drains);
    }

    [Fact]
    public void Planning_skips_the_hold_down_delay_once_all_nodes_have_joined()
    {
        var planner = Start(PlannerActor.Props(Settings, Timings, Clock, Services.Outside));

        planner.Tell(Snapshots.Of(2, Plan.None));

        Assert.Equal(["h1", "h2"], NewPlan().Rankings["v1"].Nodes.Order());
    }

    [Fact]
    public void First_plan_waits_for_a_seed_that_is_about_to_join()
    {
        Services.Outside.AreJoining = true;
        var planner = Start(PlannerActor.Props(WithThirdSeed, Timings, Clock, Services.Outside));

        planner.Tell(Snapshots.Of(2, Plan.None));
        Advance(HoldDown * 2);
        planner.Tell(Snapshots.Of(3, Plan.None));

        Assert.Equal(["h1", "h2", "h3"], NewPlan().Rankings["v1"].Nodes.Order());
    }

    [Fact]
    public void First_plan_is_made_without_a_seed_that_never_joins()
    {
        Services.Outside.AreJoining = true;
        var planner = Start(PlannerActor.Props(WithThirdSeed, Timings, Clock, Services.Outside));

        planner.Tell(Snapshots.Of(2, Plan.None));
        Advance(HoldDown * 10);

        Assert.Equal(["h1", "h2"], NewPlan().Rankings["v1"].Nodes.Order());
    }

    [Fact]
    public void Vip_move_is_deferred_until_its_unreachable_owner_returns()
    {
        var planner = Start(PlannerActor.Props(WithThirdSeed, Timings, Clock, Services.Outside));
        var before = PlacementPlanner.CreatePlan(PlannerInputs.Of(3, 2));
        var vip = before.Rankings.Single(pair => pair.Value.Nodes[0] == "h2").Key;
        var whole = Snapshots.Of(3, before) with { Intent = OperatorIntent.Empty.With(IntentKey.Pin, vip, "h3") };
        planner.Tell(whole.With("h2", node => node with { Reachable = false }));
        var frozen = NewPlan();
        Assert.Equal("h2", frozen.Rankings[vip].Nodes[0]);

        planner.Tell(whole);
        Advance(HoldDown);

        Assert.Equal("h3", NewPlan().Rankings[vip].Nodes[0]);
    }

    [Fact]
    public void Plan_for_an_incomplete_cluster_waits_for_the_hold_down()
    {
        Start(PlannerActor.Props(WithThirdSeed, Timings, Clock, Services.Outside)).Tell(Snapshots.Of(2));

        Advance(HoldDown - Tick);
        Assert.Empty(Received<GossipMessages.PlanMade>());
        Advance(Tick);
        Assert.Equal(1, NewPlan().Epoch);
    }

    [Fact]
    public void Node_that_was_unreachable_during_planning_gets_its_share_of_the_vips_when_it_returns()
    {
        var planner = Start(PlannerActor.Props(WithThirdSeed with { Vips = Samples.Vips(3) }, Timings, Clock, Services.Outside));
        var whole = Snapshots.Of(3, Plan.None);
        planner.Tell(whole.With("h3", node => node with { Reachable = false }));
        Advance(HoldDown);
        Assert.DoesNotContain("h3", Firsts(NewPlan()));

        planner.Tell(whole);
        Advance(HoldDown);

        Assert.Equal(["h1", "h2", "h3"], Firsts(NewPlan()));

        static IEnumerable<string> Firsts(Plan plan) => plan.Rankings.Values.Select(ranking => ranking.Nodes[0]).Order();
    }

    private Plan NewPlan() => Assert.Single(Received<GossipMessages.PlanMade>()).Plan;
}
