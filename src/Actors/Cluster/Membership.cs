using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>
/// The cluster members as one node sees them, by node name. A member that has no Akka role carrying a node name is not a HaActors node.
/// </summary>
/// <param name="Leader">The leader's address, or null if there is no leader.</param>
/// <param name="Self">This node's address.</param>
/// <param name="Nodes">One entry per node name. Of several members with one name, the oldest that is reachable and up counts.</param>
public sealed record Membership(
    Address? Leader, Address Self, ImmutableSortedDictionary<string, NodeMember> Nodes) : INodeMessage
{
    /// <summary>Prefix of the member role that carries the node's name, as in <c>ha-node-h1</c>.</summary>
    public const string RolePrefix = "ha-node-";

    /// <summary>The cluster role of the members that replicate the state set by operator commands.</summary>
    public const string IntentRole = "ha-intent";

    /// <summary>The version of the cluster protocol, announced as <c>akka.cluster.app-version</c>.</summary>
    public const string ProtocolVersion = "0.2.0";

    /// <summary>The endpoints of the reachable members that share their name with another.</summary>
    public ImmutableArray<string> Namesakes { get; init; } = [];

    /// <summary>Whether this node is the leader, which makes the plans.</summary>
    public bool IsLeader => Leader is not null && Leader.Equals(Self);

    /// <summary>Whether the cluster counts this node as a full member.</summary>
    public bool SelfIsUp => Nodes.Values.Any(node => node.Address.Equals(Self) && node.IsUp);

    /// <summary>
    /// Whether this node is the only full member. This node then cannot know which other nodes are running: a missing node may be dead, or
    /// may be running with only its cluster port unreachable.
    /// </summary>
    public bool IsAlone => SelfIsUp && Nodes.Values.All(node => node.Address.Equals(Self) || !node.IsFullMember);

    /// <summary>Other full members that can be reached.</summary>
    public IEnumerable<NodeMember> ReachablePeers => Nodes.Values.Where(node => node.IsUp && node.Reachable && !node.Address.Equals(Self));

    /// <summary>Returns the node on a host, or null if the host has none or several.</summary>
    public NodeMember? SingleNodeAt(string host) =>
        Nodes.Values.Where(node => node.Host == HostText.WithoutBrackets(host)).Take(2).ToArray() is [var only] ? only : null;

    /// <summary>Returns the member's node name, or null if it is not a HaActors node.</summary>
    public static string? NameOf(Member member) =>
        member.Roles.FirstOrDefault(role => role.StartsWith(RolePrefix, StringComparison.Ordinal))?[RolePrefix.Length..];

    /// <summary>
    /// Returns the names used by two or more hosts, with the "HOST:PORT" of each. A node that restarts at another address shares its name
    /// with its previous cluster member entry until that entry is downed.
    /// </summary>
    public static ImmutableSortedDictionary<string, string> FindDuplicateNames(ClusterEvent.CurrentClusterState state) =>
        (from member in state.Members.Except(state.Unreachable)
         where member.Status == MemberStatus.Up
         let name = NameOf(member)
         where name is not null
         group $"{member.Address.Host}:{member.Address.Port}" by name into machines
         where machines.Distinct().Count() > 1
         select machines).ToImmutableSortedDictionary(
            machines => machines.Key,
            machines => string.Join(" and ", machines.Distinct().Order(StringComparer.Ordinal)),
            StringComparer.Ordinal);

    /// <summary>Builds the membership from Akka's cluster state.</summary>
    public static Membership From(ClusterEvent.CurrentClusterState state, Address self)
    {
        var unreachable = state.Unreachable.Select(member => member.UniqueAddress).ToHashSet();
        var named = from member in state.Members
                    orderby state.Members.Count(other => other.IsOlderThan(member))
                    let name = NameOf(member)
                    where name is not null
                    let node = new NodeMember(
                        name,
                        member.UniqueAddress.Uid,
                        member.Address,
                        member.Status,
                        !unreachable.Contains(member.UniqueAddress))
                    group node by node.Name into incarnations
                    select incarnations.OrderByDescending(node => node.Reachable).ThenByDescending(node => node.IsUp).First();
        return new Membership(
            state.Leader, self, named.ToImmutableSortedDictionary(node => node.Name, node => node, StringComparer.Ordinal))
        {
            Namesakes = [.. FindDuplicateNames(state).Values.SelectMany(machines => machines.Split(" and "))],
        };
    }
}

/// <summary>A cluster member.</summary>
/// <param name="Incarnation">The Akka UID of its actor system.</param>
/// <param name="Reachable">Whether the failure detectors in this partition consider it reachable.</param>
public sealed record NodeMember(string Name, long Incarnation, Address Address, MemberStatus Status, bool Reachable)
{
    /// <summary>"HOST:PORT" of its cluster port.</summary>
    public string Endpoint => $"{Address.Host}:{Address.Port}";

    /// <summary>Its IP address, without the brackets that Akka's address has for IPv6.</summary>
    public string Host => HostText.WithoutBrackets(Address.Host ?? "");

    /// <summary>Whether the node is a full member and not leaving.</summary>
    public bool IsUp => Status == MemberStatus.Up;

    /// <summary>Whether the node is leaving gracefully.</summary>
    public bool IsLeaving => Status is MemberStatus.Leaving or MemberStatus.Exiting;

    /// <summary>Whether the node has finished joining, so that it may own VIPs.</summary>
    public bool IsFullMember => IsUp || IsLeaving;
}
