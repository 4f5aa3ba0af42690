using System.Diagnostics;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>A subscription to transitions.</summary>
internal sealed class Subscription(Action<VipTransition> observer) : IDisposable
{
    private volatile bool _ended;

    public bool Ended => _ended;

    public Action<VipTransition> Observer { get; } = observer;

    public void Dispose() => _ended = true;
}

/// <summary>A work item for the notifier thread. It is a struct, so the redundancy thread posts it without allocating.</summary>
internal readonly record struct Notification
{
    /// <summary>An action to run on the notifier thread. If set, the other properties are ignored.</summary>
    public Action? Job { get; init; }

    /// <summary>The only recipient; null for all subscribers.</summary>
    public Subscription? Target { get; init; }

    /// <summary>Another host's claim to an address of the VIP; default for an ordinary transition.</summary>
    public AddressClaim Conflict { get; init; }

    /// <summary>This node's MAC address, for a conflict.</summary>
    public MacAddress OwnMac { get; init; }

    /// <summary>A probe that a gateway did not reply to; default for other notifications.</summary>
    public NeighbourProbe UnansweredProbe { get; init; }

    /// <inheritdoc cref="VipTransition.IsAddressRestored"/>
    public bool IsAddressRestored { get; init; }

    public string Vip { get; init; }

    public VipState From { get; init; }

    /// <summary>See <see cref="VipMachine.ExternalMaster"/>.</summary>
    public ForeignAdvert Foreign { get; init; }

    /// <summary>An advert in another protocol, to warn about; default for other notifications.</summary>
    public ForeignAdvert MismatchedAdvert { get; init; }

    /// <summary>The VIP's protocol, for a mismatched advert.</summary>
    public RedundancyProtocol OwnProtocol { get; init; }

    /// <summary>The event of a traced step; null for other notifications.</summary>
    public RedundancyEvent? Event { get; init; }

    /// <summary>The state before the traced event.</summary>
    public RedundancyState Before { get; init; }

    public RedundancyState State { get; init; }

    public string? Reason { get; init; }

    public bool HasFailedTrack { get; init; }

    public long Timestamp { get; init; }

    /// <summary>
    /// Ticks from a transition's trigger until it was processed; -1 if this is not a transition. <c>Announce</c> covers the time from then
    /// to the last effect.
    /// </summary>
    public long Decide { get; init; }

    public long Announce { get; init; }

    /// <summary>Stopwatch time of the last valid advert from another node; 0 for none.</summary>
    public long HeardAt { get; init; }

    public static Notification ForTransition(VipMachine machine, VipState from, long timestamp, Subscription? target = null) => new()
    {
        Target = target,
        Vip = machine.Vip.Name,
        From = from,
        State = machine.State,
        Foreign = machine.ExternalMaster,
        HasFailedTrack = machine.HasFailedTrack,
        Reason = machine.State.Cause == TransitionCause.LinkDown
            ? machine.Link.UnavailableReason(machine.Vip.IsV6) ?? machine.FindOtherLinkDown()?.DownReason
            : target is null && IsCausedByCaller(machine.State.Cause) ? machine.Reason : null,
        Timestamp = timestamp,
        HeardAt = machine.LastAdvertAt,
        Decide = -1,
    };

    /// <summary>Describes an event and its result, for the trace.</summary>
    public static Notification ForDecision(VipMachine machine, in RedundancyState before, in RedundancyEvent e) =>
        new() { Vip = machine.Vip.Name, Before = before, State = machine.State, Event = e };

    /// <summary>Reports <see cref="VipMachine.Conflict"/>.</summary>
    public static Notification ForConflict(VipMachine machine, long timestamp) =>
        ForTransition(machine, machine.State.State, timestamp) with { Conflict = machine.Conflict, OwnMac = machine.Mac };

    /// <summary>Reports a gateway that did not reply to a probe.</summary>
    public static Notification ForSilentGateway(VipMachine machine, in NeighbourProbe probe, long timestamp) =>
        ForTransition(machine, machine.State.State, timestamp) with { UnansweredProbe = probe };

    /// <summary>Whether the transition results from a request by the engine's caller.</summary>
    private static bool IsCausedByCaller(TransitionCause cause) =>
        cause is TransitionCause.Preempted or TransitionCause.HigherPriority or TransitionCause.Shutdown or TransitionCause.Fault;

    public VipTransition ToTransition() => new(
        Vip,
        From,
        State.State,
        State.Priority,
        State.State == VipState.Master || State.Master.IsNone ? null : State.Master.ToIPAddress(),
        Reason is null ? DescribeCause(State.Cause) : $"{DescribeCause(State.Cause)}: {Reason}",
        Timestamp)
    {
        Trigger = State.Cause,
        HasFailedTrack = HasFailedTrack,
        IsReturn = State is { State: VipState.Backup, Cause: not TransitionCause.HigherPriority },
        IsAddressRestored = IsAddressRestored,
        IsGatewaySilent = UnansweredProbe != default,
        Remark = Conflict != default ? $"{Conflict.Address} is also claimed by {Conflict.Mac}, this node has {OwnMac}"
            : UnansweredProbe != default
                ? $"gateway {UnansweredProbe.Neighbour.Address} at {UnansweredProbe.Neighbour.Mac} does not answer "
                    + $"{UnansweredProbe.Address}; it may still send to the former owner"
            : MismatchedAdvert != default ? $"{MismatchedAdvert.Source} advertises it with {NameOf(MismatchedAdvert.Protocol)}, but this "
                + $"node uses {NameOf(OwnProtocol)}: they cannot agree on an owner until both use the same protocol"
            : null,
        Foreign = State.State == VipState.Backup && !Foreign.Source.IsNone && State.Master == Foreign.Source
            ? new ForeignMaster(Foreign.Source.ToIPAddress(), Foreign.Protocol, Foreign.Priority) : null,
        OwnerSilence = State.State == VipState.Master && HeardAt > 0
            && State.Cause is TransitionCause.MasterNoResponse or TransitionCause.MasterDied or TransitionCause.MachineDied
                or TransitionCause.Priority
            ? Stopwatch.GetElapsedTime(HeardAt, Timestamp)
            : null,
        Timing = Decide < 0 ? null : new StepTiming(Stopwatch.GetElapsedTime(0, Decide), Stopwatch.GetElapsedTime(0, Announce)),
    };

    private static string NameOf(RedundancyProtocol protocol) => protocol.ToString().ToLowerInvariant();

    /// <summary>Uses the terms of RFC 6527 for a new Master, and plain text for other causes.</summary>
    private static string DescribeCause(TransitionCause cause) => cause switch
    {
        TransitionCause.Startup => "startup",
        TransitionCause.Shutdown => "closed",
        TransitionCause.Priority => "priority",
        TransitionCause.Preempted => "preempted",
        TransitionCause.MasterNoResponse => "masterNoResponse",
        TransitionCause.MasterDied => "masterNoResponse: its process ended",
        TransitionCause.MachineDied => "masterNoResponse: its machine is dead",
        TransitionCause.HigherPriority => "higher priority heard",
        TransitionCause.LinkUp => "link up",
        TransitionCause.LinkDown => "link down",
        TransitionCause.Fault => "track failed",
        TransitionCause.FaultCleared => "tracks passed",
        TransitionCause.AddressFailed => "address refused by the system",
        TransitionCause.Retry => "retry",
        _ => cause.ToString(),
    };
}
