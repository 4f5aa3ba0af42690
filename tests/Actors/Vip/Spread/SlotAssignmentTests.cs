using System.Collections.Immutable;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Steering;

namespace HaActors.Actors.Tests.Vip.Spread;

/// <summary>How a node handles a slot while it is reassigned. All slots are treated alike, so the tests check one.</summary>
public sealed class SlotAssignmentTests
{
    private const string Self = "h1";

    private readonly Dictionary<string, PeerSyncState> _syncStates = [];

    [Fact]
    public void Acquired_slot_is_served_immediately_and_unknown_connections_go_to_the_previous_holder()
    {
        var assignment = Assign(InitialAssignment("h2"), Self);

        Assert.Equal((Self, "h2"), (assignment.Targets[0], assignment.Fallbacks[0]));
        Assert.Equal("", assignment.DropHistory().Fallbacks[0]);
    }

    [Theory]
    [InlineData(PeerSyncState.Present, 1)]
    [InlineData(PeerSyncState.Gone, 0)]
    public void Slot_generation_number_increases_only_when_a_slot_is_taken_over_from_a_live_node(PeerSyncState syncState, int generations)
    {
        _syncStates["h2"] = syncState;

        var assignment = Assign(InitialAssignment("h2"), Self);

        Assert.Equal(generations, assignment.Generation);
        Assert.Equal(generations, Assign(assignment, Self).Generation);
    }

    /// <summary>Earlier holders do not have the connections that were opened since.</summary>
    [Fact]
    public void Joining_node_forwards_the_packets_of_a_slot_to_its_most_recent_active_holder()
    {
        var assignment = SlotAssignment.Create(Self, [All("h2"), All("h3"), All("h4")], node => node != "h4");

        Assert.Equal("h3", assignment.Targets[0]);
        Assert.Equal("h3", Assign(assignment, "h4").Targets[0]);
        Assert.Equal((Self, "h4"), (Assign(assignment, Self).Targets[0], Assign(assignment, Self).Fallbacks[0]));
    }

    [Fact]
    public void Traffic_of_a_reassigned_slot_moves_once_the_new_holder_has_the_current_table()
    {
        var assignment = Assign(InitialAssignment("h2"), "h3");
        Assert.Equal("h2", assignment.Targets[0]);
        _syncStates["h3"] = PeerSyncState.OnCurrentTable;

        Assert.Equal("h3", Assign(assignment, "h3").Targets[0]);
        Assert.Equal("h3", assignment.SwitchToNewHolders().Targets[0]);
    }

    [Fact]
    public void Slot_of_a_dead_node_is_reassigned_immediately()
    {
        _syncStates["h2"] = PeerSyncState.Gone;

        Assert.Equal("h3", Assign(InitialAssignment("h2"), "h3").Targets[0]);
    }

    [Fact]
    public void Suspected_node_gets_no_new_connections_but_keeps_its_existing_ones()
    {
        _syncStates["h2"] = PeerSyncState.Suspected;

        var assignment = Assign(InitialAssignment("h2"), Self);

        Assert.Equal((Self, "h2"), (assignment.Targets[0], assignment.Fallbacks[0]));
    }

    [Fact]
    public void Slot_of_a_suspected_node_moves_only_after_its_successor_has_the_current_slot_table()
    {
        _syncStates["h2"] = PeerSyncState.Suspected;
        Assert.Equal("h2", Assign(InitialAssignment("h2"), "h3").Targets[0]);
        _syncStates["h3"] = PeerSyncState.OnCurrentTable;

        Assert.Equal("h3", Assign(InitialAssignment("h2"), "h3").Targets[0]);
    }

    /// <summary>A node that still uses the previous table forwards unknown connections to the holder in that table.</summary>
    [Fact]
    public void Slot_of_a_suspected_node_moves_immediately_if_the_successor_already_forwards_to_that_node()
    {
        (_syncStates["h2"], _syncStates["h3"]) = (PeerSyncState.Suspected, PeerSyncState.OnPreviousTable);

        Assert.Equal("h3", Assign(InitialAssignment("h2"), "h3").Targets[0]);
        Assert.Equal("h2", Assign(Assign(InitialAssignment("h3"), "h2").SwitchToNewHolders(), "h3").Targets[0]);
    }

    [Fact]
    public void Node_that_never_held_a_slot_forwards_packets_to_the_slot_holder()
    {
        var assignment = Assign(InitialAssignment("h2"), "h3");

        Assert.Equal(("h3", "h3"), (assignment.Fallbacks[0], assignment.DropHistory().Fallbacks[0]));
    }

    [Fact]
    public void Unknown_connections_are_not_forwarded_to_a_dead_previous_slot_holder()
    {
        var assignment = Assign(InitialAssignment("h2"), Self);
        _syncStates["h2"] = PeerSyncState.Gone;

        Assert.Equal("", Assign(assignment, Self).Fallbacks[0]);
    }

    [Fact]
    public void Unknown_connections_go_to_the_earlier_slot_holder_if_the_latest_holder_has_died()
    {
        var assignment = Assign(InitialAssignment("h2"), "h3").SwitchToNewHolders();
        _syncStates["h3"] = PeerSyncState.Gone;

        Assert.Equal("h2", Assign(assignment, Self).Fallbacks[0]);
    }

    [Fact]
    public void Slot_returned_to_its_previous_holder_is_served_locally_until_traffic_switches_to_the_new_slot_table()
    {
        var assignment = Assign(Assign(InitialAssignment("h2"), Self).SwitchToNewHolders(), "h2");

        Assert.Equal((Self, "h2"), (assignment.Targets[0], assignment.Fallbacks[0]));
        Assert.Equal(("h2", ""), (assignment.SwitchToNewHolders().Targets[0], assignment.SwitchToNewHolders().Fallbacks[0]));
    }

    /// <summary>
    /// For any sequence of changes, a packet of an unknown connection stops somewhere, and a packet of a known connection reaches its node.
    /// </summary>
    [Fact]
    public void Packets_reach_the_node_that_has_their_connection_and_never_loop()
    {
        var random = new Random(7);
        string[] names = ["h1", "h2", "h3", "h4"];
        for (var run = 0; run < 300; run++)
        {
            var holder = names[random.Next(names.Length)];
            var nodes = names.ToDictionary(name => name, name => SlotAssignment.Create(name, [All(holder)], _ => true));
            var connections = new List<string> { holder };
            for (var change = 0; change < 6; change++)
            {
                holder = names[random.Next(names.Length)];
                foreach (var name in names)
                    nodes[name] = nodes[name].Assign(All(holder), _ => PeerSyncState.Present).SwitchToNewHolders();
                connections.Add(holder);
                foreach (var (owner, connection) in names.SelectMany(
                    _ => connections.Append("none"), (owner, connection) => (owner, connection)))
                {
                    Assert.Equal(connection == "none" ? null : connection, FinalNode(nodes, owner, connection));
                }
            }
        }
    }

    /// <summary>Returns the node that owns the packet's connection, or null if forwarding ends at a node that does not know it.</summary>
    private static string? FinalNode(Dictionary<string, SlotAssignment> nodes, string owner, string connection)
    {
        var at = nodes[owner].Targets[0];
        for (var hops = 0; at != connection; hops++)
        {
            Assert.True(hops < nodes.Count, "it circles");
            if (nodes[at].Fallbacks[0].Length == 0)
                return null;
            at = nodes[at].Fallbacks[0];
        }

        return at;
    }

    private SlotAssignment Assign(SlotAssignment assignment, string holder) =>
        assignment.Assign(All(holder), node => _syncStates.GetValueOrDefault(node, PeerSyncState.Present));

    private static SlotAssignment InitialAssignment(string holder) => SlotAssignment.Create(Self, [All(holder)], _ => true);

    private static ImmutableArray<string> All(string holder) => [.. Enumerable.Repeat(holder, SlotRouting.Count)];
}
