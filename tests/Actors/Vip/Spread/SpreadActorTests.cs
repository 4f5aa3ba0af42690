using System.Collections.Immutable;
using System.Net;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Tests.Cluster;
using HaActors.Actors.Vip.Handover;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Handover;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Spread;

/// <summary>The actor of h1, beside h2 and h3, which serve the same VIP.</summary>
public sealed class SpreadActorTests : ActorTest
{
    private static readonly VipSettings Vip = Samples.Vip("web") with { Spread = VipSpread.Clients, DrainTimeout = TimeSpan.FromMinutes(1) };

    [Fact]
    public async Task Slots_go_to_another_node_once_it_knows_its_table()
    {
        var actor = Begin();
        actor.Tell(World());
        await UntilAsync(() => Rules() is { } rules && rules.Holders.All(holder => holder == SlotRules.Here));

        actor.Tell(World(Table));

        await UntilAsync(() => Rules()!.Holders.Distinct().Count() == 3);
        Assert.Equal([IPAddress.Parse("10.77.0.12"), IPAddress.Parse("10.77.0.13")], Rules()!.Nodes.Select(node => node.Address));
    }

    [Fact]
    public async Task Silent_node_loses_its_slots_when_its_connection_has_closed()
    {
        var actor = Begin();
        actor.Tell(World(Table));
        await UntilAsync(() => Rules()?.Holders.Distinct().Count() == 3);

        // Held up, perhaps.
        Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.12")], PeerPhase.Stalled));
        actor.Tell(new VipMessages.NodeDisconnected("h3", IsSudden: true));
        await UntilAsync(() => Engine.Suspected.Contains("10.77.0.13"));
        Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.13")], PeerPhase.Stalled));

        await UntilAsync(() => !Rules()!.Holders.Contains(1));
        Assert.Contains(0, Rules()!.Holders);
    }

    [Fact]
    public async Task Stalled_node_loses_its_slots_and_keeps_its_connections()
    {
        var actor = Begin(stallTimeout: TimeSpan.FromMilliseconds(20));
        actor.Tell(World(Table));
        await UntilAsync(() => Rules()?.Holders.Distinct().Count() == 3);

        // Heartbeats of h2 prove nothing, which is not a stall.
        Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.12")], PeerPhase.Unproven));
        Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.13")], PeerPhase.Stalled));

        await UntilAsync(() => !Rules()!.Holders.Contains(1));
        Assert.Contains(0, Rules()!.Holders);
        Assert.Contains(1, FormersOfItsOwn());
    }

    /// <summary>Its clients wait, and no actor is asked first.</summary>
    [Fact]
    public async Task Heirs_are_named_before_a_node_falls_silent()
    {
        var actor = Begin();
        actor.Tell(World(Table));
        await UntilAsync(() => Rules()?.Holders.Distinct().Count() == 3);
        var left = new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100 };
        Assert.Equal(SlotTable.Deal(left).Select(node => node == "h1" ? SlotRules.Here : 0), Rules()!.Without(1)!.Holders);

        Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.13")], PeerPhase.Gone));

        await UntilAsync(() => !Rules()!.Holders.Contains(1));
    }

    /// <summary>The system gave its slots away while nobody could say whether that was right.</summary>
    [Fact]
    public async Task Node_that_was_silent_during_a_reload_gets_its_slots_back()
    {
        var actor = Begin();
        actor.Tell(World(Table));
        await UntilAsync(() => Rules()?.Holders.Distinct().Count() == 3);
        await actor.GracefulStop(Patience);
        Handover.Slots.Clear();

        actor = Begin();
        await UntilAsync(() => Engine.NodeWatcher is not null);
        foreach (var phase in (PeerPhase[])[PeerPhase.Gone, PeerPhase.Beating])
            Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.13")], phase));
        actor.Tell(World(Table));

        await UntilAsync(() => Rules()?.Holders.Distinct().Count() == 3);
    }

    /// <summary>Others may have connections in its slots since.</summary>
    [Fact]
    public async Task Living_node_that_was_taken_for_dead_asks_others_and_tells_them()
    {
        var actor = Begin();
        actor.Tell(World(Table));
        await UntilAsync(() => Rules()?.Holders.Distinct().Count() == 3);
        Assert.False(AsksForItsOwn());

        actor.Tell(World(Table, new Dictionary<string, long> { ["h1"] = 7 }.ToImmutableDictionary()));

        await UntilAsync(() => AsksForItsOwn() && Services.Spread.Seats is [{ HeardDoubts: { } heard }] && heard.GetValueOrDefault("h2") == 7);
    }

    /// <summary>It begins to serve alone before this node knows its slots.</summary>
    [Fact]
    public async Task Node_that_starts_before_there_is_an_owner_asks_the_one_that_is_to_be()
    {
        var plan = Plan.None with { Epoch = 1, Rankings = Plan.None.Rankings.Add(Vip.Name, new VipRanking(["h3", "h1", "h2"], "test")) };

        Begin().Tell(World(Picture(3, plan).Owning("h3")));

        await UntilAsync(() => Rules() is not null);
        Assert.Equal([1], FormersOfItsOwn());
    }

    /// <summary>The other one has its slots already, but the connections were begun before it came.</summary>
    [Fact]
    public async Task Node_that_comes_together_with_another_asks_who_was_there_before_both()
    {
        var all = new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100, ["h3"] = 100 }.ToImmutableDictionary();

        Begin().Tell(World(Picture(3, Plan.None).Owning("h2", Vip.Name), Table, tables: [all.RemoveRange(["h1", "h3"]), all]));

        await UntilAsync(() => Rules() is not null);
        Assert.Equal([0], FormersOfItsOwn());
    }

    /// <summary>What it began there would be reset when the others' slots go back to them.</summary>
    [Fact]
    public async Task Node_that_comes_serves_no_slots_of_a_node_that_was_taken_for_dead_before()
    {
        var others = new Dictionary<string, int> { ["h2"] = 100, ["h3"] = 100 }.ToImmutableDictionary();
        var doubts = new Dictionary<string, long> { ["h3"] = 7 }.ToImmutableDictionary();

        Begin().Tell(World(Picture(3, Plan.None).Owning("h2", Vip.Name), SlotTable.StampOf(SlotTable.Deal(others)), doubts, tables: [others]));

        await UntilAsync(() => Rules() is not null);
        Assert.Equal(SlotTable.Deal(others.Add("h1", 100)).Count(node => node == "h1"), Rules()!.Holders.Count(holder => holder == SlotRules.Here));
    }

    [Fact]
    public async Task Node_that_comes_back_gets_its_slots_when_it_knows()
    {
        var actor = Begin();
        actor.Tell(World(Table));
        await UntilAsync(() => Rules()?.Holders.Contains(1) == true);
        Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.13")], PeerPhase.Dead));
        await UntilAsync(() => !Rules()!.Holders.Contains(1));

        Engine.NodeWatcher!(new NodeLife([IPAddress.Parse("10.77.0.13")], PeerPhase.Beating));
        await UntilAsync(() => Services.Spread.Seats is [{ Doubts: { } doubts }] && doubts.ContainsKey("h3") && Rules()!.Formers.Contains(1));
        Assert.DoesNotContain(1, Rules()!.Holders);

        actor.Tell(World(Table, heard: Services.Spread.Seats[0].Doubts!["h3"]));

        await UntilAsync(() => Rules()!.Holders.Contains(1));
    }

    [Fact]
    public void Node_takes_the_address_when_its_rules_are_in_force()
    {
        Handover.Held = "spread";
        var actor = Begin();
        actor.Tell(new HandoverMessages.PrepareToTake(Vip.Name, false));
        actor.Tell(World());
        Assert.IsType<SpreadMessages.SlotsDealt>(Next());
        actor.Tell(World(Table));
        Assert.IsType<SpreadMessages.SlotsDealt>(Next());

        Handover.Release();
        Assert.IsType<HandoverMessages.MayTake>(Next());

        object Next() => Expect<INodeMessage>(message => message is HandoverMessages.MayTake or SpreadMessages.SlotsDealt);
    }

    [Fact]
    public async Task Connections_of_the_node_are_in_its_next_report()
    {
        Handover.Connections = 12;
        Begin().Tell(World());

        await UntilAsync(() => Services.Spread.Seats is [{ Connections: 12 }]);
    }

    [Theory]
    [InlineData(60, 2)]
    [InlineData(0.1, 1)]
    public async Task Tables_are_reported_as_long_as_connections_of_them_may_be_open(double drainTimeout, int tables)
    {
        var actor = Start(SpreadActor.Props(Samples.Settings("h1", [Vip with { DrainTimeout = TimeSpan.FromSeconds(drainTimeout) }]), Services.Spreading, Timings));

        actor.Tell(World());

        await UntilAsync(() => Services.Spread.Seats is [{ Tables: { } told }] && told.Length == tables && told[^1].Count == 3);
    }

    [Fact]
    public async Task Vip_that_is_spread_no_longer_is_given_up()
    {
        var actor = Begin();
        actor.Tell(World());
        await UntilAsync(() => Rules() is not null && Services.Spread.Seats.Length == 1);
        await actor.GracefulStop(Patience);

        Start(SpreadActor.Props(Samples.Settings("h1", [Vip with { Spread = VipSpread.None }]), Services.Spreading, Timings));

        await UntilAsync(() => Handover.Calls.Contains("gather web"));
        Assert.Empty(Services.Spread.Seats);
    }

    private static long Table => SlotTable.StampOf(SlotTable.Deal(new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100, ["h3"] = 100 }));

    /// <summary>Whether others may have connections in slots of this node.</summary>
    private bool AsksForItsOwn() => FormersOfItsOwn().Any(former => former != SlotRules.Nobody);

    private IEnumerable<int> FormersOfItsOwn() => Rules()!.Holders.Zip(Rules()!.Formers).Where(slot => slot.First == SlotRules.Here).Select(slot => slot.Second).Distinct();

    private FakeRedundancyEngine Engine => (FakeRedundancyEngine)Services.Redundancy;

    private SlotRules? Rules() => Handover.Slots.GetValueOrDefault(Vip.Name);

    private IActorRef Begin(TimeSpan? stallTimeout = null) =>
        Start(SpreadActor.Props(Samples.Settings("h1", [Vip]), Services.Spreading, Timings with { StallTimeout = stallTimeout ?? Patience }));

    /// <summary>All three take part; the others go by a table.</summary>
    /// <param name="doubts">Of the others, about each node.</param>
    /// <param name="heard">The doubt of h1 that they go by.</param>
    private static ClusterPicture World(long table = 0, ImmutableDictionary<string, long>? doubts = null, long heard = 0) =>
        World(Picture(3, Plan.None).Owning("h1", Vip.Name), table, doubts, heard);

    private static ClusterPicture World(
        ClusterPicture picture, long table = 0, ImmutableDictionary<string, long>? doubts = null, long heard = 0, ImmutableArray<ImmutableDictionary<string, int>>? tables = null) =>
        new[] { "h1", "h2", "h3" }.Aggregate(picture, (picture, node) => picture.Reporting(node, report => report with
        {
            Seats = [new ClusterMessages.Seat(Vip.Name, new KeeperRoute(node, $"10.77.0.1{node[1]}", ""), 0x0200_0000_0000 + node[1])
        {
            Table = table,
            Tables = tables,
            Doubts = node == "h1" ? null : doubts,
            HeardDoubts = new Dictionary<string, long> { ["h1"] = heard }.ToImmutableDictionary(),
        }],
        }));
}
