using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Net.Redundancy;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Events;

/// <summary>Derives events from two successive states. Pure.</summary>
internal static class ChangeEvents
{
    /// <summary>The kind, subject and text of an event.</summary>
    public readonly record struct Change(string Kind, string Subject, string Text, double GapMs = -1)
    {
        /// <inheritdoc cref="EventMessages.NodeEvent.PublicText"/>
        public string? PublicText { get; init; }

        /// <summary>Set if the event is about one server.</summary>
        public ServerName? Server { get; init; }

        /// <summary>The server's new state.</summary>
        public HealthState State { get; init; }
    }

    /// <summary>Returns the event for a transition of this node's VIP state machine. Starting as Backup is not an event.</summary>
    public static Change? Detect(VipMessages.VipStateChanged? before, VipMessages.VipStateChanged now)
    {
        var (from, to) = (before?.State, now.State);
        if (from == to || (from is null && to == Net.Redundancy.VipState.Backup))
            return null;

        return new Change(
            "vip",
            now.Vip,
            $"{(from is { } state ? $"{DisplayText.Format(state)} to " : "")}{DisplayText.Format(to)}: "
            + $"{DescribeCause(now)}{(now.Timing.Length > 0 ? $" ({now.Timing})" : "")}",
            now.GapMs);
    }

    /// <summary>
    /// Returns the event for a track whose effect on this node has changed. There is no event if the track's first result is a pass.
    /// </summary>
    public static Change? Detect(TrackState? before, TrackState now) =>
        now.IsPending || before?.Effect == now.Effect && !before.IsPending || (before is null or { IsPending: true } && now.IsGood)
            ? null
            : new Change("track", now.Name, $"{DisplayText.Format(now)}: {now.Detail}");

    /// <summary>Returns events for the servers of a backend that went up or down or have a new warning.</summary>
    public static IEnumerable<Change> Detect(HealthMessages.BackendChanged? before, HealthMessages.BackendChanged now)
    {
        var known = before?.Servers.ToDictionary(server => server.Server);
        var hasFirst = false;
        foreach (var server in now.Servers)
        {
            var name = new ServerName(now.Backend, server.Server);
            var last = known?.GetValueOrDefault(server.Server);
            var isFirst = last is null || last.State == HealthState.Starting;
            hasFirst |= isFirst;
            var hasChanged = isFirst
                ? InitialCheckPolicy.IsReportedIndividually(server.State, now.Servers.Length)
                : last!.State.ToStableState() != server.State.ToStableState();
            if (hasChanged && server.State != HealthState.Starting)
            {
                yield return new Change(
                    "server", $"{now.Backend}/{server.Server}",
                    $"{DisplayText.Format(server.State.ToStableState())}: {DisplayText.Format(server.Last)}")
                {
                    Server = name,
                    State = server.State.ToStableState(),
                };
            }

            if (server.Last.Warning.Length > 0 && server.Last.Warning != last?.Last.Warning)
                yield return new Change("warning", $"{now.Backend}/{server.Server}", server.Last.Warning) { Server = name };
        }

        if (hasFirst
            && InitialCheckPolicy.ShouldSummarize(now.Servers.Length)
            && now.Servers.All(server => server.State != HealthState.Starting))
        {
            yield return new Change(
                "server",
                now.Backend,
                $"{now.Servers.Count(server => server.State.AcceptsNewSessions())} of {now.Servers.Length} servers are up");
        }
    }

    /// <summary>Returns the events for a new plan. The node that made the plan records them.</summary>
    public static IEnumerable<Change> Detect(Plan before, Plan now)
    {
        var moved = now.Rankings.Where(pair => PlannedOwnerOf(before, pair.Key) != PlannedOwnerOf(now, pair.Key)).ToList();
        // The planned node may own the VIP already: in the first plan, and after a failover.
        yield return new Change("plan", now.Epoch.ToString(System.Globalization.CultureInfo.InvariantCulture),
            $"{moved.Count} of {now.Rankings.Count} VIPs are assigned a node");
        foreach (var (vip, ranking) in moved)
            yield return new Change("plan", vip, $"plan {now.Epoch}: {ranking.Reason}");

        foreach (var node in now.Drains.SymmetricExcept(before.Drains))
            yield return new Change("drain", node, now.Drains.Contains(node) ? "drained by an operator" : "no longer drained");

        foreach (var vip in now.Pins.Keys.Union(before.Pins.Keys)
            .Where(vip => now.Pins.GetValueOrDefault(vip) != before.Pins.GetValueOrDefault(vip)))
        {
            yield return new Change("pin", vip, now.Pins.TryGetValue(vip, out var node) ? $"pinned to {node} by an operator" : "released");
        }
    }

    /// <summary>Returns events for members that joined, left or became unreachable. The leader records them.</summary>
    public static IEnumerable<Change> Detect(Membership before, Membership now)
    {
        foreach (var name in now.Nodes.Keys.Union(before.Nodes.Keys))
        {
            if (DescribeTransition(before.Nodes.GetValueOrDefault(name), now.Nodes.GetValueOrDefault(name)) is { } text)
                yield return new Change("node", name, text);
        }
    }

    private static string? DescribeTransition(NodeMember? was, NodeMember? now) => (was, now) switch
    {
        (null, { } came) => $"joined from {came.Endpoint}",
        ({ IsLeaving: true } gone, null) => $"left {gone.Endpoint}",
        ({ } gone, null) => $"removed from the cluster (was at {gone.Endpoint})",
        ({ } before, { } after) when StateOf(before) != StateOf(after) => $"{StateOf(before)} to {StateOf(after)}",
        _ => null,
    };

    private static string StateOf(NodeMember node) => node.Reachable ? DisplayText.Format(node.Status) : "unreachable";

    // Returns the node that the plan ranks first for the VIP. Null if the VIP is not planned yet. Empty if no node may own the VIP, which
    // also causes an event.
    private static string? PlannedOwnerOf(Plan plan, string vip) =>
        plan.Rankings.TryGetValue(vip, out var ranking) ? ranking.Nodes.FirstOrDefault() ?? "" : null;

    // Describes the cause in plain words. The Cause property keeps the terms of RFC 6527, because scripts read it.
    private static string DescribeCause(VipMessages.VipStateChanged change) => change.Trigger switch
    {
        TransitionCause.MasterNoResponse => "no other node was advertising the address",
        TransitionCause.MasterDied => "the previous owner's process ended",
        TransitionCause.MachineDied => "the previous owner's machine stopped responding",
        TransitionCause.Priority => "the previous owner released the address",
        _ => change.Cause,
    };
}
