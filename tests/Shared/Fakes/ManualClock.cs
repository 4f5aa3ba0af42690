namespace HaActors.Tests.Fakes;

/// <summary>How a one-shot timer of a <see cref="ManualClock"/> ends. A test cannot advance the clock while it awaits a delay.</summary>
public enum DelayMode
{
    /// <summary>When the test advances the clock past it.</summary>
    Manual,

    /// <summary>At once, and the clock jumps by its duration.</summary>
    Jump,

    /// <summary>In real time, a thousand times sooner if it exceeds 100 ms. The clock does not move.</summary>
    Shortened,
}

/// <summary>The clock of all tests in virtual time. It stands still until the test moves it. Any thread may use it.</summary>
public sealed class ManualClock(DelayMode delays = DelayMode.Manual) : TimeProvider
{
    private readonly List<ManualTimer> _timers = [];
    private long _ticks;

    /// <summary>The wall-clock time at which <see cref="Elapsed"/> is zero. Changing it steps only the wall clock.</summary>
    public DateTimeOffset Start { get; set; } = DateTimeOffset.UnixEpoch;

    /// <summary>Setting it fires no timer, like a pause of the process. Overdue timers fire in the next <see cref="Advance"/>.</summary>
    public TimeSpan Elapsed
    {
        get => TimeSpan.FromTicks(Volatile.Read(ref _ticks));
        set => Volatile.Write(ref _ticks, value.Ticks);
    }

    public bool HasTimers => FindDue(TimeSpan.MaxValue) is not null;

    /// <summary>Timestamps per second, a multiple of the default.</summary>
    public long Frequency { private get; init; } = TimeSpan.TicksPerSecond;

    public override long TimestampFrequency => Frequency;

    // The product uses the timestamp 0 for "never".
    public override long GetTimestamp() => (Elapsed.Ticks + 1) * (Frequency / TimeSpan.TicksPerSecond);

    public override DateTimeOffset GetUtcNow() => Start + Elapsed;

    /// <summary>Moves the clock, and fires each timer at its due time on the calling thread.</summary>
    public void Advance(TimeSpan time)
    {
        var end = Elapsed + time;
        while (FindDue(end) is { } timer)
        {
            if (timer.Due > Elapsed)
                Elapsed = timer.Due;
            timer.Fire();
        }

        Elapsed = end;
    }

    public void AdvanceSeconds(double seconds) => Advance(TimeSpan.FromSeconds(seconds));

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        if (delays == DelayMode.Manual || period > TimeSpan.Zero)
        {
            var timer = new ManualTimer(this, () => callback(state));
            timer.Change(dueTime, period);
            return timer;
        }

        if (delays == DelayMode.Shortened)
            return base.CreateTimer(callback, state, dueTime.TotalMilliseconds > 100 ? dueTime / 1000 : dueTime, period);
        Interlocked.Add(ref _ticks, dueTime.Ticks);
        return base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }

    private ManualTimer? FindDue(TimeSpan end)
    {
        lock (_timers)
            return _timers.Where(timer => timer.Due <= end).MinBy(timer => timer.Due);
    }

    private sealed class ManualTimer(ManualClock clock, Action callback) : ITimer
    {
        private TimeSpan _period;
        private bool _isDisposed;

        public TimeSpan Due { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._timers)
            {
                clock._timers.Remove(this);
                Due = clock.Elapsed + dueTime;
                _period = period;
                if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
                    clock._timers.Add(this);
                return !_isDisposed;
            }
        }

        public void Fire()
        {
            if (Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period))
                callback();
        }

        public void Dispose()
        {
            lock (clock._timers)
            {
                _isDisposed = true;
                clock._timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
