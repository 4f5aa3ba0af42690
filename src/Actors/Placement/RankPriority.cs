using HaActors.Net.Redundancy;

namespace HaActors.Actors.Placement;

/// <summary>
/// Maps a rank to a VRRP priority. All planned priorities are above the fallback priorities, so a node with the cluster's plan never loses
/// an address to a node without it.
/// </summary>
internal static class RankPriority
{
    /// <summary>Rank 0 of a plan.</summary>
    public const byte HighestPlanned = OwnerPriority.Planned;

    /// <summary>Lowest priority that a plan gives.</summary>
    public const byte LowestPlanned = 101;

    /// <summary>Rank 0 of a fallback ranking.</summary>
    public const byte HighestFallback = 100;

    // One step separates the Skew_Times of two successors by 40/256 of the advertisement interval (RFC 9568 section 6.1). At 50 ms that is
    // 7.8 ms, enough for the advert of the first to stop the second.
    private const int MaxStep = 40;

    /// <summary>Priority of a rank in a plan: 254 for the first, then at most 248, and never below 101.</summary>
    /// <param name="rank">From 0.</param>
    /// <param name="nodes">Length of the ranking.</param>
    public static byte ForPlannedRank(int rank, int nodes)
    {
        var priority = MapRankToRange(rank, nodes, HighestPlanned, LowestPlanned);
        return rank == 0 ? priority : (byte)Math.Max(LowestPlanned, Math.Min(priority, OwnerPriority.MaxBackup + 1 - rank));
    }

    /// <summary>
    /// The priority of a node that is the only cluster member and is unfit to own the VIP. It is below the priorities commonly configured
    /// on routers, so another router can take over.
    /// </summary>
    public const byte Spared = RedundancyMachine.MinPriority;

    /// <summary>The priority for a rank when there is no plan. It starts at 100 for the first rank and is never below 2.</summary>
    public static byte ForFallbackRank(int rank, int nodes) => MapRankToRange(rank, nodes, HighestFallback, RedundancyMachine.MinPriority);

    private static byte MapRankToRange(int rank, int nodes, int highest, int lowest)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(rank);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(rank, nodes);
        return (byte)Math.Max(lowest, highest - (rank * GetStepSize(nodes, highest, lowest)));
    }

    private static int GetStepSize(int nodes, int highest, int lowest) =>
        nodes <= 1 ? MaxStep : Math.Clamp((highest - lowest) / (nodes - 1), 1, MaxStep);
}
