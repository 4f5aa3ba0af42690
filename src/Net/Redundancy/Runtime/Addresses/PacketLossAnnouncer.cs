using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Repeats gratuitous ARP while heartbeats are being lost, and after they were interrupted. A peer may then take an address for a moment
/// and announce it. If its adverts are lost too, the owner never notices, and clients keep sending to that peer. Redundancy thread only.
/// </summary>
internal sealed class PacketLossAnnouncer(VipTable vips, Announcer announcer, HeartbeatMonitor heartbeats)
{
    private static readonly long Interval = Ticks.PerSecond / 2;

    // Longer than the interval of a rival's gateway probes, and than a cut that a VRRP backup with default timers would wait out.
    private static readonly long RivalTimeout = Ticks.PerSecond * 36 / 10;

    private long _nextRepeat;

    public void Poll(long now)
    {
        var isRepeatDue = now >= _nextRepeat;
        if (isRepeatDue)
        {
            _nextRepeat = now + Interval;
            AnnounceAfterRivals(now);
        }

        var microseconds = now / Ticks.PerMicrosecond;
        foreach (var link in vips.Links)
        {
            // The end of an isolation needs no heartbeat, because the peer that took the addresses may have failed meanwhile.
            var mustAnnounce = link.Isolation.TryCompleteOutage(now);
            foreach (var peer in link.Peers)
                mustAnnounce |= peer.TryCompleteOutage(microseconds) || (isRepeatDue && peer.IsLossy(microseconds));
            if (mustAnnounce)
                Announce(link);
        }
    }

    /// <summary>A second owner may end without ever being heard. The hosts on the segment would keep sending to it.</summary>
    private void AnnounceAfterRivals(long now)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State: { State: VipState.Master, Leaving: false }, Gateway.EndsAtRival: false } machine
                && machine.RivalSuspectedAt > machine.Since
                && now - machine.RivalSuspectedAt > RivalTimeout)
            {
                machine.RivalSuspectedAt = 0;
                announcer.Announce(machine);
            }
        }
    }

    private void Announce(EngineLink link)
    {
        // On a lossy link, three adverts in a row would be lost too often at the normal interval.
        heartbeats.RequestAdverts(link);
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is { State: { State: VipState.Master, Leaving: false } } machine && machine.Link == link)
                announcer.Announce(machine);
        }
    }
}
