using HaActors.Actors.Cluster;
using HaActors.Actors.Vip;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Cluster;

/// <summary>What the only member of a cluster plans: the other node may be dead, or serve on without the cluster.</summary>
public sealed class AloneTests
{
    private static readonly Plan Plan = PlacementPlanner.Make(Worlds.Of(2, 2));
    private static readonly string[] First = [.. Plan.Rankings.Where(pair => pair.Value.Nodes[0] == "h1").Select(pair => pair.Key)];
    private static readonly string[] All = [.. Plan.Rankings.Keys];

    [Fact]
    public void What_a_lost_node_had_is_ranked_with_its_taker_so_a_return_takes_nothing() =>
        Assert.All(PlanOf(Alone(Plan, All)).Rankings.Values, ranking => Assert.Equal("h1 h2", string.Join(' ', ranking.Nodes)));

    [Fact]
    public void What_the_lost_node_still_serves_is_left_to_it() => Assert.Same(Plan, PlanOf(Alone(Plan, First)));

    [Fact]
    public void First_plan_is_for_what_the_node_has() => Assert.Equal(First, PlanOf(Alone(Plan.None, First)).Rankings.Keys);

    [Fact]
    public void What_another_router_has_is_planned_for()
    {
        var beside = Alone(Plan.None, []).Hearing("h1", "v1", "10.77.0.9");
        Assert.Equal(["v1"], PlanOf(beside).Rankings.Keys);
        Assert.NotEqual(PlanningRules.Trigger(Input(Alone(Plan.None, [])), 1, []), PlanningRules.Trigger(Input(beside), 1, []));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Address_of_a_drained_node_is_for_other_routers_if_no_node_is_left(bool isAlone)
    {
        var plan = PlacementPlanner.Make(Input(isAlone ? Alone(Plan, All) : Pictures.Of(2, Plan).Owning("h1", All)).With("h1", node => node with { Drained = true }));

        Assert.All(plan.Rankings, pair => Assert.Equal(isAlone, PreferenceRules.Planned(plan, pair.Value, "h1").WhileMaster == RankPriority.Spared));
    }

    [Fact]
    public void Taking_an_address_is_a_reason_to_plan() =>
        Assert.NotEqual(PlanningRules.Trigger(Input(Alone(Plan, First)), 1, []), PlanningRules.Trigger(Input(Alone(Plan, All)), 1, []));

    [Fact]
    public void Return_of_the_lost_node_can_be_imagined_and_its_loss_cannot()
    {
        Assert.Equal("h2", Assert.Single(WhatIf.Answer("join", "h2", Input(Alone(Plan, All))).Rows).To);
        Assert.Equal("h2 is not a node of the cluster now", WhatIf.Answer("lose", "h2", Input(Alone(Plan, All))).Failure);
    }

    [Fact]
    public void Memory_of_an_earlier_cluster_does_not_beat_a_new_one()
    {
        var now = DateTimeOffset.UnixEpoch.AddYears(50);
        var old = PlacementPlanner.Make(Worlds.Of(2, 2) with { Now = now }) with { Epoch = 40 };
        var young = PlacementPlanner.Make(Worlds.Of(2, 2) with { Now = now.AddMinutes(1) });
        var next = PlacementPlanner.Make(Worlds.Of(3, 3) with { Last = young, Now = now.AddMinutes(2) });

        Assert.True(young.Supersedes(old));
        Assert.False(old.Supersedes(young));
        Assert.Equal((young.Origin, 2), (next.Origin, next.Epoch));
    }

    private static ClusterPicture Alone(Plan plan, string[] vips)
    {
        var picture = Pictures.Of(2, plan);
        return picture.With(picture.View with { Nodes = picture.View.Nodes.Remove("h2") }).Owning("h1", vips);
    }

    private static Plan PlanOf(ClusterPicture picture) => PlacementPlanner.Make(Input(picture));

    private static PlannerInput Input(ClusterPicture picture) => PlanningRules.InputFrom(
        picture, Samples.Settings("h1", Samples.Vips(2)), PlanOrders.Of(picture.Plan), new FlapScores(new PlacementSettings(), new HandClock()), moving: false);
}
