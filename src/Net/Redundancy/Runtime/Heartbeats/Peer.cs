using System.Collections.Immutable;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>Another cluster node, or one of its NICs, as seen on one local interface.</summary>
internal sealed class Peer
{
    /// <summary>The time that two owners of one address need after an outage to decide which of them keeps it, in microseconds.</summary>
    public const long SettleTime = 250_000;

    // The peer counts as lossy after this many gaps in its heartbeats, provided that each gap follows the previous one within the gap
    // timeout (which is in microseconds).
    private const int MinGaps = 3;
    private const long GapTimeout = 3_000_000;

    // A peer counts as silent after this many microseconds without a heartbeat: short enough for status to show a fault within a second,
    // and long enough to ignore a scheduling delay.
    private const long SilentAfter = 400_000;

    // This many missing heartbeats in a row count as an outage. That is long enough for the peer to have taken over an address and given it
    // back.
    private const int MinOutage = 4;

    // The probes of all nodes make a peer's kernel send one ARP reply in this many microseconds, after a burst of a few.
    private const long ReplyInterval = 400_000;
    private const int MaxReplyBurst = 3;

    private long _repliesPaidAt;
    private int _gaps;
    private long _lastGapAt;
    private long _settledAt;

    /// <param name="heartbeat">The peer's first heartbeat.</param>
    /// <param name="mac">The heartbeat's source address.</param>
    /// <param name="at">Arrival time in microseconds.</param>
    public Peer(in Heartbeat heartbeat, MacAddress mac, long at)
    {
        (Incarnation, Mac, AdvertRequestId, State) =
            (heartbeat.Incarnation, mac, heartbeat.AdvertRequestId, PeerFailureDetector.InitialState(at, heartbeat.Sequence));
        UpdateAddresses(heartbeat);
        HeardSince = at;

        // A first heartbeat may end an outage too: this node may have announced its addresses while its switch port was closed.
        _settledAt = at + SettleTime;
    }

    public ulong Incarnation { get; }

    public MacAddress Mac { get; }

    /// <summary>The name of the local interface.</summary>
    public string Interface { get; init; } = "";

    /// <summary>The peer's own addresses on this segment, IPv4 first. They are the sources of its adverts.</summary>
    public WireAddress[] Addresses { get; private set; } = [];

    /// <summary>The counter in the peer's last heartbeat. A change asks Masters to send an advert.</summary>
    public byte AdvertRequestId { get; set; }

    public PeerState State { get; set; }

    /// <summary>The time of the first heartbeat after the last silence, in microseconds.</summary>
    public long HeardSince { get; private set; }

    /// <summary>True from the verdict that the peer has died as an owner until its next heartbeat.</summary>
    public bool HasDiedAsOwner { get; set; }

    /// <summary>True if the peer's last heartbeat reported that the peer no longer receives this node's heartbeats.</summary>
    public bool MissesThisNode { get; set; }

    /// <summary>True if its last heartbeat listed this node as heard. A peer that started deaf neither hears nor misses it.</summary>
    public bool HearsThisNode { get; set; }

    /// <summary>See <see cref="NodeLiveness.Hears"/>.</summary>
    public ImmutableArray<MacAddress> Hears { get; private set; } = [];

    /// <summary>See <see cref="NodeLiveness.Offers"/>.</summary>
    public RouterIdSet Offers { get; set; }

    /// <summary>The value of <see cref="NodeLiveness.IsLinkIsolated"/> that observers were last told.</summary>
    public bool IsLinkIsolated { get; set; }

    /// <param name="now">Microseconds.</param>
    public bool IsSilent(long now) => now - State.LastHeartbeatAt > SilentAfter;

    /// <summary>See <see cref="NodeLiveness.IsHeardUnproven"/>. It is updated at each heartbeat and probe.</summary>
    public bool IsHeardUnproven { get; set; } = true;

    /// <summary>Whether the peer has not been silent between two times, in microseconds.</summary>
    public bool IsHeard(long since, long now) => HeardSince <= since && !IsSilent(now);

    /// <summary>Limits how often a starved peer is probed. Returns false if the probe must wait.</summary>
    /// <param name="now">Microseconds.</param>
    /// <param name="probers">The number of nodes that probe it.</param>
    public bool MayBeProbed(long now, int probers) => _repliesPaidAt - now <= (MaxReplyBurst - 1) * ReplyInterval * probers;

    /// <inheritdoc cref="MayBeProbed" path="/param"/>
    public void CountReply(long now, int probers) => _repliesPaidAt = Math.Max(_repliesPaidAt, now) + (ReplyInterval * probers);

    public bool HasAddress(WireAddress address) => Addresses.AsSpan().Contains(address);

    /// <summary>Counts a gap if heartbeats are missing before this one. Call it before <see cref="State"/> is updated.</summary>
    /// <param name="at">Microseconds.</param>
    public void CountGap(uint sequence, long at)
    {
        if (IsSilent(at))
            HeardSince = at;
        var missing = unchecked((int)(sequence - State.Sequence)) - 1;
        if (missing > 0)
            (_gaps, _lastGapAt) = (at - _lastGapAt < GapTimeout ? Math.Min(_gaps + 1, MinGaps) : 1, at);
        if (missing >= MinOutage)
            _settledAt = at + SettleTime;
    }

    /// <summary>Counts an outage, because the peer may have announced an address of this node just before it failed.</summary>
    /// <param name="now">Microseconds.</param>
    public void OnLostAsRival(long now) => _settledAt = now + SettleTime;

    /// <summary>Returns true once per heartbeat outage, shortly after its end.</summary>
    /// <param name="now">Microseconds.</param>
    public bool TryCompleteOutage(long now)
    {
        if (now < _settledAt)
            return false;
        _settledAt = long.MaxValue;
        return true;
    }

    /// <summary>Whether the peer's heartbeats have recently had repeated gaps.</summary>
    /// <param name="now">Microseconds.</param>
    public bool IsLossy(long now) => _gaps == MinGaps && now - _lastGapAt < GapTimeout;

    /// <summary>Whether the heartbeat lists the addresses already known.</summary>
    public bool HasSameAddresses(in Heartbeat heartbeat)
    {
        for (var i = 0; i < Addresses.Length && i < heartbeat.Count; i++)
        {
            if (Addresses[i] != heartbeat[i])
                return false;
        }

        return Addresses.Length == heartbeat.Count;
    }

    /// <param name="own">This node's MAC address.</param>
    /// <returns>True if <see cref="Hears"/> has changed. Allocates only then.</returns>
    public bool UpdateHears(in Heartbeat heartbeat, MacAddress own)
    {
        Span<MacAddress> heard = stackalloc MacAddress[Heartbeat.MaxEntries];
        heard = heard[..heartbeat.ReadHeardPeers(heard, except: own)];
        if (heard.SequenceEqual(Hears.AsSpan()))
            return false;
        Hears = [.. heard];
        return true;
    }

    public void UpdateAddresses(in Heartbeat heartbeat)
    {
        var addresses = new WireAddress[heartbeat.Count];
        for (var i = 0; i < addresses.Length; i++)
            addresses[i] = heartbeat[i];
        Addresses = addresses;
    }
}
