using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Tests.Shared;

namespace HaActors.Actors.Tests.Placement.Solver;

[Collection(LongestFirst.Name)]
[Trait("Tier", "Full")]
public sealed class PlacementPlannerPropertyTests(ITestOutputHelper output)
{
    private const int SmallWorlds = 10_000;

    private const int LargeWorlds = 200;

    // HA_TEST_SEED repeats a run.
    private readonly int _seed = int.TryParse(Environment.GetEnvironmentVariable("HA_TEST_SEED"), out var seed)
        ? seed
        : Random.Shared.Next();

    [Fact]
    public void Planned_owners_score_as_well_as_the_brute_force_optimum() => ForSmall((input, plan) =>
    {
        var brute = new BruteForce(input);
        var owners = OwnersOf(plan);
        Assert.All(input.Vips, vip => Assert.Contains(owners[vip.Name], brute.OwnersAllowed(vip)));
        Assert.Equal(brute.BestOfOwners(), brute.OwnersScore(owners));
    });

    [Fact]
    public void Planned_failover_targets_score_as_well_as_the_brute_force_optimum() => ForSmall((input, plan) =>
    {
        var brute = new BruteForce(input);
        var owners = OwnersOf(plan);
        foreach (var dead in owners.Values.Distinct())
        {
            var runnersUp = plan.Rankings.Where(pair => pair.Value.Nodes.Length > 1 && pair.Value.Nodes[0] == dead)
                .ToDictionary(pair => pair.Key, pair => pair.Value.Nodes[1]);
            Assert.All(
                runnersUp,
                pair => Assert.Contains(pair.Value, brute.RunnersUpAllowed(input.Vips.First(vip => vip.Name == pair.Key), dead)));
            Assert.Equal(brute.BestOfRunnersUp(owners, dead), brute.RunnersUpScore(owners, dead, runnersUp));
        }
    });

    [Fact]
    public void Ranking_lists_every_eligible_node_once_with_unhealthy_nodes_last() => ForSmall((input, plan) =>
    {
        foreach (var vip in input.Vips)
        {
            var nodes = plan.Rankings[vip.Name].Nodes;
            Assert.Equal(
                input.Nodes.Select(node => node.Name).Where(name => vip.Eligible.IsEmpty || vip.Eligible.Contains(name)).Order(),
                nodes.Order());
            var unfit = nodes.Select(name => input.Nodes.First(node => node.Name == name).FitnessFor(vip) >= Fitness.Unhealthy).ToList();
            Assert.Equal(unfit.Order(), unfit);
        }
    });

    [Fact]
    public void Placement_does_not_depend_on_the_order_of_nodes_and_vips() => ForSmall((input, plan) =>
    {
        var random = new Random(input.Vips.Length);
        var shuffled = input with
        {
            Nodes = [.. input.Nodes.OrderBy(_ => random.Next())],
            Vips = [.. input.Vips.OrderBy(_ => random.Next())],
        };
        Assert.True(plan.HasSamePlacement(PlacementPlanner.CreatePlan(shuffled)));
    });

    [Fact]
    public void Unchanged_input_keeps_the_plan_and_its_epoch() =>
        ForSmall((input, plan) => Assert.Same(plan, PlacementPlanner.CreatePlan(input.After(plan))));

    [Fact]
    public void Large_clusters_are_balanced_with_the_minimum_number_of_moves() => ForLarge((input, plan) =>
    {
        Assert.InRange(input.After(plan).Spread(), 0, 1);
        Assert.Equal(FewestMoves(input), input.MovesTo(plan));
    });

    [Fact]
    public void Vips_are_apportioned_to_weighted_nodes_by_the_Sainte_Lague_method() => ForLarge((input, _) =>
    {
        var random = new Random(input.Vips.Length);
        input = input with { Nodes = [.. input.Nodes.Select(node => node with { Weight = random.Next(1, 1001) })] };
        var loads = input.After(PlacementPlanner.CreatePlan(input)).Loads();

        // The divisor method hands out one seat at a time to the highest quotient weight / (2 seats + 1).
        var seats = input.Nodes.ToDictionary(node => node.Name, _ => 0);
        for (var seat = 0; seat < input.Vips.Length; seat++)
            seats[input.Nodes.MaxBy(node => (decimal)node.Weight / ((2 * seats[node.Name]) + 1))!.Name]++;

        decimal Cost(Func<string, int> load) => input.Nodes.Sum(node => (decimal)load(node.Name) * load(node.Name) / node.Weight);
        Assert.Equal(Cost(name => seats[name]), Cost(name => loads.GetValueOrDefault(name)), 15);
    });

    [Fact]
    public void Load_stays_balanced_without_replanning_after_any_one_node_fails() => ForLarge((input, plan) =>
    {
        var world = input.After(plan);
        Assert.All(world.Nodes.Take(8), dead => Assert.InRange(world.Without(dead.Name).Spread(), 0, 1));
    });

    [Fact]
    public void Successive_node_failures_move_only_the_vips_of_the_failed_nodes() => ForLarge((input, plan) =>
    {
        var world = input.After(plan);
        while (world.Nodes.Length > 1)
        {
            world = world.Without(world.Nodes[world.Nodes.Length / 2].Name);
            var next = PlacementPlanner.CreatePlan(world);
            Assert.Equal(0, world.MovesTo(next));
            world = world.After(next);
        }
    }, 40);

    [Fact]
    public void Returning_node_receives_exactly_its_share_of_the_vips() => ForLarge((input, plan) =>
    {
        var world = input.After(plan);
        var alone = world.Without("h1");
        var back = alone.After(PlacementPlanner.CreatePlan(alone)) with { Nodes = world.Nodes };
        var returned = PlacementPlanner.CreatePlan(back);
        var share = back.After(returned).Loads().GetValueOrDefault("h1");
        Assert.Equal(share, back.MovesTo(returned));
        Assert.Equal(input.Vips.Length / input.Nodes.Length, share);
    });

    // Failover does not wait for the plan, so a VIP that is planned for any node but the runner-up moves twice.
    [Fact]
    public void Vips_of_a_stopping_node_move_to_their_second_ranked_nodes() => ForLarge((input, plan) =>
    {
        var world = input.After(plan);
        foreach (var node in world.Nodes.Take(4))
        {
            var stopping = PlacementPlanner.CreatePlan(world.Stopping(node.Name));
            Assert.All(plan.Rankings, pair => Assert.Equal(pair.Value.Nodes.First(name => name != node.Name), stopping.Owner(pair.Key)));
        }
    });

    [Fact]
    public void Rolling_restart_needs_only_the_minimum_number_of_vip_moves() => ForLarge((input, plan) =>
    {
        var world = input.After(plan);
        var whole = world.Nodes;
        foreach (var node in whole)
        {
            var share = world.Loads().GetValueOrDefault(node.Name);
            var stopping = world.Stopping(node.Name);
            var off = PlacementPlanner.CreatePlan(stopping);
            Assert.Equal(share, stopping.MovesTo(off));

            // The node goes down, the cluster replans, and the node returns.
            world = stopping.After(off) with { Nodes = [.. whole.Where(other => other != node)] };
            var down = PlacementPlanner.CreatePlan(world);
            Assert.Equal(0, world.MovesTo(down));
            world = world.After(down) with { Nodes = whole };
            var back = PlacementPlanner.CreatePlan(world);
            Assert.Equal(input.Vips.Length / whole.Length, world.MovesTo(back));
            world = world.After(back);
        }
    }, 40);

    private void ForSmall(Action<PlannerInput, Plan> check) => For(SmallWorlds, PlannerInputs.Small, check);

    private void ForLarge(Action<PlannerInput, Plan> check, int count = LargeWorlds) => For(count, PlannerInputs.Large, check);

    private void For(int count, Func<Random, PlannerInput> make, Action<PlannerInput, Plan> check)
    {
        output.WriteLine($"{count} worlds from seed {_seed}; HA_TEST_SEED={_seed} repeats them");
        for (var i = 0; i < count; i++)
        {
            var input = make(new Random(unchecked(_seed + i)));
            try
            {
                check(input, PlacementPlanner.CreatePlan(input));
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"world {i} of seed {_seed}: {e.Message}", e);
            }
        }
    }

    private static ImmutableDictionary<string, string> OwnersOf(Plan plan) =>
        plan.Rankings.ToImmutableDictionary(pair => pair.Key, pair => pair.Value.Nodes[0]);

    // Every VIP above a node's share must move. The larger shares go to the nodes that hold the most.
    private static int FewestMoves(PlannerInput input)
    {
        var (share, larger) = Math.DivRem(input.Vips.Length, input.Nodes.Length);
        var held = input.Nodes.Select(node => input.Loads().GetValueOrDefault(node.Name)).ToList();
        return held.Sum(count => Math.Max(0, count - share)) - Math.Min(larger, held.Count(count => count > share));
    }
}
