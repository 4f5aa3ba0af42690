using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>
/// What this node asks of the redundancy engine for one VIP: its place in the ranking, lowered until the move to it is prepared, raised while it
/// waits as Master to be relieved. Immutable; each method gives the next value, which the VIP actor makes true.
/// </summary>
public sealed record DesiredState
{
    /// <summary>Before anybody has said what the node's place is.</summary>
    public static readonly DesiredState Nothing = new();

    private DesiredState()
    {
    }

    /// <summary>What the engine is to be told; null: nothing yet.</summary>
    public VipOrder? Order { get; private init; }

    /// <summary>How far the move to this node is prepared with the present owner.</summary>
    public Preparation Preparation { get; private init; }

    /// <summary>True if this node is Master and gives the VIP up unless a handover happens in time.</summary>
    public bool IsYieldPending => State == VipState.Master && Preference is { YieldsOnTimeout: true } && !HasYielded;

    /// <summary>True if the last preparation did not lead to a move although the VIP has a known owner.</summary>
    public bool IsRetryPending => Preparation == Preparation.NotAgreed && Preference?.Owner is not null;

    /// <summary>Whether it had no link since it last took part, so that it may not have heard yet who owns the VIP now.</summary>
    public bool WasCutOff { get; private init; }

    private VipMessages.SetPreference? Preference { get; init; }

    // Null: the machine has not spoken.
    private VipState? State { get; init; }

    private bool IsDelayed { get; init; }

    private bool IsReleased { get; init; }

    private bool HasYielded { get; init; }

    // A better-ranked successor may be a few milliseconds late, and must still be able to win.
    private bool IsElectionOpen { get; init; }

    // Has been Master in its present place: what it loses after that is lost as any other node would lose it.
    private bool HasRelieved { get; init; }

    /// <summary>The node's place in the ranking is another; this value itself if it means the same.</summary>
    public DesiredState Placed(VipMessages.SetPreference preference) => preference.IsAs(Preference)
        ? this
        : (this with
        {
            Preference = preference,
            HasYielded = HasYielded && preference.YieldsOnTimeout,
            Preparation = preference.UntilPrepared is null || preference.MustWait || IsOutdatedBy(preference)
                ? Preparation.NotAsked
                : Preparation,
            HasRelieved = State == VipState.Master,
        }).Decided();

    /// <summary>The machine has entered a state.</summary>
    /// <param name="isDelayed">Whether <c>preempt-delay</c> runs from now on.</param>
    /// <param name="isFailover">True if this node has just replaced a failed owner. <see cref="ElectionClosed"/> must follow.</param>
    public DesiredState Entered(VipState state, bool isDelayed, bool isFailover = false)
    {
        var next = this with
        {
            State = state,
            IsDelayed = isDelayed,
            IsElectionOpen = isFailover,
            HasYielded = HasYielded && state == VipState.Master,
            HasRelieved = HasRelieved || state == VipState.Master,
        };

        // As Master it is done with; without the interface it has to be made anew, with whoever owns the VIP when it is back.
        return (state == VipState.Backup
            ? next
            : next with { Preparation = Preparation.NotAsked, WasCutOff = state == VipState.Initialize && Order?.Priority is not null }).Decided();
    }

    /// <summary>Every better-ranked successor has had time to take over.</summary>
    public DesiredState ElectionClosed() => (this with { IsElectionOpen = false }).Decided();

    /// <summary><c>preempt-delay</c> is over.</summary>
    public DesiredState Undelayed() => (this with { IsDelayed = false }).Decided();

    /// <summary>The preparation has ended. An agreement counts only if the owner is known: any other could be outside the cluster.</summary>
    public DesiredState Prepared(bool isAgreed) => Preparation == Preparation.Asked
        ? (this with { Preparation = isAgreed && Preference?.Owner is not null ? Preparation.Agreed : Preparation.NotAgreed }).Decided()
        : this;

    /// <summary>The owner did not reply in time, or the agreed move did not happen before the agreement expired.</summary>
    public DesiredState PreparationTimedOut() =>
        Preparation == Preparation.NotAsked ? this : (this with { Preparation = Preparation.NotAgreed }).Decided();

    /// <summary>It is time to ask the owner again.</summary>
    public DesiredState Retried() => IsRetryPending ? (this with { Preparation = Preparation.NotAsked }).Decided() : this;

    /// <summary>No handover happened in time.</summary>
    public DesiredState Unrelieved() => (this with { HasYielded = IsYieldPending }).Decided();

    /// <summary>The node gives the VIP up, whatever anybody says later.</summary>
    public DesiredState Released(string cause) => this with { IsReleased = true, Order = new VipOrder(null, cause) };

    // A finished preparation was made with one particular owner. Without preemption it may also have expired long ago.
    private bool IsOutdatedBy(VipMessages.SetPreference next) =>
        Preparation != Preparation.Asked && (next.Owner, next.IsRelief) != (Preference?.Owner, Preference?.IsRelief);

    private DesiredState Decided()
    {
        if (IsReleased || Preference is not { } preference)
            return this;

        var isMaster = State == VipState.Master;
        var isUnprepared = !isMaster && preference.UntilPrepared is not null && Preparation != Preparation.Agreed;
        var priority = (isMaster, isUnprepared) switch
        {
            (true, _) when IsElectionOpen && preference.Priority is >= RankPriority.LowestPlanned and <= OwnerPriority.MaxBackup =>
                preference.Priority,
            (true, _) when !HasYielded => preference.WhileMaster,
            (_, true) => Preparation == Preparation.NotAgreed ? OwnerPriority.Claiming : preference.UntilPrepared,
            _ => preference.Priority,
        };

        // To a Master it makes no difference, and the engine is spared a change.
        var isRelief = isMaster ? Order?.IsRelief == true : preference.IsRelief && !isUnprepared && !HasRelieved;

        // What is prepared must happen soon: not before the machine runs (a start-up delay, no link, a failed track), nor for the preempt delay after that.
        var canTake = State == VipState.Backup && !IsDelayed && !preference.MustWait;
        return this with
        {
            Preparation = isUnprepared && canTake && Preparation == Preparation.NotAsked ? Preparation.Asked : Preparation,
            Order = Order is { } order && (order.Priority, order.IsRelief) == (priority, isRelief)
                ? order
                : new VipOrder(priority, preference.Cause) { IsRelief = isRelief },
        };
    }
}

/// <summary>What the redundancy engine is told of a VIP.</summary>
/// <param name="Priority">Null: the node is not to take part.</param>
public sealed record VipOrder(byte? Priority, string Cause)
{
    /// <summary>Whether the node takes the VIP from a Master of lower priority although <c>preempt = false</c>.</summary>
    public bool IsRelief { get; init; }
}

/// <summary>How far a move to this node is prepared.</summary>
public enum Preparation
{
    /// <summary>It need not be, or cannot be yet.</summary>
    NotAsked,

    /// <summary>The present owner is being asked.</summary>
    Asked,

    /// <summary>The owner has agreed, so this node preempts it.</summary>
    Agreed,

    /// <summary>No owner has agreed. This node takes the VIP only if no node of ours holds it.</summary>
    NotAgreed,
}
