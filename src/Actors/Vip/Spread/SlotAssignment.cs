using System.Collections.Immutable;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>How far a peer has caught up with the slot table, as known to this node.</summary>
public enum PeerSyncState
{
    /// <summary>The peer uses the current table.</summary>
    OnCurrentTable,

    /// <summary>
    /// The peer still uses the previous slot table. For a slot that the peer has never held, that table tells it which node has the slot's
    /// existing connections.
    /// </summary>
    OnPreviousTable,

    /// <summary>The peer is serving; nothing more is known.</summary>
    Present,

    /// <summary>The peer has just fallen silent and may still have its connections.</summary>
    Suspected,

    /// <summary>The peer's process has ended.</summary>
    Gone,
}

/// <summary>
/// One node's forwarding decisions for a spread VIP, whose connections are hashed into slots that are each held by one node. A node serves
/// a newly assigned slot immediately. It forwards packets of unknown connections to the slot's previous holder, which forwards them to the
/// holder before that. Other nodes keep sending to the old holder until the new holder knows its assignment. If the old holder fails,
/// packets go to the new holder immediately, provided that it has never held the slot. That is safe because such a holder forwards unknown
/// connections only to the failed node, where they would have gone anyway. Immutable. Arrays hold a node name per slot; empty means none.
/// </summary>
/// <param name="Self">This node.</param>
/// <param name="Targets">For each slot, the node to which this node currently forwards the slot's packets.</param>
/// <param name="Fallbacks">For each slot, the node to which this node forwards packets of connections that it does not know.</param>
/// <param name="Holders">
/// The distinct holders of each slot, the current one first. The lists are identical on all nodes that were present for the same
/// reassignments.
/// </param>
public sealed record SlotAssignment(
    string Self, ImmutableArray<string> Targets, ImmutableArray<string> Fallbacks, ImmutableArray<ImmutableArray<string>> Holders)
{
    private static readonly ImmutableArray<string> Unassigned = [.. Enumerable.Repeat("", SlotRouting.Count)];

    /// <summary>Creates the assignment of a node that has just joined.</summary>
    /// <param name="tables">The slot tables that the peers have used so far, with the current one last.</param>
    /// <param name="hasRules">Whether a node has installed its rules, so that it forwards unknown connections.</param>
    public static SlotAssignment Create(string self, ImmutableArray<ImmutableArray<string>> tables, Func<string, bool> hasRules)
    {
        var withRules = tables.SelectMany(table => table).Distinct().Where(node => node != self && hasRules(node)).ToHashSet();
        ImmutableArray<ImmutableArray<string>> holders =
        [
            .. Enumerable.Range(0, SlotRouting.Count)
                .Select(slot => tables.Reverse().Select(table => table[slot]).Distinct().ToImmutableArray()),
        ];
        return new SlotAssignment(
            self, [.. holders.Select(history => history.FirstOrDefault(withRules.Contains, history[^1]))], Unassigned, holders);
    }

    /// <summary>
    /// Counts how often this node has received slots from live nodes; see <see cref="SlotRouting.Generation"/>. Slots from a dead node do
    /// not count, because a dead node has no connections that could be mistaken for local ones.
    /// </summary>
    public int Generation { get; init; }

    /// <summary>Whether the current holders match the table.</summary>
    public bool Matches(ImmutableArray<string> table) => Holders.Select(history => history[0]).SequenceEqual(table);

    /// <summary>Applies a new table, or the failure of another node.</summary>
    /// <param name="syncStateOf">Returns the state of a peer.</param>
    public SlotAssignment Assign(ImmutableArray<string> table, Func<string, PeerSyncState> syncStateOf)
    {
        var known = new Dictionary<string, PeerSyncState> { [Self] = PeerSyncState.OnCurrentTable, [""] = PeerSyncState.Gone };
        var (targets, fallbacks, holders) = (Targets.ToBuilder(), Fallbacks.ToBuilder(), Holders.ToBuilder());
        var isGiven = false;
        for (var slot = 0; slot < table.Length; slot++)
        {
            var now = table[slot];
            // Forward to the slot's new holder only when that is safe. A holder that treats all packets of the slot as its own would reset
            // the connections of an old holder that was only slow, not dead.
            if (Of(now) == PeerSyncState.OnCurrentTable || Of(targets[slot]) == PeerSyncState.Gone
                || (Of(targets[slot]) == PeerSyncState.Suspected
                    && Of(now) == PeerSyncState.OnPreviousTable
                    && !Holders[slot].Contains(now)))
            {
                targets[slot] = now;
            }

            isGiven |=
                now == Self && Holders[slot][0] != Self && Of(Holders[slot][0]) is not (PeerSyncState.Gone or PeerSyncState.Suspected);
            holders[slot] = [now, .. Holders[slot].Where(node => node != now && Of(node) != PeerSyncState.Gone)];
            if (now == Self || !holders[slot].Contains(Self) || Of(fallbacks[slot]) == PeerSyncState.Gone)
                fallbacks[slot] = FallbackOf(holders[slot]);
        }

        return this with
        {
            Targets = targets.MoveToImmutable(),
            Fallbacks = fallbacks.MoveToImmutable(),
            Holders = holders.MoveToImmutable(),
            Generation = isGiven ? Generation + 1 : Generation,
        };

        PeerSyncState Of(string node) => known.TryGetValue(node, out var syncState) ? syncState : known[node] = syncStateOf(node);
    }

    /// <summary>
    /// Returns, by slot, the node to forward to immediately if the node in <see cref="Targets"/> falls silent. If the entry is that node
    /// itself, the slot is not switched until the next assignment.
    /// </summary>
    /// <param name="next">For each slot, the node that would get the slot if its current holder were gone.</param>
    /// <param name="informed">The nodes that use the current table.</param>
    public ImmutableArray<string> FailoverTargets(ImmutableArray<string> next, IReadOnlySet<string> informed) =>
    [
        .. next.Select((successor, slot) =>
            Targets[slot] == Holders[slot][0] && (successor == Self || (informed.Contains(successor) && !Holders[slot].Contains(successor)))
                ? successor
                : Targets[slot]),
    ];

    /// <summary>Switches every slot to its current holder, once all nodes have had time to apply the table.</summary>
    public SlotAssignment SwitchToNewHolders() =>
        this with { Targets = [.. Holders.Select(history => history[0])], Fallbacks = [.. Holders.Select(FallbackOf)] };

    /// <summary>Drops the previous holders, once connections from before the last change have had time to drain.</summary>
    public SlotAssignment DropHistory()
    {
        var holders = Holders.Select(history => ImmutableArray.Create(history[0])).ToImmutableArray();
        return this with { Fallbacks = [.. holders.Select(FallbackOf)], Holders = holders };
    }

    /// <summary>
    /// Returns the node to which this node forwards a slot's unknown connections: the node that held the slot before this node, or the
    /// current holder if this node never held the slot.
    /// </summary>
    private string FallbackOf(ImmutableArray<string> history) =>
        history.IndexOf(Self) + 1 is var next && next < history.Length ? history[next] : "";
}
