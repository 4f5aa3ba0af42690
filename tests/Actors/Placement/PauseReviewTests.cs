using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Placement;

public sealed class PauseReviewTests
{
    private static readonly NodeConfiguration Settings = Samples.Settings(
        "h1", [.. Samples.Vips(1).Select(vip => vip with { DrainTimeout = TimeSpan.FromMinutes(1), Requires = ["app"] })]);

    private static readonly NodeConfiguration WithDefaults =
        Settings with { Vips = [Settings.Vips[0] with { HasDefaultDrain = true }] };

    private static readonly ClusterSnapshot Pair =
        Snapshots.Of(2).Owning("h1", "v1").Reporting("h2", report => report with { PausedPeers = [] });

    [Fact]
    public void Pause_needs_peers_that_are_reachable_and_honour_it()
    {
        Assert.Null(Review(Pair).Obstacle);
        Assert.Contains("h2 runs a release", Review(Pair.Reporting("h2", report => report with { PausedPeers = null })).Obstacle);
        Assert.Equal("h2 is not reachable", Review(Pair.With("h2", node => node with { Reachable = false })).Obstacle);
        Assert.Equal("h2", Review(Pair.Reporting("h2", report => report with { IsPaused = true })).Rival);
    }

    [Fact]
    public void Failed_backend_of_the_successor_is_an_obstacle_unless_it_has_failed_here_too()
    {
        var failed = Pair.Reporting("h2", report => report with { FailedBackends = ["app"] });
        Assert.Contains("v1 would move to h2, which has no usable server", Review(failed).Obstacle);
        Assert.Null(Review(failed.Reporting("h1", report => report with { FailedBackends = ["app"] })).Obstacle);
    }

    [Fact]
    public void Node_falls_silent_only_after_the_acknowledgement_and_the_move()
    {
        var snapshot = Pair.Reporting("h1", report => report with { IsPaused = true, Drained = true });
        Assert.Equal("h2 has not acknowledged the pause", Review(snapshot).PendingDeparture);
        snapshot = snapshot.Reporting("h2", report => report with { PausedPeers = ["h1"] });
        Assert.Equal("v1 has not moved", Review(snapshot).PendingDeparture);
        Assert.Null(Review(snapshot.Owning("h1").Owning("h2", "v1")).PendingDeparture);
    }

    [Fact]
    public void Reclaimed_vip_returns_although_the_balance_does_not_need_it()
    {
        var moved = Pair.Owning("h1").Owning("h2", "v1");
        var returning = moved.Reporting("h1", report => report with { Reclaims = ["v1"] });

        Assert.Equal("h2", PlacementPlanner.CreatePlan(InputOf(moved)).Rankings["v1"].Nodes[0]);
        Assert.Equal("h1", PlacementPlanner.CreatePlan(InputOf(returning)).Rankings["v1"].Nodes[0]);
        Assert.Equal("v1 has not moved back", Review(returning).PendingReturn);
    }

    [Fact]
    public void Vip_with_database_sessions_stays_if_the_peers_reserve_it()
    {
        var busy = Pair.Reporting("h1", report => report with { Databases = ["v1"] });
        Assert.Equal("v1", Assert.Single(ReviewDefaults(busy).Movable));

        var snapshot = busy.Reporting("h2", report => report with { Reserved = [], FailedBackends = ["app"] });
        var outlook = ReviewDefaults(snapshot);
        Assert.Equal(("v1", 0, null), (Assert.Single(outlook.Stays), outlook.Movable.Length, outlook.Obstacle));

        // The last session may end during the pause.
        snapshot = snapshot.Reporting("h1", report => report with { IsPaused = true, Drained = true, Stays = ["v1"], Databases = null })
            .Reporting("h2", report => report with { PausedPeers = ["h1"] });
        Assert.Null(ReviewDefaults(snapshot).PendingDeparture);
        Assert.Equal("h1", snapshot.FindPausedOwner("v1"));
    }

    [Fact]
    public void Vip_without_database_sessions_moves() =>
        Assert.Empty(ReviewDefaults(Pair.Reporting("h2", report => report with { Reserved = [] })).Stays);

    private static GuardianMessages.PauseOutlook ReviewDefaults(ClusterSnapshot snapshot) =>
        new PauseReview(WithDefaults, snapshot, InputOf(snapshot)).Evaluate();

    private static GuardianMessages.PauseOutlook Review(ClusterSnapshot snapshot) =>
        new PauseReview(Settings, snapshot, InputOf(snapshot)).Evaluate();

    private static PlannerInput InputOf(ClusterSnapshot snapshot) => PlanningPolicy.InputFrom(
        snapshot, Settings, PlanConstraints.From(snapshot.Intent), new FlapScores(Settings.Placement, TimeProvider.System), moving: false);
}
