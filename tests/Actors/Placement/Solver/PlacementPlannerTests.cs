using System.Collections.Immutable;
using System.Diagnostics;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;

namespace HaActors.Actors.Tests.Placement.Solver;

public sealed class PlacementPlannerTests(ITestOutputHelper output)
{
    [Fact]
    public void Six_vips_are_distributed_evenly_over_three_nodes()
    {
        var world = PlannerInputs.Of(3, 6);

        Assert.Equal([2, 2, 2], world.After(PlacementPlanner.CreatePlan(world)).Loads().Values);
    }

    [Fact]
    public void Vips_marked_as_slow_to_move_are_moved_for_a_pin_or_a_drain_but_not_for_rebalancing()
    {
        var world = PlannerInputs.Of(2, 4);
        world = world with
        {
            Vips = [.. world.Vips.Select(vip => vip with { IsSlowToMove = true })],
            Owners = world.Vips.ToImmutableDictionary(vip => vip.Name, _ => "h1"),
        };

        Assert.Equal(0, world.MovesTo(PlacementPlanner.CreatePlan(world)));
        Assert.Equal(1, world.MovesTo(PlacementPlanner.CreatePlan(world with { Pins = world.Pins.Add("v1", "h2") })));
        Assert.Equal(4, world.MovesTo(PlacementPlanner.CreatePlan(world.With("h1", node => node with { Drained = true }))));
    }

    [Fact]
    public void Vips_are_distributed_in_proportion_to_node_weights()
    {
        var world = PlannerInputs.Of(0, 8) with { Nodes = [PlannerInputs.Node("h1", 100), PlannerInputs.Node("h2", 300)] };

        Assert.Equal([2, 6], world.After(PlacementPlanner.CreatePlan(world)).Loads().Values);
    }

    [Fact]
    public void Vip_weights_count_towards_the_load_of_a_node()
    {
        var world = PlannerInputs.Of(2, 5);
        world = world with { Vips = [.. world.Vips.Select((vip, i) => i == 0 ? vip with { Weight = 4 } : vip)] };

        var plan = PlacementPlanner.CreatePlan(world);

        Assert.All(world.Vips.Skip(1), vip => Assert.NotEqual(plan.Owner("v1"), plan.Owner(vip.Name)));
    }

    [Fact]
    public void Vips_are_placed_on_their_home_nodes_when_balance_allows()
    {
        var world = PlannerInputs.Of(3, 3);
        world = world with { Vips = [.. world.Vips.Select((vip, i) => vip with { Home = $"h{3 - i}" })] };

        var plan = PlacementPlanner.CreatePlan(world);

        Assert.Equal(["h3", "h2", "h1"], world.Vips.Select(vip => plan.Owner(vip.Name)));
    }

    [Fact]
    public void Vips_return_to_their_home_node_when_it_rejoins_if_the_load_stays_balanced()
    {
        var world = PlannerInputs.Of(3, 3) with { ReturnHome = true };
        world = world with { Vips = [.. world.Vips.Select((vip, i) => vip with { Home = i == 2 ? "h1" : $"h{i + 1}" })] };
        world = world.After(PlacementPlanner.CreatePlan(world));
        var away = world.Without("h2");
        away = away.After(PlacementPlanner.CreatePlan(away));
        Assert.NotEqual("h2", away.Owners["v2"]);

        var back = PlacementPlanner.CreatePlan(away with { Nodes = world.Nodes });

        // v1 and v3 share a home, and only one of them fits there without unbalancing the load.
        Assert.Equal("h2", back.Owner("v2"));
        Assert.Equal(3, new[] { "v1", "v2", "v3" }.Select(vip => back.Owner(vip)).Distinct().Count());
        Assert.Contains("h1", new[] { back.Owner("v1"), back.Owner("v3") });
    }

    [Fact]
    public void Vip_owned_by_another_node_moves_to_its_home_node_when_return_home_is_set()
    {
        var world = PlannerInputs.Of(2, 1) with { ReturnHome = true };
        world = world.After(PlacementPlanner.CreatePlan(world));
        var other = world.Owners["v1"] == "h1" ? "h2" : "h1";

        var plan = PlacementPlanner.CreatePlan(world with { Vips = [world.Vips[0] with { Home = other }] });

        Assert.Equal(other, plan.Owner("v1"));
    }

    [Fact]
    public void Vip_owned_by_another_node_does_not_move_to_its_home_node_by_default()
    {
        var world = PlannerInputs.Of(2, 2);
        world = world.After(PlacementPlanner.CreatePlan(world));
        var holder = world.Owners["v1"];
        var other = holder == "h1" ? "h2" : "h1";

        var plan = PlacementPlanner.CreatePlan(world with { Vips = [world.Vips[0] with { Home = other }, world.Vips[1]] });

        Assert.Equal(holder, plan.Owner("v1"));
    }

    [Fact]
    public void Backend_failure_moves_only_the_vips_that_require_that_backend()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with { Vips = [.. world.Vips.Select(vip => vip.Name == "v1" ? vip with { Requires = ["app"] } : vip)] };
        world = world.After(PlacementPlanner.CreatePlan(world));
        var unhealthy = world.Owners["v1"];
        world =
            world with { Nodes = [.. world.Nodes.Select(node => node.Name == unhealthy ? node with { FailedBackends = ["app"] } : node)] };

        var plan = PlacementPlanner.CreatePlan(world);

        Assert.Equal(unhealthy, plan.Rankings["v1"].Nodes[^1]);
        Assert.Contains("has no usable server in app", plan.Rankings["v1"].Reason);
        // One VIP leaves, and one that does not require the backend replaces it: 2/2/2 again.
        Assert.Equal(2, world.Owners.Count(pair => plan.Owner(pair.Key) != pair.Value));
        Assert.Equal([2, 2, 2], world.After(plan).Loads().Values);
    }

    [Fact]
    public void Node_with_a_failed_track_check_is_ranked_last_for_the_vips_that_track_it()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with { Vips = [.. world.Vips.Select(vip => vip.Name == "v1" ? vip with { Track = ["uplink"] } : vip)] };
        world = world.After(PlacementPlanner.CreatePlan(world));
        var unhealthy = world.Owners["v1"];
        world =
            world with { Nodes = [.. world.Nodes.Select(node => node.Name == unhealthy ? node with { FailedTracks = ["uplink"] } : node)] };

        var plan = PlacementPlanner.CreatePlan(world);

        Assert.Equal(unhealthy, plan.Rankings["v1"].Nodes[^1]);
        Assert.Contains($"{unhealthy} fails track uplink", plan.Rankings["v1"].Reason);
        Assert.Equal([2, 2, 2], world.After(plan).Loads().Values);
    }

    [Fact]
    public void No_vip_moves_when_all_nodes_are_unhealthy()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with { Vips = [.. world.Vips.Select(vip => vip with { Requires = ["app"] })] };
        world = world.After(PlacementPlanner.CreatePlan(world));

        var unhealthy = world with { Nodes = [.. world.Nodes.Select(node => node with { FailedBackends = ["app"] })] };

        Assert.Same(world.Last, PlacementPlanner.CreatePlan(unhealthy));
    }

    [Fact]
    public void Anti_affinity_vips_are_on_different_nodes_before_and_after_a_node_failure()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with { Vips = [.. world.Vips.Select((vip, i) => i % 3 == 0 ? vip with { Apart = "dns" } : vip)] };
        world = world with { Owners = world.Vips.ToImmutableDictionary(vip => vip.Name, _ => "h1") };

        world = world.After(PlacementPlanner.CreatePlan(world));

        Assert.NotEqual(world.Owners["v1"], world.Owners["v4"]);
        var lost = world.Without(world.Owners["v1"]);
        Assert.NotEqual(lost.Owners["v1"], lost.Owners["v4"]);
        Assert.Equal(0, lost.MovesTo(PlacementPlanner.CreatePlan(lost)));
    }

    [Fact]
    public void Vips_of_a_sync_group_share_one_ranking_and_each_counts_as_load()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with { Vips = [.. world.Vips.Select((vip, i) => i % 3 == 0 ? vip with { Together = "gateway" } : vip)] };
        world = world with
        {
            Owners = world.Vips.Select((vip, i) => (vip, i)).ToImmutableDictionary(pair => pair.vip.Name, pair => $"h{(pair.i % 2) + 1}"),
        };

        var plan = PlacementPlanner.CreatePlan(world);

        Assert.Equal(plan.Rankings["v1"].Nodes.AsEnumerable(), plan.Rankings["v4"].Nodes);
        world = world.After(plan);
        Assert.Equal([2, 2, 2], world.Loads().Values);
        Assert.Same(plan, PlacementPlanner.CreatePlan(world));
        Assert.NotEqual(
            plan.Owner("v1"),
            PlacementPlanner.CreatePlan(world.With(plan.Owner("v1"), node => node with { UnavailableVips = ["v4"] })).Owner("v1"));
    }

    [Fact]
    public void Anti_affinity_vips_share_a_node_if_there_are_too_few_nodes()
    {
        var world = PlannerInputs.Of(2, 3);
        world = world with { Vips = [.. world.Vips.Select(vip => vip with { Apart = "dns" })] };

        Assert.Equal([1, 2], world.After(PlacementPlanner.CreatePlan(world)).Loads().Values.Order());
    }

    [Fact]
    public void Node_with_weight_0_gets_no_vip_while_another_node_is_available()
    {
        var world = PlannerInputs.Of(2, 4);
        world = world with { Nodes = [world.Nodes[0] with { Weight = 0 }, world.Nodes[1]] };

        var plan = PlacementPlanner.CreatePlan(world);

        Assert.All(plan.Rankings.Values, ranking => Assert.Equal("h2 h1", string.Join(' ', ranking.Nodes)));
    }

    [Fact]
    public void Pinned_vip_moves_to_its_node_and_the_other_vips_are_rebalanced()
    {
        var world = PlannerInputs.Of(2, 4);
        world = world.After(PlacementPlanner.CreatePlan(world));
        var other = world.Owners["v1"] == "h1" ? "h2" : "h1";

        var plan = PlacementPlanner.CreatePlan(world with { Pins = Plan.None.Pins.Add("v1", other) });

        Assert.Equal(other, plan.Owner("v1"));
        Assert.Equal($"pinned to {other}", plan.Rankings["v1"].Reason);
        Assert.Equal([2, 2], world.After(plan).Loads().Values);
        Assert.Equal(world.Last.Epoch + 1, plan.Epoch);
    }

    [Theory]
    [InlineData("weight 0")]
    [InlineData("restless node")]
    [InlineData("restless address")]
    public void Pinning_a_vip_to_a_node_overrides_node_weight_0_and_flap_damping(string reason)
    {
        var world = PlannerInputs.Of(2, 4);
        world = world.After(PlacementPlanner.CreatePlan(world));
        var other = world.Owners["v1"] == "h1" ? "h2" : "h1";
        world = reason switch
        {
            "weight 0" => world.With(other, node => node with { Weight = 0 }),
            "restless node" => world.With(other, node => node with { IsFlapping = true }),
            _ => world with { FlappingVips = ["v1"] },
        };

        Assert.Equal(other, PlacementPlanner.CreatePlan(world with { Pins = Plan.None.Pins.Add("v1", other) }).Owner("v1"));
    }

    [Fact]
    public void Vip_without_an_eligible_node_gets_an_empty_ranking_with_an_explanation()
    {
        var world = PlannerInputs.Of(2, 1);
        world = world with { Vips = [world.Vips[0] with { Eligible = ["mail01", "mail02"] }] };

        var ranking = PlacementPlanner.CreatePlan(world).Rankings["v1"];

        Assert.Empty(ranking.Nodes);
        Assert.Equal("no eligible node: no cluster member is listed in ha.vips.v1.eligible (mail01, mail02)", ranking.Reason);
    }

    [Fact]
    public void Vrrp_address_owner_gets_its_vips_regardless_of_balance_and_pins()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with
        {
            Vips = [.. world.Vips.Select(vip => vip with { Home = "h1", AddressOwner = true, Preempt = false })],
            Pins = Plan.None.Pins.Add("v1", "h2"),
        };

        var plan = PlacementPlanner.CreatePlan(world);
        var without = PlacementPlanner.CreatePlan(world.After(plan).Without("h1"));
        var back = PlacementPlanner.CreatePlan(world.After(plan).Without("h1").After(without) with { Nodes = world.Nodes });

        Assert.All(plan.Rankings.Keys, vip => Assert.Equal("h1", plan.Owner(vip)));
        Assert.Equal("h1 is the address owner", plan.Rankings["v1"].Reason);
        Assert.Equal([3, 3], world.After(without).Loads().Values.Where(load => load > 0));
        Assert.All(back.Rankings.Keys, vip => Assert.Equal("h1", back.Owner(vip)));
    }

    [Fact]
    public void Vip_pinned_to_a_node_that_left_moves_back_when_the_node_returns()
    {
        var pinned = PlannerInputs.Of(3, 3) with { Pins = Plan.None.Pins.Add("v1", "h3") };
        pinned = pinned.After(PlacementPlanner.CreatePlan(pinned));

        var without = PlacementPlanner.CreatePlan(pinned.Without("h3"));
        var back = PlacementPlanner.CreatePlan(pinned.Without("h3").After(without) with { Nodes = pinned.Nodes });

        Assert.NotEqual("h3", without.Owner("v1"));
        Assert.Equal("h3", back.Owner("v1"));
    }

    [Fact]
    public void Planned_owners_do_not_change_when_a_node_becomes_unreachable()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world.After(PlacementPlanner.CreatePlan(world));
        var lost = world.Without("h3") with
        {
            Nodes = [.. world.Nodes.Select(node => node.Name == "h3" ? node with { Reachable = false } : node)],
        };

        Assert.All(
            PlacementPlanner.CreatePlan(lost).Rankings,
            pair => Assert.Equal(world.Last.Rankings[pair.Key].Nodes[0], pair.Value.Nodes[0]));
    }

    [Fact]
    public void Vip_with_preempt_off_stays_with_its_owner_while_the_owner_is_alive()
    {
        var world = PlannerInputs.Of(2, 4);
        world = world with
        {
            Vips = [.. world.Vips.Select(vip => vip with { Preempt = false })],
            Owners = world.Vips.ToDictionary(vip => vip.Name, _ => "h1").ToImmutableDictionary(),
        };

        Assert.All(PlacementPlanner.CreatePlan(world).Rankings.Values, ranking => Assert.Equal("h1", ranking.Nodes[0]));
    }

    [Fact]
    public void Vip_with_preempt_off_is_moved_away_from_a_drained_owner()
    {
        var world = PlannerInputs.Of(2, 4);
        world = world with { Vips = [.. world.Vips.Select(vip => vip with { Preempt = false })] };
        world = world.After(PlacementPlanner.CreatePlan(world));
        Assert.All(world.Last.Rankings.Values, ranking => Assert.False(ranking.IsRelief));

        var drained = world with { Nodes = [.. world.Nodes.Select(node => node.Name == "h1" ? node with { Drained = true } : node)] };
        var plan = PlacementPlanner.CreatePlan(drained);
        var moved = world.Owners.Where(pair => pair.Value == "h1").Select(pair => pair.Key).ToHashSet();
        Assert.NotEmpty(moved);
        Assert.All(plan.Rankings, pair => Assert.Equal(("h2", moved.Contains(pair.Key)), (pair.Value.Nodes[0], pair.Value.IsRelief)));

        // A plan made while the moves are in progress treats them as complete.
        Assert.Same(plan, PlacementPlanner.CreatePlan(drained.After(plan)));

        // The owner is a third-party router outside the cluster, which the setting protects.
        Assert.All(
            PlacementPlanner.CreatePlan(drained with { Owners = ImmutableDictionary<string, string>.Empty }).Rankings.Values,
            ranking => Assert.False(ranking.IsRelief));
    }

    [Fact]
    public void Plan_does_not_force_a_move_of_a_vip_with_preempt_off_when_its_owner_is_unreachable()
    {
        var world = PlannerInputs.Of(3, 6);
        world = world with { Vips = [.. world.Vips.Select(vip => vip with { Preempt = false })] };
        world = world.After(PlacementPlanner.CreatePlan(world));
        var lost = world.Without("h3") with
        {
            Nodes = [.. world.Nodes.Select(node => node.Name == "h3" ? node with { Reachable = false } : node)],
        };

        Assert.All(PlacementPlanner.CreatePlan(lost).Rankings.Values, ranking => Assert.False(ranking.IsRelief));
    }

    [Fact]
    public void Split_sync_group_is_reunited_even_with_preempt_off()
    {
        var world = PlannerInputs.Of(2, 2);
        world = world with { Vips = [.. world.Vips.Select(vip => vip with { Together = "gateway", Preempt = false })] };
        world = world.After(PlacementPlanner.CreatePlan(world));
        Assert.False(PlacementPlanner.CreatePlan(world).Rankings["v2"].IsRelief);

        var plan = PlacementPlanner.CreatePlan(world with { Owners = world.Owners.SetItem("v1", "h1").SetItem("v2", "h2") });

        Assert.Equal(("h1", true), (plan.Owner("v2"), plan.Rankings["v2"].IsRelief));
        Assert.Same(plan, PlacementPlanner.CreatePlan(world.After(plan)));
    }

    [Fact]
    [Trait("Tier", "Release")]
    public void Plan_for_a_large_cluster_is_computed_within_the_time_limit()
    {
        // ./ha bench placement measures; this only notices a planner that takes a hundred times as long.
        var world = PlannerInputs.Of(64, 1000);
        PlacementPlanner.CreatePlan(PlannerInputs.Of(8, 40));
        var first = Stopwatch.StartNew();
        world = world.After(PlacementPlanner.CreatePlan(world));
        first.Stop();
        var second = Stopwatch.StartNew();
        var plan = PlacementPlanner.CreatePlan(world.Without("h7"));
        second.Stop();
        output.WriteLine($"first plan {first.ElapsedMilliseconds} ms, after a loss {second.ElapsedMilliseconds} ms");

        Assert.InRange(world.Loads().Values.Max() - world.Loads().Values.Min(), 0, 1);
        Assert.Equal(63, plan.Rankings["v1"].Nodes.Length);
        Assert.InRange(second.Elapsed, TimeSpan.Zero, TimeSpan.FromSeconds(10));
    }
}
