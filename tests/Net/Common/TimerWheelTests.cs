using HaActors.Net.Common;

namespace HaActors.Net.Tests.Common;

public sealed class TimerWheelTests
{
    private const int Tick = 8;
    private const int Horizon = 511 * Tick;
    private const long Start = 1_000_000;

    private readonly TimerWheel _wheel = new(Start);
    private long _now = Start;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(8)]
    [InlineData(100)]
    [InlineData(4000)]
    public void Timer_fires_at_its_deadline_or_up_to_a_tick_later(int delay)
    {
        var timer = new Recorder(this);
        _wheel.Set(timer, Start + delay);

        AdvanceTo(Start + 6000);

        Assert.Single(timer.Fired);
        Assert.InRange(timer.Fired[0], Start + delay, Start + delay + Tick);
    }

    [Fact]
    public void Deadline_beyond_the_range_of_the_wheel_fires_at_the_end_of_the_range()
    {
        var timer = new Recorder(this);
        _wheel.Set(timer, long.MaxValue);

        AdvanceTo(Start + Horizon + Tick);

        Assert.InRange(Assert.Single(timer.Fired), Start + Horizon - Tick, Start + Horizon + Tick);
    }

    [Fact]
    public void Cancelled_timer_does_not_fire_but_other_timers_with_the_same_deadline_do()
    {
        Recorder[] timers = [new(this), new(this), new(this)];
        foreach (var timer in timers)
            _wheel.Set(timer, Start + 50);
        _wheel.Cancel(timers[1]);
        _wheel.Cancel(timers[1]);

        AdvanceTo(Start + 100);

        Assert.Equal([1, 0, 1], timers.Select(timer => timer.Fired.Count));
    }

    [Fact]
    public void Timer_that_is_set_twice_fires_once_at_the_last_deadline()
    {
        var timer = new Recorder(this);
        _wheel.Set(timer, Start + 20);
        _wheel.Set(timer, Start + 200);

        AdvanceTo(Start + 400);

        Assert.InRange(Assert.Single(timer.Fired), Start + 200, Start + 200 + Tick);
    }

    [Fact]
    public void Timer_callback_can_reschedule_its_timer_and_cancel_other_timers()
    {
        var other = new Recorder(this);
        var timer = new Recorder(this);
        timer.Then = () =>
        {
            _wheel.Cancel(other);
            if (timer.Fired.Count < 3)
                _wheel.Set(timer, _now);
        };
        _wheel.Set(other, Start + 50);
        _wheel.Set(timer, Start + 50);

        AdvanceTo(Start + 200);

        Assert.Equal(3, timer.Fired.Count);
        Assert.Empty(other.Fired);
    }

    [Fact]
    public void Each_overdue_timer_fires_once_when_the_wheel_advances_late()
    {
        var timers = Enumerable.Range(0, 100).Select(_ => new Recorder(this)).ToArray();
        for (var i = 0; i < timers.Length; i++)
            _wheel.Set(timers[i], Start + (i * 40));

        _now = Start + 1_000_000;
        _wheel.Advance(_now);

        Assert.All(timers, timer => Assert.Single(timer.Fired));
        Assert.Equal(-1, _wheel.TimeoutMilliseconds(_now));
    }

    [Fact]
    public void Late_advance_fires_each_timer_once_even_if_timers_reschedule_themselves()
    {
        var timers = Enumerable.Range(0, 20).Select(_ => new Recorder(this)).ToArray();
        foreach (var timer in timers)
        {
            timer.Then = () =>
            {
                Assert.InRange(timer.Fired.Count, 1, 1);
                _wheel.Set(timer, _now + 60_000);
            };
        }
        for (var i = 0; i < timers.Length; i++)
            _wheel.Set(timers[i], Start + (i * Tick));

        _now = Start + 400;
        _wheel.Advance(_now);

        Assert.All(timers, timer => Assert.Single(timer.Fired));
    }

    [Fact]
    public void Wait_timeout_is_the_time_until_the_next_timer_is_due()
    {
        Assert.Equal(-1, _wheel.TimeoutMilliseconds(Start));
        var timer = new Recorder(this);
        _wheel.Set(timer, Start + 3000);

        Assert.InRange(_wheel.TimeoutMilliseconds(Start), 3000, 3000 + Tick);
        Assert.Equal(0, _wheel.TimeoutMilliseconds(Start + 5000));
        _wheel.Cancel(timer);
        Assert.Equal(-1, _wheel.TimeoutMilliseconds(Start));
    }

    /// <summary>Advances time as a loop does, by sleeping until the next timer.</summary>
    private void AdvanceTo(long until)
    {
        while (true)
        {
            var timeout = _wheel.TimeoutMilliseconds(_now);
            if (timeout < 0 || _now + timeout > until)
                return;
            _now += timeout;
            _wheel.Advance(_now);
        }
    }

    private sealed class Recorder(TimerWheelTests test) : WheelTimer
    {
        public List<long> Fired { get; } = [];

        public Action Then { get; set; } = () => { };

        public override void Expire()
        {
            Fired.Add(test._now);
            Then();
        }
    }
}
