using HaActors.Net.Redundancy;
using static HaActors.Net.Redundancy.RedundancyEventKind;
using static HaActors.Net.Tests.Redundancy.MachineDriver;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>Events that reach a Backup while a takeover is pending or before it knows a Master.</summary>
public sealed class BackupStateTests
{
    private static readonly RedundancyParameters Delayed = Default with { PreemptDelay = 5_000_000 };

    [Fact]
    public void Master_dead_event_does_not_restart_the_takeover_timer_after_a_priority_0_advert()
    {
        var backup = In(VipState.Backup);
        backup.ReceiveAdvert(0);

        Assert.Equal("", backup.Apply(MasterDead));
    }

    [Fact]
    public void Master_dead_event_is_ignored_while_no_master_is_known() => Assert.Equal("", Started().Apply(MasterDead));

    [Fact]
    public void Takeover_timer_that_fires_late_after_the_master_died_is_extended_only_once()
    {
        var backup = In(VipState.Backup);
        backup.Apply(MasterDead);

        Assert.Equal("MasterDown=4000", backup.Fire(RedundancyTimer.MasterDown, lateness: 3_000));
        backup.Fire(RedundancyTimer.MasterDown, lateness: 3_000);
        Assert.Equal(VipState.Master, backup.State.State);
    }

    [Fact]
    public void Expiry_of_the_preempt_delay_does_not_affect_a_takeover_pending_after_a_priority_0_advert()
    {
        var backup = Started(Delayed);
        backup.ReceiveAdvert(50);
        backup.ReceiveAdvert(0);

        Assert.Equal("", backup.Fire(RedundancyTimer.PreemptDelay));
        Assert.Equal((FastTakeoverReason.Released, false), (backup.State.FastTakeoverReason, backup.State.IsPreemptDelayRunning));
    }

    [Fact]
    public void Priority_increase_does_not_change_a_takeover_pending_after_a_priority_0_advert()
    {
        var backup = In(VipState.Backup);
        backup.ReceiveAdvert(0);

        Assert.Equal("", backup.Apply(RedundancyEvent.PriorityChanged(254, isPlanned: true)));
    }

    [Fact]
    public void Advert_from_a_second_router_with_the_same_priority_as_the_master_is_ignored()
    {
        var backup = Started(Delayed);
        backup.ReceiveAdvert(50, Higher);

        Assert.Equal("", backup.ReceiveAdvert(50, Lower));
    }

    [Fact]
    public void New_advert_interval_changes_the_master_down_timer_only_while_no_master_is_known()
    {
        var (alone, following) = (Started(), In(VipState.Backup));
        alone.Parameters = following.Parameters = Default with { Interval = 1_000_000 };

        Assert.Equal(("MasterDown=3609375", "MasterDown=180468"), (alone.Apply(ParametersChanged), following.Apply(ParametersChanged)));
    }

    private static MachineDriver Started(RedundancyParameters? parameters = null)
    {
        var backup = In(VipState.Initialize, parameters);
        backup.Apply(Startup);
        return backup;
    }
}
