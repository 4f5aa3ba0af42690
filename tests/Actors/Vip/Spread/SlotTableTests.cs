using HaActors.Actors.Vip.Spread;
using HaActors.Net.Steering;

namespace HaActors.Actors.Tests.Vip.Spread;

public sealed class SlotTableTests
{
    [Fact]
    public void Only_the_slots_of_a_removed_node_are_reassigned()
    {
        var random = new Random(1);
        for (var run = 0; run < 50; run++)
        {
            var nodes = Enumerable.Range(1, random.Next(2, 20)).ToDictionary(i => $"h{run}-{i}", _ => random.Next(0, 1001));
            var gone = nodes.Keys.ElementAt(random.Next(nodes.Count));

            var (before, after) = (SlotTable.Assign(nodes), SlotTable.Assign(nodes.Where(node => node.Key != gone).ToDictionary()));

            Assert.DoesNotContain(gone, after);
            Assert.All(before.Zip(after), slot => Assert.True(slot.First == gone || slot.First == slot.Second));
        }
    }

    [Fact]
    public void Slot_table_does_not_depend_on_the_order_of_the_nodes()
    {
        var nodes = Enumerable.Range(1, 9).ToDictionary(i => $"h{i}", i => i * 50);

        Assert.True(SlotTable.Assign(nodes).SequenceEqual(SlotTable.Assign(nodes.Reverse().ToDictionary())));
    }

    [Theory]
    [InlineData(100, 100, 100)]
    [InlineData(100, 200, 300)]
    [InlineData(1, 1, 8)]
    [InlineData(1000, 500, 1000, 500, 1000)]
    public void Slots_are_assigned_in_proportion_to_node_weights(params int[] weights)
    {
        var nodes = weights.Select((weight, i) => (weight, i)).ToDictionary(node => $"h{node.i + 1}", node => node.weight);

        var counts = SlotTable.Assign(nodes).CountBy(node => node).ToDictionary();

        // Four times the standard deviation of as many independent draws.
        foreach (var (node, weight) in nodes)
        {
            var share = (double)weight / weights.Sum();
            Assert.InRange(counts[node] - (SlotRouting.Count * share), -4 * Deviation(share), 4 * Deviation(share));
        }

        static double Deviation(double share) => Math.Sqrt(SlotRouting.Count * share * (1 - share));
    }

    /// <summary>Nodes of every version have to agree: this table may never change.</summary>
    [Fact]
    public void Slot_assignment_stays_the_same_across_releases()
    {
        var table = SlotTable.Assign(new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100, ["h3"] = 50 });

        Assert.Equal("11113113122212332211233322323221", string.Concat(table.Take(32).Select(node => node[1..])));
    }

    [Fact]
    public void All_slots_are_unassigned_without_nodes() => Assert.All(SlotTable.Assign(new Dictionary<string, int>()), Assert.Empty);

    [Fact]
    public void Slots_are_shared_among_all_nodes_if_every_weight_is_0() =>
        Assert.Equal(["h1", "h2"], SlotTable.Assign(new Dictionary<string, int> { ["h1"] = 0, ["h2"] = 0 }).Distinct().Order());
}
