using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using HaActors.Host.Timers;

namespace HaActors.Host.Tests.Timers;

public sealed class SleepingSchedulerTests : IDisposable
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly SleepingScheduler _scheduler = WithTick("10ms");

    private IAdvancedScheduler Timers => _scheduler;

    [Fact]
    public async Task Timer_wakes_a_thread_that_sleeps_for_a_later_one()
    {
        Timers.ScheduleOnce(TimeSpan.MaxValue, () => { });
        for (var i = 0; i < 3; i++)
        {
            var fired = new TaskCompletionSource<TimeSpan>(TaskCreationOptions.RunContinuationsAsynchronously);
            var start = _scheduler.MonotonicClock;
            Timers.ScheduleOnce(Soon, () => fired.SetResult(_scheduler.MonotonicClock));
            Assert.True(await fired.Task.WaitAsync(Limit) - start >= Soon);
        }
    }

    [Fact]
    public void Timer_that_throws_goes_on()
    {
        var rounds = 0;
        Timers.ScheduleRepeatedly(Soon, Soon, () => throw new InvalidOperationException($"round {Interlocked.Increment(ref rounds)}"));
        Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref rounds) >= 3, Limit));
    }

    [Fact]
    public async Task End_runs_what_is_left_refuses_more_and_ends_the_thread()
    {
        var fired = new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously);
        Timers.ScheduleOnce(Soon, () => fired.SetResult(Thread.CurrentThread));
        var thread = await fired.Task.WaitAsync(Limit);
        List<string> done = [];
        Timers.ScheduleRepeatedly(TimeSpan.FromDays(1), Soon, () => done.Add("left"));
        Timers.ScheduleOnce(TimeSpan.FromDays(2), () => done.Add("cancelled"), Cancelable.CreateCanceled());

        _scheduler.Dispose();

        Assert.Equal(["left"], done);
        Assert.Throws<SchedulerException>(() => Timers.ScheduleOnce(Soon, () => { }));
        Assert.True(thread.Join(Limit));
    }

    [Fact]
    public async Task Actor_system_gets_its_messages_and_ends_the_scheduler()
    {
        var system = ActorSystem.Create("timers", $"akka.scheduler.implementation = \"{typeof(SleepingScheduler).AssemblyQualifiedName}\"");
        var (inbox, timers) = (Inbox.Create(system), system.Scheduler.Advanced);
        Assert.IsType<SleepingScheduler>(timers);
        system.Scheduler.ScheduleTellOnce(Soon, inbox.Receiver, "once", ActorRefs.NoSender);
        system.Scheduler.ScheduleTellRepeatedly(Soon, Soon, inbox.Receiver, "again", ActorRefs.NoSender);

        Assert.Equal(["once", "again", "again"], [await inbox.ReceiveAsync(Limit), await inbox.ReceiveAsync(Limit), await inbox.ReceiveAsync(Limit)]);
        await system.Terminate().WaitAsync(Limit);
        Assert.True(SpinWait.SpinUntil(() => Record.Exception(() => timers.ScheduleOnce(Soon, () => { })) is SchedulerException, Limit));
    }

    [Fact]
    public void Tick_of_no_length_is_refused() =>
        Assert.Equal("akka.scheduler.tick-duration = 0ms: must be 1ms or more", Assert.Throws<ConfigurationException>(() => WithTick("0ms")).Message);

    public void Dispose() => _scheduler.Dispose();

    private static SleepingScheduler WithTick(string tick) => new(ConfigurationFactory.ParseString($"akka.scheduler.tick-duration = {tick}"), NoLogger.Instance);
}
