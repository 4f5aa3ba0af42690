using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>
/// Probes hosts by unicast ARP, to which their kernels reply immediately, regardless of packet filters and stalled processes. A node
/// without IPv4 uses neighbour discovery. Probes carry the node's own address, so they attract no traffic for a VIP. Redundancy thread
/// only.
/// </summary>
internal sealed class HostProber
{
    // How long after a probe its replies are accepted. Even a late reply proves that the host is alive.
    private static readonly long ReplyWindow = Ticks.PerSecond;

    private readonly byte[] _probe = new byte[NeighbourAdvert.FrameSize];
    private readonly byte[] _received = new byte[Heartbeat.MaxFrameLength];

    /// <summary>Charges one probe to the link's budget. Returns false if the probe must wait.</summary>
    public static bool TrySpend(EngineLink link, ArpUse use) =>
        link.SelectSource(v6: false).IsNone || link.Arp.TrySpend(use, 1, link.Now);

    public static bool CanProbe(EngineLink link, WireAddress target) => target.IsV6 == link.SelectSource(v6: false).IsNone;

    /// <returns>False if the target's address family is not the one that this node probes with.</returns>
    public bool TrySend(EngineLink link, MacAddress mac, WireAddress target)
    {
        // Discard queued replies to the kernel's own ARP requests. An old reply must not make a dead host look alive.
        var now = link.Now;
        while (now - link.LastProbeAt > ReplyWindow && link.Heartbeats!.ReceiveProbeReply(_received, out _) > 0)
        {
        }

        link.LastProbeAt = now;
        var source = link.SelectSource(v6: link.SelectSource(v6: false).IsNone);
        if (source.IsNone || source.IsV6 != target.IsV6)
            return false;
        var length = target.IsV6
            ? NeighbourAdvert.WriteUnicastSolicitation(_probe, link.Mac, source, mac, target)
            : ArpFrame.WriteRequest(_probe, link.Mac, source.V4, mac, target.V4);
        link.Heartbeats!.Send(_probe.AsSpan(0, length));
        return true;
    }

    /// <summary>Reads the next reply to a recent probe. Returns false if there is none.</summary>
    public bool TryReceive(EngineLink link, long now, out WireAddress sender)
    {
        sender = default;
        while (sender.IsNone && now - link.LastProbeAt <= ReplyWindow && link.Heartbeats!.ReceiveProbeReply(_received, out _) > 0)
        {
            if (ArpFrame.TryRead(_received, out var arp) && link.IsOwnAddress(arp.TargetIp))
                sender = arp.SenderIp;
            else if (NeighbourAdvert.TryRead(_received, out var advert) && advert.IsSolicited && link.IsOwnAddress(advert.Destination))
                sender = advert.Target;
        }

        return !sender.IsNone;
    }
}
