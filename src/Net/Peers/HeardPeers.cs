using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Redundancy;
using HaActors.Net.Wire;

namespace HaActors.Net.Peers;

/// <summary>The latest heartbeat state of each peer on each interface, as evidence for <see cref="PeerTable"/>. Immutable.</summary>
public sealed record HeardPeers(ImmutableArray<HeardPeer> All)
{
    /// <summary>Above this number, the nodes that are not alive are forgotten.</summary>
    public const int MaxEntries = 256;

    public static readonly HeardPeers None = new([]);

    // A report that arrives this long after a process seemed to end was not merely queued.
    private static readonly TimeSpan MaxReportDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>True if the process of at least one other node is running.</summary>
    public bool IsAnyRunning => All.Any(peer => Judge(peer).IsRunning());

    /// <summary>True if no other node is running, and at least one may only be cut off.</summary>
    public bool IsSilent => !IsAnyRunning && All.Any(peer => Judge(peer) == PeerVerdict.Silent);

    /// <summary>True if neither the other nodes nor any other host on their segments replies to this node.</summary>
    public bool IsIsolated => !All.IsEmpty && All.All(peer => peer.Node.IsLinkIsolated);

    /// <param name="now">A monotonic time.</param>
    public HeardPeers With(NodeLiveness node, TimeSpan now)
    {
        var known = All.FirstOrDefault(IsSameNode);
        var others = All.RemoveAll(peer => IsSameNode(peer) || (All.Length >= MaxEntries && peer.Node.Phase != PeerPhase.Alive));
        if (known?.Node.Phase == node.Phase)
            return new(others.Add(known with { Node = node }));
        return new(others.Add(new HeardPeer(node, now) { HasReturned = known is { Heartbeats: not HeartbeatEvidence.Arriving } }));

        bool IsSameNode(HeardPeer peer) => peer.Node.Interface == node.Interface
            && ((node.Mac != default && peer.Node.Mac == node.Mac) || peer.Node.Addresses[0].Equals(node.Addresses[0]));
    }

    public HeardPeer? Find(IPAddress? address) => All.LastOrDefault(peer => address is not null && peer.Node.Addresses.Contains(address));

    public HeardPeer? Find(string interfaceName, MacAddress mac) =>
        All.FirstOrDefault(peer => peer.Node.Interface == interfaceName && peer.Node.Mac == mac);

    /// <summary>True if the change shows that a path has opened: the peer is new, or one of the nodes did not hear the other.</summary>
    public bool IsReconnectedBy(NodeLiveness node)
    {
        if (node.HearsThisNodeAgain)
            return true;

        // While no other peer hears this node, the path that has opened is the peer's own.
        var known = Find(node.Addresses[0]);
        var others = All.Where(peer => peer != known && peer.Node.Interface == node.Interface)
            .Where(peer => peer.Heartbeats == HeartbeatEvidence.Arriving).ToList();
        if (others.Count > 0 && others.TrueForAll(peer => peer.Node.MissesThisNode))
            return false;
        return node.Phase == PeerPhase.Unproven || (node.Phase != PeerPhase.Dead && known?.Node.Phase == PeerPhase.Dead);
    }

    public bool IsHeardByOthers(string interfaceName, MacAddress mac) => All.Any(
        peer => peer.Node.Interface == interfaceName && peer.Heartbeats == HeartbeatEvidence.Arriving && peer.Node.Hears.Contains(mac));

    /// <param name="peer">Null if none of the node's heartbeats has arrived.</param>
    /// <param name="cluster">The default leaves the decision to the heartbeats.</param>
    /// <param name="reportedAt">When the node's last report arrived.</param>
    public PeerVerdict Judge(HeardPeer? peer, ClusterEvidence cluster = ClusterEvidence.Reachable, TimeSpan reportedAt = default)
    {
        if (peer is null)
            return PeerTable.Judge(new PeerEvidence(HeartbeatEvidence.None, cluster));

        var hasReconnected = peer.Heartbeats == HeartbeatEvidence.Closed && cluster == ClusterEvidence.Reachable
            && reportedAt >= peer.Since + MaxReportDelay;
        return PeerTable.Judge(new PeerEvidence(hasReconnected ? HeartbeatEvidence.Stopped : peer.Heartbeats, cluster)
        {
            MissesThisNode = peer.Node.MissesThisNode,
            IsHeardByOthers = IsHeardByOthers(peer.Node.Interface, peer.Node.Mac),
        });
    }
}

/// <summary>An entry of <see cref="HeardPeers"/>.</summary>
/// <param name="Since">When the node entered its phase.</param>
public sealed record HeardPeer(NodeLiveness Node, TimeSpan Since)
{
    /// <summary>True if the node's heartbeats did not arrive in its previous phase.</summary>
    public bool HasReturned { get; init; }

    public HeartbeatEvidence Heartbeats => Node.Phase switch
    {
        PeerPhase.Unproven when !Node.IsHeardUnproven => HeartbeatEvidence.Inconclusive,
        PeerPhase.Stalled => HeartbeatEvidence.Stopped,
        PeerPhase.Gone => HeartbeatEvidence.Closed,
        PeerPhase.Dead => HeartbeatEvidence.Lost,
        _ => HeartbeatEvidence.Arriving,
    };
}
