using HaActors.Actors.Placement.Solver;

namespace HaActors.Actors.Tests.Placement.Solver;

public sealed class IncompleteNodeTests
{
    [Theory]
    [InlineData(100, true, false, false)]
    [InlineData(0, true, false, false)]
    [InlineData(100, false, false, true)]
    [InlineData(100, true, true, true)]
    public void Node_that_lacks_a_frontend_is_ranked_last_and_only_if_no_other_backup_is_available(
        int weight, bool reachable, bool stopping, bool isRanked)
    {
        var world = PlannerInputs.Of(3, 1)
            .With("h1", node => node with { Gaps = node.Gaps.Add("v1", "frontend web") })
            .With("h3", node => node with { Weight = weight, Reachable = reachable, Drained = stopping, Stopping = stopping });

        Assert.Equal(isRanked ? "h2 h3 h1" : "h2 h3", string.Join(' ', PlacementPlanner.CreatePlan(world).Rankings["v1"].Nodes));
    }
}
