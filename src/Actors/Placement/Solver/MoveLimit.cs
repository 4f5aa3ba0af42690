namespace HaActors.Actors.Placement.Solver;

/// <summary>
/// Limits the number of VIP moves in a plan. Among the moves that can be deferred, it keeps those that improve the balance most. The other
/// VIPs stay on their current owners until the next plan. Deferring does not increase the total number of moves.
/// </summary>
internal static class MoveLimit
{
    /// <returns>The number of deferrable moves that are made, and the number that are deferred.</returns>
    public static (int Moves, int Deferred) Apply(PlannerState state, int maxMoves)
    {
        var waiting = state.Vips.Where(state.IsDeferrableMove).Select(placement => (Placement: placement, To: placement.Owner)).ToList();
        if (waiting.Count <= maxMoves)
            return (waiting.Count, 0);

        waiting.ForEach(move => state.SetOwner(move.Placement, move.Placement.Holder));
        for (var made = 0; made < maxMoves; made++)
        {
            var best = waiting.MaxBy(move => RankOf(state, move.Placement, move.To));
            state.SetOwner(best.Placement, best.To);
            waiting.Remove(best);
        }

        return (maxMoves, waiting.Count);
    }

    // An owner that is drained or has weight 0 must lose all its VIPs in any case, so its moves go first, starting with the least loaded
    // target. The balance gain is the reduction in the sum of (load squared / weight) over the nodes.
    private static (bool MustLeave, double BalanceGain) RankOf(PlannerState state, VipPlacement placement, int to)
    {
        var (weight, from) = (placement.Vip.Weight, placement.Holder);
        var mustLeave = placement.Fitness[from] != Fitness.Good;
        var relief = mustLeave ? 0 : ((2.0 * state.Loads[from]) - weight) / state.Weights[from];
        return (mustLeave, relief - (((2.0 * state.Loads[to]) + weight) / state.Weights[to]));
    }
}
