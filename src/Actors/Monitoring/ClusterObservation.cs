using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Peers;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Combines what a node knows from the cluster protocol with the heartbeats and adverts that it sees on the network.</summary>
internal sealed record ClusterObservation(NodeConfiguration Settings, ClusterSnapshot Snapshot, SegmentSnapshot Wire, TimeProvider Time)
{
    public string Self => Settings.Node.Name;

    /// <summary>The members that do not reply to the pings of <see cref="DrainedNodeWatch"/>.</summary>
    public IReadOnlyCollection<string> Unanswered { get; init; } = [];

    /// <inheritdoc cref="LocalStatus.SharesOnlyVips"/>
    public bool SharesOnlyVips { get; init; }

    /// <summary>This node's report and the current reports of the reachable members.</summary>
    public IEnumerable<ClusterMessages.NodeReport> CurrentReports =>
        Snapshot.Reports.Values.Where(report => report.Node == Self || Snapshot.HasCurrentReport(report.Node));

    /// <summary>Returns the current or former member that has an address, or null.</summary>
    public string? FindNodeByAddress(string address) =>
        Snapshot.Reports.Values.Concat(Snapshot.LastReports.Values)
            .FirstOrDefault(report => report.Observed?.Addresses.Concat(report.Observed.Unlinked ?? []).Contains(address) == true)?.Node
        ?? Snapshot.View.SingleNodeAt(address)?.Name
        ?? Snapshot.Absent.Entries.Values.FirstOrDefault(absent => HostText.IsOnHost(absent.Address, address))?.Node;

    /// <summary>
    /// Returns the name of a peer, or its address if it is only known as a seed. Null if the peer is unknown; it may then belong to another
    /// cluster of the same name.
    /// </summary>
    public string? NameOf(HeartbeatPeer peer) => peer.Addresses.Select(FindNodeByAddress).FirstOrDefault(name => name is not null)
        ?? peer.Addresses.FirstOrDefault(address => Settings.Seeds.Any(seed => HostText.IsOnHost(seed, address)));

    /// <summary>
    /// Returns the node of this cluster that sends from the given address, or null if the address belongs to another router.
    /// </summary>
    public string? FindSendingNode(string address)
    {
        var peer = Wire.Peers.FirstOrDefault(each => each.Addresses.Contains(address));
        var node = peer is null ? FindNodeByAddress(address) : NameOf(peer);
        if (node is null)
            return Snapshot.MayRunNode(address, Settings.Seeds) ? address : null;

        // A machine that has left the cluster may run keepalived again.
        return peer is null or { IsSilent: true } && HasLeft(node) ? null : node;
    }

    /// <summary>The node's entries in <see cref="SegmentSnapshot.Peers"/>, one per interface.</summary>
    public IEnumerable<HeartbeatPeer> PeersOf(string node) => Wire.Peers.Where(peer => NameOf(peer) == node);

    /// <summary>Judges a peer by the heartbeats on its best interface, and by its reports and its replies to pings.</summary>
    public PeerVerdict Judge(string node)
    {
        var isReachable = Snapshot.HasCurrentReport(node) && !Unanswered.Contains(node);
        var cluster = isReachable ? ClusterEvidence.Reachable : ClusterEvidence.Unreachable;
        return PeersOf(node).Select(EvidenceOf).DefaultIfEmpty(new PeerEvidence(HeartbeatEvidence.None, cluster)).Min(PeerTable.Judge);

        PeerEvidence EvidenceOf(HeartbeatPeer peer) => peer.IsSilent
            ? new(HeartbeatEvidence.Lost, cluster)
            : new(HeartbeatEvidence.Arriving, cluster)
            {
                MissesThisNode = peer.Reception == HeartbeatReception.OneWay
                    || (peer.IsUnproven && (!isReachable || Snapshot.ReceivedAt.GetValueOrDefault(node) < peer.Since)),
            };
    }

    private bool HasLeft(string node) =>
        !Snapshot.View.Nodes.ContainsKey(node) && Snapshot.Intent.Forgotten.Any(gone => gone.Node == node);
}
