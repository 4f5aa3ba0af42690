using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Placement;

/// <summary>Planning by the only member of a cluster. The other node may be dead, or still serving outside the cluster.</summary>
public sealed class SingleMemberPlanningTests
{
    private static readonly Plan Plan = PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 2));
    private static readonly string[] First = [.. Plan.Rankings.Where(pair => pair.Value.Nodes[0] == "h1").Select(pair => pair.Key)];
    private static readonly string[] All = [.. Plan.Rankings.Keys];

    [Fact]
    public void Replanning_after_a_node_failure_ranks_the_new_owner_of_its_vips_first() =>
        Assert.All(PlanOf(Alone(Plan, All)).Rankings.Values, ranking => Assert.Equal("h1 h2", string.Join(' ', ranking.Nodes)));

    [Fact]
    public void Vips_still_served_by_a_node_that_dropped_out_of_the_cluster_are_not_replanned() =>
        Assert.Same(Plan, PlanOf(Alone(Plan, First)));

    [Fact]
    public void First_plan_covers_only_the_vips_that_the_node_owns() => Assert.Equal(First, PlanOf(Alone(Plan.None, First)).Rankings.Keys);

    [Fact]
    public void Vip_owned_by_an_external_router_is_included_in_the_plan()
    {
        var beside = Alone(Plan.None, []).WithExternalMaster("h1", "v1", "10.77.0.9");
        Assert.Equal(["v1"], PlanOf(beside).Rankings.Keys);
        Assert.NotEqual(
            PlanningPolicy.BuildReplanKey(Input(Alone(Plan.None, [])), 1, []), PlanningPolicy.BuildReplanKey(Input(beside), 1, []));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Drained_last_node_yields_its_vips_to_external_routers(bool isAlone)
    {
        var plan = PlacementPlanner.CreatePlan(
            Input(isAlone ? Alone(Plan, All) : Snapshots.Of(2, Plan).Owning("h1", All)).With("h1", node => node with { Drained = true }));

        Assert.All(
            plan.Rankings,
            pair => Assert.Equal(isAlone, pair.Value.IsSpared && pair.Value.Nodes.Contains("h1")));
    }

    [Fact]
    public void Vip_takeover_triggers_planning() =>
        Assert.NotEqual(
            PlanningPolicy.BuildReplanKey(Input(Alone(Plan, First)), 1, []), PlanningPolicy.BuildReplanKey(Input(Alone(Plan, All)), 1, []));

    [Fact]
    public void Simulation_accepts_a_join_but_not_a_failure_of_a_node_that_is_already_down()
    {
        Assert.Equal("h2", Assert.Single(WhatIfSimulator.Simulate("join", "h2", Input(Alone(Plan, All))).Rows).To);
        Assert.Equal("h2 is not currently a cluster member", WhatIfSimulator.Simulate("lose", "h2", Input(Alone(Plan, All))).Failure);
    }

    [Fact]
    public void Plan_from_before_a_cluster_restart_does_not_supersede_a_plan_made_after_the_restart()
    {
        var now = DateTimeOffset.UnixEpoch.AddYears(50);
        var old = PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 2) with { Now = now }) with { Epoch = 40 };
        var young = PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 2) with { Now = now.AddMinutes(1) });
        var next = PlacementPlanner.CreatePlan(PlannerInputs.Of(3, 3) with { Last = young, Now = now.AddMinutes(2) });

        Assert.True(young.Supersedes(old));
        Assert.False(old.Supersedes(young));
        Assert.Equal((young.Origin, 2), (next.Origin, next.Epoch));
    }

    private static ClusterSnapshot Alone(Plan plan, string[] vips)
    {
        var snapshot = Snapshots.Of(2, plan);
        return snapshot.With(snapshot.View with { Nodes = snapshot.View.Nodes.Remove("h2") }).Owning("h1", vips);
    }

    private static Plan PlanOf(ClusterSnapshot snapshot) => PlacementPlanner.CreatePlan(Input(snapshot));

    private static PlannerInput Input(ClusterSnapshot snapshot) => PlanningPolicy.InputFrom(
        snapshot,
        Samples.Settings("h1", Samples.Vips(2)),
        PlanConstraints.From(snapshot.Plan),
        new FlapScores(new PlacementSettings(), new ManualClock()),
        moving: false);
}
