using HaActors.Actors.Cluster;
using static HaActors.Actors.Vip.Ownership.OwnershipPhase;

namespace HaActors.Actors.Vip.Ownership;

/// <summary>
/// The transitions between the <see cref="OwnershipPhase"/>s of one VIP, as pure functions. <see cref="PriorityTable"/> has the priority
/// of each state.
/// <code>
/// any        the state machine reports   -> Stopped, Delayed, Standby, Elected or Owning
/// Delayed    timeout                     -> Standby
/// Standby    ranked first                -> Requested
/// Requested  reply or timeout            -> Agreed or NotAgreed
/// Agreed     timeout                     -> NotAgreed
/// NotAgreed  timeout, or another owner   -> Requested
/// Elected    timeout, or another rank    -> Owning
/// Owning     timeout of a limited tenure -> Yielding
/// </code>
/// </summary>
internal sealed record OwnershipState
{
    public static readonly OwnershipState Initial = new();

    /// <summary>Null until the first one arrives. The engine is left unchanged until then.</summary>
    public Assignment? Assignment { get; private init; }

    public OwnershipPhase Phase { get; private init; }

    /// <summary>True if a fault has stopped the state machine since this node was last the owner.</summary>
    public bool IsReturning { get; private init; }

    public byte? Priority => Assignment is null ? null : PriorityTable.Find(Assignment, Phase);

    /// <summary>True if the node takes the VIP from a Master of lower priority although <c>preempt = false</c>.</summary>
    public bool ForcesPreemption => Phase == Agreed && Assignment!.IsForcedMove && !HasOwned;

    /// <summary>True if the caller must call <see cref="OnTimeout"/> unless the phase ends first.</summary>
    public bool HasTimeout => Phase switch
    {
        Delayed or Requested or Agreed or Elected => true,
        NotAgreed => Assignment!.Owner is not null,
        Owning => Assignment?.Tenure == Tenure.UntilTimeout,
        _ => false,
    };

    private bool IsMaster => Phase is Elected or Owning or Yielding;

    /// <summary>True once the node has been Master under this assignment. A forced move is not repeated.</summary>
    private bool HasOwned { get; init; }

    /// <summary>Returns this instance if the assignment is equivalent to the current one.</summary>
    public OwnershipState With(Assignment next)
    {
        if (next.IsEquivalentTo(Assignment))
            return this;

        return (this with { Assignment = next, HasOwned = IsMaster }).Enter(Phase switch
        {
            // The owner's report of the move can overtake this node's own transition. A lower priority would give the VIP back.
            Agreed when next.Owner is null => Agreed,
            // An agreement is valid only with the owner that made it.
            Agreed or NotAgreed when next.Owner != Assignment!.Owner || next.IsForcedMove != Assignment.IsForcedMove => Standby,
            Elected when next.BackupPriority != Assignment?.BackupPriority || next.IsPlannedOwner != Assignment.IsPlannedOwner => Owning,
            Yielding when next.Tenure != Tenure.UntilTimeout => Owning,
            _ => Phase,
        });
    }

    public OwnershipState OnStopped() => (this with { IsReturning = Priority is not null }).Enter(Stopped);

    /// <param name="isDelayed">True if <c>preempt-delay</c> is running.</param>
    public OwnershipState OnBackup(bool isDelayed = false) => Enter(isDelayed ? Delayed : Standby);

    /// <param name="isFailover">True if this node has just replaced a failed owner.</param>
    public OwnershipState OnMaster(bool isFailover = false) =>
        (this with { HasOwned = true, IsReturning = false }).Enter(isFailover ? Elected : Owning);

    /// <summary>An agreement counts only if the owner is known, because an unknown owner could be outside the cluster.</summary>
    public OwnershipState OnPrepared(bool isAgreed)
    {
        if (Phase != Requested)
            return this;

        return Enter(isAgreed && Assignment!.Owner is not null ? Agreed : NotAgreed);
    }

    public OwnershipState OnTimeout() => !HasTimeout ? this : Enter(Phase switch
    {
        Requested or Agreed => NotAgreed,
        Elected => Owning,
        Owning => Yielding,
        _ => Standby,
    });

    public OwnershipState OnReleased() => Enter(Released);

    private OwnershipState Enter(OwnershipPhase phase)
    {
        var wantsVip = Assignment is { Role: VipRole.First, Connectivity: < Connectivity.Deserted };
        return this with
        {
            Phase = phase switch
            {
                _ when Phase == Released => Released,
                Standby when wantsVip => Requested,
                Requested or Agreed or NotAgreed when !wantsVip => Standby,
                _ => phase,
            },
        };
    }
}
