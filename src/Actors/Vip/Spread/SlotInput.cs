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

    /// <summary>
    /// The ID to give to any suspicion that a peer is dead which this step raises. This node must never have used the ID, even before a
    /// restart.
    /// </summary>
    public required long SuspicionId { get; init; }

    /// <summary>How long packets of a peer's existing connections are still forwarded to it after its heartbeats have stopped.</summary>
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
