using System.Collections.Immutable;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model.Vips;
using HaActors.Net.Providers;
using HaActors.Net.Steering;

namespace HaActors.Actors.Placement;

/// <summary>Explains a VIP's placement: the reason in the active plan, and why each other node does not own the VIP. Pure.</summary>
internal sealed class PlacementExplanation
{
    private readonly PlannerInput _input;
    private readonly VipSettings _vip;
    private readonly VipRanking? _ranking;
    private readonly PlannerNode? _owner;
    private readonly ClusterMessages.ForeignVip? _foreign;
    private readonly ImmutableDictionary<string, long> _loads;

    private PlacementExplanation(PlannerInput input, VipSettings vip)
    {
        (_input, _vip, _ranking) = (input, vip, input.Last.Rankings.GetValueOrDefault(vip.Name));
        _foreign = input.ExternalMasters.GetValueOrDefault(vip.Name);
        var owner = input.Owners.GetValueOrDefault(vip.Name) ?? (_foreign is null ? _ranking?.Nodes.FirstOrDefault() : null);
        _owner = input.Nodes.FirstOrDefault(node => node.Name == owner);
        _loads = input.Nodes.ToImmutableDictionary(
            node => node.Name,
            node => input.Vips.Where(held => input.Owners.GetValueOrDefault(held.Name) == node.Name).Sum(held => (long)held.Weight));
    }

    /// <param name="slots">The nodes that serve the VIP, if it is spread.</param>
    /// <param name="route">The owner's status, if the VIP has a provider.</param>
    public static AdminMessages.ExplainTable Build(
        string vip, PlannerInput input, IEnumerable<SpreadMessages.SlotShare>? slots = null, RouteStatus? route = null) =>
        input.Vips.FirstOrDefault(known => known.Name == vip) is { } settings
            ? new AdminMessages.ExplainTable(
                [
                    .. new PlacementExplanation(input, settings).BuildRows(),
                    .. (slots ?? []).Select(BuildShareRow),
                    .. BuildProviderRows(route)
                ],
                null)
            : new AdminMessages.ExplainTable([], $"there is no VIP {vip}");

    private static AdminMessages.ExplainRow[] BuildProviderRows(RouteStatus? route) =>
        route is null ? [] : [new("provider", "", "", null, null, route.Describe())];

    private static AdminMessages.ExplainRow BuildShareRow(SpreadMessages.SlotShare share) => new(
        "slots",
        "",
        share.Node,
        null,
        null,
        $"{(share.Fault is null ? $"serves {share.Slots} of {SlotRouting.Count} slots" : $"serves no slots: {share.Fault}")}; connections: "
        + $"{share.Connections}");

    private ImmutableArray<AdminMessages.ExplainRow> BuildRows()
    {
        var rule = _ranking is null
            ? "no plan yet: nodes use the ranking from the configuration"
            : $"plan {_input.Last.Epoch}: {_ranking.Reason}";
        if (_foreign is not null)
            rule += $"; {_foreign.Address} owns it, {DisplayText.Format(_foreign)}";
        else if (_ranking?.Nodes.FirstOrDefault() is { } planned && planned != _owner?.Name)
            rule += $"; {(_owner is null ? "it currently has no owner" : $"{_owner.Name} owns it until {planned} takes over")}";

        return
        [
            new AdminMessages.ExplainRow("rule", "", _owner?.Name ?? "", RankOf(_owner?.Name), null, rule),
            .. _input.Nodes.OrderBy(node => RankOf(node.Name) ?? int.MaxValue).ThenBy(node => node.Name, StringComparer.Ordinal)
                .Select(node => new AdminMessages.ExplainRow("node", "", node.Name, RankOf(node.Name), null, ExplainNode(node))),
        ];
    }

    private int? RankOf(string? node) => node is not null && _ranking?.Nodes.IndexOf(node) is { } rank and >= 0 ? rank : null;

    private string ExplainNode(PlannerNode node)
    {
        if (node == _owner)
            return $"owns it (total load: {DescribeLoad(node)}){(node.FaultFor(_vip) is { } but ? $"; but {but}" : "")}";

        if (!_vip.Eligible.IsEmpty && !_vip.Eligible.Contains(node.Name))
            return $"not eligible: ha.vips.{_vip.Name}.eligible lists only {string.Join(", ", _vip.Eligible)}";

        if (node.FaultFor(_vip) is { } fault)
            return fault;

        if (_input.Pins.TryGetValue(_vip.Name, out var pin) && pin == _owner?.Name)
            return $"pinned to {pin} by an operator (vip release unpins it)";

        if (pin == node.Name)
            return "pinned to this node by an operator; a move is pending";

        if (_owner is null)
            return "is eligible to own it";

        if (!_vip.Preempt)
            return $"ha.vips.{_vip.Name}.preempt = false: {_owner.Name} keeps it";

        if (_input.FlappingVips.Contains(_vip.Name))
            return $"{_vip.Name} has moved too often (ha.placement.flap-threshold): {_owner.Name} keeps it";

        if (_vip is { IsSlowToMove: true, Provider: null })
            return $"a move would reset the sessions of a database, so it stays on {_owner.Name}";

        if (_vip.IsSlowToMove)
            return $"the provider is slow to reroute this VIP (switch-time), so it stays on {_owner.Name}";

        return DescribeAntiAffinity(node) ?? DescribeBalance(node);
    }

    private string? DescribeAntiAffinity(PlannerNode node)
    {
        var other = _vip.Apart is null ? null : _input.Vips.FirstOrDefault(
            vip => vip != _vip && vip.Apart == _vip.Apart && _input.Owners.GetValueOrDefault(vip.Name) == node.Name);
        return other is null ? null : $"owns {other.Name}, which must be kept apart from this VIP ({_vip.Apart})";
    }

    // Describes how the balance would change if only this VIP moved to the node, using the planner's measure.
    private string DescribeBalance(PlannerNode node)
    {
        var (here, there, weight) = (_loads[_owner!.Name], _loads[node.Name], _vip.Weight);
        var gain = (((2.0 * here) - weight) / Math.Max(1, _owner.Weight)) - (((2.0 * there) + weight) / Math.Max(1, node.Weight));
        return Math.Sign(Math.Round(gain, 9)) switch
        {
            < 0 => $"balance: it holds {DescribeLoad(node)} and {_owner.Name} holds {DescribeLoad(_owner)}; moving the VIP here would "
                + "worsen the balance",
            0 when _vip.Home == node.Name && _input.ReturnHome => "equally balanced, and this is the VIP's home node; a move is pending",
            0 when _vip.Home == node.Name => "equally balanced, and this is the VIP's home node, but ha.placement.return-home is off",
            0 => $"equally balanced, so the VIP stays on {_owner.Name}",
            _ => $"balance: it holds {DescribeLoad(node)} and {_owner.Name} holds {DescribeLoad(_owner)}; a move of this or another VIP is "
                + "pending",
        };
    }

    private string DescribeLoad(PlannerNode node) => $"{_loads[node.Name]} ({node.Weight} weight)";
}
