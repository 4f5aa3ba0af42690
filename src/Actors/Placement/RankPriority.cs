using HaActors.Net.Redundancy;

namespace HaActors.Actors.Placement;

/// <summary>
/// Maps a node's position in a VIP's ranking to a VRRP priority. Every priority derived from a placement plan is higher than every fallback
/// priority (used without a plan), so a node that has the cluster's plan never loses a VIP to a node that does not.
/// </summary>
internal static class RankPriority
{
    /// <summary>The priority of the first-ranked node in a placement plan.</summary>
    public const byte HighestPlanned = OwnerPriority.Planned;

    /// <summary>Lowest priority that a plan gives.</summary>
    public const byte LowestPlanned = 101;

    /// <summary>The priority of the first-ranked node when there is no placement plan.</summary>
    public const byte HighestFallback = 100;

    // The maximum priority difference between consecutive ranks. It makes the Skew_Times of two Backups differ by 40/256 of the
    // advertisement interval (RFC 9568 section 6.1). At an interval of 50 ms that is 7.8 ms, which is long enough for the first Backup's
    // advert to stop the second from becoming Master.
    private const int MaxStep = OwnerPriority.MaxRankStep;

    /// <summary>Returns the priority for a rank in a plan: 254 for the first rank, and between 248 and 101 for the other ranks.</summary>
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

    /// <inheritdoc cref="OwnerPriority.Deaf"/>
    public const byte DeafOwner = OwnerPriority.Deaf;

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
