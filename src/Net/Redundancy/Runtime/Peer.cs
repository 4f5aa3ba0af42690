using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Another node of the cluster on one of our interfaces, or a network card of it.</summary>
internal sealed class Peer
{
    // So many gaps in its heartbeats, each within the timeout of the one before, count as packet loss. Microseconds.
    private const int MinGaps = 3;
    private const long GapTimeout = 3_000_000;

    private int _gaps;
    private long _lastGapAt;

    /// <param name="beat">Its first.</param>
    /// <param name="mac">It came from there.</param>
    /// <param name="at">When, microseconds.</param>
    public Peer(in Beat beat, MacAddress mac, long at)
    {
        (Incarnation, Mac, Call, State) = (beat.Incarnation, mac, beat.Call, PeerRules.First(at, beat.Sequence));
        Take(beat);
    }

    public ulong Incarnation { get; }

    public MacAddress Mac { get; }

    /// <summary>Its own ones there, IPv4 first: sources of its adverts.</summary>
    public WireAddress[] Addresses { get; private set; } = [];

    /// <summary>Its last question who is Master.</summary>
    public byte Call { get; set; }

    public PeerState State { get; set; }

    public bool Has(WireAddress address) => Addresses.AsSpan().Contains(address);

    /// <summary>Counts a gap if heartbeats are missing before this one. Call it before <see cref="State"/> is updated.</summary>
    /// <param name="at">Microseconds.</param>
    public void CountGap(uint sequence, long at)
    {
        if (unchecked((int)(sequence - State.Sequence)) > 1)
            (_gaps, _lastGapAt) = (at - _lastGapAt < GapTimeout ? Math.Min(_gaps + 1, MinGaps) : 1, at);
    }

    /// <summary>Whether its heartbeats have had repeated gaps until recently.</summary>
    /// <param name="now">Microseconds.</param>
    public bool IsLossy(long now) => _gaps == MinGaps && now - _lastGapAt < GapTimeout;

    /// <summary>Whether a beat names the addresses that are known.</summary>
    public bool IsAt(in Beat beat)
    {
        for (var i = 0; i < Addresses.Length && i < beat.Count; i++)
        {
            if (Addresses[i] != beat[i])
                return false;
        }

        return Addresses.Length == beat.Count;
    }

    /// <summary>Its addresses are others now.</summary>
    public void Take(in Beat beat)
    {
        var addresses = new WireAddress[beat.Count];
        for (var i = 0; i < addresses.Length; i++)
            addresses[i] = beat[i];
        Addresses = addresses;
    }
}
