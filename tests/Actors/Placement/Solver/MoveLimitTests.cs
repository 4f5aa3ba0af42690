using System.Collections.Immutable;
using HaActors.Actors.Placement.Solver;

namespace HaActors.Actors.Tests.Placement.Solver;

public sealed class MoveLimitTests
{
    [Fact]
    public void Stepwise_rebalancing_needs_no_extra_moves_and_each_step_improves_balance()
    {
        var world = PlannerInputs.Of(4, 40);
        world = world with { Owners = world.Vips.ToImmutableDictionary(vip => vip.Name, _ => "h1") };
        var (moves, spreads) = (0, new List<int>());
        for (var left = 30; left > 0; left -= 7)
        {
            var decision = PlacementPlanner.Decide(world with { MaxMoves = 7 });
            moves += world.MovesTo(decision.Plan);
            Assert.Equal((Math.Min(7, left), Math.Max(0, left - 7)), (decision.Moves, decision.Deferred));
            world = world.After(decision.Plan);
            spreads.Add(world.Spread());
        }

        Assert.Equal(30, moves);
        Assert.Equal(spreads.OrderDescending().Distinct(), spreads);
        Assert.Equal(0, world.Spread());
    }

    [Fact]
    public void Vips_leave_a_drained_node_in_several_steps()
    {
        var world = PlannerInputs.Of(3, 9);
        world = world.After(PlacementPlanner.CreatePlan(world)).With("h2", node => node with { Drained = true });

        var decision = PlacementPlanner.Decide(world with { MaxMoves = 2 });

        Assert.Equal((2, 1), (decision.Moves, decision.Deferred));
        Assert.Equal(1, world.After(decision.Plan).Loads()["h2"]);
    }

    [Fact]
    public void First_move_from_a_drained_node_goes_to_the_least_loaded_target()
    {
        var world = PlannerInputs.Of(3, 3).With("h1", node => node with { Drained = true });
        world = world with
        {
            Vips = [world.Vips[0] with { Eligible = ["h1", "h2"] }, world.Vips[1], world.Vips[2] with { Eligible = ["h2"] }],
            Owners = world.Owners.Add("v1", "h1").Add("v2", "h1").Add("v3", "h2"),
            MaxMoves = 1,
        };

        var plan = PlacementPlanner.CreatePlan(world);

        Assert.Equal(("h1", "h3"), (plan.Owner("v1"), plan.Owner("v2")));
    }

    [Fact]
    public void Vip_moves_off_a_drained_node_come_before_rebalancing_moves()
    {
        var world = PlannerInputs.Of(3, 6).With("h3", node => node with { Drained = true });
        world = world with { Owners = world.Vips.ToImmutableDictionary(vip => vip.Name, vip => vip.Name == "v6" ? "h3" : "h1") };

        var plan = PlacementPlanner.CreatePlan(world with { MaxMoves = 1 });

        Assert.Equal(("h2", 1), (plan.Owner("v6"), world.MovesTo(plan)));
    }

    [Fact]
    public void Vips_of_an_unhealthy_or_stopping_node_bypass_the_move_limit()
    {
        var world = PlannerInputs.Of(3, 9);
        world = world with { Vips = [.. world.Vips.Select(vip => vip with { Requires = ["app"] })] };
        world = world.After(PlacementPlanner.CreatePlan(world));

        foreach (var lost in new[]
        {
            world.With("h2", node => node with { FailedBackends = ["app"] }),
            world.With("h2", node => node with { Drained = true, Stopping = true }),
        })
        {
            var decision = PlacementPlanner.Decide(lost with { MaxMoves = 0 });
            Assert.Equal((3, 0), (lost.MovesTo(decision.Plan), decision.Deferred));
        }
    }

    [Fact]
    public void Flapping_node_keeps_its_vips_but_is_assigned_no_new_vips()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world.After(PlacementPlanner.CreatePlan(world));
        Assert.Equal(0, world.MovesTo(PlacementPlanner.CreatePlan(world.With("h1", node => node with { IsFlapping = true }))));

        var alone = world.Without("h1");
        var back = alone.After(PlacementPlanner.CreatePlan(alone)) with { Nodes = world.Nodes };
        Assert.Equal(0, back.MovesTo(PlacementPlanner.CreatePlan(back.With("h1", node => node with { IsFlapping = true }))));
        Assert.Equal(2, back.MovesTo(PlacementPlanner.CreatePlan(back)));
    }

    [Fact]
    public void Flapping_vip_stays_with_its_owner_unless_the_owner_is_drained()
    {
        var world = PlannerInputs.Of(2, 2);
        world = world with { Owners = world.Vips.ToImmutableDictionary(vip => vip.Name, _ => "h1"), FlappingVips = ["v1", "v2"] };

        Assert.Equal(0, world.MovesTo(PlacementPlanner.CreatePlan(world)));
        Assert.Equal(2, world.MovesTo(PlacementPlanner.CreatePlan(world.With("h1", node => node with { Drained = true }))));
    }
}
