using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;
using HaActors.Net.Common;

namespace HaActors.Host.Peers;

/// <summary>
/// Akka's timers, on one platform timer that fires only when one of them is due. Akka's own scheduler wakes for every tick, and after a
/// suspension of the machine it replays every period that was missed. Thread-safe.
/// </summary>
public sealed class TicklessScheduler : SchedulerBase, IDisposable
{
    // Within the range of a platform timer.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly SortedSet<Entry> _entries = [];
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _sequence;
    private bool _isFiring;
    private bool _isDisposed;

    /// <summary>Called by Akka.</summary>
    public TicklessScheduler(Akka.Configuration.Config config, ILoggingAdapter log)
        : this(config, log, TimeProvider.System)
    {
    }

    internal TicklessScheduler(Akka.Configuration.Config config, ILoggingAdapter log, TimeProvider time)
        : base(config, log)
    {
        _time = time;
        _timer = time.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public override TimeSpan MonotonicClock => _time.GetElapsedTime(0);

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    /// <summary>For the <see cref="GossipThrottle"/>. Null until the actor system has started.</summary>
    internal Akka.Cluster.Cluster? Cluster { get; set; }

    protected override DateTimeOffset TimeNow => _time.GetUtcNow();

    /// <summary>Runs each pending timer once. Akka relies on that to stop its dispatchers.</summary>
    public void Dispose()
    {
        Entry[] pending;
        lock (_gate)
        {
            _isDisposed = true;
            _timer.Dispose();
            pending = [.. _entries];
            _entries.Clear();
        }

        Array.ForEach(pending, Run);
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        InternalScheduleTellRepeatedly(delay, TimeSpan.Zero, receiver, message, sender, cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable)
    {
        var throttle = interval > TimeSpan.Zero && GossipThrottle.AppliesTo(message) ? new GossipThrottle(() => Cluster?.State) : null;
        Add(initialDelay, interval, Deliver, cancelable);

        void Deliver()
        {
            if (throttle?.TryStartRound() != false)
                receiver.Tell(message, sender);
        }
    }

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Add(initialDelay, interval, action.Run, cancelable);

    private void Add(TimeSpan delay, TimeSpan period, Action action, ICancelable? cancelable)
    {
        lock (_gate)
        {
            if (_isDisposed)
                throw new SchedulerException("the scheduler has stopped");
            var now = MonotonicClock;
            var due = delay < TimeSpan.MaxValue - now ? now + delay : TimeSpan.MaxValue;
            var entry = new Entry(_sequence++, period, action, cancelable) { Due = due };
            _entries.Add(entry);
            if (_entries.Min == entry)
                Arm();
            entry.Cancellation = cancelable?.Token.UnsafeRegister(_ => Remove(entry), null) ?? default;
        }
    }

    private void Remove(Entry entry)
    {
        lock (_gate)
        {
            var wasFirst = _entries.Min == entry;
            if (_entries.Remove(entry) && wasFirst)
                Arm();
        }
    }

    private void Fire()
    {
        lock (_gate)
        {
            // Only one thread delivers, which keeps the timers in order.
            if (_isFiring)
                return;
            _isFiring = true;
        }

        while (TakeDue() is { } entry)
            Run(entry);
    }

    private Entry? TakeDue()
    {
        lock (_gate)
        {
            var now = MonotonicClock;
            if (_entries.Min is not { } entry || entry.Due > now)
            {
                _isFiring = false;
                Arm();
                return null;
            }

            _entries.Remove(entry);
            if (entry.Period == TimeSpan.Zero)
            {
                entry.Cancellation.Unregister();
                return entry;
            }

            entry.Due = TimerGrid.Next(now, entry.Period);
            _entries.Add(entry);
            return entry;
        }
    }

    private void Arm()
    {
        if (_isFiring || _entries.Min is not { } first)
            return;
        var milliseconds = Math.Clamp(Math.Ceiling((first.Due - MonotonicClock).TotalMilliseconds), 0, MaxSleep.TotalMilliseconds);
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
    }

    private void Run(Entry entry)
    {
        try
        {
            if (entry.Cancelable?.IsCancellationRequested != true)
                entry.Action();
        }
        catch (SchedulerException)
        {
            // The action has tried to start another timer during the shutdown.
        }
        catch (Exception e)
        {
            Log.Error(e, "A timer's action failed");
        }
    }

    private sealed class Entry(long sequence, TimeSpan period, Action action, ICancelable? cancelable) : IComparable<Entry>
    {
        private readonly long _sequence = sequence;

        /// <summary>Zero for a single run.</summary>
        public TimeSpan Period => period;

        public Action Action => action;

        public ICancelable? Cancelable => cancelable;

        /// <summary>Must not change while the entry is in the set.</summary>
        public TimeSpan Due { get; set; }

        public CancellationTokenRegistration Cancellation { get; set; }

        public int CompareTo(Entry? other) => Due == other!.Due ? _sequence.CompareTo(other._sequence) : Due.CompareTo(other.Due);
    }
}
