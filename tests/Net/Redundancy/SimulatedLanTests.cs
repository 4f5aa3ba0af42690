using FsCheck;
using FsCheck.Fluent;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Tests several state machines on one simulated LAN.</summary>
public sealed class SimulatedLanTests
{
    // Three intervals plus the longest skew, and the same again for a node that must yield first. CARP intervals are up to twice their
    // nominal length.
    private const long SettlingIntervals = 12;

    public static TheoryData<RedundancyProtocol> Protocols => [.. Enum.GetValues<RedundancyProtocol>()];

    [Theory]
    [MemberData(nameof(Protocols))]
    public void Highest_priority_node_becomes_the_only_master_once_packet_loss_ends(RedundancyProtocol protocol) =>
        Prop.ForAll<int>(seed =>
        {
            var random = new Random(seed);
            var hub = AfterRandomFaults(random, MachineDriver.Of(protocol));
            hub.Loss = 0;
            hub.Run(SettlingIntervals * MachineDriver.Of(protocol).Interval);
            var best = Enumerable.Range(0, 4)
                .Where(i => hub[i].State != VipState.Initialize)
                .OrderByDescending(i => hub[i].Priority).ThenByDescending(i => i)
                .First();
            var master = Assert.Single(hub.Masters);
            Assert.Equal(hub[best].Priority, hub[master].Priority);
            Assert.Equal(1, hub.Holders);
        }).Check(Config.QuickThrowOnFailure.WithMaxTest(300));

    [Theory]
    [MemberData(nameof(Protocols))]
    public void Next_best_node_takes_over_within_its_master_down_interval(RedundancyProtocol protocol)
    {
        var (election, interval) = (MachineDriver.Of(protocol).Election, MachineDriver.Of(protocol).Interval);
        for (var seed = 0; seed < 50; seed++)
        {
            var hub = Settled(seed, protocol, 200, 150, 100);
            hub.Run(seed * 1_000);
            hub.ResetGaps();
            hub.Apply(0, RedundancyEvent.From(RedundancyEventKind.LinkDown));
            hub.Run(SettlingIntervals * MachineDriver.Of(protocol).Interval);
            Assert.Equal([1], hub.Masters);
            Assert.InRange(hub.Gaps.None, 2 * interval, election.MasterDownInterval(150, interval, interval) + 1_000);
            Assert.Equal(0, hub.Gaps.Several);
        }
    }

    [Theory]
    [InlineData(RedundancyProtocol.Vrrp3, 0, 50)]     // the Master is lowered
    [InlineData(RedundancyProtocol.Vrrp3, 1, 250)]    // a Backup is raised
    [InlineData(RedundancyProtocol.Vrrp2, 0, 50)]
    [InlineData(RedundancyProtocol.Vrrp2, 1, 250)]
    [InlineData(RedundancyProtocol.Carp, 0, 50)]
    [InlineData(RedundancyProtocol.Carp, 1, 250)]
    public void Priority_change_moves_the_vip_within_two_advert_intervals_without_downtime(
        RedundancyProtocol protocol, int node, byte priority)
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var hub = Settled(seed, protocol, 200, 150, 100);
            hub.Run(seed * 1_000);
            hub.ResetGaps();
            hub.Apply(node, RedundancyEvent.PriorityChanged(priority));
            hub.Run(2 * MachineDriver.Of(protocol).Interval);
            Assert.Equal([1], hub.Masters);
            Assert.Equal(0, hub.Gaps.None);
            Assert.InRange(hub.Gaps.Several, 1, 1_000);
        }
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void Master_shutdown_hands_over_the_vip_without_downtime(RedundancyProtocol protocol)
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var hub = Settled(seed, protocol, 200, 150, 100);
            hub.Run(seed * 1_000);
            hub.ResetGaps();
            hub.Apply(0, RedundancyEvent.From(RedundancyEventKind.Shutdown));
            hub.Run(SettlingIntervals * MachineDriver.Of(protocol).Interval);
            Assert.Equal([1], hub.Masters);
            Assert.Equal(VipState.Initialize, hub[0].State);
            Assert.Equal(0, hub.Gaps.None);
        }
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void Backup_takes_over_within_the_skew_time_after_a_priority_0_advert(RedundancyProtocol protocol)
    {
        var hub = Settled(1, protocol, 200, 150, 100);
        hub.ResetGaps();
        hub.Apply(0, RedundancyEvent.From(RedundancyEventKind.Shutdown));
        hub.Apply(0, RedundancyEvent.From(RedundancyEventKind.Shutdown));
        hub.Run(SettlingIntervals * MachineDriver.Of(protocol).Interval);
        Assert.Equal([1], hub.Masters);
        Assert.InRange(hub.Gaps.None, 1, MachineDriver.Of(protocol).Election.SkewTime(150, MachineDriver.Of(protocol).Interval) + 1_000);
    }

    private static SimulatedLan Settled(int seed, RedundancyProtocol protocol, params ReadOnlySpan<byte> priorities)
    {
        var hub = new SimulatedLan(seed, MachineDriver.Of(protocol), priorities);
        for (var i = 0; i < priorities.Length; i++)
            hub.Apply(i, RedundancyEvent.From(RedundancyEventKind.Startup));
        hub.Run(SettlingIntervals * MachineDriver.Of(protocol).Interval);
        return hub;
    }

    /// <summary>Four machines after a while of loss, changed priorities, cut links and releases; at least one is up.</summary>
    private static SimulatedLan AfterRandomFaults(Random random, RedundancyParameters parameters)
    {
        var hub = new SimulatedLan(random.Next(), parameters, Any(), Any(), Any(), Any());
        for (var i = 0; i < 4; i++)
            hub.Apply(i, RedundancyEvent.From(RedundancyEventKind.Startup));
        hub.Loss = random.NextDouble();
        for (var i = 0; i < 30; i++)
        {
            hub.Run(random.NextInt64(3 * parameters.Interval));
            var e = random.Next(4) switch
            {
                0 => RedundancyEvent.PriorityChanged(Any()),
                1 => RedundancyEvent.From(RedundancyEventKind.LinkDown),
                2 => RedundancyEvent.From(RedundancyEventKind.Shutdown),
                _ => RedundancyEvent.From(RedundancyEventKind.LinkUp),
            };
            hub.Apply(random.Next(4), e);
        }

        // Keep one node available: its link is up and it is not shutting down.
        var staying = random.Next(4);
        hub.Apply(staying, RedundancyEvent.From(RedundancyEventKind.LinkUp));
        hub.Apply(staying, RedundancyEvent.PriorityChanged(Any()));
        return hub;

        byte Any() => (byte)random.Next(1, 255);
    }
}
