using Akka.Actor;
using Akka.Event;
using HaActors.Host.Peers;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Peers;

public sealed class TicklessSchedulerTests : IDisposable
{
    private readonly ManualClock _clock = new();
    private readonly TicklessScheduler _scheduler;
    private readonly List<string> _runs = [];

    public TicklessSchedulerTests() => _scheduler = new TicklessScheduler(Akka.Configuration.Config.Empty, NoLogger.Instance, _clock);

    private IActionScheduler Timers => _scheduler;

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public void Timers_run_at_their_time_and_in_order_despite_a_failing_one()
    {
        Timers.ScheduleOnce(70, Record("c"));
        Timers.ScheduleOnce(30, Record("a"));
        Timers.ScheduleOnce(30, () => throw new InvalidOperationException());
        Timers.ScheduleOnce(30, Record("b"));

        _clock.AdvanceSeconds(1);

        Assert.Equal(["a 30", "b 30", "c 70"], _runs);
        Assert.False(_clock.HasTimers);
    }

    [Fact]
    public void Periodic_timers_come_to_share_their_wake_ups()
    {
        Timers.ScheduleRepeatedly(130, 1000, Record("a"));
        Timers.ScheduleRepeatedly(410, 500, Record("b"));

        _clock.AdvanceSeconds(2.1);

        Assert.Equal(["a 130", "b 410", "a 1000", "b 1000", "b 1500", "a 2000", "b 2000"], _runs);
    }

    [Fact]
    public void Periods_that_a_suspension_has_missed_are_not_replayed()
    {
        Timers.ScheduleRepeatedly(1000, 1000, Record("a"));

        _clock.Elapsed += TimeSpan.FromHours(25);
        _clock.AdvanceSeconds(1.1);

        Assert.Equal(2, _runs.Count);
    }

    [Fact]
    public void Cancelled_timer_ends()
    {
        using var cancelable = new Cancelable(Timers);
        Timers.ScheduleRepeatedly(100, 100, Record("a"), cancelable);
        _clock.AdvanceSeconds(0.15);

        cancelable.Cancel();
        _clock.AdvanceSeconds(1);

        Assert.Equal(["a 100"], _runs);
        Assert.False(_clock.HasTimers);
    }

    [Fact]
    public void Dispose_runs_the_pending_timers_and_refuses_new_ones()
    {
        Timers.ScheduleOnce(100, Record("a"));

        _scheduler.Dispose();

        Assert.Equal(["a 0"], _runs);
        Assert.Throws<SchedulerException>(() => Timers.ScheduleOnce(100, Record("b")));
    }

    private Action Record(string name) => () => _runs.Add($"{name} {_clock.Elapsed.TotalMilliseconds:0}");
}
