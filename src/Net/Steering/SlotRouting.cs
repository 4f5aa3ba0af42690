using System.Collections.Immutable;

namespace HaActors.Net.Steering;

/// <summary>
/// Describes where one node currently sends the packets of a spread VIP (one served by all nodes). Clients or connections are assigned to
/// slots by a hash that is the same on every node, and each slot is served by one node, its holder.
/// </summary>
/// <param name="Holders">By slot: the holder's index in <paramref name="Nodes"/>, or <see cref="Here"/> for this node.</param>
/// <param name="PreviousHolders">
/// By slot: the index of the node that may have TCP connections unknown to this one, <see cref="NoNode"/> if there is none, or
/// <see cref="Learning"/>.
/// </param>
/// <param name="Nodes">The other nodes.</param>
/// <param name="FlowTimeout">How long an idle connection is remembered as local while there are previous holders.</param>
public sealed record SlotRouting(
    ImmutableArray<int> Holders, ImmutableArray<int> PreviousHolders, ImmutableArray<Neighbour> Nodes, TimeSpan FlowTimeout)
{
    /// <summary>
    /// The slots per VIP: enough to match weights within a few percent, and few enough to load into the kernel within milliseconds.
    /// </summary>
    public const int Count = 1024;

    public const int Here = -1;

    public const int NoNode = -1;

    /// <summary>
    /// Marks a slot whose unknown connections will soon be forwarded to a previous holder. This node already records its own new
    /// connections in the slot, so that it can later tell them from the previous holder's connections.
    /// </summary>
    public const int Learning = -2;

    /// <summary>True if no slot has been reassigned recently, so every connection is on the node that currently holds its slot.</summary>
    public bool IsStable { get; init; }

    /// <summary>
    /// When this number changes, the set of this node's own connections is rebuilt from its sockets. An old entry could be wrong: the
    /// connection may have ended, and its client may have reused the port for a connection to the node that held the slot in between.
    /// </summary>
    public int Generation { get; init; }

    /// <summary>True if new connections are also recorded in the set that becomes active when <c>Generation</c> next changes.</summary>
    public bool EndsGeneration { get; init; }

    /// <summary>
    /// For each slot, the node that takes over when the holder stops responding, encoded like <see cref="Holders"/>. If a slot's successor
    /// is its holder, the slot does not fail over until the next routing update.
    /// </summary>
    public ImmutableArray<int> Successors { get; init; } = Holders;

    /// <summary>
    /// Returns the routing to apply as soon as a node stops responding, because its clients are waiting. Its slots go to their successors.
    /// The node may still have connections, so packets of unknown connections are forwarded to it.
    /// </summary>
    /// <param name="node">Its index in <see cref="Nodes"/>.</param>
    /// <returns>Null if nothing changes.</returns>
    public SlotRouting? WithoutNode(int node)
    {
        var (holders, previousHolders) = (Holders.ToBuilder(), PreviousHolders.ToBuilder());
        var hasChanged = false;
        for (var slot = 0; slot < holders.Count; slot++)
        {
            if (Holders[slot] != node || Successors[slot] == node)
                continue;
            holders[slot] = Successors[slot];
            if (Successors[slot] == Here)
                previousHolders[slot] = node;
            hasChanged = true;
        }

        ImmutableArray<int> successors = [.. Successors.Zip(holders, (successor, holder) => successor == node ? holder : successor)];
        return hasChanged
            ? this with
            {
                Holders = holders.MoveToImmutable(),
                PreviousHolders = previousHolders.MoveToImmutable(),
                Successors = successors,
            }
            : null;
    }

    /// <summary>
    /// Returns the intermediate routing that must be applied before this one; null if none is needed. That step starts recording local
    /// connections for slots that are about to get a previous holder, and for a new generation.
    /// </summary>
    /// <param name="present">The active routing, or null.</param>
    public SlotRouting? GetPreparatoryStep(SlotRouting? present)
    {
        var before = present ?? this with { PreviousHolders = [.. PreviousHolders.Select(_ => NoNode)] };
        var previousHolders = before.PreviousHolders.Zip(
            PreviousHolders, (former, next) => former == NoNode && next != NoNode ? Learning : former)
            .ToImmutableArray();
        if (!previousHolders.Contains(Learning) && before.Generation == Generation)
            return null;
        return before with
        {
            PreviousHolders = previousHolders,
            FlowTimeout = FlowTimeout,
            IsStable = false,
            EndsGeneration = before.Generation != Generation,
        };
    }

    /// <summary>
    /// True if both routings produce the same kernel rules. The successors are not compared, because the rules do not contain them.
    /// </summary>
    public bool IsEquivalentTo(SlotRouting other) =>
        Holders.SequenceEqual(other.Holders)
        && PreviousHolders.SequenceEqual(other.PreviousHolders)
        && Nodes.SequenceEqual(other.Nodes)
        && (FlowTimeout, IsStable, Generation) == (other.FlowTimeout, other.IsStable, other.Generation);
}
