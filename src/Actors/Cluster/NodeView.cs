using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Util;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Cluster;

/// <summary>The cluster's members as one node sees them, by node name. Members without a name role are no HaActors nodes.</summary>
/// <param name="Leader">Address of the leader; null: none.</param>
/// <param name="Self">Address of this node.</param>
/// <param name="Nodes">One entry a name; of two incarnations the living one.</param>
public sealed record NodeView(
    Address? Leader, Address Self, ImmutableSortedDictionary<string, NodeMember> Nodes) : INodeMessage
{
    /// <summary>Prefix of the member role that carries the node's name, as in <c>ha-node-h1</c>.</summary>
    public const string RolePrefix = "ha-node-";

    /// <summary>Role of the members that replicate operator intent. Release 0.1 does not have it.</summary>
    public const string IntentRole = "ha-intent";

    /// <summary>The version of the cluster protocol, announced as <c>akka.cluster.app-version</c>. Release 0.1 announces 0.1.0.</summary>
    public const string ProtocolVersion = "0.2.0";

    private static readonly AppVersion FirstReplicatingVersion = AppVersion.Create("0.2.0");

    /// <summary>True if the leader runs release 0.1.</summary>
    public bool HasLegacyLeader => Nodes.Values.Any(node => node.IsLegacy && node.Address.Equals(Leader));

    /// <summary>Whether this node is the one that plans.</summary>
    public bool IsLeader => Leader is not null && Leader.Equals(Self);

    /// <summary>Whether the cluster counts this node as a full member.</summary>
    public bool SelfIsUp => Nodes.Values.Any(node => node.Address.Equals(Self) && node.IsUp);

    /// <summary>
    /// Whether this node is the only full member. It cannot know then who else is there: a node that it does not see may be dead, or cut off from it
    /// on the cluster's port alone.
    /// </summary>
    public bool IsAlone => SelfIsUp && Nodes.Values.All(node => node.Address.Equals(Self) || !node.IsFull);

    /// <summary>Other full members that can be reached.</summary>
    public IEnumerable<NodeMember> PeersInReach => Nodes.Values.Where(node => node.IsUp && node.Reachable && !node.Address.Equals(Self));

    /// <summary>The node of a machine; null: it has several, or none.</summary>
    public NodeMember? OnlyAt(string host) => Nodes.Values.Where(node => node.Address.Host == host).Take(2).ToArray() is [var only] ? only : null;

    /// <summary>The node's name; null: the member is none of ours.</summary>
    public static string? NameOf(Member member) =>
        member.Roles.FirstOrDefault(role => role.StartsWith(RolePrefix, StringComparison.Ordinal))?[RolePrefix.Length..];

    /// <summary>
    /// Names that two or more machines have, with "HOST:PORT" of each. Whoever has come back elsewhere shares its name with its former self until that is
    /// given up.
    /// </summary>
    public static ImmutableSortedDictionary<string, string> NamesakesIn(ClusterEvent.CurrentClusterState state) =>
        (from member in state.Members.Except(state.Unreachable)
         where member.Status == MemberStatus.Up
         let name = NameOf(member)
         where name is not null
         group $"{member.Address.Host}:{member.Address.Port}" by name into machines
         where machines.Distinct().Count() > 1
         select machines).ToImmutableSortedDictionary(
            machines => machines.Key, machines => string.Join(" and ", machines.Distinct().Order(StringComparer.Ordinal)), StringComparer.Ordinal);

    /// <summary>Makes the view from Akka's.</summary>
    public static NodeView From(ClusterEvent.CurrentClusterState state, Address self)
    {
        var unreachable = state.Unreachable.Select(member => member.UniqueAddress).ToHashSet();
        var named = from member in state.Members
                    let name = NameOf(member)
                    where name is not null
                    let node = new NodeMember(
                        name,
                        member.UniqueAddress.Uid,
                        member.Address,
                        member.Status,
                        !unreachable.Contains(member.UniqueAddress))
                    {
                        IsLegacy = member.AppVersion.CompareTo(FirstReplicatingVersion) < 0,
                    }
                    group node by node.Name into incarnations
                    select incarnations.OrderByDescending(node => node.Reachable).ThenByDescending(node => node.IsUp).First();
        return new NodeView(
            state.Leader, self, named.ToImmutableSortedDictionary(node => node.Name, node => node, StringComparer.Ordinal));
    }
}

/// <summary>One member of the cluster.</summary>
/// <param name="Incarnation">Akka's uid of its actor system.</param>
/// <param name="Reachable">Whether the failure detectors of this side of the cluster hear it.</param>
public sealed record NodeMember(string Name, long Incarnation, Address Address, MemberStatus Status, bool Reachable)
{
    /// <summary>True if the member runs release 0.1, which has a separate protocol for each table.</summary>
    public bool IsLegacy { get; init; }

    /// <summary>"HOST:PORT" of its cluster port.</summary>
    public string Endpoint => $"{Address.Host}:{Address.Port}";

    /// <summary>A full member that is not on its way out.</summary>
    public bool IsUp => Status == MemberStatus.Up;

    /// <summary>A member on its way out by its own wish.</summary>
    public bool IsLeaving => Status is MemberStatus.Leaving or MemberStatus.Exiting;

    /// <summary>Not on its way in any more: it may hold VIPs.</summary>
    public bool IsFull => IsUp || IsLeaving;
}
