using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Serialization;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Placement;

/// <summary>The plan ranks h1 first for v1. h2 has taken over and has 5 connections; h1 is back with 9.</summary>
public sealed class ReturnPolicyTests
{
    private static readonly NodeConfiguration Settings = Samples.Settings("h1", Samples.Vips(1));
    private static readonly Plan Before = PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 1));

    private static readonly ClusterSnapshot Returned = Snapshots.Of(2, Before).Owning("h1").Owning("h2", "v1")
        .Reporting("h1", report => report with { Kept = ["v1"], Connections = [new("v1", 9)] })
        .Reporting("h2", report => report with { Connections = [new("v1", 5)] });

    [Theory]
    [InlineData(8, "h1")]
    [InlineData(9, "h2")]
    public void Vip_goes_back_only_to_more_connections(int onSuccessor, string owner) =>
        Assert.Equal(owner, PlanFor(Returned.Reporting("h2", each => each with { Connections = [new("v1", onSuccessor)] })).Owner("v1"));

    [Fact]
    public void Plan_waits_for_the_count_of_the_successor()
    {
        Assert.False(PlanningPolicy.AwaitsReturn(InputFrom(Returned)));
        Assert.True(PlanningPolicy.AwaitsReturn(InputFrom(Returned.Reporting("h2", report => report with { Connections = [] }))));
    }

    [Fact]
    public void Return_stays_open_until_the_checks_of_the_node_pass()
    {
        var recovering = Returned.Reporting("h1", report => report with { EmptyBackends = ["app"] });
        var meanwhile = PlanFor(recovering);

        Assert.True(PlanningPolicy.AwaitsReturn(InputFrom(recovering)));
        Assert.False(PlanningPolicy.AwaitsReturn(InputFrom(recovering.With(meanwhile))));
        Assert.Equal(("h2", "h1"), (meanwhile.Owner("v1"), PlanFor(Returned.With(meanwhile)).Owner("v1")));
    }

    [Fact]
    public void Later_counts_do_not_revise_the_decision()
    {
        var decided = PlanFor(Returned.Reporting("h2", report => report with { Connections = [new("v1", 20)] }));

        Assert.Equal("h2", PlanFor(Returned.With(decided)).Owner("v1"));
    }

    [Fact]
    public void Plan_that_is_made_during_the_outage_leaves_the_return_open()
    {
        var meanwhile = PlanBody.From(PlanFor(Returned.Idle("h1", "v1"))).ToPlan()!;

        Assert.Equal(("h2", "h1"), (meanwhile.Owner("v1"), PlanFor(Returned.With(meanwhile)).Owner("v1")));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(0)]
    public void Flapping_outranks_the_connections(int weightOfSuccessor) => Assert.Equal(
        "h2", PlanFor(Returned.Reporting("h2", report => report with { Flapping = ["h1"], Weight = weightOfSuccessor })).Owner("v1"));

    [Fact]
    public void Plan_ends_only_the_ownership_that_it_has_seen()
    {
        var ordered = Returned.With(PlanBody.From(PlanFor(Returned)).ToPlan()!);

        Assert.True(Returned.HasUnplannedOwner("v1"));
        Assert.False(ordered.HasUnplannedOwner("v1"));
        Assert.True(ordered.Reporting("h2", report => report with { Owned = [new("v1", 1, "")] }).HasUnplannedOwner("v1"));
    }

    [Fact]
    public void Reason_does_not_cite_a_released_pin()
    {
        var input = PlannerInputs.Of(2, 1);
        var pinned = PlacementPlanner.CreatePlan(input with { Pins = input.Pins.Add("v1", "h2") });

        Assert.Equal("kept on h2", PlacementPlanner.CreatePlan(input with { Last = pinned }).Rankings["v1"].Reason);
    }

    private static Plan PlanFor(ClusterSnapshot snapshot) => PlacementPlanner.CreatePlan(InputFrom(snapshot));

    private static PlannerInput InputFrom(ClusterSnapshot snapshot) => PlanningPolicy.InputFrom(
        snapshot, Settings, PlanConstraints.From(Before), new FlapScores(Settings.Placement, new ManualClock()), moving: true);
}
