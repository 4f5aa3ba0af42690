using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Steering;
using static HaActors.Net.Steering.SlotRouting;

namespace HaActors.Net.Tests.Steering;

/// <summary>Tests the slot assignment that applies between two slot tables, with four slots and two other nodes.</summary>
public sealed class SlotRoutingTests
{
    private const int First = 0;
    private const int Second = 1;

    private static readonly ImmutableArray<Neighbour> Nodes =
        [new(IPAddress.Parse("10.77.0.12"), null), new(IPAddress.Parse("10.77.0.13"), null)];

    private static readonly SlotRouting Stable = Rules([Here, First, First, Second], [NoNode, NoNode, NoNode, NoNode]);

    [Fact]
    public void Hash_slots_of_a_failed_node_are_reassigned_to_their_standby_nodes_immediately()
    {
        var failover = (Stable with { Successors = [First, Here, Second, First] }).WithoutNode(First);

        Assert.NotNull(failover);
        Assert.Equal((int[])[Here, Here, Second, Second], failover.Holders);
        Assert.Equal((int[])[NoNode, First, NoNode, NoNode], failover.PreviousHolders);

        // The failed node is no longer the successor for another node's slots.
        Assert.Null(failover.WithoutNode(Second));
    }

    [Fact]
    public void Hash_slot_without_a_standby_node_stays_assigned_to_the_failed_node()
    {
        Assert.Null(Stable.WithoutNode(First));
        Assert.Equal(
            (int[])[Here, First, Second, Second], (Stable with { Successors = [Here, First, Second, Second] }).WithoutNode(First)!.Holders);
    }

    private static SlotRouting Rules(ImmutableArray<int> holders, ImmutableArray<int> formers) =>
        new(holders, formers, Nodes, TimeSpan.FromMinutes(1));
}
