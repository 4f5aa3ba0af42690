using HaActors.Net.Redundancy;
using HaActors.Tests.Shared;
using static HaActors.Net.Tests.Redundancy.MachineDriver;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Tests behaviour that needs several steps or non-default parameters.</summary>
public sealed class VrrpMachineTests
{
    private const string Takeover = "stop advert:100 add garp GarpRound=10000 Advert=50000";
    private const string Preemption = "stop add garp GarpRound=10000 advert:100 Advert=50000";

    [Fact]
    public void Backup_takes_over_after_skew_time_on_a_priority_0_advert()
    {
        var machine = In(VipState.Backup);
        machine.ReceiveAdvert(0);
        Assert.Equal(Takeover, machine.Fire(RedundancyTimer.MasterDown));
        Assert.Equal(TransitionCause.Priority, machine.State.Cause);
    }

    [Fact]
    public void Preemption_adds_the_address_before_sending_the_advert()
    {
        var machine = In(VipState.Backup);
        Assert.Equal("MasterDown=30468", machine.ReceiveAdvert(99));
        Assert.Equal(Preemption, machine.Fire(RedundancyTimer.MasterDown));
        Assert.Equal(TransitionCause.Preempted, machine.State.Cause);
    }

    [Fact]
    public void Further_lower_priority_adverts_do_not_postpone_a_pending_preemption()
    {
        var machine = In(VipState.Backup);
        machine.ReceiveAdvert(99);
        Assert.Equal("", machine.ReceiveAdvert(99));
    }

    [Fact]
    public void Advert_from_a_better_master_cancels_a_preemption()
    {
        var machine = In(VipState.Backup);
        machine.ReceiveAdvert(99);
        Assert.Equal("MasterDown=180468", machine.ReceiveAdvert(200, source: 12));
        machine.Fire(RedundancyTimer.MasterDown);
        Assert.Equal(TransitionCause.MasterNoResponse, machine.State.Cause);
    }

    [Fact]
    public void Backup_ignores_a_lower_priority_advert_from_a_node_other_than_the_master()
    {
        var machine = In(VipState.Backup);
        Assert.Equal("", machine.ReceiveAdvert(50, source: Lower));
        Assert.Equal((Higher, (byte)200), (machine.State.Master, machine.State.MasterPriority));
    }

    [Fact]
    public void Backup_without_preempt_accepts_a_lower_priority_master()
    {
        var machine = In(VipState.Backup, Default with { Preempt = false });
        Assert.Equal("MasterDown=180468", machine.ReceiveAdvert(1));
        Assert.Equal("", machine.Apply(RedundancyEvent.PriorityChanged(254)));
    }

    [Fact]
    public void Preempt_delay_is_not_restarted_by_further_lower_priority_adverts()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        Assert.Equal("MasterDown=180468 PreemptDelay=1000000", machine.ReceiveAdvert(99));
        Assert.Equal("MasterDown=180468", machine.ReceiveAdvert(99));
        Assert.Equal("MasterDown=30468", machine.Fire(RedundancyTimer.PreemptDelay));
        Assert.Equal(Preemption, machine.Fire(RedundancyTimer.MasterDown));
    }

    [Fact]
    public void Preempt_delay_does_not_apply_to_a_dead_master()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        machine.ReceiveAdvert(99);
        Assert.Equal(Takeover, machine.Fire(RedundancyTimer.MasterDown));
    }

    [Fact]
    public void Advert_from_a_higher_priority_master_resets_the_preempt_delay()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        machine.ReceiveAdvert(99);
        Assert.Equal("PreemptDelay=off MasterDown=180468", machine.ReceiveAdvert(200));
        Assert.Equal("MasterDown=180468 PreemptDelay=1000000", machine.ReceiveAdvert(99));
    }

    [Fact]
    public void Preempt_delay_does_not_apply_to_a_planned_priority_increase()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        Assert.Equal("MasterDown=10546", machine.Apply(RedundancyEvent.PriorityChanged(202, isPlanned: true)));
        machine.Fire(RedundancyTimer.MasterDown);
        Assert.Equal(VipState.Master, machine.State.State);
    }

    [Fact]
    public void Preempt_delay_applies_to_a_priority_increase_from_tracks()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        Assert.EndsWith("PreemptDelay=1000000", machine.Apply(RedundancyEvent.PriorityChanged(202)));
    }

    [Fact]
    public void Preempt_delay_does_not_apply_to_a_master_that_is_shutting_down()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        Assert.Equal("MasterDown=30468", machine.ReceiveAdvert(1));
    }

    [Fact]
    public void Preempt_delay_continues_when_the_new_master_also_has_a_lower_priority()
    {
        var machine = In(VipState.Backup, Default with { PreemptDelay = 1_000_000 });
        machine.ReceiveAdvert(50);
        Assert.Equal("MasterDown=180468", machine.ReceiveAdvert(99, source: Lower));
        Assert.Equal((Lower, (byte)99), (machine.State.Master, machine.State.MasterPriority));
        Assert.Equal("", machine.ReceiveAdvert(50));
    }

    [Theory]
    [InlineData(Lower, VipState.Master)]
    [InlineData(Higher, VipState.Backup)]
    public void Higher_address_wins_at_equal_priority(uint source, VipState expected)
    {
        var machine = In(VipState.Master);
        machine.ReceiveAdvert(100, source);
        Assert.Equal(expected, machine.State.State);
    }

    [Fact]
    public void Master_sends_three_garp_rounds_and_one_more_after_a_lower_priority_advert()
    {
        var machine = In(VipState.Master);
        machine.Fire(RedundancyTimer.GarpRound);
        Assert.Equal("garp", machine.Fire(RedundancyTimer.GarpRound));
        Assert.Equal("", machine.Fire(RedundancyTimer.GarpRound));
        Assert.Equal("garp advert:100 Advert=50000", machine.ReceiveAdvert(99));
    }

    [Fact]
    public void Backup_adopts_the_advert_interval_of_the_master()
    {
        var machine = In(VipState.Backup);
        Assert.Equal("MasterDown=3609375", machine.ReceiveAdvert(200, interval: 1_000_000));
        Assert.Equal("MasterDown=609375", machine.ReceiveAdvert(0));
    }

    [Theory]
    [InlineData(50_000, 25_001, 25_001)]
    [InlineData(50_000, 70_000, 50_000)]
    [InlineData(10_000, 5_001, 5_001)]
    [InlineData(10_000, 40_000, 10_000)]
    public void Master_down_timer_that_fires_late_is_extended_once_by_the_delay_up_to_one_advert_interval(
        long interval, long lateness, long wait)
    {
        var machine = In(VipState.Backup);
        machine.ReceiveAdvert(200, interval: interval);
        Assert.Equal($"MasterDown={wait}", machine.Fire(RedundancyTimer.MasterDown, lateness));
        Assert.Equal(VipState.Backup, machine.State.State);
        Assert.Equal(Takeover, machine.Fire(RedundancyTimer.MasterDown, lateness: 25_001));
    }

    [Fact]
    public void Slightly_late_master_down_timer_is_not_extended() =>
        Assert.Equal(Takeover, In(VipState.Backup).Fire(RedundancyTimer.MasterDown, lateness: 25_000));

    [Fact]
    public void Master_down_timer_that_fires_late_can_be_extended_again_after_a_new_advert()
    {
        var machine = In(VipState.Backup);
        machine.Fire(RedundancyTimer.MasterDown, lateness: 50_000);
        machine.ReceiveAdvert(200);
        Assert.Equal("MasterDown=50000", machine.Fire(RedundancyTimer.MasterDown, lateness: 50_000));
    }

    [Fact]
    public void Lowering_the_priority_again_cancels_a_pending_preemption()
    {
        var machine = In(VipState.Backup);
        machine.Apply(RedundancyEvent.PriorityChanged(210));
        Assert.Equal(FastTakeoverReason.Preempting, machine.State.FastTakeoverReason);
        Assert.Equal("MasterDown=180468", machine.Apply(RedundancyEvent.PriorityChanged(100)));
        Assert.Equal(FastTakeoverReason.None, machine.State.FastTakeoverReason);
    }

    [Fact]
    public void Garp_bursts_and_refreshes_follow_the_configured_schedule()
    {
        var machine = In(VipState.Backup, Default with { Garp = Garp with { Delay = 5_000_000, Refresh = 60_000_000, RefreshRepeat = 2 } });
        Assert.Equal(Takeover + " GarpBurst=5000000 GarpRefresh=60000000", machine.Fire(RedundancyTimer.MasterDown));
        Assert.Equal("garp GarpRound=10000", machine.Fire(RedundancyTimer.GarpRound));
        Assert.Equal("garp", machine.Fire(RedundancyTimer.GarpRound));
        Assert.Equal("garp GarpRound=10000", machine.Fire(RedundancyTimer.GarpBurst));
        Assert.Equal("GarpRefresh=60000000 garp GarpRound=10000", machine.Fire(RedundancyTimer.GarpRefresh));
    }

    [Fact]
    public void Lower_priority_advert_triggers_a_garp_burst_and_one_delayed_repeat()
    {
        var machine =
            In(VipState.Master, Default with { Garp = Garp with { Repeat = 1, LowerPrioRepeat = 2, LowerPrioDelay = 5_000_000 } });
        Assert.Equal("GarpBurst=5000000 garp GarpRound=10000 advert:100 Advert=50000", machine.ReceiveAdvert(99));
        Assert.Equal("garp", machine.Fire(RedundancyTimer.GarpRound));
        Assert.Equal("garp GarpRound=10000", machine.Fire(RedundancyTimer.GarpBurst));
        Assert.Equal("garp", machine.Fire(RedundancyTimer.GarpRound));
        Assert.Equal("", machine.Fire(RedundancyTimer.GarpBurst));
    }

    [Fact]
    public void Lower_priority_advert_triggers_no_garp_when_lower_prio_repeat_is_0()
    {
        var machine = In(VipState.Master, Default with { Garp = Garp with { LowerPrioRepeat = 0, LowerPrioDelay = 5_000_000 } });
        Assert.Equal("advert:100 Advert=50000", machine.ReceiveAdvert(99));
    }

    [Fact]
    public void New_master_probes_its_neighbours_the_configured_number_of_times_and_then_evaluates_the_replies()
    {
        var machine = In(VipState.Backup, Default with { Garp = Garp with { Verify = 2 } });
        Assert.Equal(Takeover + " Verify=100000", machine.Fire(RedundancyTimer.MasterDown));
        Assert.Equal("ask Verify=100000", machine.Fire(RedundancyTimer.Verify));
        Assert.Equal("ask Verify=100000", machine.Fire(RedundancyTimer.Verify));
        Assert.Equal("judge", machine.Fire(RedundancyTimer.Verify));
    }

    [Fact]
    public void Failed_address_add_is_retried_with_exponential_backoff()
    {
        var machine = In(VipState.Master);
        string[] waits = ["1000000", "2000000", "4000000", "8000000", "16000000", "30000000", "30000000"];
        foreach (var wait in waits)
        {
            Assert.EndsWith($"Retry={wait}", machine.Apply(RedundancyEventKind.EffectFailed), StringComparison.Ordinal);
            machine.Fire(RedundancyTimer.Retry);
            machine.Fire(RedundancyTimer.MasterDown);
        }

        machine.Fire(RedundancyTimer.Advert);
        Assert.EndsWith("Retry=1000000", machine.Apply(RedundancyEventKind.EffectFailed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RedundancyEventKind.Shutdown)]
    [InlineData(RedundancyEventKind.EffectFailed)]
    public void Master_that_is_shutting_down_releases_the_vip_immediately_on_a_second_shutdown_or_a_failure(RedundancyEventKind kind)
    {
        var machine = In(VipState.Master);
        machine.Apply(RedundancyEventKind.Shutdown);
        Assert.Equal("advert:0 remove stop", machine.Apply(kind));
        Assert.Equal((VipState.Initialize, TransitionCause.Shutdown), (machine.State.State, machine.State.Cause));
    }

    [Fact]
    public void Master_that_is_shutting_down_stops_when_the_new_master_advertises()
    {
        var machine = In(VipState.Master);
        machine.Apply(RedundancyEventKind.Shutdown);
        Assert.Equal("stop remove advert:1", machine.ReceiveAdvert(2, Lower));
        Assert.Equal((VipState.Initialize, TransitionCause.Shutdown), (machine.State.State, machine.State.Cause));
    }

    [Fact]
    public void Reopening_a_vip_while_its_master_is_shutting_down_cancels_the_handover()
    {
        var machine = In(VipState.Master);
        machine.Apply(RedundancyEventKind.Shutdown);
        Assert.Equal("Handover=off advert:1 Advert=50000", machine.Apply(RedundancyEvent.PriorityChanged(1)));
        Assert.False(machine.State.Leaving);
    }

    [Fact]
    public void Handover_timeout_is_capped_at_one_second_for_long_advert_intervals()
    {
        var machine = In(VipState.Master, Default with { Interval = 1_000_000 });
        Assert.StartsWith("Handover=1000000 ", machine.Apply(RedundancyEventKind.Shutdown), StringComparison.Ordinal);
    }

    [Fact]
    public void State_machine_steps_do_not_allocate()
    {
        var backup = In(VipState.Backup).State;
        var state = backup;
        Allocations.AssertNone(() =>
        {
            EffectList effects = default;
            state = backup;
            for (var i = 0; i < 100; i++)
                state = RedundancyMachine.Step(Default, state, RedundancyEvent.ForAdvert(200, Higher, Interval), ref effects);
            state = RedundancyMachine.Step(Default, state, RedundancyEvent.TimerFired(RedundancyTimer.MasterDown), ref effects);
        });
        Assert.Equal(VipState.Master, state.State);
    }
}
