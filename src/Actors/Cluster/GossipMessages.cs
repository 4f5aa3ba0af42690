using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.Cluster;

/// <summary>Node-local messages of the gossip actor.</summary>
public static class GossipMessages
{
    /// <summary>This node's planner has made a plan, which all nodes should adopt.</summary>
    public sealed record PlanMade(Plan Plan) : INodeMessage;

    /// <summary>The nodes that this node has seen fail too often, sorted.</summary>
    public sealed record FlappingChanged(ImmutableArray<string> Nodes) : INodeMessage;

    /// <summary>A member was removed from the cluster.</summary>
    /// <param name="Address">Host and port.</param>
    /// <param name="HasLeft">True if it left gracefully; false if it was downed.</param>
    public sealed record NodeRemoved(string Node, string Address, bool HasLeft) : INodeMessage;

    /// <summary>
    /// A peer's connection closed abruptly, as when its process is killed. Published on the event stream, tens of milliseconds before Akka
    /// reports it on a busy machine.
    /// </summary>
    /// <param name="Host">The host as it appears in Akka addresses.</param>
    public sealed record ConnectionLost(string Host) : INodeMessage;

    /// <summary>An operator's command waits for a plan, which an unreachable member can delay. Published on the event stream.</summary>
    public sealed record PlanAwaited : INodeMessage;

    /// <summary>Ends <see cref="PlanAwaited"/>: the plan exists, and the command has reached all nodes.</summary>
    public sealed record PlanArrived : INodeMessage;

    /// <summary>A snapshot that differs from the previous one only in values for display: counters, durations and report times.</summary>
    public sealed record UnchangedSnapshot(ClusterSnapshot Snapshot) : INodeMessage;

    /// <summary>The node is about to stop and should get no more VIPs.</summary>
    public sealed class NodeStopping : INodeMessage
    {
        public static readonly NodeStopping Instance = new();
    }
}
