using HaActors.Net.Native.Processes;
using HaActors.Proxy.Supervision;

namespace HaActors.Proxy.Tests.Supervision;

public sealed class WatchdogTests : IWatchdogListener
{
    private readonly List<int> _hung = [];
    private int _feeds;

    [Theory]
    [InlineData("blocked", false, 0, 0, true)]
    [InlineData("spinning", true, 500, 0, true)]
    [InlineData("spinning on a busy machine", true, 100, 0, true)]
    [InlineData("waiting for a processor", true, 0, 0, false)]
    [InlineData("loading pages from swap", false, 0, 3, false)]
    public void Loop_without_progress_is_hung_only_if_it_could_have_run(string state, bool isRunnable, int cpu, int faults, bool isHung)
    {
        var reads = 0;
        var detector = new StallDetector(() => new ThreadActivity(isRunnable, TimeSpan.FromMilliseconds(cpu * ++reads), faults * reads));

        for (var i = 0; i < 100; i++)
            detector.Observe(steps: 7, LoopWatchdog.Interval);

        Assert.True(isHung == detector.Stalled >= LoopWatchdog.MaxStall, state);
        detector.Observe(steps: 8, LoopWatchdog.Interval);
        Assert.Equal(TimeSpan.Zero, detector.Stalled);
    }

    [Fact]
    public void Pause_of_the_machine_counts_as_one_interval_even_if_it_is_accounted_as_cpu_time()
    {
        var hours = 0;
        var detector = new StallDetector(() => new ThreadActivity(true, TimeSpan.FromHours(++hours), 0));

        for (var i = 0; i < 3; i++)
            detector.Observe(steps: 7, LoopWatchdog.Interval);

        Assert.Equal(LoopWatchdog.Interval, detector.Stalled);
    }

    [Fact]
    public void Idle_loop_is_alive_and_a_blocked_one_is_reported_once()
    {
        using var release = new ManualResetEventSlim();
        using var proxy = new ProxyFixture(loops: 1);
        var loop = proxy.Plane.Loops[0];
        using var watchdog = new LoopWatchdog([loop], this);
        ProxyFixture.WaitUntil(() => loop.IsWaiting, "the loop is idle");
        var steps = loop.Steps;
        for (var i = 0; i < 30; i++)
        {
            watchdog.Check();
            ProxyFixture.WaitUntil(() => loop.Steps > steps + (i / LoopWatchdog.ChecksPerWakeUp) && loop.IsWaiting, "the loop has woken");
        }

        Assert.InRange(loop.Steps - steps, 3, 10);
        Assert.Equal((30, 0), (_feeds, _hung.Count));

        loop.Post(_ => release.Wait(ProxyFixture.TestTimeout));
        ProxyFixture.WaitUntil(IsReported, "the loop is reported");
        _feeds = 0;
        watchdog.Check();
        release.Set();
        Assert.Equal((0, 1), (_feeds, _hung.Count));

        bool IsReported()
        {
            watchdog.Check();
            return _hung.Count > 0;
        }
    }

    [Fact]
    public void Running_thread_is_read_as_runnable() => Assert.True(ThreadActivity.Read(ThreadActivity.FolderOfCurrentThread()).IsRunnable);

    void IWatchdogListener.OnAlive() => _feeds++;

    void IWatchdogListener.OnHung(int loop, TimeSpan duration, bool isSpinning) => _hung.Add(loop);
}
