using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Placement;

namespace HaActors.Actors.Vip.Spread;

/// <summary>The next state, and the work that it requires of the spread actor.</summary>
/// <param name="NewlySilent">
/// The peers whose heartbeats have just stopped. The grace period during which they still receive their packets starts now.
/// </param>
internal sealed record SlotStep(SlotState State, ImmutableArray<string> NewlySilent)
{
    /// <summary>
    /// Each node's share of the slots, for the spread actor to report. Null if the input is unchanged, in which case no rules need to be
    /// installed.
    /// </summary>
    public ImmutableArray<SpreadMessages.SlotShare>? Shares { get; init; }

    /// <summary>True if slots have changed holders, which restarts the settle and drain timers.</summary>
    public bool HasMoved { get; init; }
}

/// <summary>Assigns the slots of one spread VIP, as a pure function of state and input: no clock, timers or I/O.</summary>
internal static class SlotStateMachine
{
    public static SlotStep Step(SlotState before, SlotInput input)
    {
        var (state, suspected) = MergeSuspicions(TrackPeers(before, input), input);
        var step = new SlotStep(state, [.. state.SilentSince.Keys.Except(before.SilentSince.Keys)]);
        var members = SpreadMembers.Find(input.Vip, input.Snapshot, node => ConditionOf(node, state, input) == PeerCondition.Serving);

        // Skips unchanged input, because snapshots arrive many times a second.
        var peers = state.Nodes.Select(node => $"{node} {SyncStateOf(node.Key, state, input)} {input.ReportOf(node.Key)?.Table}");
        var key = $"{string.Join(' ', members)} {string.Join(' ', peers)}";
        if (key == state.InputKey && suspected.Count == 0)
            return step;

        var weights = members.Where(member => member.Fault is null).ToImmutableDictionary(member => member.Name, member => member.Weight);
        var (assigned, hasMoved) = Assign(state with { InputKey = key }, input, weights, suspected);
        var counts = assigned.Assignment!.Targets.CountBy(node => node).ToDictionary();
        return step with
        {
            State = assigned,
            HasMoved = hasMoved,
            Shares = [.. members.Select(each => new SpreadMessages.SlotShare(each.Name, counts.GetValueOrDefault(each.Name), each.Fault))],
        };
    }

    /// <summary>
    /// Records the peers' addresses, marks peers without heartbeats as suspected dead, and forgets former members that are gone.
    /// </summary>
    private static SlotState TrackPeers(SlotState state, SlotInput input)
    {
        foreach (var (name, report) in input.Peers)
        {
            if (report.ToNeighbour() is { } at)
                state = state with { Nodes = state.Nodes.SetItem(name, at) };
        }

        foreach (var node in state.Nodes.Keys)
        {
            var silent = state.SilentSince;
            if (ConditionOf(node, state, input) == PeerCondition.Serving)
                state = state with { SilentSince = silent.Remove(node) };
            else if (!silent.ContainsKey(node))
                state = MarkSuspected(node, state, input);
            else if (!input.Snapshot.View.Nodes.ContainsKey(node) && SyncStateOf(node, state, input) == PeerSyncState.Gone)
                state = state with { SilentSince = silent.Remove(node), Nodes = state.Nodes.Remove(node) };
        }

        return state;
    }

    private static SlotState MarkSuspected(string node, SlotState state, SlotInput input) =>
        state with { SilentSince = state.SilentSince.Add(node, input.Now), Suspicions = state.Suspicions.Raise(node, input.SuspicionId) };

    private static (SlotState State, List<string> Suspected) MergeSuspicions(SlotState state, SlotInput input)
    {
        List<string> suspected = [];
        foreach (var (name, report) in input.Peers)
        {
            var (merged, added) = state.Suspicions.Merge(input.Self, name, report);
            state = state with { Suspicions = merged };
            suspected.AddRange(added);
        }

        return (state, suspected);
    }

    private static (SlotState State, bool HasMoved) Assign(
        SlotState state, SlotInput input, ImmutableDictionary<string, int> weights, List<string> suspected)
    {
        // After this node rejoins the cluster, its assignment is rebuilt from scratch, because other nodes have served this node's slots
        // meanwhile. The VIP's owner keeps its assignment, because it received all packets throughout.
        var incarnation = input.Snapshot.View.Nodes[input.Self].Incarnation;
        var isNew = state.Assignment is null
            || (state.Incarnation != incarnation && input.Snapshot.Owners().GetValueOrDefault(input.Vip.Name) != input.Self);

        // A peer that wrongly suspected a node of being dead may have sent new connections in that node's slots to other nodes. Record
        // those other nodes as having briefly held the slots. A node that has just joined skips this step, because the tables that it
        // starts with already list those holders.
        if (isNew)
            state = Initialize(state, input);
        foreach (var node in suspected.Where(node => !isNew && weights.ContainsKey(node)))
            state = state.Assign(weights.Remove(node), _ => PeerSyncState.Present);

        var table = SlotTable.Assign(weights);
        if (SlotTable.ComputeHash(table) is var stamp && stamp != state.AssignedStamp)
            state = state with { PreviousStamp = state.AssignedStamp, AssignedStamp = stamp };
        var next = state.Assign(weights, node => SyncStateOf(node, state, input)) with
        {
            Incarnation = incarnation,
            Informed = [.. state.Nodes.Keys.Where(node => SyncStateOf(node, state, input) == PeerSyncState.OnCurrentTable)],
        };
        return (next, isNew || suspected.Count > 0 || !state.Assignment!.Matches(table));
    }

    private static SlotState Initialize(SlotState state, SlotInput input)
    {
        var tables = TablesOfOwner(input);
        var assignment = SlotAssignment.Create(
            input.Self, [.. tables.Select(SlotTable.Assign)], hasRules: node => input.ReportOf(node) is { Table: not 0 });
        return state with { Tables = tables, Assignment = assignment with { Generation = (state.Assignment?.Generation ?? 0) + 1 } };
    }

    /// <summary>
    /// Returns the history of the VIP's slot tables, as the VIP's owner reports it. If the VIP has no owner, the planned owner is assumed
    /// to serve all slots until the other nodes know their slots.
    /// </summary>
    private static ImmutableArray<ImmutableDictionary<string, int>> TablesOfOwner(SlotInput input)
    {
        var none = ImmutableDictionary<string, int>.Empty;
        var owner = input.Snapshot.Owners().GetValueOrDefault(input.Vip.Name)
            ?? input.Snapshot.Plan.Rankings.GetValueOrDefault(input.Vip.Name)?.Nodes.FirstOrDefault();
        return owner is null ? [none]
            : owner != input.Self && input.ReportOf(owner)?.Tables is { IsEmpty: false } tables ? tables
            : [none.Add(owner, 1)];
    }

    private static PeerCondition ConditionOf(string node, SlotState state, SlotInput input) =>
        node == input.Self ? PeerCondition.Serving : input.ConditionOf(node, state.Nodes.GetValueOrDefault(node));

    private static PeerSyncState SyncStateOf(string node, SlotState state, SlotInput input) =>
        (ConditionOf(node, state, input), input.ReportOf(node)) switch
        {
            (PeerCondition.Dead, _) when state.SilentSince.TryGetValue(node, out var since) && input.Now - since < input.SuspicionGrace =>
                PeerSyncState.Suspected,
            (PeerCondition.Dead, _) => PeerSyncState.Gone,
            (PeerCondition.Stalled, _) => PeerSyncState.Suspected,
            (_, { } report) when report.Table == state.AssignedStamp && state.Suspicions.IsAcknowledged(input.Self, node, report) =>
                PeerSyncState.OnCurrentTable,
            (_, { Table: not 0 } report) when report.Table == state.PreviousStamp => PeerSyncState.OnPreviousTable,
            _ => PeerSyncState.Present,
        };
}
