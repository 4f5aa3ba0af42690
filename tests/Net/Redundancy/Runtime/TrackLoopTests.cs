using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Wire;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Tests how tracks affect the state machines of the VIPs that use them.</summary>
public sealed class TrackLoopTests : IDisposable
{
    private static readonly TrackEffect Fault = new(true, 0);

    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Track_failure_releases_the_vip_immediately_and_recovery_restarts_it_as_backup()
    {
        BecomeMaster("uplink");
        _test.Vips.SetTrack("uplink", Fault, "no carrier");
        Assert.Empty(_test.Held);
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        Assert.Equal(0, _test.LastAdvert[36]);      // the priority
        _test.Vips.SetTrack("uplink", default, "carrier");
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        Assert.Equal(
            [
                "web Initialize-Backup startup",
                "web Backup-Master masterNoResponse",
                "web Master-Initialize track failed: uplink: no carrier",
                "web Initialize-Backup tracks passed",
                "web Backup-Master masterNoResponse",
            ],
            _test.FlushReports());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Release_reports_a_failed_track_unless_it_stands_for_maintenance(bool isMaintenance)
    {
        BecomeMaster("uplink");

        _test.Vips.SetTrack("uplink", Fault with { IsMaintenance = isMaintenance }, "");

        _test.FlushReports();
        Assert.Equal(!isMaintenance, _test.Transitions.Single(step => step.To == VipState.Initialize).HasFailedTrack);
    }

    [Fact]
    public void Track_failure_does_not_affect_a_vip_that_does_not_use_the_track()
    {
        BecomeMaster("other");
        _test.Vips.SetTrack("uplink", Fault, "");
        Assert.Equal(VipState.Master, _test.StateOf(51));
    }

    [Fact]
    public void Vip_with_a_failed_track_does_not_start()
    {
        _test.Vips.SetTrack("uplink", Fault, "not checked yet");
        _test.Vips.Open(Vip() with { Track = ["uplink"] }, 100, _test.Link);
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        _test.Vips.SetTrack("uplink", default, "");
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Vip_stays_in_Initialize_until_both_link_and_track_have_recovered()
    {
        BecomeMaster("uplink");
        _test.Vips.SetTrack("uplink", Fault, "");
        _test.Loop.Links.OnCaptureStopped(_test.Link);
        _test.Vips.SetTrack("uplink", default, "");
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        _test.Vips.SetTrack("uplink", Fault, "");
        _test.Restore(new("eth0", 8, true, default, []));
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        _test.Vips.SetTrack("uplink", default, "");
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Fact]
    public void Vip_stays_in_Initialize_until_both_failed_tracks_recover()
    {
        BecomeMaster("a", "b");
        _test.Vips.SetTrack("a", Fault, "");
        _test.Vips.SetTrack("b", Fault, "");
        _test.Vips.SetTrack("a", default, "");
        Assert.Equal(VipState.Initialize, _test.StateOf(51));
        _test.Vips.SetTrack("b", default, "");
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Theory]
    [InlineData(-30, -20, 50)]
    [InlineData(-99, -20, 2)]
    [InlineData(100, 100, OwnerPriority.MaxBackup)]
    public void Track_weights_are_added_to_the_planned_priority_and_the_sum_is_clamped(int first, int second, byte effective)
    {
        BecomeMaster("a", "b");
        _test.Vips.SetTrack("a", new(false, first), "");
        _test.Vips.SetTrack("b", new(false, second), "");
        Assert.Equal(effective, Priority());
        Assert.Equal(VipState.Master, _test.StateOf(51));
        _test.Vips.SetPriority("web", 120, "plan");
        Assert.Equal(Math.Clamp(120 + first + second, 2, OwnerPriority.MaxBackup), Priority());
        _test.Vips.SetTrack("a", default, "");
        _test.Vips.SetTrack("b", default, "");
        Assert.Equal(120, Priority());
    }

    [Fact]
    public void Vip_recovers_when_a_failed_track_is_removed_from_its_settings()
    {
        BecomeMaster("uplink");
        _test.Vips.SetTrack("uplink", Fault, "");
        _test.Vips.Open(Vip(), 100, _test.Link);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
    }

    [Theory]
    [InlineData(0, -41, 2)]
    [InlineData(0, -40, 60)]
    [InlineData(1, -41, 59)]
    [InlineData(int.MaxValue, -41, 59)]
    public void Weight_above_the_rank_step_gives_the_lowest_priority_only_without_other_nodes(int others, int weight, byte advertised)
    {
        _test.Loop.ExpectNodes(others);
        BecomeMaster("a");

        _test.Vips.SetTrack("a", new(false, weight), "");
        Assert.Equal(advertised, _test.LastAdvert[36]);
        Assert.NotEmpty(_test.Held);

        _test.Vips.SetTrack("a", default, "");
        Assert.Equal(100, Priority());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Degraded_sole_node_returns_to_its_weighted_priority_when_another_node_appears(bool isMember)
    {
        BecomeMaster("a");
        _test.Vips.SetTrack("a", new(false, -50), "");
        _test.Loop.ExpectNodes(0);
        _test.RunUntil(() => Priority() == 2);

        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.Write(frame, new MacAddress(0x0200_0000_0002), HeartbeatMonitor.HashClusterName("test"), 7, [0x0a4d000c]);
        Heartbeat.Update(frame, 1, 0, Heartbeat.Group);
        if (isMember)
            _test.Loop.ExpectNodes(1);
        else
            _test.IncomingHeartbeats.Enqueue(frame[..length]);

        _test.RunUntil(() => Priority() == 50);
    }

    [Theory]
    [InlineData(0, FastTakeoverReason.Preempting)]
    [InlineData(600, FastTakeoverReason.None)]
    public void Repeated_promotion_does_not_skip_the_preempt_delay_after_a_weighted_track_recovers(int delay, FastTakeoverReason expected)
    {
        _test.Vips.SetTrack("a", new(false, -100), "");
        _test.Vips.Open(Vip() with { Track = ["a"], PreemptDelay = TimeSpan.FromSeconds(delay) }, 214, _test.Link);
        _test.ReceiveAdvert(200, interval: 4000);
        _test.Vips.SetPriority("web", OwnerPriority.Claiming, "plan");

        _test.Vips.SetTrack("a", default, "");
        _test.Vips.SetPriority("web", OwnerPriority.Planned, "plan");

        Assert.Equal(expected, _test.Link.ByVrid[51]!.State.FastTakeoverReason);
    }

    private int Priority() => _test.Link.ByVrid[51]!.State.Priority;

    private void BecomeMaster(params ReadOnlySpan<string> tracks)
    {
        _test.Vips.Open(Vip() with { Track = [.. tracks] }, 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
    }
}
