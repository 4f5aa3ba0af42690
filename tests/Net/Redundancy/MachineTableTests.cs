using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Net.Redundancy.VipState;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>
/// Tests every state with every event, in each protocol: VRRP version 3 (RFC 9568 section 6.4) at 50 ms, version 2 (RFC 3768 section 6.4)
/// at 1 s, and CARP (FreeBSD netinet/ip_carp.c, ucarp carp.c) at advbase 1. The node has priority 100. With CARP that is advskew 154, and
/// priority 0 in an advert is a bow-out. The Backup follows a Master of priority 200 with a higher address. Events are written as kind or
/// kind:detail, and "-" means no effect. Times in braces depend on the protocol.
/// </summary>
public sealed class MachineTableTests
{
    private static readonly int[] AdvertPriorities = [0, 99, 100, 101];

    /// <summary>Microseconds, computed by hand from the rules named above.</summary>
    private static readonly Dictionary<RedundancyProtocol, (string Name, int Time)[]> Times = new()
    {
        [RedundancyProtocol.Vrrp3] =
            [
                ("down", 180468), ("skew", 30468), ("skew201", 10742), ("every", 50000), ("every1", 50000), ("every254", 50000),
                ("handover", 100000),
            ],
        [RedundancyProtocol.Vrrp2] =
            [
                ("down", 3609375), ("skew", 609375), ("skew201", 214843), ("every", 1000000), ("every1", 1000000), ("every254", 1000000),
                ("handover", 1000000),
            ],
        [RedundancyProtocol.Carp] =
            [
                ("down", 3601562), ("skew", 601562), ("skew201", 207031), ("every", 1601562), ("every1", 1988281), ("every254", 1000000),
                ("handover", 1000000),
            ],
    };

    private static readonly (VipState State, string Event, VipState Next, string Effects)[] Rows =
    [
        // RFC 9568 section 6.4.1; INIT.
        (Initialize, "Startup", Backup, "stop remove MasterDown={down}"),
        (Initialize, "Resume", Master, "stop advert:100 add garp GarpRound=10000 Advert={every}"),
        (Initialize, "Shutdown", Initialize, "stop"),
        (Initialize, "LinkUp", Backup, "stop remove MasterDown={down}"),
        (Initialize, "MacChanged", Initialize, "-"),
        (Initialize, "LinkDown", Initialize, "stop"),
        (Initialize, "EffectFailed", Initialize, "-"),
        (Initialize, "Fault", Initialize, "stop"),
        (Initialize, "FaultCleared", Backup, "stop remove MasterDown={down}"),
        (Initialize, "MasterSuspected", Initialize, "-"),
        (Initialize, "MasterDead", Initialize, "-"),
        (Initialize, "AddressAnswered", Initialize, "-"),
        (Initialize, "MasterEnded", Initialize, "-"),
        (Initialize, "MasterResumed", Initialize, "-"),
        (Initialize, "AdvertRequested", Initialize, "-"),
        (Initialize, "ParametersChanged", Initialize, "-"),
        (Initialize, "PriorityChanged:254", Initialize, "-"),
        (Initialize, "AdvertReceived:0", Initialize, "-"),
        (Initialize, "AdvertReceived:99", Initialize, "-"),
        (Initialize, "AdvertReceived:100", Initialize, "-"),
        (Initialize, "AdvertReceived:101", Initialize, "-"),
        (Initialize, "TimerFired:Advert", Initialize, "-"),
        (Initialize, "TimerFired:MasterDown", Initialize, "-"),
        (Initialize, "TimerFired:PreemptDelay", Initialize, "-"),
        (Initialize, "TimerFired:GarpRound", Initialize, "-"),
        (Initialize, "TimerFired:GarpBurst", Initialize, "-"),
        (Initialize, "TimerFired:GarpRefresh", Initialize, "-"),
        (Initialize, "TimerFired:Retry", Backup, "stop remove MasterDown={down}"),
        (Initialize, "TimerFired:Verify", Initialize, "-"),
        (Initialize, "TimerFired:Claim", Initialize, "-"),
        (Initialize, "TimerFired:DelayedGarp", Initialize, "-"),
        (Initialize, "TimerFired:Handover", Initialize, "-"),

        // Section 6.4.2; BACKUP. Preemption and takeover after a release both wait for the skew time, so that the best of several Backups
        // goes first.
        (Backup, "Startup", Backup, "-"),
        (Backup, "Resume", Backup, "-"),
        (Backup, "Shutdown", Initialize, "stop"),
        (Backup, "LinkUp", Backup, "-"),
        (Backup, "MacChanged", Backup, "-"),
        (Backup, "LinkDown", Initialize, "stop"),
        (Backup, "EffectFailed", Backup, "-"),
        (Backup, "Fault", Initialize, "stop"),
        (Backup, "FaultCleared", Backup, "-"),
        (Backup, "MasterSuspected", Backup, "ask:1 MasterDown=4000"),
        (Backup, "MasterDead", Backup, "MasterDown=12187"),
        (Backup, "AddressAnswered", Backup, "-"),
        (Backup, "MasterEnded", Backup, "ask:1 MasterDown=16187"),
        (Backup, "MasterResumed", Backup, "-"),
        (Backup, "AdvertRequested", Backup, "-"),
        (Backup, "ParametersChanged", Backup, "MasterDown={down}"),
        (Backup, "PriorityChanged:100", Backup, "-"),
        (Backup, "PriorityChanged:150", Backup, "-"),
        (Backup, "PriorityChanged:200", Backup, "-"),
        (Backup, "PriorityChanged:201", Backup, "MasterDown={skew201}"),
        (Backup, "AdvertReceived:0", Backup, "MasterDown={skew}"),
        (Backup, "AdvertReceived:99", Backup, "MasterDown={skew}"),
        (Backup, "AdvertReceived:100", Backup, "MasterDown={down}"),
        (Backup, "AdvertReceived:101", Backup, "MasterDown={down}"),
        (Backup, "TimerFired:Advert", Backup, "-"),
        (Backup, "TimerFired:MasterDown", Master, "stop advert:100 add garp GarpRound=10000 Advert={every}"),
        (Backup, "TimerFired:PreemptDelay", Backup, "-"),
        (Backup, "TimerFired:GarpRound", Backup, "-"),
        (Backup, "TimerFired:GarpBurst", Backup, "-"),
        (Backup, "TimerFired:GarpRefresh", Backup, "-"),
        (Backup, "TimerFired:Retry", Backup, "-"),
        (Backup, "TimerFired:Verify", Backup, "-"),
        (Backup, "TimerFired:Claim", Backup, "-"),
        (Backup, "TimerFired:DelayedGarp", Backup, "-"),
        (Backup, "TimerFired:Handover", Backup, "-"),

        // Section 6.4.3; MASTER.
        (Master, "Startup", Master, "-"),
        (Master, "Resume", Master, "-"),
        (Master, "Shutdown", Master, "Handover={handover} advert:1 Advert={every1}"),
        (Master, "LinkUp", Master, "-"),
        (Master, "MacChanged", Master, "garp GarpRound=10000"),
        (Master, "LinkDown", Initialize, "advert:0 remove stop"),
        (Master, "EffectFailed", Initialize, "advert:0 remove stop Retry=1000000"),
        (Master, "Fault", Initialize, "advert:0 remove stop"),
        (Master, "FaultCleared", Master, "-"),
        (Master, "MasterSuspected", Master, "-"),
        (Master, "MasterDead", Master, "-"),
        (Master, "AddressAnswered", Master, "-"),
        (Master, "MasterEnded", Master, "-"),
        (Master, "MasterResumed", Master, "-"),
        (Master, "AdvertRequested", Master, "advert:100 Advert={every}"),
        (Master, "ParametersChanged", Master, "advert:100 Advert={every}"),
        (Master, "PriorityChanged:100", Master, "-"),
        (Master, "PriorityChanged:1", Master, "advert:1 Advert={every1}"),
        (Master, "PriorityChanged:254", Master, "advert:254 Advert={every254}"),
        (Master, "AdvertReceived:0", Master, "advert:100 Advert={every}"),
        (Master, "AdvertReceived:99", Master, "garp GarpRound=10000 advert:100 Advert={every}"),
        (Master, "AdvertReceived:101", Backup, "stop remove advert:100 MasterDown={down}"),
        (Master, "TimerFired:Advert", Master, "advert:100 Advert={every}"),
        (Master, "TimerFired:MasterDown", Master, "-"),
        (Master, "TimerFired:PreemptDelay", Master, "-"),
        (Master, "TimerFired:GarpRound", Master, "garp GarpRound=10000"),
        (Master, "TimerFired:GarpBurst", Master, "garp GarpRound=10000"),
        (Master, "TimerFired:GarpRefresh", Master, "GarpRefresh=7 garp GarpRound=10000"),
        (Master, "TimerFired:Retry", Master, "-"),
        (Master, "TimerFired:Verify", Master, "judge"),
        (Master, "TimerFired:Claim", Master, "advert:100 Advert={every} garp"),
        (Master, "TimerFired:DelayedGarp", Master, "garp GarpRound=10000"),
        (Master, "TimerFired:Handover", Initialize, "advert:0 remove stop"),
    ];

    public static TheoryData<RedundancyProtocol, VipState, string, VipState, string> Cells()
    {
        var cells = new TheoryData<RedundancyProtocol, VipState, string, VipState, string>();
        foreach (var (protocol, times) in Times)
        {
            foreach (var row in Rows)
            {
                cells.Add(
                    protocol,
                    row.State,
                    row.Event,
                    row.Next,
                    times.Aggregate(row.Effects, (text, time) => text.Replace($"{{{time.Name}}}", $"{time.Time}")));
            }
        }

        // Between two Masters of equal priority, the higher address wins with VRRP and the lower one with CARP.
        cells.Add(RedundancyProtocol.Vrrp3, Master, "AdvertReceived:100", Backup, "stop remove advert:100 MasterDown=180468");
        cells.Add(RedundancyProtocol.Vrrp2, Master, "AdvertReceived:100", Backup, "stop remove advert:100 MasterDown=3609375");
        cells.Add(RedundancyProtocol.Carp, Master, "AdvertReceived:100", Master, "garp GarpRound=10000 advert:100 Advert=1601562");
        return cells;
    }

    [Theory]
    [MemberData(nameof(Cells))]
    public void Each_state_and_event_produces_the_expected_next_state_and_effects(
        RedundancyProtocol protocol, VipState state, string e, VipState next, string effects)
    {
        var parameters = MachineDriver.Of(protocol);
        var machine = MachineDriver.In(state, parameters);
        if (e.EndsWith("GarpRefresh", StringComparison.Ordinal))
            machine.Parameters = machine.Parameters with { Garp = MachineDriver.Garp with { Refresh = 7 } };
        var received = MachineTable.Event(e, Interval);
        Assert.Equal(effects == "-" ? "" : effects, machine.Apply(received));
        Assert.Equal(next, machine.State.State);

        // A bow-out has advbase and advskew 255.
        long Interval(byte priority) => protocol == RedundancyProtocol.Carp && priority == 0
            ? 255_996_093
            : parameters.Election.AdvertInterval(priority, parameters.Interval);
    }

    [Fact]
    public void Transition_test_cases_cover_every_state_event_timer_and_protocol() => Assert.Empty(
        Times.Keys.SelectMany(protocol => MachineTable.Complete(AdvertPriorities).Select(cell => (protocol, cell.State, cell.Event)))
            .Except(Cells().Select(row => (row.Data.Item1, row.Data.Item2, row.Data.Item3))));
}
