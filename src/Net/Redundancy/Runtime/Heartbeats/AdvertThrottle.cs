using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>
/// Slows adverts while heartbeats and ARP probes can detect the failure of every peer. Uses the normal interval with nodes of an older
/// release or other routers, which send no heartbeats. Also uses it where a live owner is sometimes declared dead and only its next advert
/// corrects the mistake: on a lossy network, and while a peer seems dead, because that peer may still run and take over unheard. Redundancy
/// thread only.
/// </summary>
internal sealed class AdvertThrottle(VipTable vips, VipStepper stepper)
{
    // How long a router outside the cluster is assumed to be present after its last advert. Such a router sends nothing while it is a
    // Backup, so silence does not prove that it is gone.
    private static readonly long ExternalRouterRetention = 3600 * Ticks.PerSecond;

    // Above this fraction of lost heartbeats, adverts are not slowed. It equals about six lost heartbeats within a few seconds.
    private const double MaxLoss = 0.02;

    private long _updatedAt;

    /// <summary>The number of other nodes in the cluster, whether or not their heartbeats arrive.</summary>
    public int ExpectedPeers { get; set; } = int.MaxValue;

    public void Update(long now)
    {
        for (var slot = 0; slot < vips.BySlot.Count; slot++)
        {
            if (vips.BySlot[slot] is not { Parameters.ThrottledInterval: > 0 } machine)
                continue;
            var isThrottled = AreAllPeersMonitored(machine.Link);
            if (isThrottled && machine.LastAdvertAt > _updatedAt && !machine.Link.IsPeer(machine.LastAdvertSource))
                machine.ExternalRouterSeenAt = now;
            isThrottled &= machine.ExternalRouterSeenAt == 0 || now - machine.ExternalRouterSeenAt > ExternalRouterRetention;
            if (isThrottled == machine.Parameters.IsThrottled)
                continue;
            machine.SetThrottled(isThrottled);
            if (machine.State.State == VipState.Master)
                stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.ParametersChanged));
        }

        _updatedAt = now;
    }

    private bool AreAllPeersMonitored(EngineLink link)
    {
        var monitored = 0;
        foreach (var peer in link.Peers)
        {
            if (peer.State.Phase is PeerPhase.Unproven or PeerPhase.Dead || peer.State.Loss > MaxLoss)
                return false;

            // An ended process must not stand in for a member that is unheard, such as its own successor.
            if (peer.State.Phase != PeerPhase.Gone)
                monitored++;
        }

        return monitored > 0 && monitored >= ExpectedPeers;
    }
}
