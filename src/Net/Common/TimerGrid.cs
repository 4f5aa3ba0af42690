namespace HaActors.Net.Common;

/// <summary>
/// Puts periodic work on common points of the monotonic clock. Waking the timer thread and a pool thread costs more than most such work.
/// </summary>
public static class TimerGrid
{
    private const long Quarter = TimeSpan.TicksPerSecond / 4;

    /// <summary>
    /// Returns the point that is nearest to one period from now: at most half a period or 250 ms from it. A period that is not a multiple
    /// of 250 ms is kept exactly.
    /// </summary>
    /// <param name="now">The time since the timestamp 0.</param>
    public static TimeSpan Next(TimeSpan now, TimeSpan period)
    {
        if (period.Ticks % Quarter != 0)
            return now + period;
        var step = period.Ticks % (2 * Quarter) == 0 ? 2 * Quarter : Quarter;
        return TimeSpan.FromTicks((now.Ticks + period.Ticks + (step / 2)) / step * step);
    }

    /// <summary>Waits for about one period. Returns false as soon as <paramref name="stop"/> has completed.</summary>
    public static async Task<bool> WaitAsync(TimeSpan period, Task stop)
    {
        var now = TimeProvider.System.GetElapsedTime(0);
        var milliseconds = (int)Math.Ceiling((Next(now, period) - now).TotalMilliseconds);
        return await Task.WhenAny(stop, Task.Delay(milliseconds)).ConfigureAwait(false) != stop;
    }
}
