using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Replication;

/// <summary>The dependencies of every <see cref="ReplicatedTableActor{TEntry}"/>.</summary>
/// <param name="Node">This node's name.</param>
public sealed record ReplicationContext(string Node, ReplicationSettings Settings, NodeProblems Problems, TimeProvider Time)
{
    /// <summary>Returns the nodes that may be serving clients but are not connected.</summary>
    public Func<ClusterSnapshot, ImmutableArray<string>> FindUnreached { get; init; } = _ => [];
}
