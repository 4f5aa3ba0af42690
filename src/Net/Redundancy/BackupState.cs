using static HaActors.Net.Redundancy.RedundancyEffectKind;
using static HaActors.Net.Redundancy.RedundancyMachine;

namespace HaActors.Net.Redundancy;

/// <summary>The Backup state of <see cref="RedundancyMachine"/>: follows the Master, detects its failure and takes over.</summary>
internal static class BackupState
{
    /// <summary>RFC 9568 section 6.4.2.</summary>
    public static RedundancyState OnAdvert(in RedundancyParameters p, in RedundancyState s, in RedundancyEvent e, ref EffectList effects)
    {
        if (e.Priority == 0)
        {
            effects.StartTimer(RedundancyTimer.MasterDown, p.Election.SkewTime(s.Priority, p.Shorten(s.MasterAdverInterval)));
            return s with { FastTakeoverReason = FastTakeoverReason.Released };
        }

        var updated = s with { Master = e.Source, MasterPriority = e.Priority, MasterAdverInterval = e.Interval, IsTimerExtended = false };
        if (!Preempts(p, s) || CompareRank(p, s, e) >= 0)
            return FollowMaster(p, updated, ref effects);

        // If several lower-priority nodes send adverts, treat only the highest of them as the Master. The others have just yielded to it.
        var fromMaster = s.Master.IsNone
            || s.Master == e.Source
            || p.Election.Compare(e.Priority, e.Interval, s.MasterPriority, p.Interval) > 0;
        if (!fromMaster || s.FastTakeoverReason == FastTakeoverReason.Released)
            return s;
        if (s.FastTakeoverReason == FastTakeoverReason.Preempting)
            return updated;

        // A Master that is shutting down waits only briefly for a successor, so skip the preempt delay.
        return BeginPreemption(p, e.Priority == LeavingPriority ? updated with { IsPreemptDelayOver = true } : updated, ref effects);
    }

    /// <summary>
    /// Handles another host that has the address but has not sent an advert yet. That host advertises infrequently or uses another
    /// protocol. Only its first answer extends the wait, so that it cannot keep the VIP from starting.
    /// </summary>
    public static RedundancyState OnUnknownOwner(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (s.FastTakeoverReason != FastTakeoverReason.None || !s.Master.IsNone || s.HasUnknownOwner)
            return s;
        effects.StartTimer(RedundancyTimer.MasterDown, p.MasterDownInterval(s.Priority, Math.Max(p.Interval, UnknownOwnerInterval)));
        return s with { HasUnknownOwner = true };
    }

    /// <summary>
    /// Shortens Master_Down_Timer when the cluster's placement plan raises this node's priority and no Master is known. With many VIPs the
    /// election interval, and thus the timer, is long. Waiting that long is pointless, because the ARP probe got no reply and
    /// so there is no owner. Skew_Time is still based on the long interval, because a new plan does not reach all nodes at the same time.
    /// </summary>
    public static RedundancyState OnPromotedWithoutMaster(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (p.TrustsSilence && p.ElectionInterval > OwnerProbeTimeout && !s.HasUnknownOwner)
            effects.StartTimer(RedundancyTimer.MasterDown, OwnerProbeTimeout + p.Election.SkewTime(s.Priority, p.ElectionInterval));
        return s;
    }

    /// <summary>
    /// Probes a Master that is suspected to have failed, unless it has released the address or is already being preempted.
    /// </summary>
    /// <param name="wait">
    /// Timeout for the reply. If all Backups suspect the Master, the highest-priority one has the shortest timeout.
    /// </param>
    public static RedundancyState ProbeMaster(in RedundancyState s, long wait, ref EffectList effects)
    {
        if (s.FastTakeoverReason != FastTakeoverReason.None || s.Master.IsNone)
            return s;
        effects.Add(RedundancyEffectKind.ProbeMaster, LeavingPriority);
        effects.StartTimer(RedundancyTimer.MasterDown, wait);
        return s with { FastTakeoverReason = FastTakeoverReason.Suspecting, IsTimerExtended = false };
    }

    /// <summary>
    /// Takes over from a Master whose host is dead, regardless of protocol and interval. Priority decides the successor: each Backup waits
    /// just long enough to receive an advert from any higher-priority Backup.
    /// </summary>
    public static RedundancyState OnMasterDead(in RedundancyState s, ref EffectList effects)
    {
        if (s.FastTakeoverReason is not (FastTakeoverReason.None or FastTakeoverReason.Suspecting) || s.Master.IsNone)
            return s;
        effects.StartTimer(RedundancyTimer.MasterDown, VrrpTimers.SkewTime(s.Priority, SuccessionInterval));
        return s with { FastTakeoverReason = FastTakeoverReason.Succeeding, IsTimerExtended = false };
    }

    /// <summary>
    /// Takes over when Master_Down_Timer expires. If the thread woke late by more than half of the wait, the Master's adverts may still be
    /// unread. The timer is then extended once by the lateness, up to one interval, which is enough to read them.
    /// </summary>
    public static RedundancyState OnMasterDownTimer(in RedundancyParameters p, in RedundancyState s, long lateness, ref EffectList effects)
    {
        var wait = s.FastTakeoverReason == FastTakeoverReason.None ? p.Shorten(s.MasterAdverInterval) : MasterProbeTimeout;
        if (s.FastTakeoverReason is FastTakeoverReason.None or FastTakeoverReason.Suspecting or FastTakeoverReason.Succeeding
            && !s.IsTimerExtended
            && lateness > wait / 2)
        {
            effects.StartTimer(RedundancyTimer.MasterDown, Math.Max(MasterProbeTimeout, Math.Min(lateness, wait)));
            return s with { IsTimerExtended = true };
        }

        effects.Add(StopTimers);
        if (s.FastTakeoverReason != FastTakeoverReason.Preempting)
            effects.Add(SendAdvert, s.Priority);
        return MasterState.BecomeMaster(p, s, s.FastTakeoverReason switch
        {
            FastTakeoverReason.Released => TransitionCause.Priority,
            FastTakeoverReason.Preempting => TransitionCause.Preempted,
            FastTakeoverReason.Suspecting => TransitionCause.MasterDied,
            FastTakeoverReason.Succeeding => TransitionCause.MachineDied,
            _ => TransitionCause.MasterNoResponse,
        }, ref effects);
    }

    /// <summary>
    /// Starts the preempt delay against a live lower-priority Master. If no delay is configured, or once it has elapsed, Skew_Time decides
    /// which Backup goes first.
    /// </summary>
    public static RedundancyState BeginPreemption(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (p.PreemptDelay == 0 || s.IsPreemptDelayOver)
        {
            effects.StartTimer(RedundancyTimer.MasterDown, p.Election.SkewTime(s.Priority, p.Shorten(s.MasterAdverInterval)));
            return s with { FastTakeoverReason = FastTakeoverReason.Preempting };
        }

        effects.StartTimer(RedundancyTimer.MasterDown, p.MasterDownInterval(s.Priority, s.MasterAdverInterval));
        if (!s.IsPreemptDelayRunning)
            effects.StartTimer(RedundancyTimer.PreemptDelay, p.PreemptDelay);
        return s with { FastTakeoverReason = FastTakeoverReason.None, IsPreemptDelayRunning = true };
    }

    public static RedundancyState OnPreemptDelayElapsed(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        var next = s with { IsPreemptDelayRunning = false, IsPreemptDelayOver = true };
        return Preempts(p, s) && s.FastTakeoverReason == FastTakeoverReason.None && !s.Master.IsNone && IsMasterLower(p, s)
            ? BeginPreemption(p, next, ref effects)
            : next;
    }

    /// <summary>Accepts the Master: restarts the full Master_Down_Interval and cancels any pending takeover.</summary>
    public static RedundancyState FollowMaster(in RedundancyParameters p, in RedundancyState s, ref EffectList effects)
    {
        if (s.IsPreemptDelayRunning)
            effects.StopTimer(RedundancyTimer.PreemptDelay);
        effects.StartTimer(RedundancyTimer.MasterDown, p.MasterDownInterval(s.Priority, s.MasterAdverInterval));
        return s with { FastTakeoverReason = FastTakeoverReason.None, IsPreemptDelayRunning = false, IsPreemptDelayOver = false };
    }

    /// <summary>
    /// The Master's heartbeats have resumed. A Backup that was about to take over probes whether the Master still has the address.
    /// </summary>
    public static RedundancyState OnMasterAlive(in RedundancyState s, ref EffectList effects) =>
        s.FastTakeoverReason == FastTakeoverReason.Succeeding
            ? ProbeMaster(
                s with { FastTakeoverReason = FastTakeoverReason.None },
                MasterProbeTimeout + VrrpTimers.SkewTime(s.Priority, SuccessionInterval),
                ref effects)
            : s;
}
