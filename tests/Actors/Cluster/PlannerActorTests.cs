using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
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
    public void Order_is_told_again_until_somebody_leads_who_follows_it()
    {
        var planner = Start(PlannerActor.Props(Samples.Settings("h1", Samples.Vips(2)), Timings, TimeProvider.System, Services.Outside));
        var picture = Picture(2, PlacementPlanner.Make(Worlds.Of(2, 2)), leader: 2);

        // The leader is not there any more, and nobody has noticed yet.
        planner.Tell(picture);
        planner.Tell(new AdminMessages.DrainNode("h2", true));
        planner.Tell(LedHere(picture));

        Assert.Equal(new AdminMessages.ChangeResult(true, "h2 is drained by plan 2"), Expect<AdminMessages.ChangeResult>());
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

    private ClusterPicture LedHere(ClusterPicture picture)
    {
        var self = Akka.Cluster.Cluster.Get(System).SelfAddress;
        var nodes = picture.View.Nodes.SetItem("h1", picture.View.Nodes["h1"] with { Address = self });
        return picture.With(new NodeView(self, self, nodes));
    }
}
