using System.Collections.Immutable;

namespace HaActors.Actors.Model;

/// <summary>
/// The intended owner of each VIP, decided by the leader and gossiped to all nodes. The plan with the latest <see cref="PlanStamp"/> is
/// active.
/// </summary>
/// <param name="Epoch">The plan's sequence number in the cluster, from 1.</param>
/// <param name="Leader">The cluster address of the node that made the plan.</param>
/// <param name="Rankings">By VIP name.</param>
/// <param name="Pins">The VIP pins that the plan was made with, by VIP name. Copied from the state set by operator commands.</param>
public sealed record Plan(
    long Epoch,
    string Leader,
    ImmutableSortedDictionary<string, VipRanking> Rankings,
    ImmutableSortedDictionary<string, string> Pins) : IClusterMessage
{
    /// <summary>The drained nodes that the plan was made with. Copied from the state set by operator commands.</summary>
    public ImmutableSortedSet<string> Drains { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The nodes that the planner considered.</summary>
    public ImmutableSortedSet<string>? Members { get; init; }

    /// <summary>When the cluster's first plan was made, in Unix seconds. 0 if there is no plan.</summary>
    public long Origin { get; init; }

    /// <summary>
    /// When the plan was made, in Unix milliseconds. A leader forgets its plans when it rejoins the cluster, so it can use an epoch twice.
    /// </summary>
    public long? MadeAt { get; init; }

    /// <summary>The key that orders plans.</summary>
    public PlanStamp Stamp => new(Origin, Epoch, Leader, MadeAt);

    /// <summary>The placeholder before a cluster's first plan.</summary>
    public static readonly Plan None = new(
        0,
        "",
        ImmutableSortedDictionary.Create<string, VipRanking>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <summary>False if the plan was made while the node was not a member.</summary>
    public bool Includes(string node) => Members?.Contains(node) ?? true;

    /// <summary>Whether this plan replaces the other.</summary>
    public bool Supersedes(Plan other) => Stamp.IsLaterThan(other.Stamp);

    /// <summary>Whether both plans have the same effect on every node, ignoring epochs and reasons.</summary>
    public bool HasSamePlacement(Plan other) =>
        Pins.SequenceEqual(other.Pins)
        && Drains.SetEquals(other.Drains)
        && (Rankings.IsEmpty || (Members ?? []).SetEquals(other.Members ?? []))
        && Rankings.Count == other.Rankings.Count
        && Rankings.All(pair => other.Rankings.TryGetValue(pair.Key, out var ranking)
            && pair.Value.HasSamePlacement(ranking));
}

/// <summary>The nodes in order of preference as a VIP's owner.</summary>
/// <param name="Nodes">Node names. The first should own the VIP; each following node takes over if all before it are gone.</param>
/// <param name="Reason">Why the first node was chosen, for operators.</param>
public sealed record VipRanking(ImmutableArray<string> Nodes, string Reason)
{
    /// <summary>
    /// Whether the first-ranked node preempts the current owner despite <c>preempt = false</c>, because that owner is alive but must
    /// release the VIP.
    /// </summary>
    public bool IsRelief { get; init; }

    /// <summary>
    /// True if the cluster has only one member and that member is unfit to own the VIP. The member then lets any other router in the
    /// election take the VIP.
    /// </summary>
    public bool IsSpared { get; init; }

    /// <summary>The only ownership that the first node may end by a planned move. Any later one needs a new plan.</summary>
    public OwnerTerm? Ends { get; init; }

    /// <summary>The node that has lost the VIP by an outage, until a plan has decided on its return.</summary>
    public string? Awaited { get; init; }

    /// <summary>Whether both rankings have the same effect on every node, ignoring reasons.</summary>
    public bool HasSamePlacement(VipRanking other) =>
        IsRelief == other.IsRelief && IsSpared == other.IsSpared && Ends == other.Ends && Awaited == other.Awaited
        && Nodes.SequenceEqual(other.Nodes);
}

/// <summary>One uninterrupted ownership of a VIP.</summary>
/// <param name="SinceUnixMs">By the owner's clock. It is only compared for equality.</param>
public sealed record OwnerTerm(string Node, long SinceUnixMs);
