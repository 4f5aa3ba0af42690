using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.DistributedData;

namespace HaActors.Actors.Cluster;

/// <summary>
/// The parts of Akka.Cluster and Akka.Remote that the node's actors use. Those modules read static clocks and random generators, so the
/// simulator replaces them by adding a <see cref="Replacement"/> to the actor system's setup.
/// </summary>
public static class ClusterAccess
{
    /// <summary>The address and UID of this actor system.</summary>
    public static UniqueAddress GetSelfMember(this IActorContext context) =>
        FindReplacement(context)?.Self ?? Akka.Cluster.Cluster.Get(context.System).SelfUniqueAddress;

    /// <summary>The replicator of Akka.DistributedData.</summary>
    public static IActorRef GetReplicator(this IActorContext context) =>
        FindReplacement(context)?.Replicator ?? DistributedData.Get(context.System).Replicator;

    /// <summary>Selects the counterpart of this actor, which has the same path on another node.</summary>
    public static ActorSelection SelectOnNode(this IActorContext context, Address node) =>
        FindReplacement(context)?.Select(node, context.Self.Path)
        ?? context.ActorSelection(new RootActorPath(node) / context.Self.Path.Elements);

    private static Replacement? FindReplacement(IActorContext context) =>
        context.System.Settings.Setup.Get<Replacement>() is { HasValue: true } found ? found.Value : null;

    internal sealed class Replacement : Setup
    {
        public required UniqueAddress Self { get; init; }

        public required IActorRef Replicator { get; init; }

        public required Func<Address, ActorPath, ActorSelection> Select { get; init; }
    }
}
