namespace HaActors.Sim.Time;

/// <summary>The clocks and timers of one process.</summary>
/// <param name="uptime">The monotonic time at the start of the simulation, which differs between machines.</param>
/// <param name="skew">The current error of the wall clock.</param>
internal sealed class VirtualClock(EventScope scope, TimeSpan uptime, Func<TimeSpan> skew) : TimeProvider
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly long TimestampsPerTick = System.TimestampFrequency / TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => (uptime.Ticks + scope.Simulation.Now.Ticks) * TimestampsPerTick;

    public override DateTimeOffset GetUtcNow() => Start + scope.Simulation.Now + skew();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(scope, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class VirtualTimer(EventScope scope, Action callback) : ITimer
    {
        private static readonly TimeSpan Latency = TimeSpan.FromMicroseconds(50);

        private long _generation;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var generation = ++_generation;
            if (dueTime != Timeout.InfiniteTimeSpan)
                scope.After(dueTime + Latency, () => Fire(generation, period));
            return true;
        }

        public void Dispose() => _generation++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private void Fire(long generation, TimeSpan period)
        {
            if (generation != _generation)
                return;
            if (period > TimeSpan.Zero)
                Change(period, period);
            callback();
        }
    }
}
