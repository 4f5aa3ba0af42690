using HaActors.Net.Redundancy;
using static HaActors.Net.Redundancy.RedundancyEventKind;
using static HaActors.Net.Tests.Redundancy.MachineDriver;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>The state machine with adverts throttled from 50 ms to 1 s.</summary>
public sealed class ThrottledMachineTests
{
    private const long Second = 1_000_000;
    private const string FastAdvert = "advert:100 Advert=50000";
    private const string SlowAdvert = "advert:100 Advert=1000000";

    private static readonly RedundancyParameters Throttled = Default with { ThrottledInterval = Second, IsThrottled = true };

    [Fact]
    public void New_master_slows_down_after_20_adverts()
    {
        var master = In(VipState.Master, Throttled);

        Assert.Equal([.. Enumerable.Repeat(FastAdvert, 20), SlowAdvert, SlowAdvert], SendAdverts(master, 22));
    }

    [Fact]
    public void Master_that_is_not_throttled_keeps_its_interval_and_ignores_advert_requests()
    {
        var master = In(VipState.Master, Throttled with { IsThrottled = false });

        Assert.All(SendAdverts(master, 22), advert => Assert.Equal(FastAdvert, advert));
        Assert.Equal("", master.Apply(AdvertRequested));
    }

    [Fact]
    public void Advert_request_makes_a_slow_master_advertise_immediately()
    {
        var master = In(VipState.Master, Throttled);
        SendAdverts(master, 21);

        Assert.Equal(FastAdvert, master.Apply(AdvertRequested));
    }

    [Fact]
    public void Advert_request_while_the_master_advertises_fast_only_prolongs_the_fast_rate()
    {
        var master = In(VipState.Master, Throttled);
        SendAdverts(master, 19);

        Assert.Equal("", master.Apply(AdvertRequested));
        Assert.Equal([.. Enumerable.Repeat(FastAdvert, 20), SlowAdvert], SendAdverts(master, 21));
    }

    [Theory]
    [InlineData(40_000, "MasterDown=140468")]
    [InlineData(Second, "MasterDown=0")]
    public void Backup_times_out_a_stalled_master_after_the_unthrottled_interval_counted_from_the_last_heartbeat(
        long silence, string effects) =>
        Assert.Equal(effects, BackupOfSlowMaster().Apply(RedundancyEvent.MasterStalled(silence)));

    [Fact]
    public void Backup_uses_the_advertised_interval_again_when_a_stalled_master_resumes()
    {
        var backup = BackupOfSlowMaster();
        backup.Apply(RedundancyEvent.MasterStalled(40_000));

        Assert.Equal("MasterDown=3609375", backup.Apply(MasterResumed));
    }

    [Fact]
    public void Master_stall_does_not_delay_the_takeover_after_a_priority_0_advert()
    {
        var backup = BackupOfSlowMaster();

        Assert.Equal("MasterDown=30468", backup.ReceiveAdvert(0));
        Assert.Equal("", backup.Apply(RedundancyEvent.MasterStalled(40_000)));
    }

    [Fact]
    public void Backup_probes_a_master_that_resumes_after_being_declared_dead()
    {
        var backup = BackupOfSlowMaster();
        backup.Apply(MasterDead);

        Assert.Equal("ask:1 MasterDown=16187", backup.Apply(MasterResumed));
    }

    private static MachineDriver BackupOfSlowMaster()
    {
        var backup = In(VipState.Backup, Throttled);
        backup.ReceiveAdvert(200, interval: Second);
        return backup;
    }

    private static List<string> SendAdverts(MachineDriver master, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => master.Fire(RedundancyTimer.Advert))];
}
