using System.Net;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Network;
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

    // The snapshots' reports must lie in the past.
    public SpreadActorTests() => Clock.Advance(TimeSpan.FromHours(1));

    private IActorRef _actor = ActorRefs.Nobody;
    private NetworkView _view = NetworkView.Empty;

    [Fact]
    public void Peer_that_the_relay_cannot_reach_gets_no_slots()
    {
        StartActor().Tell(SnapshotWith(TableStamp));
        Expect<SpreadMessages.SlotsAssigned>(assigned => assigned.Shares.All(share => share.Slots > 0));

        _actor.Tell(_view with { Relay = new Dictionary<string, RelayProof> { [Vip.Name] = new([], ["h3"], IsBlocked: false) } });

        Assert.Contains(new("h3", 0, "does not receive forwarded packets"), Expect<SpreadMessages.SlotsAssigned>().Shares);
    }

    [Fact]
    public void Slots_move_to_a_peer_only_after_it_reports_that_it_has_rules()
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
        Hear(new NodeLiveness([IPAddress.Parse("10.77.0.12")], PeerPhase.Stalled));
        actor.Tell(new VipMessages.NodeDisconnected("h3", IsSudden: true));
        Assert.Equal("10.77.0.13", $"{Expect<NetworkMessages.SuspectNode>().Address}");
        Hear(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Stalled));

        Until(() => !Rules()!.Holders.Contains(1));
        Assert.Contains(0, Rules()!.Holders);
    }

    [Fact]
    public void Stalled_node_loses_its_slots()
    {
        var actor = StartActor(stallTimeout: TimeSpan.FromMilliseconds(20));
        actor.Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Distinct().Count() == 3);

        // Heartbeats of h2 prove nothing, so its next report decides.
        Hear(new NodeLiveness([IPAddress.Parse("10.77.0.12")], PeerPhase.Unproven));
        Hear(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Stalled));
        Until(() => !Rules()!.Holders.Contains(1));

        var reported = SnapshotWith(TableStamp);
        actor.Tell(reported with { ReceivedAt = reported.ReceivedAt.SetItem("h2", Clock.GetTimestamp()) });

        Until(() => Rules()!.Holders.Contains(0));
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

        Hear(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Gone));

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
        foreach (var phase in (PeerPhase[])[PeerPhase.Gone, PeerPhase.Alive])
            Hear(new NodeLiveness([IPAddress.Parse("10.77.0.13")], phase));
        actor.Tell(SnapshotWith(TableStamp));

        Until(() => Rules()?.Holders.Distinct().Count() == 3);
    }

    [Theory]
    [InlineData(PeerPhase.Dead, false)]
    [InlineData(PeerPhase.Unproven, false)]
    [InlineData(PeerPhase.Alive, true)]
    public void Lost_or_deaf_node_has_no_slots_until_it_recovers(PeerPhase phase, bool isDeaf)
    {
        StartActor().Tell(SnapshotWith(TableStamp));
        Until(() => Rules()?.Holders.Contains(1) == true);
        Hear(new NodeLiveness([IPAddress.Parse("10.77.0.13")], phase) { MissesThisNode = isDeaf });
        Until(() => !Rules()!.Holders.Contains(1));

        Hear(new NodeLiveness([IPAddress.Parse("10.77.0.13")], PeerPhase.Alive));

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

    [Fact]
    public void Traffic_is_no_longer_spread_across_nodes_when_spread_is_turned_off_for_a_vip()
    {
        var actor = StartActor();
        actor.Tell(SnapshotWith());
        Until(() => Rules() is not null && Services.Spread.Members.Length == 1);

        actor.Tell(new SettingsChanged(Samples.Settings("h1", [Vip]), Samples.Settings("h1", [Vip with { Spread = VipSpread.None }])));

        Until(() => Handover.Calls.Contains("gather web"));
        Assert.Empty(Services.Spread.Members);
    }

    private static long TableStamp =>
        SlotTable.ComputeHash(SlotTable.Assign(new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100, ["h3"] = 100 }));

    private void Hear(NodeLiveness node) => _actor.Tell(_view = _view with { Peers = _view.Peers.With(node, Clock.GetElapsedTime(0)) });

    private SlotRouting? Rules() => Handover.Slots.GetValueOrDefault(Vip.Name);

    private IActorRef StartActor(TimeSpan? stallTimeout = null)
    {
        var actor = _actor = Start(
            SpreadActor.Props(
                new(Samples.Settings("h1", [Vip])), Services.Spreading, Timings with { StallTimeout = stallTimeout ?? TestTimeout }));
        actor.Tell(new SpreadMessages.ElectionsJoined());
        return actor;
    }

    /// <summary>A snapshot in which all three nodes take part and the peers use the given table.</summary>
    private static ClusterSnapshot SnapshotWith(long table = 0) => new[] { "h1", "h2", "h3" }.Aggregate(
        Snapshots.Of(3, Plan.None).Owning("h1", Vip.Name),
        (snapshot, node) => snapshot.Reporting(node, report => report with
        {
            Seats = [new(Vip.Name, new NodeRoute(node, $"10.77.0.1{node[1]}", ""), 0x0200_0000_0000 + node[1]) { Table = table }],
        }));
}
