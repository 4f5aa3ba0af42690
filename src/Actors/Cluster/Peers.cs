using Akka.Actor;

namespace HaActors.Actors.Cluster;

/// <summary>Addresses the counterpart of an actor on another node. Counterparts have the same actor path on every node.</summary>
internal static class Peers
{
    public static ActorSelection SelectOnNode(this IUntypedActorContext context, Address node) => context.ActorSelection(
        context.Self.Path.Elements.Aggregate((ActorPath)new RootActorPath(node), (path, name) => path / name));

    /// <summary>Selects, on another node, the counterpart of a sibling of this actor.</summary>
    public static ActorSelection SelectSiblingOnNode(this IUntypedActorContext context, Address node, string sibling) =>
        context.ActorSelection((context.Self.Path.Parent / sibling).ToStringWithAddress(node));
}
