namespace HaActors.Actors.Model;

/// <summary>
/// Orders plans, the same way on every node: by origin (the time of the first plan in the series), then by epoch, then by the leader's
/// address, then by time. A joining node brings no plan with it, so a later origin can only mean that a leader of this cluster had no plan
/// and began a new series.
/// </summary>
/// <param name="Origin"><see cref="Plan.Origin"/>.</param>
/// <param name="Epoch">0: no plan.</param>
/// <param name="Leader">Cluster address of the node that made it; empty: no plan.</param>
/// <param name="MadeAt"><see cref="Plan.MadeAt"/>.</param>
public readonly record struct PlanStamp(long Origin, long Epoch, string Leader, long? MadeAt)
{
    public bool IsLaterThan(PlanStamp other)
    {
        if (Origin != other.Origin)
            return Origin > other.Origin;
        if (Epoch != other.Epoch)
            return Epoch > other.Epoch;
        if (Leader != other.Leader)
            return string.CompareOrdinal(Leader, other.Leader) > 0;

        // False if either time is unknown.
        return MadeAt > other.MadeAt;
    }

    /// <summary>True if neither stamp is later. Unlike equality, this also holds for a copy that has lost its time.</summary>
    public bool Matches(PlanStamp other) => !IsLaterThan(other) && !other.IsLaterThan(this);
}
