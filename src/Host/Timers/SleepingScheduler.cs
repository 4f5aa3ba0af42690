using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace HaActors.Host.Timers;

/// <summary>
/// Runs the timers of an actor system on a thread that sleeps until its <see cref="Agenda"/> has something to do. Akka's own scheduler wakes several
/// threads at every tick. Made by Akka, one per actor system, by name from its configuration, and disposed with it.
/// </summary>
public sealed class SleepingScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private const string TickKey = "akka.scheduler.tick-duration";

    // Who means "never" may say TimeSpan.MaxValue, to which nothing can be added.
    private static readonly TimeSpan Never = TimeSpan.FromDays(100 * 365);

    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly Agenda _agenda;        // also the lock for itself and what follows
    private TimeSpan _wakesAt;
    private bool _hasEnded;

    /// <exception cref="ConfigurationException">The tick is too short.</exception>
    public SleepingScheduler(Akka.Configuration.Config config, ILoggingAdapter log)
        : base(config, log)
    {
        var tick = config.GetTimeSpan(TickKey);
        if (tick < TimeSpan.FromMilliseconds(1))
            throw new ConfigurationException($"{TickKey} = {config.GetString(TickKey)}: must be 1ms or more");
        _agenda = new Agenda(tick);
        new Thread(Run) { Name = "ha-timers", IsBackground = true }.Start();
    }

    internal ClusterPace ClusterPace { get; } = new();

    public override TimeSpan MonotonicClock => Stopwatch.GetElapsedTime(_start);

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    /// <summary>Runs what is left at once, and refuses more: Akka ends its dispatchers by that.</summary>
    public void Dispose()
    {
        List<Action> left;
        lock (_agenda)
        {
            _hasEnded = true;
            left = _agenda.TakeAll();
            Monitor.Pulse(_agenda);
        }

        left.ForEach(Perform);
    }

    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(initialDelay, interval, ClusterPace.Pace(message, () => receiver.Tell(message, sender), () => MonotonicClock), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) => Add(delay, TimeSpan.Zero, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) => Add(delay, TimeSpan.Zero, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Add(initialDelay, interval, action.Run, cancelable);

    private void Add(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancel)
    {
        lock (_agenda)
        {
            if (_hasEnded)
                throw new SchedulerException("the actor system has ended, and its timers with it");
            _agenda.Add(MonotonicClock + (delay < Never ? delay : Never), interval < Never ? interval : Never, action, cancel);
            if (_agenda.Next() < _wakesAt)
                Monitor.Pulse(_agenda);
        }
    }

    private void Run()
    {
        while (AwaitNext() is { } action)
            Perform(action);
    }

    /// <returns>Null: the actor system has ended.</returns>
    private Action? AwaitNext()
    {
        lock (_agenda)
        {
            while (!_hasEnded)
            {
                var now = MonotonicClock;
                if (_agenda.Take(now) is { } action)
                    return action;
                _wakesAt = _agenda.Next();
                Monitor.Wait(_agenda, (int)Math.Min(Math.Ceiling((_wakesAt - now).TotalMilliseconds), int.MaxValue));
            }

            return null;
        }
    }

    private void Perform(Action action)
    {
        try
        {
            action();
        }
        catch (SchedulerException)
        {
            // It wanted another timer after the end.
        }
        catch (Exception e)
        {
            Log.Error(e, "A timer has failed");
        }
    }
}
