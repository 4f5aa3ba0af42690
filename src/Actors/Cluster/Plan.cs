using System.Collections.Immutable;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Who should own each VIP, decided by the leader and gossiped to all. Of two plans the one with the later <see cref="PlanStamp"/> is in force.
/// </summary>
/// <param name="Epoch">Counts the plans of a cluster, from 1.</param>
/// <param name="Leader">Cluster address of the node that made it.</param>
/// <param name="Rankings">By VIP name.</param>
/// <param name="Pins">The pins that the plan follows, by VIP name. A copy of the operator intent.</param>
public sealed record Plan(
    long Epoch,
    string Leader,
    ImmutableSortedDictionary<string, VipRanking> Rankings,
    ImmutableSortedDictionary<string, string> Pins) : IClusterMessage
{
    /// <summary>The drains that the plan follows. A copy of the operator intent.</summary>
    public ImmutableSortedSet<string> Drains { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The nodes that the planner considered. Null in a plan of release 0.1.</summary>
    public ImmutableSortedSet<string>? Members { get; init; }

    /// <summary>True if release 0.1 made the plan. That release keeps drains and pins only in its plans.</summary>
    public bool IsLegacy => Epoch > 0 && Members is null;

    /// <summary>When the first plan of this cluster was made, seconds since 1970; 0: by a node of an earlier version, or no plan.</summary>
    public long Origin { get; init; }

    /// <summary>Its place among all plans.</summary>
    public PlanStamp Stamp => new(Origin, Epoch, Leader);

    /// <summary>What a cluster has before its first plan.</summary>
    public static readonly Plan None = new(
        0,
        "",
        ImmutableSortedDictionary.Create<string, VipRanking>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <summary>False if the plan was made while the node was not a member.</summary>
    public bool Includes(string node) => Members?.Contains(node) ?? true;

    /// <summary>Whether this plan takes the place of another.</summary>
    public bool Supersedes(Plan other) => Stamp.IsLaterThan(other.Stamp);

    /// <summary>Whether both ask the same of every node, whatever their epochs and reasons.</summary>
    public bool SamePlacement(Plan other) =>
        Pins.SequenceEqual(other.Pins)
        && Drains.SetEquals(other.Drains)
        && (Rankings.IsEmpty || (Members ?? []).SetEquals(other.Members ?? []))
        && Rankings.Count == other.Rankings.Count
        && Rankings.All(pair => other.Rankings.TryGetValue(pair.Key, out var ranking)
            && pair.Value.IsAs(ranking));
}

/// <summary>The nodes in the order in which they should own a VIP.</summary>
/// <param name="Nodes">Node names; the first should own it, each next one takes over when those before it are gone.</param>
/// <param name="Reason">Why the first is first, for operators.</param>
public sealed record VipRanking(ImmutableArray<string> Nodes, string Reason)
{
    /// <summary>Whether the first takes the VIP from a living owner, which must give it up, although <c>preempt = false</c>.</summary>
    public bool IsRelief { get; init; }

    /// <summary>Whether the only node that is there had better not own it: any other router that takes part may have it.</summary>
    public bool IsSpared { get; init; }

    /// <summary>Whether both ask the same of every node, whatever their reasons.</summary>
    public bool IsAs(VipRanking other) => IsRelief == other.IsRelief && IsSpared == other.IsSpared && Nodes.SequenceEqual(other.Nodes);
}
