using System.Collections.Immutable;
using System.Net;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Steering;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Spread;

/// <summary>Tests the actor of h1, in a cluster in which h2 and h3 serve the same VIP.</summary>
public sealed class SpreadActorTests : VirtualTimeTest
{
    private static readonly VipSettings Vip =
        Samples.Vip("web") with { Spread = VipSpread.Clients, DrainTimeout = TimeSpan.FromMinutes(1) };

    // The snapshots' reports must lie in the past, and a suspicion is numbered by its time, which must not be 0.
    public SpreadActorTests() => Clock.Advance(TimeSpan.FromHours(1));

    [Fact]
    public void Slots_move_to_a_peer_only_after_it_reports_the_same_slot_table()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith());
        Until(() => Rules() is { } rules && rules.Holders.All(holder => holder == SlotRouting.Here));

        actor.Tell(SnapshotWith(TableStamp));

        Until(() => Rules()!.Holders.Distinct().Count() == 3);
        Assert.Equal([IPAddress.Parse("10.77.0.12"), IPAddress.Parse("10.77.0.13")], Rules()!.Nodes.Select(node => node.Address));
    }

    [Fact]
    public void Unresponsive_node_loses_its_slots_once_its_cluster_connection_has_closed()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Distinct().Count() == 3);

        // h2 may only be delayed.
        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.12")], PeerPhase.Stalled));
        actor.Tell(new VipMessages.NodeDisconnected("h3", IsSudden: true));
        Until(() => Engine.Suspected.Contains("10.77.0.13"));
        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Stalled));

        Until(() => !Rules()!.Holders.Contains(1));
        Assert.Contains(0, Rules()!.Holders);
    }

    [Fact]
    public void Stalled_node_loses_its_slots_but_keeps_its_existing_connections()
    {
        var actor = StartActor(stallTimeout: TimeSpan.FromMilliseconds(20));
        actor.Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Distinct().Count() == 3);

        // Heartbeats of h2 prove nothing, which is not a stall.
        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.12")], PeerPhase.Unproven));
        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Stalled));

        Until(() => !Rules()!.Holders.Contains(1));
        Assert.Contains(0, Rules()!.Holders);
        Assert.Contains(1, PreviousHoldersOfOwnSlots());
    }

    /// <summary>Clients of a failed node are waiting, so the failover must not depend on an actor.</summary>
    [Fact]
    public void Replacement_slot_holders_are_computed_before_a_node_fails()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Distinct().Count() == 3);
        var left = new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100 };
        Assert.Equal(SlotTable.Assign(left).Select(node => node == "h1" ? SlotRouting.Here : 0), Rules()!.WithoutNode(1)!.Holders);

        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Gone));

        Until(() => !Rules()!.Holders.Contains(1));
    }

    /// <summary>The network layer reassigned the node's slots while no actor was running to confirm that.</summary>
    [Fact]
    public void Node_that_was_unresponsive_during_a_reload_gets_its_slots_back()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Distinct().Count() == 3);
        Sys.Stop(actor);
        Handover.Slots.Clear();

        actor = StartActor();
        Until(() => Engine.NodeWatcher is not null);
        foreach (var phase in (PeerPhase[])[PeerPhase.Gone, PeerPhase.Alive])
            Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.13")], phase));
        actor.Tell(SnapshotWith(TableStamp));

        Until(() => Rules()?.Holders.Distinct().Count() == 3);
    }

    /// <summary>Other nodes may have accepted connections in its slots in the meantime.</summary>
    [Fact]
    public void Node_wrongly_suspected_of_failure_forwards_unknown_connections_and_confirms_that_it_was_suspected()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Distinct().Count() == 3);
        Assert.False(ForwardsInOwnSlots());

        actor.Tell(SnapshotWith(TableStamp, new Dictionary<string, long> { ["h1"] = 7 }.ToImmutableDictionary()));

        Until(() =>
            ForwardsInOwnSlots()
            && Services.Spread.Members is [{ HeardDoubts: { } acknowledged }]
            && acknowledged.GetValueOrDefault("h2") == 7);
    }

    /// <summary>The future owner starts to serve alone before this node knows its slots.</summary>
    [Fact]
    public void Node_that_starts_before_any_owner_forwards_to_the_planned_owner()
    {
        var plan = Plan.None with { Epoch = 1, Rankings = Plan.None.Rankings.Add(Vip.Name, new VipRanking(["h3", "h1", "h2"], "test")) };

        StartActor().Tell(SnapshotWith(Snapshots.Of(3, plan).Owning("h3")));

        Until(() => Rules() is not null);
        Assert.Equal([1], PreviousHoldersOfOwnSlots());
    }

    /// <summary>The other joining node already has its slots, but the connections were opened before it joined.</summary>
    [Fact]
    public void Node_that_joins_at_the_same_time_as_another_node_forwards_unknown_connections_to_the_existing_member()
    {
        var all = new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100, ["h3"] = 100 }.ToImmutableDictionary();

        StartActor().Tell(
            SnapshotWith(Snapshots.Of(3, Plan.None).Owning("h2", Vip.Name), TableStamp, tables: [all.RemoveRange(["h1", "h3"]), all]));

        Until(() => Rules() is not null);
        Assert.Equal([0], PreviousHoldersOfOwnSlots());
    }

    /// <summary>Connections accepted in those slots would be reset when the slots return to their holders.</summary>
    [Fact]
    public void Joining_node_does_not_take_over_the_slots_of_a_node_that_was_suspected_of_failure_before_the_join()
    {
        var others = new Dictionary<string, int> { ["h2"] = 100, ["h3"] = 100 }.ToImmutableDictionary();
        var suspicions = new Dictionary<string, long> { ["h3"] = 7 }.ToImmutableDictionary();

        StartActor().Tell(
            SnapshotWith(
                Snapshots.Of(3, Plan.None).Owning("h2", Vip.Name),
                SlotTable.ComputeHash(SlotTable.Assign(others)),
                suspicions,
                tables: [others]));

        Until(() => Rules() is not null);
        Assert.Equal(
            SlotTable.Assign(others.Add("h1", 100)).Count(node => node == "h1"),
            Rules()!.Holders.Count(holder => holder == SlotRouting.Here));
    }

    [Fact]
    public void Recovered_node_gets_its_slots_back_once_it_confirms_that_it_was_suspected_of_failure()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Contains(1) == true);
        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Dead));
        Until(() => !Rules()!.Holders.Contains(1));

        Engine.NodeWatcher!(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Alive));
        Until(() =>
            Services.Spread.Members is [{ Doubts: { } suspicions }]
            && suspicions.ContainsKey("h3")
            && Rules()!.PreviousHolders.Contains(1));
        Assert.DoesNotContain(1, Rules()!.Holders);

        actor.Tell(SnapshotWith(TableStamp, acknowledged: Services.Spread.Members[0].Doubts!["h3"]));

        Until(() => Rules()!.Holders.Contains(1));
    }

    [Fact]
    public void Node_takes_over_the_vip_only_after_its_slot_forwarding_rules_are_applied()
    {
        Handover.BlockedCallPrefix = "spread";
        var actor = StartActor();
        actor.Tell(new HandoverMessages.PrepareTakeover(Vip.Name, false));
        actor.Tell(SnapshotWith());
        Assert.IsType<SpreadMessages.SlotsAssigned>(Next());
        actor.Tell(SnapshotWith(TableStamp));
        Assert.IsType<SpreadMessages.SlotsAssigned>(Next());

        // The blocked calls complete on another thread.
        Handover.Release();
        Assert.IsType<HandoverMessages.TakeoverPrepared>(FishForMessage(IsProgress, TestTimeout));

        object Next() => Expect<object>(IsProgress);

        static bool IsProgress(object message) => message is HandoverMessages.TakeoverPrepared or SpreadMessages.SlotsAssigned;
    }

    [Fact]
    public void Node_reports_its_connection_count()
    {
        Handover.Connections = 12;
        StartActor().Tell(SnapshotWith());

        Until(() => Services.Spread.Members is [{ Connections: 12 }]);
    }

    [Theory]
    [InlineData(60, 2)]
    [InlineData(0.1, 1)]
    public void Previous_slot_table_is_reported_until_the_drain_timeout_expires(double drainTimeout, int tables)
    {
        var actor = Start(
            SpreadActor.Props(
                Samples.Settings("h1", [Vip with { DrainTimeout = TimeSpan.FromSeconds(drainTimeout) }]), Services.Spreading, Timings));

        actor.Tell(SnapshotWith());

        Until(() =>
            Services.Spread.Members is [{ Tables: { } reported }] && reported.Length == tables && reported[^1].Count == 3);
    }

    [Fact]
    public void Traffic_is_no_longer_spread_across_nodes_when_spread_is_turned_off_for_a_vip()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith());
        Until(() => Rules() is not null && Services.Spread.Members.Length == 1);
        Sys.Stop(actor);

        Start(SpreadActor.Props(Samples.Settings("h1", [Vip with { Spread = VipSpread.None }]), Services.Spreading, Timings));

        Until(() => Handover.Calls.Contains("gather web"));
        Assert.Empty(Services.Spread.Members);
    }

    private static long TableStamp =>
        SlotTable.ComputeHash(SlotTable.Assign(new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100, ["h3"] = 100 }));

    /// <summary>Whether other nodes may have connections in this node's slots.</summary>
    private bool ForwardsInOwnSlots() => PreviousHoldersOfOwnSlots().Any(former => former != SlotRouting.NoNode);

    private IEnumerable<int> PreviousHoldersOfOwnSlots() =>
        Rules()!.Holders.Zip(Rules()!.PreviousHolders).Where(slot => slot.First == SlotRouting.Here).Select(slot => slot.Second).Distinct();

    private FakeRedundancyEngine Engine => (FakeRedundancyEngine)Services.Redundancy;

    private SlotRouting? Rules() => Handover.Slots.GetValueOrDefault(Vip.Name);

    private IActorRef StartActor(TimeSpan? stallTimeout = null) =>
        Start(
            SpreadActor.Props(
                Samples.Settings("h1", [Vip]), Services.Spreading, Timings with { StallTimeout = stallTimeout ?? TestTimeout }));

    /// <summary>A snapshot in which all three nodes take part and the peers use the given table.</summary>
    /// <param name="suspicions">The peers' suspicions about each node.</param>
    /// <param name="acknowledged">The suspicion of h1 that the peers have acknowledged.</param>
    private static ClusterSnapshot SnapshotWith(
        long table = 0, ImmutableDictionary<string, long>? suspicions = null, long acknowledged = 0) =>
        SnapshotWith(Snapshots.Of(3, Plan.None).Owning("h1", Vip.Name), table, suspicions, acknowledged);

    private static ClusterSnapshot SnapshotWith(
        ClusterSnapshot snapshot,
        long table = 0,
        ImmutableDictionary<string, long>? suspicions = null,
        long acknowledged = 0,
        ImmutableArray<ImmutableDictionary<string, int>>? tables = null) =>
        new[] { "h1", "h2", "h3" }.Aggregate(snapshot, (snapshot, node) => snapshot.Reporting(node, report => report with
        {
            Seats = [new ClusterMessages.SpreadMember(Vip.Name, new NodeRoute(node, $"10.77.0.1{node[1]}", ""), 0x0200_0000_0000 + node[1])
        {
            Table = table,
            Tables = tables,
            Doubts = node == "h1" ? null : suspicions,
            HeardDoubts = new Dictionary<string, long> { ["h1"] = acknowledged }.ToImmutableDictionary(),
        }],
        }));
}
