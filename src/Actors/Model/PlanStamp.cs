namespace HaActors.Actors.Model;

/// <summary>
/// Orders plans, the same way on every node: by origin (the time of the first plan in the series), then by epoch, then by the leader's
/// address. A joining node brings no plan with it, so a later origin can only mean that a leader of this cluster had no plan and began a
/// new series.
/// </summary>
/// <param name="Origin"><see cref="Plan.Origin"/>.</param>
/// <param name="Epoch">0: no plan.</param>
/// <param name="Leader">Cluster address of the node that made it; empty: no plan.</param>
public readonly record struct PlanStamp(long Origin, long Epoch, string Leader)
{
    public bool IsLaterThan(PlanStamp other) =>
        Origin != other.Origin ? Origin > other.Origin
        : Epoch != other.Epoch ? Epoch > other.Epoch
        : string.CompareOrdinal(Leader, other.Leader) > 0;
}
