using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;

namespace HaActors.Sim.Time;

/// <summary>Akka's timers in virtual time. Like the real scheduler, it fires them on the next tick of 25 ms.</summary>
internal sealed class VirtualScheduler(Akka.Configuration.Config config, ILoggingAdapter log) : SchedulerBase(config, log)
{
    private const long TickDuration = 25 * TimeSpan.TicksPerMillisecond;

    private TimeSpan _startedAt;

    /// <summary>Akka creates the scheduler, so the scope is set afterwards.</summary>
    public EventScope? Scope
    {
        get;
        set
        {
            field = value;
            _startedAt = MonotonicClock;
        }
    }

    public override TimeSpan MonotonicClock => Scope?.Simulation.Now ?? default;

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UnixEpoch + MonotonicClock;

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable)
    {
        var pastTick = (MonotonicClock - _startedAt + delay).Ticks % TickDuration;
        Scope!.After(delay + new TimeSpan((TickDuration - pastTick) % TickDuration), () =>
        {
            if (cancelable?.IsCancellationRequested != true)
                action();
        });
    }

    protected override void InternalScheduleRepeatedly(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable)
    {
        InternalScheduleOnce(delay, Repeat, cancelable);

        void Repeat()
        {
            action();
            InternalScheduleOnce(interval, Repeat, cancelable);
        }
    }

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan delay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        InternalScheduleRepeatedly(delay, interval, action.Run, cancelable);

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        InternalScheduleOnce(delay, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan delay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        InternalScheduleRepeatedly(delay, interval, () => receiver.Tell(message, sender), cancelable);
}
