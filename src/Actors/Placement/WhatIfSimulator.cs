using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement;

/// <summary>Predicts which VIPs would move after a change to a node, by running the planner on modified input. Pure.</summary>
internal static class WhatIfSimulator
{
    // The default of ha.node.weight. It is assumed for an absent node, which has not reported its weight.
    private const int DefaultWeight = 100;

    /// <param name="change">lose, drain, join, or empty for no change.</param>
    public static AdminMessages.WhatIfTable Simulate(string change, string node, PlannerInput input)
    {
        // Restrict the simulation to the nodes that are present. If this node is the only member, the planner input also contains the
        // former members.
        if (input.IsAlone && change.Length > 0)
            input = input with { Nodes = [.. input.Nodes.Where(candidate => candidate.Reachable)], IsAlone = false };

        // A drain or a further loss removes the unreachable members early.
        if (change is "lose" or "drain")
            input = input with { Nodes = input.Nodes.RemoveAll(candidate => !candidate.Reachable && candidate.Name != node) };

        var known = input.Nodes.FirstOrDefault(candidate => candidate.Name == node);
        var failure = (change, known) switch
        {
            ("lose" or "drain", null) => $"{node} is not currently a cluster member",
            ("join", { Drained: false }) => $"{node} is in the cluster already",
            _ => null,
        };
        if (failure is not null)
            return new AdminMessages.WhatIfTable([], failure);

        var before = OwnersOf(input);
        var afterFailover = change == "lose" ? OwnersAfterFailover(input, node, before) : before;
        var changed = change switch
        {
            "lose" => input with { Nodes = input.Nodes.Remove(known!) },
            "drain" => input with { Nodes = input.Nodes.Replace(known!, known! with { Drained = true }) },
            "join" when known is not null =>
                input with { Nodes = input.Nodes.Replace(known, known with { Drained = false, Stopping = false }) },
            "join" => input with { Nodes = input.Nodes.Add(new PlannerNode(node, DefaultWeight, false, true, [])) },
            _ => input,
        };
        var plan = PlacementPlanner.CreatePlan(changed with { Owners = afterFailover });
        var rows = from vip in input.Vips
                   orderby vip.Name
                   let now = before.GetValueOrDefault(vip.Name, "")
                   let wire = afterFailover.GetValueOrDefault(vip.Name, "")
                   let then = plan.Rankings.GetValueOrDefault(vip.Name)?.Nodes.FirstOrDefault() ?? ""
                   where now != then && !input.Nodes.Any(candidate => candidate.Name == then && !candidate.Reachable)
                   select now != wire && wire == then
                       ? new AdminMessages.WhatIfRow(vip.Name, now, then, "wire", $"runner-up of {now}")
                       : new AdminMessages.WhatIfRow(vip.Name, now, then, "plan", plan.Rankings[vip.Name].Reason);
        return new AdminMessages.WhatIfTable([.. rows, .. ListUnplanned(input, plan)], null);
    }

    /// <summary>
    /// Returns the planner input as it would be if all nodes used <c>next</c>. Returns <c>input</c> unchanged if <c>next</c> is null.
    /// </summary>
    public static PlannerInput WithSettings(PlannerInput input, NodeConfiguration? next) => next is null ? input : input with
    {
        Vips = next.Vips,
        Owners = input.Owners.SetItems(
            from renamed in VipRenames.Find(input.Vips, next.Vips)
            where input.Owners.ContainsKey(renamed.Key)
            select KeyValuePair.Create(renamed.Value.Name, input.Owners[renamed.Key])),
        ReturnHome = next.Placement.ReturnHome,
        Nodes = [.. input.Nodes.Select(node => node with { MissingVips = [], Gaps = [] })],
    };

    /// <summary>
    /// Marks a member as unreachable if its heartbeats have stopped and another node has one of its VIPs. The cluster's failure detector
    /// needs seconds longer.
    /// </summary>
    public static ClusterSnapshot MarkReplacedOwners(ClusterSnapshot snapshot, string self)
    {
        var silent = snapshot.Reports.GetValueOrDefault(self)?.Observed?.Silent ?? [];
        var claims = snapshot.Reports.Values.SelectMany(report => report.Owned).ToLookup(owned => owned.Vip);
        var lost = from member in snapshot.View.Nodes.Values
                   let report = snapshot.Reports.GetValueOrDefault(member.Name)
                   where report?.Observed?.Addresses.Any(silent.Contains) == true
                   where report.Owned.Any(owned => claims[owned.Vip].Count() > 1)
                   select KeyValuePair.Create(member.Name, member with { Reachable = false });
        return snapshot with { View = snapshot.View with { Nodes = snapshot.View.Nodes.SetItems(lost) } };
    }

    /// <summary>The only member plans a VIP once it owns it, so the plan lacks a new one.</summary>
    private static IEnumerable<AdminMessages.WhatIfRow> ListUnplanned(PlannerInput input, Plan plan) =>
        from vip in input.Vips
        where input.IsAlone && !plan.Rankings.ContainsKey(vip.Name)
        from node in input.Nodes
        where node.Reachable && (vip.Eligible.IsEmpty || vip.Eligible.Contains(node.Name))
        select new AdminMessages.WhatIfRow(vip.Name, "", node.Name, "plan", "the only running node");

    private static ImmutableDictionary<string, string> OwnersOf(PlannerInput input) => input.Vips
        .Select(vip =>
            (vip.Name,
                Owner: input.Owners.GetValueOrDefault(vip.Name) ?? input.Last.Rankings.GetValueOrDefault(vip.Name)?.Nodes.FirstOrDefault()))
        .Where(pair => pair.Owner is not null)
        .ToImmutableDictionary(pair => pair.Name, pair => pair.Owner!);

    private static ImmutableDictionary<string, string> OwnersAfterFailover(
        PlannerInput input, string lost, ImmutableDictionary<string, string> owners)
    {
        var present = input.Nodes.Where(node => node.Name != lost && node.Reachable).Select(node => node.Name).ToHashSet();
        return owners
            .Select(pair => (
                Vip: pair.Key,
                Owner: pair.Value != lost
                    ? pair.Value
                    : input.Last.Rankings.GetValueOrDefault(pair.Key)?.Nodes.FirstOrDefault(present.Contains)))
            .Where(pair => pair.Owner is not null)
            .ToImmutableDictionary(pair => pair.Vip, pair => pair.Owner!);
    }
}
