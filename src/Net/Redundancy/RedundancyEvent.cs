using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy;

/// <summary>The inputs of a VIP state machine.</summary>
public enum RedundancyEventKind
{
    /// <summary>The VIP was opened and its interface has a carrier (RFC 9568 section 6.4.1 Startup).</summary>
    Startup,

    /// <summary>The VIP is closed. A Master first tries to hand it over. A second Shutdown releases it immediately.</summary>
    Shutdown,

    /// <summary>A valid advert for this VRID arrived from another node.</summary>
    AdvertReceived,

    /// <summary>A timer expired.</summary>
    TimerFired,

    /// <summary>The local priority for the VIP changed.</summary>
    PriorityChanged,

    /// <summary>The parameters changed (interval, preempt, delays).</summary>
    ParametersChanged,

    /// <summary>A dependency of the VIP failed, so this node must not own it.</summary>
    Fault,

    /// <summary>All dependencies of the VIP are healthy again, and its interface has a carrier.</summary>
    FaultCleared,

    /// <summary>The interface has a carrier again.</summary>
    LinkUp,

    /// <summary>The interface lost its carrier or is gone.</summary>
    LinkDown,

    /// <summary>The interface has a new MAC address.</summary>
    MacChanged,

    /// <summary>The Master's process is reported to have exited. The state machine verifies this with a probe.</summary>
    MasterSuspected,

    /// <summary>Another host replied to the address probe that this node sent when it joined the election.</summary>
    AddressAnswered,

    /// <summary>The Master's process has exited: its heartbeats have stopped and its connections have closed.</summary>
    MasterEnded,

    /// <summary>The Master's heartbeats have resumed.</summary>
    MasterResumed,

    /// <summary>Another node has joined the election or returned, and Masters should send an advert.</summary>
    AdvertRequested,

    /// <summary>The Master's host is dead: neither its process nor its kernel responds.</summary>
    MasterDead,

    /// <summary>An effect failed in the operating system. The remaining effects were skipped.</summary>
    EffectFailed,

    /// <summary>Replaces Startup for a VIP that this process has owned since before an upgrade.</summary>
    Resume,
}

/// <summary>The timers of a state machine. Each has at most one instance, and starting a running timer restarts it.</summary>
public enum RedundancyTimer
{
    /// <summary>Adver_Timer: Master only.</summary>
    Advert,

    /// <summary>Master_Down_Timer: Backup only.</summary>
    MasterDown,

    /// <summary>Preempt delay: Backup only, while a lower-priority Master is alive.</summary>
    PreemptDelay,

    /// <summary>Next round of a burst of gratuitous ARP.</summary>
    GarpRound,

    /// <summary>Second burst (garp_master_delay, garp_lower_prio_delay).</summary>
    GarpBurst,

    /// <summary>Refreshing gratuitous ARP (garp_master_refresh).</summary>
    GarpRefresh,

    /// <summary>Master only: probe whether neighbours have learned of the takeover, or evaluate their replies.</summary>
    Verify,

    /// <summary>Initialize only: retry after a failed effect.</summary>
    Retry,

    /// <summary>Master only: fires if another host has claimed an address by ARP or NDP and no advert from it has followed.</summary>
    Claim,

    /// <summary>Master only, while closing: release the address because no node took over.</summary>
    Handover,

    /// <summary>Master only: send a round of gratuitous ARP that had to wait.</summary>
    DelayedGarp,
}

/// <summary>An event for <see cref="RedundancyMachine.Step"/>. The kind determines which fields apply.</summary>
public readonly struct RedundancyEvent
{
    public RedundancyEventKind Kind { get; private init; }

    /// <summary>TimerFired: the timer that expired.</summary>
    public RedundancyTimer Timer { get; private init; }

    /// <summary>TimerFired: how late the timer was processed, in microseconds.</summary>
    public long Lateness { get; private init; }

    /// <summary>AdvertReceived: 0-255. PriorityChanged: 1-255.</summary>
    public byte Priority { get; private init; }

    /// <summary>PriorityChanged: true if the cluster's placement plan caused the change, false if a dependency of the VIP did.</summary>
    public bool IsPlanned { get; private init; }

    /// <summary>AdvertReceived: the advert's source address.</summary>
    public WireAddress Source { get; private init; }

    /// <summary>AdvertReceived: Max Advertise Interval, in microseconds.</summary>
    public long Interval { get; private init; }

    public static RedundancyEvent From(RedundancyEventKind kind) => new() { Kind = kind };

    public static RedundancyEvent TimerFired(RedundancyTimer timer, long lateness = 0) =>
        new() { Kind = RedundancyEventKind.TimerFired, Timer = timer, Lateness = lateness };

    public static RedundancyEvent ForAdvert(byte priority, WireAddress source, long interval) =>
        new() { Kind = RedundancyEventKind.AdvertReceived, Priority = priority, Source = source, Interval = interval };

    public static RedundancyEvent PriorityChanged(byte priority, bool isPlanned = false) =>
        new() { Kind = RedundancyEventKind.PriorityChanged, Priority = priority, IsPlanned = isPlanned };
}
