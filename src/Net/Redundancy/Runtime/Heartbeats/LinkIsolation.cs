using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>The state that <see cref="IsolationDetector"/> keeps for one interface. Times are in ticks.</summary>
internal sealed class LinkIsolation
{
    /// <summary>
    /// The number of unanswered rounds after which the node is isolated, about 0.25 s. Rounds are counted instead of time, so that a stall
    /// of this node does not look like isolation.
    /// </summary>
    public const int RoundsUntilIsolated = 5;

    // The status of a node whose peers have stopped must show its isolation within a second.
    private static readonly long ProbeInterval = Ticks.PerSecond * 400 / 1000;

    // The loop wakes for each heartbeat and reads the replies then, so it sends a round on every second wake-up.
    private static readonly long RetryInterval = Ticks.PerSecond * 40 / 1000;

    private static readonly long IsolatedInterval = Ticks.PerSecond / 5;

    // A lookup reads all routes, so it becomes rarer. The first one may only make the kernel resolve the gateway.
    private static readonly long MaxLookupInterval = 300 * Ticks.PerSecond;

    private long _lookupInterval = Ticks.PerSecond / 2;
    private long _nextLookup;
    private long _nextProbe;
    private long _settledAt = TimerTable.Never;

    /// <summary>The hosts that this node recently communicated with, gateways first.</summary>
    public NeighbourEntry[] Neighbours { get; set; } = [];

    /// <summary>True while the notifier thread has a lookup of <see cref="Neighbours"/> in its queue.</summary>
    public bool IsLookupQueued { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The host that the last round has probed.</summary>
    public NeighbourEntry Target { get; set; }

    /// <summary>True while the other hosts are being probed.</summary>
    public bool IsProbing { get; set; }

    /// <summary>True from a takeover that the gateway has not confirmed until any host replies.</summary>
    public bool IsSuspected { get; set; }

    /// <summary>The rounds of probes since the last reply, including the one that is still awaiting replies.</summary>
    public int UnansweredRounds { get; private set; }

    public bool IsIsolated { get; private set; }

    /// <summary>
    /// True already after two unanswered rounds. That is too little to give up a VIP. But status must show it before a node whose link has
    /// just come up takes a VIP that it cannot serve.
    /// </summary>
    public bool LacksReplies => IsIsolated || UnansweredRounds > 2;

    /// <summary>True while the gateway may have missed an announcement that has not been repeated yet.</summary>
    public bool AwaitsAnnouncement => IsSuspected || _settledAt != TimerTable.Never;

    /// <summary>Makes the first round of a new silence due immediately.</summary>
    public void BeginProbing() => _nextProbe = 0;

    public bool IsProbeDue(long now) => now >= _nextProbe;

    /// <summary>Returns true if a lookup of the gateways is due, and assumes that it is made.</summary>
    public bool TryBeginGatewayLookup(long now)
    {
        if (now < _nextLookup)
            return false;
        _nextLookup = now + _lookupInterval;
        _lookupInterval = Math.Min(2 * _lookupInterval, MaxLookupInterval);
        return true;
    }

    public void OnRoundSent(long now)
    {
        IsIsolated |= UnansweredRounds == RoundsUntilIsolated;
        UnansweredRounds = Math.Min(UnansweredRounds + 1, RoundsUntilIsolated);
        _nextProbe = now + (IsIsolated ? IsolatedInterval : RetryInterval);
    }

    /// <summary>Handles a reply or a heartbeat from any host.</summary>
    public void OnReply(long now)
    {
        var endsOutage = IsSuspected || UnansweredRounds > 1;
        IsSuspected = false;
        if (UnansweredRounds == 0)
            return;
        if (endsOutage)
            _settledAt = now + (Peer.SettleTime * Ticks.PerMicrosecond);
        (UnansweredRounds, _nextProbe) = (0, now + ProbeInterval);
    }

    /// <summary>Returns true once per outage, shortly after the first reply, and ends the isolation then.</summary>
    public bool TryCompleteOutage(long now)
    {
        if (now < _settledAt)
            return false;
        (_settledAt, IsIsolated) = (TimerTable.Never, false);
        return true;
    }
}
