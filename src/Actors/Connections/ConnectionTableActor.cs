using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Net.Connections;

namespace HaActors.Actors.Connections;

/// <summary>Exchanges the lists of open client connections with the other nodes. One per node, created by the guardian.</summary>
internal sealed class ConnectionTableActor : ReplicatedTableActor<ConnectionBucket>
{
    private readonly ConnectionReplication _connections;
    private readonly IActorRef _self;

    public ConnectionTableActor(ReplicationContext context, ConnectionReplication connections)
        : base("connections", context)
    {
        _self = Self;
        _connections = connections;
        Receive<Changed>(changed => Publish(changed.Buckets));
        Receive<LimitReached>(limit => ReportLimitReached(
            context.Node,
            $"More than {limit.Max} connections are open. The newer ones are not replicated, and may hang if this node fails. "
            + "Raise ha.replication.max-connections."));
    }

    public static Props Props(ReplicationContext context, ConnectionReplication connections) =>
        Akka.Actor.Props.Create(() => new ConnectionTableActor(context, connections));

    protected override void PreStart()
    {
        _connections.Changed += OnChanged;
        _connections.LimitReached += OnLimitReached;
    }

    protected override void PostStop()
    {
        _connections.Changed -= OnChanged;
        _connections.LimitReached -= OnLimitReached;
    }

    protected override IEnumerable<ConnectionBucket> ReadAll() => _connections.OwnBuckets;

    protected override bool IsValid(ConnectionBucket entry) => entry.IsValid();

    protected override void OnSnapshot(ClusterSnapshot snapshot) => _connections.SetMembers(snapshot.View.Nodes.Keys);

    protected override void Merge(IReadOnlyList<ConnectionBucket> entries)
    {
        foreach (var bucket in entries)
            _connections.Merge(bucket);
    }

    private void OnChanged(IReadOnlyList<ConnectionBucket> buckets) => _self.Tell(new Changed(buckets));

    private void OnLimitReached(int max) => _self.Tell(new LimitReached(max));

    private sealed record LimitReached(int Max) : INodeMessage;

    private sealed record Changed(IReadOnlyList<ConnectionBucket> Buckets) : INodeMessage;
}
