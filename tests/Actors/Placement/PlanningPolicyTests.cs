using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Placement;

public sealed class PlanningPolicyTests
{
    private static readonly Plan Plan = PlacementPlanner.CreatePlan(PlannerInputs.Of(3, 3) with
    {
        Owners = ImmutableDictionary<string, string>.Empty.Add("v1", "h1").Add("v2", "h2").Add("v3", "h3"),
    });

    [Fact]
    public void Stopping_node_does_not_count_as_owner_of_a_vip_that_another_node_also_reports()
    {
        var snapshot = Snapshots.Of(3, Plan).Owning("h1", "v1", "v2");
        Assert.Equal("h2", snapshot.Owners()["v2"]);
        snapshot = snapshot.Reporting("h2", report => report with { Drained = true });
        Assert.Equal("h1", snapshot.Owners()["v2"]);
    }

    [Fact]
    public void Cluster_counts_as_complete_when_all_seed_nodes_and_former_members_have_joined()
    {
        var settings = Samples.Settings("h1", Samples.Vips(2)) with { Seeds = ["127.77.0.11:1", "127.77.0.12:1"] };
        var absent = AbsenceTable.Empty.WithLocalEntry("h3", "127.77.0.13:1", true, DateTimeOffset.UnixEpoch);

        Assert.False(PlanningPolicy.HaveAllNodesReported(Snapshots.Of(1), settings));
        Assert.True(PlanningPolicy.HaveAllNodesReported(Snapshots.Of(2), settings));
        Assert.False(PlanningPolicy.HaveAllNodesReported(Snapshots.Of(2).With(absent), settings));
        Assert.True(PlanningPolicy.HaveAllNodesReported(Snapshots.Of(3).With(absent), settings));
        Assert.False(PlanningPolicy.HaveAllNodesReported(Snapshots.Of(2), settings with { Seeds = [] }));
    }

    [Fact]
    public void Cluster_counts_as_complete_only_when_each_required_backend_has_a_usable_server_or_has_failed()
    {
        var vips = Samples.Vips(1).Select(vip => vip with { Requires = ["app"] });
        var settings = Samples.Settings("h1", [.. vips]) with { Seeds = ["127.77.0.11:1"] };
        var snapshot = Snapshots.Of(1);

        Assert.False(PlanningPolicy.HaveAllNodesReported(snapshot, settings));
        Assert.False(PlanningPolicy.HaveAllNodesReported(snapshot.With(HealthReportWith("starting")), settings));
        Assert.False(PlanningPolicy.HaveAllNodesReported(snapshot.With(HealthReportWith("down")), settings));
        Assert.True(PlanningPolicy.HaveAllNodesReported(snapshot.With(HealthReportWith("up")), settings));
        Assert.True(
            PlanningPolicy.HaveAllNodesReported(snapshot.Reporting("h1", report => report with { FailedBackends = ["app"] }), settings));
        Assert.True(PlanningPolicy.HaveAllNodesReported(snapshot, settings with { Backends = [Samples.Backend with { Servers = [] }] }));
    }

    private static ClusterMessages.HealthReport HealthReportWith(string state) =>
        new("h1", 1, 1, "app", [new ClusterMessages.ServerHealth("s1", state, "L4OK", "", 1, 0)]);

    [Theory]
    [InlineData(false, "h2")]
    [InlineData(true, "h1")]
    public void Target_of_a_move_in_progress_counts_as_the_vip_owner_unless_it_is_stopping(bool stopping, string owner)
    {
        var snapshot =
            Snapshots.Of(3, Plan).Owning("h1", "v1", "v2").Owning("h2").Reporting("h2", report => report with { Drained = stopping });
        Assert.Equal(owner, InputFrom(snapshot.WithOrderedMoves(), moving: true).Owners["v2"]);
    }

    [Fact]
    public void Vip_is_not_assigned_to_a_node_whose_link_is_down()
    {
        // h2 lost its link and therefore v2 to h1, and h1 is drained. h2 can still own v1, which is on another interface.
        var snapshot = Snapshots.Of(3, Plan).Owning("h1", "v1", "v2").Owning("h2").Idle("h2", "v2");
        var input = InputFrom(snapshot).With("h1", node => node with { Drained = true });

        var plan = PlacementPlanner.CreatePlan(input);

        Assert.Equal(("h2", "h3"), (plan.Owner("v1"), plan.Owner("v2")));
        Assert.Contains("h2 has no link for the VIP", PlanningPolicy.ValidateMove(snapshot, Settings, "v2", "h2"));
        Assert.Null(PlanningPolicy.ValidateMove(snapshot, Settings, "v1", "h2"));
    }

    [Fact]
    public void Link_failure_on_a_vip_interface_triggers_replanning()
    {
        var snapshot = Snapshots.Of(3, Plan);
        Assert.NotEqual(
            PlanningPolicy.BuildReplanKey(InputFrom(snapshot), 1, []),
            PlanningPolicy.BuildReplanKey(InputFrom(snapshot.Idle("h2", "v2")), 1, []));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Owner_change_triggers_replanning_only_if_preempt_is_off(bool preempt)
    {
        var before = InputFrom(Snapshots.Of(3, Plan)) with { Vips = [.. Settings.Vips.Select(vip => vip with { Preempt = preempt })] };
        var after = before with { Owners = before.Owners.SetItem("v1", "h2") };

        Assert.Equal(preempt, PlanningPolicy.BuildReplanKey(before, 1, []) == PlanningPolicy.BuildReplanKey(after, 1, []));
    }

    private static NodeConfiguration Settings => Samples.Settings("h1", Samples.Vips(3));

    private static PlannerInput InputFrom(ClusterSnapshot snapshot, bool moving = false) =>
        PlanningPolicy.InputFrom(
            snapshot, Settings, PlanConstraints.From(Plan), new FlapScores(new PlacementSettings(), new ManualClock()), moving);
}
