using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Replication;

/// <summary>The dependencies of every <see cref="ReplicatedTableActor{TEntry}"/>.</summary>
/// <param name="Node">This node's name.</param>
public sealed record ReplicationContext(string Node, ReplicationSettings Settings, NodeProblems Problems, TimeProvider Time);
