using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using static HaActors.Net.Tests.Redundancy.Runtime.LoopUnderTest;

namespace HaActors.Net.Tests.Redundancy.Runtime;

/// <summary>Tests stalls of the redundancy thread.</summary>
public sealed class LatenessTests : IDisposable
{
    private readonly LoopUnderTest _test = new();

    public void Dispose() => _test.Dispose();

    [Fact]
    public void Stall_of_the_backup_process_is_reported_once_and_extends_the_master_down_timer()
    {
        _test.Vips.Open(Slow(), 100, _test.Link);
        _test.Stall(800);      // the stall: longer than the master-down interval (361 ms) and the periodic wake-up (250 ms)
        _test.Loop.ProcessPending();
        Assert.Equal((VipState.Backup, true), (_test.StateOf(51), _test.Link.ByVrid[51]!.State.IsTimerExtended));
        Assert.Equal(1L, _test.Loop.Stalls.Count);
        Assert.InRange(_test.Loop.Stalls.MaxLateness, 300_000, 600_000_000);
        _test.FlushReports();
        Assert.Single(_test.Stalls);
    }

    [Fact]
    public void Master_down_timer_that_expires_right_after_a_process_stall_is_extended()
    {
        _test.Vips.Open(Slow(), 100, _test.Link);
        _test.Stall(340);      // the timer will fire on time, but adverts may have queued up meanwhile
        _test.RunUntil(() => _test.Link.ByVrid[51]!.State.IsTimerExtended);
        Assert.Equal(VipState.Backup, _test.StateOf(51));
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
    }

    [Fact]
    public void Backup_wakes_periodically_to_detect_stalls()
    {
        _test.Vips.Open(Slow() with { AdvertInterval = TimeSpan.FromSeconds(1) }, 100, _test.Link);
        _test.Stall(900);
        _test.Loop.ProcessPending();
        Assert.Equal((VipState.Backup, 1L), (_test.StateOf(51), _test.Loop.Stalls.Count));
    }

    [Fact]
    public void Takeover_reports_a_timing_breakdown()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.ReceiveAdvert(200);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.FlushReports();
        var step = Assert.Single(_test.Transitions, transition => transition.To == VipState.Master);
        Assert.True(step.Timing!.Announce > TimeSpan.Zero && step.Timing.Decide >= TimeSpan.Zero);
        Assert.InRange(step.Detect!.Value, TimeSpan.FromMilliseconds(36), TimeSpan.FromMinutes(1));
        Assert.Equal(step.OwnerSilence, step.Detect + step.Timing.Decide + step.Timing.Announce);
    }

    [Fact]
    public void Transition_report_after_yielding_to_a_higher_priority_master_has_timings_but_no_failure_detection_time()
    {
        _test.Vips.Open(Vip(), 100, _test.Link);
        _test.RunUntil(() => _test.StateOf(51) == VipState.Master);
        _test.ReceiveAdvert(200);
        _test.FlushReports();
        var step = _test.Transitions.Last();
        Assert.Equal((VipState.Backup, null), (step.To, step.Detect));
        Assert.NotNull(step.Timing);
    }

    private static VipSettings Slow() => Vip() with { AdvertInterval = TimeSpan.FromMilliseconds(100) };
}
