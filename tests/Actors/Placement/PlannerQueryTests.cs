using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;

namespace HaActors.Actors.Tests.Placement;

public sealed class PlannerQueryTests
{
    private readonly PlannerInput _world;

    public PlannerQueryTests()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with
        {
            Vips = [.. world.Vips.Select(vip => vip.Name is "v1" or "v2" ? vip with { Apart = "dns", Requires = ["app"] } : vip)],
        };
        _world = world.After(PlacementPlanner.CreatePlan(world));
    }

    private string Owner => _world.Owners["v1"];

    [Fact]
    public void Vip_explain_command_shows_the_plan_the_placement_reason_and_the_node_ranking()
    {
        var rows = Explain(_world);

        Assert.Equal(("rule", Owner, 0), (rows[0].Kind, rows[0].Node, rows[0].Rank));
        Assert.StartsWith($"plan 1: placed on {Owner}", rows[0].Text);
        Assert.Equal(_world.Last.Rankings["v1"].Nodes, rows.Skip(1).Select(row => row.Node));
        Assert.StartsWith("owns it (total load: 2", rows[1].Text);
        Assert.All(rows.Skip(2), row => Assert.Matches("balance: it holds 2|owns v2, which must be kept apart", row.Text));
    }

    [Theory]
    [InlineData("h1", "h2")]
    [InlineData("h2", "h1")]
    public void New_vip_is_predicted_on_the_running_node_while_the_other_is_stopped(string stopped, string running)
    {
        var world = PlannerInputs.Of(2, 2);
        var before = world with { Vips = world.Vips[..1] };
        before = before.After(PlacementPlanner.CreatePlan(before)).With(stopped, node => node with { Reachable = false });
        var input = before with { Vips = world.Vips, Owners = before.Owners.SetItem("v1", running), IsAlone = true };

        var move = Assert.Single(WhatIfSimulator.Simulate("", "", input).Rows);

        Assert.Equal(("v2", "", running), (move.Vip, move.From, move.To));
    }

    [Fact]
    public void Vip_explain_command_shows_why_each_other_node_is_not_the_owner()
    {
        var others = _world.Nodes.Select(node => node.Name).Where(name => name != Owner).ToList();

        AssertReason(_world.With(others[0], node => node with { Drained = true }), others[0], "is drained");
        AssertReason(_world.With(others[0], node => node with { Drained = true, Stopping = true }), others[0], "is stopping");
        AssertReason(_world.With(others[0], node => node with { FailedBackends = ["app"] }), others[0], "has no usable server in app");
        AssertReason(_world.With(others[0], node => node with { Reachable = false }), others[0], "is unreachable");
        AssertReason(_world.With(others[0], node => node with { Weight = 0 }), others[0], "has weight 0");
        AssertReason(_world.With(others[0], node => node with { IsFlapping = true }), others[0], "has left and rejoined too often");
        AssertReason(_world with { Pins = Plan.None.Pins.Add("v1", Owner) }, others[0], $"pinned to {Owner}");
        AssertReason(
            _world with { Pins = Plan.None.Pins.Add("v1", others[0]) }, others[0], "pinned to this node by an operator; a move is pending");
        AssertReason(_world with { FlappingVips = ["v1"] }, others[0], "v1 has moved too often");
        AssertReason(
            _world with { Vips = [.. _world.Vips.Select(vip => vip with { Eligible = [Owner] })] }, others[0], "not eligible");
        AssertReason(_world with { Vips = [.. _world.Vips.Select(vip => vip with { Preempt = false })] }, others[0], "preempt = false");
    }

    [Fact]
    public void Vip_explain_command_reports_a_pending_move() => Assert.Contains(
        "owns it until", Explain(_world with { Owners = _world.Owners.SetItem("v1", _world.Last.Rankings["v1"].Nodes[1]) })[0].Text);

    [Fact]
    public void Vip_explain_command_shows_an_owner_outside_the_cluster()
    {
        var rows = Explain(
            _world with
            {
                Owners = _world.Owners.Remove("v1"),
                ExternalMasters = _world.ExternalMasters.Add("v1", new ClusterMessages.ForeignVip("v1", "10.77.0.9", "vrrp3", 100)),
            });
        Assert.EndsWith("; 10.77.0.9 owns it, not a node of this cluster; its adverts: vrrp3, priority 100", rows[0].Text);
        Assert.All(rows.Skip(1), row => Assert.Equal("is eligible to own it", row.Text));
    }

    [Fact]
    public void Vip_explain_command_rejects_an_unknown_vip() =>
        Assert.Equal("there is no VIP v9", PlacementExplanation.Build("v9", _world).Failure);

    [Fact]
    public void Simulated_node_loss_lists_only_failovers_to_the_second_ranked_nodes()
    {
        var rows = Simulate("lose", Owner);

        Assert.Equal(2, rows.Length);
        Assert.All(rows, row => Assert.Equal((Owner, _world.Last.Rankings[row.Vip].Nodes[1], "wire"), (row.From, row.To, row.How)));
    }

    [Fact]
    public void Simulated_drain_lists_the_planned_moves()
    {
        var rows = Simulate("drain", Owner);

        Assert.Equal(2, rows.Length);
        Assert.All(rows, row => Assert.Equal((Owner, "plan", true), (row.From, row.How, row.Reason.Contains("is drained"))));
    }

    [Fact]
    public void Simulated_join_lists_the_vips_that_the_new_node_would_get() =>
        Assert.All(Simulate("join", "h4"), row => Assert.Equal(("h4", "plan"), (row.To, row.How)));

    [Fact]
    public void Simulation_without_a_change_lists_no_moves() => Assert.Empty(Simulate("", ""));

    [Theory]
    [InlineData("lose", "h9", "h9 is not currently a cluster member")]
    [InlineData("drain", "h9", "h9 is not currently a cluster member")]
    [InlineData("join", "h1", "h1 is in the cluster already")]
    public void Simulation_of_an_impossible_change_is_rejected(string change, string node, string rule) =>
        Assert.Equal(rule, WhatIfSimulator.Simulate(change, node, _world).Failure);

    private static ImmutableArray<AdminMessages.ExplainRow> Explain(PlannerInput world) => PlacementExplanation.Build("v1", world).Rows;

    private ImmutableArray<AdminMessages.WhatIfRow> Simulate(string change, string node)
    {
        var simulated = WhatIfSimulator.Simulate(change, node, _world);
        Assert.Null(simulated.Failure);
        return simulated.Rows;
    }

    private static void AssertReason(PlannerInput world, string node, string reason) =>
        Assert.Contains(reason, Explain(world).First(row => row.Kind == "node" && row.Node == node).Text);
}
