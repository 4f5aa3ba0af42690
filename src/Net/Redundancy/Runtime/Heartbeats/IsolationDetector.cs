using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Heartbeats;

/// <summary>
/// Probes the other hosts on an interface while at least half of the nodes are silent. If none of them replies either, the fault is this
/// node's own, which heartbeats alone cannot show. Redundancy thread only.
/// </summary>
internal sealed class IsolationDetector(VipTable vips, HostProber prober, PeerEvents events, IBackgroundWork background)
{
    // In microseconds. By then a takeover is complete, so the lookup of the neighbours does not delay its notifications.
    private const long MinSilence = 80_000;

    public void Poll(long now)
    {
        foreach (var link in vips.Links)
        {
            var isolation = link.Isolation;
            // Peers from before a link flap count too. Otherwise the flap would hide that this node receives nothing.
            var peers = link.Peers.Count + link.FormerPeers.Count;
            // A standby may never use its gateway, and cannot resolve it once it is cut off.
            if (link.Peers.Count > 0 && isolation.TryBeginGatewayLookup(now))
                background.FindGateways(link);
            var silent = CountSilent(link.Peers, now) + CountSilent(link.FormerPeers, now);
            // A peer that has never replied to a probe does not end an isolation, because this node may still be unable to send.
            var doubted = silent + (isolation.IsIsolated ? CountHeardUnproven(link.Peers, now) : 0);
            // A node that starts while it is cut off knows no peers, and has only its gateway as evidence.
            var isSilent = link is { IsUp: true, Heartbeats: not null } && (peers == 0 ? isolation.IsSuspected : doubted * 2 > peers);
            if (isSilent && !isolation.IsProbing)
            {
                background.FindProbeTargets(link);
                isolation.BeginProbing();
            }

            // The kernel has given up on its neighbours, and would retry them only once a second.
            if (!isSilent && isolation is { IsProbing: true, IsIsolated: true })
                background.ResetFailedNeighbours(link);
            isolation.IsProbing = isSilent;
            if (!isSilent)
                isolation.OnReply(now);
            else if (isolation.IsProbeDue(now))
                SendRound(link, now, hearsPeer: silent < peers);

            foreach (var peer in link.Peers)
                events.SetLinkIsolated(peer, isolation.IsIsolated);
            foreach (var peer in link.FormerPeers)
                events.SetLinkIsolated(peer, isolation.IsIsolated);
        }
    }

    private static int CountSilent(List<Peer> peers, long now)
    {
        var silent = 0;
        foreach (var peer in peers)
        {
            if (IsSilent(peer, now))
                silent++;
        }

        return silent;
    }

    private static int CountHeardUnproven(List<Peer> peers, long now)
    {
        var unproven = 0;
        foreach (var peer in peers)
        {
            if (peer.State.Phase == PeerPhase.Unproven && !IsSilent(peer, now))
                unproven++;
        }

        return unproven;
    }

    private static bool IsSilent(Peer peer, long now) =>
        (now / Ticks.PerMicrosecond) - peer.State.LastHeartbeatAt >= MinSilence + peer.State.FailoverTime;

    private static bool Contains(List<Peer> peers, MacAddress mac)
    {
        foreach (var peer in peers)
        {
            if (peer.Mac == mac)
                return true;
        }

        return false;
    }

    public static bool CanProbeGateway(EngineLink link) => FindTarget(link, link.Gateways) is not null;

    /// <summary>Returns the host that replied last. After a round without a reply, returns the next one.</summary>
    private static NeighbourEntry? FindTarget(EngineLink link, NeighbourEntry[] hosts)
    {
        var last = hosts.AsSpan().IndexOf(link.Isolation.Target);
        var first = last < 0 || link.Isolation.UnansweredRounds > 0 ? last + 1 : last;
        for (var i = 0; i < hosts.Length; i++)
        {
            var host = hosts[(first + i) % hosts.Length];
            if (!Contains(link.Peers, host.Mac) && !Contains(link.FormerPeers, host.Mac) && HostProber.CanProbe(link, host.Address))
                return host;
        }

        return null;
    }

    /// <summary>Without a host to probe there is no evidence, so no round is counted.</summary>
    private void SendRound(EngineLink link, long now, bool hearsPeer)
    {
        // Only a silent gateway outweighs the heartbeats of a peer. Other hosts may simply have left.
        if (hearsPeer && link.Isolation.Neighbours is not [{ IsGateway: true }, ..])
        {
            link.Isolation.OnReply(now);
            return;
        }

        var isolation = link.Isolation;
        if ((FindTarget(link, isolation.Neighbours) ?? FindTarget(link, link.Gateways)) is not { } target)
            return;

        // The verdict on the earlier rounds does not wait for the budget.
        var isSent = HostProber.TrySpend(link, isolation.IsIsolated ? ArpUse.PeerProbe : ArpUse.Urgent)
            && prober.TrySend(link, target.Mac, target.Address);
        if (!isSent && isolation.UnansweredRounds < LinkIsolation.RoundsUntilIsolated)
            return;

        isolation.Target = target;

        // The last round got no reply. The probed hosts may have left, so look for current ones.
        if (isolation.UnansweredRounds == 1 || isolation.IsIsolated)
            background.FindProbeTargets(link);
        isolation.OnRoundSent(now);
    }
}
