using HaActors.Net.Redundancy;
using static HaActors.Net.Redundancy.RedundancyEventKind;
using static HaActors.Net.Tests.Redundancy.MachineDriver;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>The state machine with adverts every second and an election interval of 50 ms.</summary>
public sealed class ElectionIntervalTests
{
    private const long Second = 1_000_000;
    private const string FastAdvert = "advert:100 Advert=50000";
    private const string SlowAdvert = "advert:100 Advert=1000000";

    private static readonly RedundancyParameters Standard = Default with { Interval = Second, ElectionInterval = Interval };

    [Fact]
    public void New_master_slows_down_after_20_adverts()
    {
        var master = In(VipState.Master, Standard);

        Assert.Equal([.. Enumerable.Repeat(FastAdvert, 20), SlowAdvert, SlowAdvert], SendAdverts(master, 22));
    }

    [Theory]
    [InlineData(true, "stop remove MasterDown=180468")]
    [InlineData(false, "stop remove MasterDown=3609375")]
    public void Joining_node_waits_for_the_protocols_time_unless_it_trusts_silence(bool trusts, string effects) =>
        Assert.Equal(effects, In(VipState.Initialize, Standard with { TrustsSilence = trusts }).Apply(Startup));

    [Fact]
    public void Advert_request_makes_a_slow_master_advertise_immediately()
    {
        var master = In(VipState.Master, Standard);
        SendAdverts(master, 21);

        Assert.Equal(FastAdvert, master.Apply(AdvertRequested));
    }

    [Fact]
    public void Advert_request_while_the_master_advertises_fast_only_prolongs_the_fast_rate()
    {
        var master = In(VipState.Master, Standard);
        SendAdverts(master, 19);

        Assert.Equal("", master.Apply(AdvertRequested));
        Assert.Equal([.. Enumerable.Repeat(FastAdvert, 20), SlowAdvert], SendAdverts(master, 21));
    }

    [Fact]
    public void Released_vip_is_taken_within_the_election_interval() =>
        Assert.Equal("MasterDown=30468", BackupOfSlowMaster().ReceiveAdvert(0));

    [Fact]
    public void Backup_probes_a_master_that_resumes_after_being_declared_dead()
    {
        var backup = BackupOfSlowMaster();
        backup.Apply(MasterDead);

        Assert.Equal("ask:1 MasterDown=16187", backup.Apply(MasterResumed));
    }

    private static MachineDriver BackupOfSlowMaster()
    {
        var backup = In(VipState.Backup, Standard);
        backup.ReceiveAdvert(200, interval: Second);
        return backup;
    }

    private static List<string> SendAdverts(MachineDriver master, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => master.Fire(RedundancyTimer.Advert))];
}
