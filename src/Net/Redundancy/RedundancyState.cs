using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy;

/// <summary>The fixed inputs of a state machine. Durations are in microseconds.</summary>
/// <param name="Election">The protocol's ranking and timers.</param>
/// <param name="Source">The node's own address, which breaks ties.</param>
/// <param name="Interval">The local Advertisement_Interval, or CARP's advbase.</param>
/// <param name="Preempt">Preempt_Mode of RFC 9568 section 6.1.</param>
/// <param name="PreemptDelay">0 for none.</param>
/// <param name="Garp">When and how often the owner sends gratuitous ARP.</param>
public readonly record struct RedundancyParameters(
    Election Election,
    WireAddress Source,
    long Interval,
    bool Preempt,
    long PreemptDelay,
    GarpTimes Garp)
{
    /// <summary>A shorter interval for the adverts after a change, and for Skew_Time; 0 for none.</summary>
    public long ElectionInterval { get; init; }

    /// <summary>True if a node that gets no reply to its probe or advert may conclude that the VIP has no owner.</summary>
    public bool TrustsSilence { get; init; }

    /// <summary>The election interval, if there is one and it is shorter than the given interval.</summary>
    public long Shorten(long interval) => ElectionInterval > 0 ? Math.Min(ElectionInterval, interval) : interval;

    /// <summary>How long a new Backup waits for the owner that it has just asked for a reply.</summary>
    public long ReplyTimeout(byte priority, long interval) => MasterDownInterval(priority, TrustsSilence ? Shorten(interval) : interval);

    /// <summary>How long a Master with the given interval may be silent before a Backup with the given priority takes over.</summary>
    public long MasterDownInterval(byte priority, long masterInterval) => Election.MasterDownInterval(priority, Interval, masterInterval);
}

/// <summary>Why the last transition happened.</summary>
public enum TransitionCause
{
    /// <summary>The VIP was opened and the link is up.</summary>
    Startup,

    /// <summary>The VIP was closed.</summary>
    Shutdown,

    /// <summary>The Master released the VIP with a priority 0 advert. RFC 6527 calls this reason "priority" (vrrpv3MasterReason).</summary>
    Priority,

    /// <summary>This node took over from a lower-priority Master. RFC 6527 calls this reason "preempted".</summary>
    Preempted,

    /// <summary>Master_Down_Timer expired. RFC 6527 calls this reason "masterNoResponse".</summary>
    MasterNoResponse,

    /// <summary>
    /// The Master's process was reported to have exited, and did not reply to a probe. In RFC 6527 terms this is "masterNoResponse".
    /// </summary>
    MasterDied,

    /// <summary>
    /// The Master's machine is dead: its heartbeats stopped and its kernel did not reply to probes. In RFC 6527 terms this is
    /// "masterNoResponse".
    /// </summary>
    MachineDied,

    /// <summary>An advert from a better Master arrived.</summary>
    HigherPriority,

    LinkUp,

    LinkDown,

    /// <summary>A track failed.</summary>
    Fault,

    /// <summary>The last failed track has recovered.</summary>
    FaultCleared,

    /// <summary>The operating system failed to add an address.</summary>
    AddressFailed,

    /// <summary>The state machine restarted after an operating system call, such as adding an address, had failed.</summary>
    Retry,
}

/// <summary>Why a Backup's Master_Down_Timer is shorter than Master_Down_Interval.</summary>
public enum FastTakeoverReason
{
    /// <summary>The timer is not shortened.</summary>
    None,

    /// <summary>The Master has sent priority 0, so the Backup waits only for Skew_Time.</summary>
    Released,

    /// <summary>The Master is alive but has a lower priority than this node, so the Backup waits only for Skew_Time.</summary>
    Preempting,

    /// <summary>The Master is suspected to be dead and has been probed.</summary>
    Suspecting,

    /// <summary>The Master's host is dead. The highest-priority Backup goes first.</summary>
    Succeeding,
}

/// <summary>The complete state of a VIP state machine, with value semantics.</summary>
/// <param name="State">RFC 9568 section 6.4.</param>
/// <param name="Priority">The local priority, 2-254. It is 1 while <paramref name="Leaving"/>, and 255 for the address owner.</param>
/// <param name="MasterAdverInterval">Learned from the Master's adverts, in microseconds. The local interval until the first advert.</param>
/// <param name="Master">Source of the last valid advert accepted as the Master's; default for none.</param>
/// <param name="MasterPriority">The priority in that advert.</param>
/// <param name="FastTakeoverReason">Backup only.</param>
/// <param name="IsPreemptDelayRunning">Backup only.</param>
/// <param name="IsPreemptDelayOver">Backup only: the preempt delay has elapsed for the current Master, or does not apply.</param>
/// <param name="IsTimerExtended">Backup only: Master_Down_Timer was extended because this node was late.</param>
/// <param name="Leaving">Master only: closing with priority 1, until another node takes over or the handover times out.</param>
/// <param name="RoundsLeft">Master only: remaining rounds of the current gratuitous ARP burst.</param>
/// <param name="BurstRounds">Master only: rounds of the pending second burst.</param>
/// <param name="ProbesLeft">Master only: remaining rounds of probing whether neighbours have learned of the takeover.</param>
/// <param name="Failures">Consecutive failed effects.</param>
/// <param name="FastAdvertsLeft">Master only: remaining adverts at the short interval after a change or a request.</param>
/// <param name="Cause">The cause of the last transition.</param>
public readonly record struct RedundancyState(
    VipState State,
    byte Priority,
    long MasterAdverInterval,
    WireAddress Master,
    byte MasterPriority,
    FastTakeoverReason FastTakeoverReason,
    bool IsPreemptDelayRunning,
    bool IsPreemptDelayOver,
    bool IsTimerExtended,
    bool Leaving,
    int RoundsLeft,
    int BurstRounds,
    int ProbesLeft,
    int Failures,
    int FastAdvertsLeft,
    TransitionCause Cause)
{
    /// <summary>Backup only: another host answers ARP or NDP probes for the address, although no Master has advertised.</summary>
    public bool HasUnknownOwner { get; init; }

    public bool DiffersIgnoringCounters(in RedundancyState before) => this != before with
    {
        RoundsLeft = RoundsLeft,
        BurstRounds = BurstRounds,
        ProbesLeft = ProbesLeft,
        Failures = Failures,
        FastAdvertsLeft = FastAdvertsLeft,
    };

    /// <summary>The state before the Startup event.</summary>
    public static RedundancyState Initial(byte priority, long interval) =>
        default(RedundancyState) with { Priority = priority, MasterAdverInterval = interval };
}
