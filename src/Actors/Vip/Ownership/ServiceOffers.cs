using HaActors.Actors.Cluster;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Peers;

namespace HaActors.Actors.Vip.Ownership;

/// <summary>
/// Moves a VIP away from a node that serves nothing, while the cluster cannot plan that move. The nodes then list the VIPs that they could
/// serve in their heartbeats, which travel on the VIP's own network. Owned by the VIP supervisor.
/// </summary>
internal sealed class ServiceOffers(TimeProvider time)
{
    private Dictionary<string, TimeSpan> _givesWayAt = [];
    private TimeSpan _now;

    /// <summary>The VIPs that this node offers. The set is replaced, never modified.</summary>
    public HashSet<string> Own { get; private set; } = [];

    /// <summary>The time until <see cref="Observe"/> has to be called again; null if no VIP is waiting.</summary>
    public TimeSpan? NextDue => _givesWayAt.Values.Where(due => due > _now).Min(due => (TimeSpan?)(due - _now));

    /// <summary>True if this node has served nothing on the VIP for the settling time, and a peer has offered it all along.</summary>
    public bool GivesWay(string vip) => _givesWayAt.TryGetValue(vip, out var due) && due <= _now;

    public void Observe(NodeConfiguration settings, ClusterSnapshot snapshot, HeardPeers heard)
    {
        var before = _givesWayAt;
        _now = time.GetElapsedTime(0);
        _givesWayAt = [];
        Own = [];
        var peers = heard.All.Where(peer => peer.Heartbeats is HeartbeatEvidence.Arriving or HeartbeatEvidence.Stopped)
            .Where(peer => !peer.Node.MissesThisNode).ToList();
        if (!snapshot.Reports.ContainsKey(settings.Node.Name) || !LacksReport(snapshot, peers))
            return;
        var service = new LocalService(settings, snapshot);
        foreach (var group in settings.Vips.GroupBy(vip => (vip.Together, vip.Together is null ? vip.Name : "")))
        {
            var settleTime = group.Max(service.FindSettleTime);
            if (settleTime is null && group.Any(service.CanServe) && !snapshot.IsDrainedOrStopping(settings.Node.Name))
                Own.UnionWith(group.Select(vip => vip.Name));
            if (settleTime is null || !group.Any(vip => peers.Exists(peer => Offers(peer, vip))))
                continue;
            foreach (var vip in group)
                _givesWayAt[vip.Name] = before.GetValueOrDefault(vip.Name, _now + settleTime.Value);
        }
    }

    private static bool Offers(HeardPeer peer, VipSettings vip) =>
        peer.Node.Interface == vip.Interface && peer.Node.Offers.Contains(vip.Id, vip.IsV6);

    /// <summary>Whether one of the peers may be running without a connection to this node's cluster.</summary>
    private static bool LacksReport(ClusterSnapshot snapshot, List<HeardPeer> peers) => peers.Count > 0
        && (!snapshot.View.Nodes.Keys.All(snapshot.HasCurrentReport)
            || snapshot.Absent.Lost.Any(lost => !snapshot.View.Nodes.ContainsKey(lost.Node))
            || peers.CountBy(peer => peer.Node.Interface).Any(link => link.Value >= snapshot.View.Nodes.Count));
}
