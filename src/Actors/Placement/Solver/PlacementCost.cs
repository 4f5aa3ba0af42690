namespace HaActors.Actors.Placement.Solver;

/// <summary>
/// The cost of placing a VIP on a node, packed into one number. From most to least significant, it has a penalty for moving the VIP, a
/// penalty for not using the VIP's home node, and a penalty for deviating from the last plan. The first two can be swapped. The parts do
/// not overflow into each other when summed over a cluster.
/// </summary>
internal static class PlacementCost
{
    /// <summary>The node must not own the VIP.</summary>
    public const long Forbidden = long.MaxValue;

    // The width of each part of the cost. It is large enough for the sum over a chain of moves, whose length is at most the number of nodes
    // plus the number of VIPs in anti-affinity groups.
    private const int BitsPerPart = 13;

    public static long Compute(bool moves, bool missesHome, bool leavesPlan, bool homeFirst = false)
    {
        var (first, second) = homeFirst ? (missesHome, moves) : (moves, missesHome);
        return (first ? 1L << (2 * BitsPerPart) : 0) + (second ? 1L << BitsPerPart : 0) + (leavesPlan ? 1L : 0);
    }
}
