namespace HaActors.Actors.Placement.Solver;

/// <summary>
/// The cost of placing a VIP on a node, packed into one number. In order of significance: a move, missing the home (these two can be
/// swapped), and deviating from the last plan. The parts do not overflow into each other when summed over a cluster.
/// </summary>
internal static class PlacementCost
{
    /// <summary>The node must not own the VIP.</summary>
    public const long Forbidden = long.MaxValue;

    // Enough for the sum over a chain of moves, which has at most as many moves as there are nodes plus grouped VIPs.
    private const int BitsPerPart = 13;

    public static long Compute(bool moves, bool missesHome, bool leavesPlan, bool homeFirst = false)
    {
        var (first, second) = homeFirst ? (missesHome, moves) : (moves, missesHome);
        return (first ? 1L << (2 * BitsPerPart) : 0) + (second ? 1L << BitsPerPart : 0) + (leavesPlan ? 1L : 0);
    }
}
