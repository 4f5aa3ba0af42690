namespace HaActors.Net.Redundancy;

/// <summary>
/// Detects the failure of a peer, as a pure function of state and event: no clock, I/O or allocation. Missing heartbeats make a peer
/// suspect, and only unanswered ARP probes make it dead. No received frame can mark a peer as dead.
/// <code>
/// Unproven  reply -> Alive                timeout -> probe again
/// Alive     timeout -> Probing
/// Probing   reply -> Stalled              timeout -> probe again, or Dead    heartbeat -> Alive
/// Stalled   timeout -> Probing, or Gone   heartbeat -> Alive
/// Dead      reply -> Stalled              timeout -> probe again             heartbeat -> Alive
/// </code>
/// </summary>
internal static class PeerFailureDetector
{
    /// <summary>
    /// Maximum time between heartbeats. Waking the thread for each incoming heartbeat would be costly, so they are read only when this node
    /// sends its own. All times in this class are in microseconds.
    /// </summary>
    public const long HeartbeatInterval = 24_000;

    /// <summary>The shortest silence that makes a peer suspect. One heartbeat may be half an interval late.</summary>
    public const long MinSuspectTimeout = HeartbeatInterval * 3 / 2;

    /// <summary>Timeout for an ARP probe. A live kernel replies in less than a tenth of this time.</summary>
    public const long ProbeTimeout = 2_000;

    /// <summary>Number of unanswered probes after which a host is declared dead.</summary>
    public const int MaxProbes = 3;

    private const int MaxMissedHeartbeats = 20;

    // The accepted probability that packet loss alone explains the missing heartbeats and probe replies. There are many chances for such an
    // error every second, so this amounts to one false positive in several hours.
    private const double MaxFalsePositiveProbability = 1e-6;

    // Weight of one heartbeat in the loss average, which therefore covers the last few seconds.
    private const double LossWeight = 1 / 256.0;

    private const long InitialProbeInterval = 1_000_000;

    // A host whose process is stalled may still die, so it is probed at growing intervals. Probing stops after a timeout, so that a node
    // that has shut down normally is not probed forever.
    private const long MaxStallProbeInterval = 2_000_000;
    private const long StallTimeout = 10_000_000;

    // A host that seems dead may only be cut off from this node, and announce its addresses. If its process ends before the path is
    // repaired, no heartbeat shows the repair.
    private const long DeadProbeInterval = 500_000;

    /// <summary>The state after a peer's first heartbeat. The first probe is due immediately.</summary>
    public static PeerState InitialState(long at, uint sequence) => new(PeerPhase.Unproven, at, at, sequence, 0, false, 0);

    /// <summary>Returns the next state and the action to perform.</summary>
    public static PeerState Step(in PeerState s, in PeerEvent e, out PeerEffect effect)
    {
        effect = PeerEffect.None;
        return e.Kind switch
        {
            PeerEventKind.Heartbeat => OnHeartbeat(s, e, ref effect),
            PeerEventKind.ProbeReply => OnProbeReply(s, e, ref effect),
            PeerEventKind.Closed => OnConnectionsClosed(s, e.At, ref effect),
            _ => OnTimeout(s, e.At, ref effect),
        };
    }

    /// <summary>How long the peer may be silent before it becomes suspect.</summary>
    public static long SuspectTimeout(in PeerState s)
    {
        var (chance, unanswered) = (1.0, s.Loss * (2 - s.Loss));
        for (var i = 0; i < MaxProbes; i++)
            chance *= unanswered;
        var missing = 1;
        for (chance *= s.Loss; chance > MaxFalsePositiveProbability && missing < MaxMissedHeartbeats; missing++)
            chance *= s.Loss;
        return ((missing - 1) * HeartbeatInterval) + MinSuspectTimeout;
    }

    /// <summary>Shortens the timeout for the peer's next heartbeat.</summary>
    private static PeerState OnConnectionsClosed(in PeerState s, long at, ref PeerEffect effect)
    {
        if (s.IsStalled && !s.HasClosed)
            effect = PeerEffect.End;
        var next = s with { ClosedAt = at };
        return s.Phase == PeerPhase.Alive ? next with { Due = Math.Max(at, HeartbeatDeadline(next, s.LastHeartbeatAt)) } : next;
    }

    private static long HeartbeatDeadline(in PeerState s, long heartbeatAt) =>
        heartbeatAt + (heartbeatAt < s.ClosedAt ? SuspectTimeout(s) * 4 / 5 : SuspectTimeout(s) + s.FailoverTime);

    private static PeerState OnHeartbeat(in PeerState s, in PeerEvent e, ref PeerEffect effect)
    {
        // Ignore a reordered heartbeat.
        var lost = unchecked((int)(e.Sequence - s.Sequence)) - 1;
        if (lost < 0)
            return s;
        var next = s with { Loss = EstimateLoss(s.Loss, lost), LastHeartbeatAt = e.At, Sequence = e.Sequence };
        if (s.Phase == PeerPhase.Unproven)
            return next with { Due = Math.Min(s.Due, e.At + InitialProbeInterval) };
        if (s.IsStalled || s.Phase is PeerPhase.Dead or PeerPhase.Gone)
            effect = PeerEffect.MarkAlive;
        return next with { Phase = PeerPhase.Alive, Due = HeartbeatDeadline(next, e.At), ProbesSent = 0, IsStalled = false };
    }

    /// <summary>A few missing heartbeats indicate packet loss. Many indicate an outage, which leaves the estimate unchanged.</summary>
    private static double EstimateLoss(double loss, int lost)
    {
        if (lost > MaxMissedHeartbeats)
            return loss;

        for (var i = 0; i < lost; i++)
            loss += (1 - loss) * LossWeight;
        return loss * (1 - LossWeight);
    }

    private static PeerState OnProbeReply(in PeerState s, in PeerEvent e, ref PeerEffect effect)
    {
        switch (s.Phase)
        {
            case PeerPhase.Unproven:
                return s with { Phase = PeerPhase.Alive, Due = s.LastHeartbeatAt + SuspectTimeout(s) + s.FailoverTime };
            case PeerPhase.Probing or PeerPhase.Dead:
                effect = s.IsStalled ? PeerEffect.None : s.HasClosed ? PeerEffect.End : PeerEffect.MarkStalled;
                var wait = s.HasClosed ? StallTimeout : Math.Min(2 * (e.At - s.LastHeartbeatAt), MaxStallProbeInterval);
                return s with { Phase = PeerPhase.Stalled, Due = e.At + wait, ProbesSent = 0, IsStalled = true };
            default:
                return s;
        }
    }

    private static PeerState OnTimeout(in PeerState s, long now, ref PeerEffect effect)
    {
        switch (s.Phase)
        {
            case PeerPhase.Unproven:
                effect = PeerEffect.Probe;
                return s with { Due = now - s.LastHeartbeatAt > StallTimeout ? long.MaxValue : now + InitialProbeInterval };
            case PeerPhase.Stalled when now - s.LastHeartbeatAt > StallTimeout:
                return s with { Phase = PeerPhase.Gone, Due = long.MaxValue };
            case PeerPhase.Alive or PeerPhase.Stalled:
                effect = PeerEffect.Probe;
                return s with { Phase = PeerPhase.Probing, ProbesSent = 1, Due = now + ProbeTimeout };
            case PeerPhase.Probing when s.ProbesSent < MaxProbes:
                effect = PeerEffect.Probe;
                return s with { ProbesSent = s.ProbesSent + 1, Due = now + ProbeTimeout };
            case PeerPhase.Probing:
                effect = PeerEffect.DeclareDead;
                return s with { Phase = PeerPhase.Dead, Due = now + InitialProbeInterval };
            case PeerPhase.Dead:
                effect = PeerEffect.Probe;
                return s with { Due = now + DeadProbeInterval };
            default:
                return s with { Due = long.MaxValue };
        }
    }
}
