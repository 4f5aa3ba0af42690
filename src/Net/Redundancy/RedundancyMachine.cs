using static HaActors.Net.Redundancy.RedundancyEffectKind;

namespace HaActors.Net.Redundancy;

/// <summary>
/// The state machine of RFC 9568 section 6.4 (Active is called Master) as a pure function: no clock, I/O or allocation. CARP's INIT, BACKUP
/// and MASTER follow it too; <see cref="Election"/> holds the differences.
/// <list type="bullet">
/// <item>Takeover from a silent or releasing Master: advert, addresses, gratuitous ARP. This is keepalived's order, and makes a competing
/// Master yield first.</item>
/// <item>Preemption of a live Master: addresses, gratuitous ARP, advert. The old owner serves until the new one does.</item>
/// <item>A Backup that may preempt does so after Skew_Time, so that the highest priority goes first. The RFC discards the advert and lets
/// Master_Down_Timer expire.</item>
/// <item>A Master that yields sends one advert after removing its addresses. The winner replies with an advert and gratuitous ARP, so the
/// loser's clients find it even if it had never received the loser's adverts.</item>
/// <item>A closed Master first advertises priority 1, so that a Backup preempts it while it still serves. If none does in time, for example
/// because preemption is off, it releases with priority 0. The RFC releases immediately.</item>
/// <item>A Backup that suspects the Master's process has exited probes it with one advert of priority 1. A live Master replies immediately
/// (RFC 9568 section 6.4.3) and other nodes ignore it. Without a reply the Backup takes over. A false suspicion costs two adverts.</item>
/// </list>
/// </summary>
public static class RedundancyMachine
{
    /// <summary>
    /// Delay before the first neighbour probe after a takeover, and between probes, in microseconds. Far longer than a reply takes.
    /// </summary>
    public const long NeighbourProbeInterval = 100_000;

    /// <summary>First retry delay after a failed effect, in microseconds. Doubles each time up to <see cref="MaxRetryDelay"/>.</summary>
    public const long MinRetryDelay = 1_000_000;

    /// <summary>The longest retry delay after a failed effect, in microseconds.</summary>
    public const long MaxRetryDelay = 30_000_000;

    /// <summary>
    /// How long the Master of a closed VIP waits for a successor, in microseconds. It waits only two advert intervals if that is shorter,
    /// because a cluster node takes over within Skew_Time, which is less than one interval.
    /// </summary>
    public const long MaxHandoverTime = 1_000_000;

    /// <summary>Timeout for the reply of a suspected Master, in microseconds. About ten times what a live Master needs.</summary>
    public const long MasterProbeTimeout = 4_000;

    /// <summary>
    /// The interval from which Skew_Time is computed after a host dies, in microseconds. With this value, the takeover times of backups
    /// that are adjacent in the placement plan's ranking are 3 ms apart, which is enough to deliver an advert and wake the receiving
    /// threads.
    /// </summary>
    public const long SuccessionInterval = 20_000;

    /// <summary>
    /// The advert interval assumed for an owner that has not advertised yet, in microseconds. It is the longest common one, the default of
    /// keepalived, ucarp and BSD.
    /// </summary>
    public const long UnknownOwnerInterval = 1_000_000;

    /// <summary>
    /// Timeout for the owner's reply to the address probe of a joining node, in microseconds. It is many times longer than a kernel needs
    /// to reply.
    /// </summary>
    public const long OwnerProbeTimeout = 150_000;

    /// <summary>Number of adverts sent at the short interval after a change: one second at 50 ms.</summary>
    public const int FastAdvertCount = 20;

    /// <summary>The lowest priority of a participating node, Master or Backup.</summary>
    public const byte MinPriority = LeavingPriority + 1;

    /// <summary>The priority of a Master that is shutting down, and of the advert that probes a Master.</summary>
    internal const byte LeavingPriority = 1;

    /// <summary>The priority of the IP address owner, which preempts regardless of the settings (section 6.1).</summary>
    private const byte AddressOwnerPriority = 255;

    /// <summary>Returns the next state and fills <paramref name="effects"/> with the actions to perform, in order.</summary>
    public static RedundancyState Step(in RedundancyParameters p, in RedundancyState s, in RedundancyEvent e, ref EffectList effects)
    {
        effects.Clear();
        return e.Kind switch
        {
            RedundancyEventKind.Startup => s.State == VipState.Initialize ? JoinElection(p, s, TransitionCause.Startup, ref effects) : s,
            RedundancyEventKind.Resume => s.State == VipState.Initialize ? StartAsMaster(p, s, TransitionCause.Startup, ref effects) : s,
            RedundancyEventKind.LinkUp => s.State == VipState.Initialize ? JoinElection(p, s, TransitionCause.LinkUp, ref effects) : s,
            RedundancyEventKind.FaultCleared =>
                s.State == VipState.Initialize ? JoinElection(p, s, TransitionCause.FaultCleared, ref effects) : s,
            RedundancyEventKind.Fault => LeaveElection(s, TransitionCause.Fault, ref effects),
            RedundancyEventKind.LinkDown => LeaveElection(s, TransitionCause.LinkDown, ref effects),
            RedundancyEventKind.Shutdown => OnShutdown(p, s, ref effects),
            RedundancyEventKind.EffectFailed => OnEffectFailed(s, ref effects),
            RedundancyEventKind.PriorityChanged => ChangePriority(p, s, e, ref effects),
            RedundancyEventKind.ParametersChanged => ChangeParameters(p, s, ref effects),
            RedundancyEventKind.AdvertReceived when s.State == VipState.Backup => BackupState.OnAdvert(p, s, e, ref effects),
            RedundancyEventKind.AdvertReceived when s.State == VipState.Master => MasterState.OnAdvert(p, s, e, ref effects),
            RedundancyEventKind.MasterSuspected when s.State == VipState.Backup =>
                BackupState.ProbeMaster(s, MasterProbeTimeout, ref effects),
            RedundancyEventKind.MasterEnded when s.State == VipState.Backup =>
                BackupState.ProbeMaster(s, MasterProbeTimeout + VrrpTimers.SkewTime(s.Priority, SuccessionInterval), ref effects),
            RedundancyEventKind.AddressAnswered when s.State == VipState.Backup => BackupState.OnUnknownOwner(p, s, ref effects),
            RedundancyEventKind.MasterResumed when s.State == VipState.Backup => BackupState.OnMasterAlive(s, ref effects),
            RedundancyEventKind.AdvertRequested when s.State == VipState.Master => MasterState.OnAdvertRequested(p, s, ref effects),
            RedundancyEventKind.MacChanged when s.State == VipState.Master => MasterState.OnMacChanged(p, s, ref effects),
            RedundancyEventKind.MasterDead when s.State == VipState.Backup => BackupState.OnMasterDead(s, ref effects),
            RedundancyEventKind.TimerFired => OnTimer(p, s, e, ref effects),
            _ => s,
        };
    }

    /// <summary>
    /// Section 6.4.1: the address owner becomes Master immediately. Other nodes remove addresses left by a previous run of the process.
    /// </summary>
    private static RedundancyState JoinElection(
        in RedundancyParameters p, in RedundancyState s, TransitionCause cause, ref EffectList effects)
    {
        if (s.Priority == AddressOwnerPriority)
            return StartAsMaster(p, s, cause, ref effects);

        effects.Add(StopTimers);
        effects.Add(RemoveAddresses);
        effects.StartTimer(RedundancyTimer.MasterDown, p.ReplyTimeout(s.Priority, p.Interval));
        return RedundancyState.Initial(s.Priority, p.Interval) with { State = VipState.Backup, Failures = s.Failures, Cause = cause };
    }

    private static RedundancyState StartAsMaster(
        in RedundancyParameters p, in RedundancyState s, TransitionCause cause, ref EffectList effects)
    {
        effects.Add(StopTimers);
        effects.Add(SendAdvert, s.Priority);
        return MasterState.BecomeMaster(p, s, cause, ref effects);
    }

    private static RedundancyState LeaveElection(in RedundancyState s, TransitionCause cause, ref EffectList effects)
    {
        if (s.State == VipState.Master)
        {
            effects.Add(SendAdvert, priority: 0);
            effects.Add(RemoveAddresses);
        }

        effects.Add(StopTimers);
        return RedundancyState.Initial(s.Priority, s.MasterAdverInterval) with { Failures = s.Failures, Cause = cause };
    }

    private static RedundancyState OnShutdown(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (s.State != VipState.Master || s.Leaving)
            return LeaveElection(s, TransitionCause.Shutdown, ref effects);
        effects.StartTimer(RedundancyTimer.Handover, Math.Min(2 * p.Shorten(p.Interval), MaxHandoverTime));
        return MasterState.Advertise(p, s with { Priority = LeavingPriority, Leaving = true }, ref effects);
    }

    private static RedundancyState OnEffectFailed(in RedundancyState s, ref EffectList effects)
    {
        if (s.State != VipState.Master)
            return s;
        if (s.Leaving)
            return LeaveElection(s, TransitionCause.Shutdown, ref effects);
        var next = LeaveElection(s, TransitionCause.AddressFailed, ref effects);
        effects.StartTimer(RedundancyTimer.Retry, Math.Min(MinRetryDelay << Math.Min(s.Failures, 5), MaxRetryDelay));
        return next with { Failures = s.Failures + 1 };
    }

    /// <summary>
    /// A priority change from the cluster's placement plan takes effect immediately. A promoted Backup preempts after Skew_Time and ignores
    /// the preempt delay, because both it and the current Master are ready for the move. A demoted Master stays Master and advertises its
    /// new priority, so a better Backup takes over while it still serves.
    /// </summary>
    private static RedundancyState ChangePriority(
        in RedundancyParameters p, in RedundancyState s, in RedundancyEvent e, ref EffectList effects)
    {
        if (s.Priority == e.Priority && !s.Leaving)
            return s;
        var isPromoted = e.IsPlanned && e.Priority > s.Priority;
        var next = s with { Priority = e.Priority, Leaving = false, IsPreemptDelayOver = s.IsPreemptDelayOver || isPromoted };
        if (s.Leaving)
            effects.StopTimer(RedundancyTimer.Handover);
        if (s.State == VipState.Master)
            return MasterState.Advertise(p, next, ref effects);
        if (s.State == VipState.Initialize || s.FastTakeoverReason == FastTakeoverReason.Released)
            return next;
        if (s.Master.IsNone)
            return isPromoted ? BackupState.OnPromotedWithoutMaster(p, next, ref effects) : next;
        if (Preempts(p, next) && IsMasterLower(p, next))
            return BackupState.BeginPreemption(p, next, ref effects);
        return s.FastTakeoverReason == FastTakeoverReason.Preempting || s.IsPreemptDelayRunning
            ? BackupState.FollowMaster(p, next, ref effects)
            : next;
    }

    private static RedundancyState ChangeParameters(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (s.State == VipState.Master)
            return MasterState.Advertise(p, s, ref effects);
        var next = s.Master.IsNone ? s with { MasterAdverInterval = p.Interval } : s;
        return s.State == VipState.Backup ? BackupState.FollowMaster(p, next, ref effects) : next;
    }

    private static RedundancyState OnTimer(
        in RedundancyParameters p, in RedundancyState s, in RedundancyEvent e, ref EffectList effects) => (s.State, e.Timer) switch
        {
            (VipState.Initialize, RedundancyTimer.Retry) => JoinElection(p, s, TransitionCause.Retry, ref effects),
            (VipState.Backup, RedundancyTimer.MasterDown) => BackupState.OnMasterDownTimer(p, s, e.Lateness, ref effects),
            (VipState.Backup, RedundancyTimer.PreemptDelay) => BackupState.OnPreemptDelayElapsed(p, s, ref effects),
            (VipState.Master, RedundancyTimer.Advert) => MasterState.SendNextAdvert(p, s with { Failures = 0 }, ref effects),
            (VipState.Master, RedundancyTimer.GarpRound) => MasterState.SendGarpRound(p, s, ref effects),
            (VipState.Master, RedundancyTimer.DelayedGarp) =>
                MasterState.SendGarpRound(p, s with { RoundsLeft = Math.Max(1, s.RoundsLeft) }, ref effects),
            (VipState.Master, RedundancyTimer.GarpBurst) => MasterState.StartSecondGarpBurst(p, s, ref effects),
            (VipState.Master, RedundancyTimer.GarpRefresh) => MasterState.RefreshGarp(p, s, ref effects),
            (VipState.Master, RedundancyTimer.Verify) => MasterState.VerifyNeighbours(s, ref effects),
            (VipState.Master, RedundancyTimer.Claim) => MasterState.OnAddressConflict(p, s, ref effects),
            (VipState.Master, RedundancyTimer.Handover) => LeaveElection(s, TransitionCause.Shutdown, ref effects),
            _ => s,
        };

    /// <summary>Returns a positive value if the advert's sender outranks this node, and 0 for a tie.</summary>
    internal static int CompareRank(in RedundancyParameters p, in RedundancyState s, in RedundancyEvent e) =>
        p.Election.Compare(e.Priority, e.Interval, s.Priority, p.Interval);

    internal static bool Preempts(in RedundancyParameters p, in RedundancyState s) => p.Preempt || s.Priority == AddressOwnerPriority;

    internal static bool IsMasterLower(in RedundancyParameters p, in RedundancyState s) =>
        p.Election.Compare(s.MasterPriority, s.MasterAdverInterval, s.Priority, p.Interval) < 0;
}
