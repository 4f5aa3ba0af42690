using HaActors.Actors.Messages;
using HaActors.Actors.Placement;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>
/// The priority that this node requests from the redundancy engine for one VIP. The priority is derived from the node's position in the
/// VIP's ranking. It is lowered until a move to this node has been prepared, and raised while the node is Master and waits for a handover.
/// Immutable: each method returns the next value, which the VIP actor applies.
/// </summary>
public sealed record DesiredState
{
    /// <summary>The state before the first preference arrives.</summary>
    public static readonly DesiredState Initial = new();

    private DesiredState()
    {
    }

    /// <summary>The command for the engine, or null if there is none yet.</summary>
    public VipCommand? Command { get; private init; }

    /// <summary>The progress of the handover with the current owner.</summary>
    public PreparationState Preparation { get; private init; }

    /// <summary>
    /// True if this node is Master and will give the VIP up without a handover unless a handover happens before the timeout.
    /// </summary>
    public bool IsYieldPending => State == VipState.Master && Preference is { YieldsOnTimeout: true } && !HasYielded;

    /// <summary>True if the last preparation did not lead to a move although the VIP has a known owner.</summary>
    public bool IsRetryPending => Preparation == PreparationState.NotAgreed && Preference?.Owner is not null;

    /// <summary>True if the node lost its link since it last took part in the election, so it may not know the current owner yet.</summary>
    public bool WasCutOff { get; private init; }

    private VipMessages.SetPreference? Preference { get; init; }

    // Null until the state machine first reports.
    private VipState? State { get; init; }

    private bool IsDelayed { get; init; }

    private bool IsReleased { get; init; }

    private bool HasYielded { get; init; }

    // True just after a failover. The priority stays low, so that a better-ranked successor that was late, or an owner that was only
    // briefly silent, can still win the VIP.
    private bool IsElectionOpen { get; init; }

    // True once the node has been Master since its preference last changed. If it then loses the VIP, it does not override "preempt =
    // false" a second time.
    private bool HasBeenMaster { get; init; }

    /// <summary>Applies a new preference. Returns this instance if it is equivalent to the current one.</summary>
    public DesiredState WithPreference(VipMessages.SetPreference preference) => preference.IsEquivalentTo(Preference)
        ? this
        : (this with
        {
            Preference = preference,
            HasYielded = HasYielded && preference.YieldsOnTimeout,
            IsElectionOpen = IsElectionOpen && preference.Priority == Preference?.Priority,
            Preparation = preference.UntilPrepared is null || preference.MustWait || IsOutdatedBy(preference)
                ? PreparationState.NotRequested
                : Preparation,
            HasBeenMaster = State == VipState.Master,
        }).Recompute();

    /// <summary>Handles a transition of the VIP's state machine.</summary>
    /// <param name="isDelayed">True if <c>preempt-delay</c> starts with this transition.</param>
    /// <param name="isFailover">
    /// True if this node has just replaced a failed owner. The caller must then call <see cref="OnElectionClosed"/> later.
    /// </param>
    public DesiredState OnStateEntered(VipState state, bool isDelayed, bool isFailover = false)
    {
        var next = this with
        {
            State = state,
            IsDelayed = isDelayed,
            IsElectionOpen = isFailover && Preference?.Priority >= RankPriority.LowestPlanned,
            HasYielded = HasYielded && state == VipState.Master,
            HasBeenMaster = HasBeenMaster || state == VipState.Master,
        };

        // A Master needs no handover preparation. A node that loses its interface must prepare again afterwards, with whichever node owns
        // the VIP by then.
        return (state == VipState.Backup
            ? next
            : next with
            {
                Preparation = PreparationState.NotRequested,
                WasCutOff = state == VipState.Initialize && Command?.Priority is not null,
            }).Recompute();
    }

    /// <summary>Ends the wait after a failover, once every better-ranked successor has had time to take over.</summary>
    public DesiredState OnElectionClosed() => (this with { IsElectionOpen = false }).Recompute();

    /// <summary>Handles the expiry of <c>preempt-delay</c>.</summary>
    public DesiredState OnPreemptDelayElapsed() => (this with { IsDelayed = false }).Recompute();

    /// <summary>
    /// Handles the end of the handover preparation. An agreement counts only if the VIP's owner is known, because an unknown owner could be
    /// outside the cluster.
    /// </summary>
    public DesiredState OnPrepared(bool isAgreed) => Preparation == PreparationState.Requested
        ? (this with { Preparation = isAgreed && Preference?.Owner is not null ? PreparationState.Agreed : PreparationState.NotAgreed })
            .Recompute()
        : this;

    /// <summary>The owner did not reply in time, or the agreed move did not happen before the agreement expired.</summary>
    public DesiredState OnPreparationTimeout() =>
        Preparation == PreparationState.NotRequested ? this : (this with { Preparation = PreparationState.NotAgreed }).Recompute();

    /// <summary>Starts another handover request if a retry is pending.</summary>
    public DesiredState OnRetryDue() => IsRetryPending ? (this with { Preparation = PreparationState.NotRequested }).Recompute() : this;

    /// <summary>No handover happened in time.</summary>
    public DesiredState OnHandoverTimeout() => (this with { HasYielded = IsYieldPending }).Recompute();

    /// <summary>Releases the VIP permanently. Later preferences are ignored.</summary>
    public DesiredState OnReleased(string cause) => this with { IsReleased = true, Command = new VipCommand(null, cause) };

    // A finished handover preparation is valid only for the owner that it was made with. If preemption is off, the owner's agreement may
    // also have expired long ago.
    private bool IsOutdatedBy(VipMessages.SetPreference next) =>
        Preparation != PreparationState.Requested && (next.Owner, next.IsRelief) != (Preference?.Owner, Preference?.IsRelief);

    private DesiredState Recompute()
    {
        if (IsReleased || Preference is not { } preference)
            return this;

        var isMaster = State == VipState.Master;
        var isUnprepared = !isMaster && preference.UntilPrepared is not null && Preparation != PreparationState.Agreed;
        var priority = (isMaster, isUnprepared) switch
        {
            (true, _) when IsElectionOpen && preference.Priority is { } ranked => Math.Min(ranked, OwnerPriority.Claiming),
            (true, _) when !HasYielded => preference.WhileMaster,
            (_, true) => Preparation == PreparationState.NotAgreed ? OwnerPriority.Claiming : preference.UntilPrepared,
            _ => preference.Priority,
        };

        // IsRelief has no effect on a Master, so a Master keeps the previous value to avoid an engine update.
        var isRelief = isMaster ? Command?.IsRelief == true : preference.IsRelief && !isUnprepared && !HasBeenMaster;

        // Once a move is prepared, it must happen soon. The node therefore does not prepare a move while it cannot take the VIP: during the
        // preempt delay, or while the state machine is not running (start-up delay, no link, failed track).
        var canTake = State == VipState.Backup && !IsDelayed && !preference.MustWait;
        return this with
        {
            Preparation = isUnprepared && canTake && Preparation == PreparationState.NotRequested
                ? PreparationState.Requested
                : Preparation,
            Command = Command is { } command && (command.Priority, command.IsRelief) == (priority, isRelief)
                ? command
                : new VipCommand(priority, preference.Cause) { IsRelief = isRelief },
        };
    }
}

/// <summary>A command to the redundancy engine for one VIP.</summary>
/// <param name="Priority">Null if the node should stay out of the election.</param>
public sealed record VipCommand(byte? Priority, string Cause)
{
    /// <summary>Whether the node takes the VIP from a Master of lower priority although <c>preempt = false</c>.</summary>
    public bool IsRelief { get; init; }
}

/// <summary>The progress of preparing a move to this node.</summary>
public enum PreparationState
{
    /// <summary>Preparation is not needed or not yet possible.</summary>
    NotRequested,

    /// <summary>A request to the current owner is pending.</summary>
    Requested,

    /// <summary>The owner has agreed, so this node preempts it.</summary>
    Agreed,

    /// <summary>No owner has agreed. This node takes the VIP only if no cluster node holds it.</summary>
    NotAgreed,
}
