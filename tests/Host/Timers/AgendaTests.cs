using Akka.Actor;
using HaActors.Host.Timers;

namespace HaActors.Host.Tests.Timers;

public sealed class AgendaTests
{
    private readonly Agenda _agenda = new(Ms(50));
    private readonly List<(string Name, int At)> _done = [];
    private TimeSpan _now;

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 50)]
    [InlineData(1050, 1050)]
    [InlineData(1051, 1100)]
    public void Single_timer_fires_once_at_the_end_of_its_tick(int due, int at)
    {
        Add("a", due);
        WakeAt(Ms(at - 1));
        RunUntil(10_000);
        Assert.Equal([("a", at)], _done);
        Assert.Equal(TimeSpan.MaxValue, _agenda.Next());
    }

    [Fact]
    public void Timers_of_one_tick_fire_in_the_order_of_their_times_and_then_of_their_making()
    {
        Add("f", 20);
        foreach (var name in "abcde")
            Add($"{name}", 10);
        RunUntil(50);
        Assert.Equal("abcdef", string.Concat(_done.Select(done => done.Name)));
    }

    [Fact]
    public void Timers_that_repeat_share_their_wake_ups_whenever_they_began()
    {
        Add("a", 70, interval: 250);
        Add("b", 130, interval: 500);
        Add("c", 410, interval: 1000);
        Add("d", 660, interval: 5000);
        RunUntil(4999);
        Assert.Equal(4 * 10, RunUntil(14_999));
    }

    /// <summary>A longer pause than its interval would make a node that sends heartbeats look dead.</summary>
    [Theory]
    [InlineData(500, new[] { 450, 500, 1000, 1500 })]
    [InlineData(300, new[] { 450, 700, 1000, 1300 })]
    [InlineData(120, new[] { 450, 550, 650, 800, 900, 1000 })]
    [InlineData(60_000, new[] { 450, 60_000, 120_000 })]
    [InlineData(10, new[] { 450, 500, 550 })]
    public void Timer_falls_into_step_by_a_shorter_interval_and_keeps_its_rate(int interval, int[] times)
    {
        Add("a", 410, interval);
        RunUntil(times[^1]);
        Assert.Equal(times, _done.Select(done => done.At));
    }

    [Theory]
    [InlineData(250, 250, 60_010, 60_250)]
    [InlineData(900, 1000, 1100, 2000)]
    public void Timer_that_was_held_up_fires_once_and_goes_on_in_step(int due, int interval, int woken, int next)
    {
        Add("a", due, interval);
        WakeAt(Ms(woken));
        Assert.Single(_done);
        Assert.Equal(Ms(next), _agenda.Next());
    }

    [Fact]
    public void Cancelled_timer_wakes_nobody()
    {
        using var cancel = new Cancelable((IActionScheduler)null!);
        Add("a", 250, interval: 250, cancel);
        RunUntil(500);
        cancel.Cancel();
        Assert.Equal(0, RunUntil(10_000));
        Assert.Equal(2, _done.Count);
    }

    [Fact]
    public void Cancelled_timers_are_forgotten_long_before_they_are_due()
    {
        Add("a", 1000);
        for (var i = 0; i < 10_000; i++)
            Add("b", 86_400_000, cancel: Cancelable.CreateCanceled());
        Assert.InRange(_agenda.Count, 1, 100);
        RunUntil(1000);
        Assert.Equal([("a", 1000)], _done);
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private void Add(string name, int due, int interval = 0, ICancelable? cancel = null) =>
        _agenda.Add(Ms(due), Ms(interval), () => _done.Add((name, (int)_now.TotalMilliseconds)), cancel);

    /// <returns>How many wake-ups it took.</returns>
    private int RunUntil(int end)
    {
        var wakeUps = 0;
        for (; _agenda.Next() <= Ms(end); wakeUps++)
            WakeAt(_agenda.Next());
        return wakeUps;
    }

    private void WakeAt(TimeSpan now)
    {
        _now = now;
        while (_agenda.Take(now) is { } action)
            action();
    }
}
