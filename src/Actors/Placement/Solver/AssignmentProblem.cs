namespace HaActors.Actors.Placement.Solver;

/// <summary>The input of <see cref="AssignmentSolver"/>.</summary>
/// <param name="costs">The <see cref="PlacementCost"/> by item and bin. Every item must be allowed on at least one bin.</param>
/// <param name="unit">The weight of every item, at least 1.</param>
/// <param name="weights">The weight of each bin, 1-1000. It determines the bin's share of the total load.</param>
/// <param name="loads">The initial load of each bin.</param>
internal sealed class AssignmentProblem(long[][] costs, int unit, int[] weights, long[] loads)
{
    public long[][] Costs => costs;

    public int Unit => unit;

    public int[] Weights => weights;

    /// <summary>The load of each bin. Placing an item adds the item's weight to the load.</summary>
    public long[] Loads => loads;

    /// <summary>The anti-affinity group of each item, or -1 for none. Items of one group should be on different bins.</summary>
    public int[] Groups { get; init; } = CreateUngrouped(costs.Length);

    /// <summary>The number of items already placed, by group and bin. Grows as items are placed.</summary>
    public int[][] GroupCounts { get; init; } = [];

    private static int[] CreateUngrouped(int items)
    {
        var groups = new int[items];
        Array.Fill(groups, -1);
        return groups;
    }
}
