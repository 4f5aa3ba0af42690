using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Placement;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>Everything that a step of <see cref="SlotStateMachine"/> depends on besides its state.</summary>
/// <param name="ConditionOf">Returns the condition of a peer, given its name and its addresses if they are known.</param>
internal sealed record SlotInput(
    string Self, VipSettings Vip, ClusterSnapshot Snapshot, Func<string, Neighbour?, PeerCondition> ConditionOf)
{
    /// <summary>A monotonic time.</summary>
    public required TimeSpan Now { get; init; }

    /// <summary>Identifies the suspicions that this step raises. This node must never have used it, even before a restart.</summary>
    public required long SuspicionId { get; init; }

    /// <summary>How long a silent peer is still sent the packets of its connections.</summary>
    public required TimeSpan SuspicionGrace { get; init; }

    /// <summary>The peers that receive packets for the VIP, with their reports.</summary>
    public IEnumerable<(string Name, ClusterMessages.SpreadMember Report)> Peers =>
        from node in Snapshot.View.Nodes.Keys
        let report = ReportOf(node)
        where node != Self && report is not null
        select (node, report);

    public ClusterMessages.SpreadMember? ReportOf(string node) => SpreadMembers.ReportedMemberOf(Vip.Name, Snapshot, node);
}

/// <summary>Whether a peer can serve the clients of spread VIPs.</summary>
internal enum PeerCondition
{
    Serving,

    /// <summary>The peer keeps its connections, but new clients must go elsewhere.</summary>
    Stalled,

    Dead,
}
