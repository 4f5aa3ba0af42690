using HaActors.Net.Redundancy;

namespace HaActors.Net.Tests.Redundancy.Runtime.Heartbeats;

/// <summary>Nodes that monitor each other with heartbeats advertise less often, but detect a failed owner just as fast.</summary>
public sealed class AdvertThrottleTests
{
    private static readonly RedundancyParameters Throttled = MachineDriver.Default with { ThrottledInterval = 500_000, IsThrottled = true };

    [Fact]
    public void Master_advertises_at_the_normal_rate_first_and_then_slows_down()
    {
        var master = MachineDriver.In(VipState.Master, Throttled);
        var adverts = Enumerable.Range(0, RedundancyMachine.FastAdvertCount + 1).Select(_ => master.Fire(RedundancyTimer.Advert)).ToList();
        Assert.All(adverts[..^1], advert => Assert.Equal("advert:100 Advert=50000", advert));
        Assert.Equal("advert:100 Advert=500000", adverts[^1]);
        Assert.Equal("advert:100 Advert=50000", master.Apply(RedundancyEventKind.AdvertRequested));
    }

    [Fact]
    public void Master_that_advertises_at_the_fast_rate_sends_no_extra_advert_when_a_peer_requests_one()
    {
        var master = MachineDriver.In(VipState.Master, Throttled);
        Assert.Equal("", master.Apply(RedundancyEventKind.AdvertRequested));
        Assert.Equal(RedundancyMachine.FastAdvertCount, master.State.FastAdvertsLeft);
    }

    [Fact]
    public void Backup_uses_the_unthrottled_master_down_interval_while_the_heartbeats_of_the_master_are_missing()
    {
        var backup = Backup();
        Assert.Equal("MasterDown=140468", backup.Apply(RedundancyEvent.MasterStalled(40_000)));
        Assert.Equal("MasterDown=1804687", backup.Apply(RedundancyEventKind.MasterResumed));
    }

    [Fact]
    public void Backup_probes_a_master_declared_dead_before_taking_over_if_its_heartbeats_resume()
    {
        var backup = Backup();
        backup.Apply(RedundancyEventKind.MasterDead);
        Assert.Equal("ask:1 MasterDown=16187", backup.Apply(RedundancyEventKind.MasterResumed));
        backup.ReceiveAdvert(200, interval: 500_000);
        Assert.Equal((VipState.Backup, FastTakeoverReason.None), (backup.State.State, backup.State.FastTakeoverReason));
    }

    [Fact]
    public void Skew_time_is_unchanged_by_throttling()
    {
        Assert.Equal("MasterDown=30468", Backup().ReceiveAdvert(0));
        Assert.Equal("MasterDown=30468", Backup().ReceiveAdvert(99, interval: 500_000));
    }

    private static MachineDriver Backup()
    {
        var backup = MachineDriver.In(VipState.Backup, Throttled);
        Assert.Equal("MasterDown=1804687", backup.ReceiveAdvert(200, interval: 500_000));
        return backup;
    }
}
