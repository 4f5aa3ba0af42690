using HaActors.Net.Redundancy;
using static HaActors.Net.Tests.Redundancy.MachineDriver;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>A suspected Master is probed on the wire and replaced only if it does not reply.</summary>
public sealed class SuspicionTests
{
    [Fact]
    public void Suspected_master_that_does_not_reply_to_a_probe_is_replaced()
    {
        var machine = Suspecting();
        Assert.Equal("stop advert:100 add garp GarpRound=10000 Advert=50000", machine.Fire(RedundancyTimer.MasterDown));
        Assert.Equal(TransitionCause.MasterDied, machine.State.Cause);
    }

    [Fact]
    public void Advert_from_a_suspected_master_cancels_the_fast_takeover()
    {
        var machine = Suspecting();
        Assert.Equal("MasterDown=180468", machine.ReceiveAdvert(200));
        Assert.Equal(FastTakeoverReason.None, machine.State.FastTakeoverReason);
    }

    [Fact]
    public void Suspecting_the_master_a_second_time_does_not_postpone_the_takeover() =>
        Assert.Equal("", Suspecting().Apply(RedundancyEventKind.MasterSuspected));

    [Fact]
    public void Takeover_timer_that_fires_late_is_extended_only_once()
    {
        var machine = Suspecting();
        Assert.Equal("MasterDown=4000", machine.Fire(RedundancyTimer.MasterDown, lateness: 2_001));
        Assert.StartsWith("stop advert:100", machine.Fire(RedundancyTimer.MasterDown, lateness: 2_001), StringComparison.Ordinal);
    }

    [Fact]
    public void Backup_sends_no_probe_while_no_master_is_known()
    {
        var machine = new MachineDriver(Default, 100);
        machine.Apply(RedundancyEventKind.Startup);
        Assert.Equal("", machine.Apply(RedundancyEventKind.MasterSuspected));
    }

    [Fact]
    public void Suspected_lower_priority_master_that_replies_is_preempted_only_after_the_preempt_delay()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        machine.Apply(RedundancyEventKind.MasterSuspected);
        Assert.Equal("MasterDown=180468 PreemptDelay=1000000", machine.ReceiveAdvert(99));
        Assert.Equal(FastTakeoverReason.None, machine.State.FastTakeoverReason);
    }

    [Fact]
    public void Suspecting_a_live_master_changes_nothing_and_suspecting_a_dead_master_speeds_up_failover()
    {
        for (var seed = 0; seed < 50; seed++)
        {
            var hub = new SimulatedLan(seed, Default, 200, 150, 100);
            for (var i = 0; i < 3; i++)
                hub.Apply(i, RedundancyEvent.From(RedundancyEventKind.Startup));
            hub.Run(8 * Interval + seed * 1_000);
            hub.ResetGaps();
            hub.Apply(1, RedundancyEvent.From(RedundancyEventKind.MasterSuspected));
            hub.Run(8 * Interval);
            Assert.Equal([0], hub.Masters);
            Assert.Equal((0, 0), hub.Gaps);

            hub.Apply(0, RedundancyEvent.From(RedundancyEventKind.LinkDown));
            hub.Apply(1, RedundancyEvent.From(RedundancyEventKind.MasterSuspected));
            hub.Run(8 * Interval);
            Assert.Equal([1], hub.Masters);
            Assert.InRange(hub.Gaps.None, 1, RedundancyMachine.MasterProbeTimeout);
        }
    }

    private static MachineDriver Suspecting()
    {
        var machine = In(VipState.Backup);
        Assert.Equal("ask:1 MasterDown=4000", machine.Apply(RedundancyEventKind.MasterSuspected));
        return machine;
    }
}
