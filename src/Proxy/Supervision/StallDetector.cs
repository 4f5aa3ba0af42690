using HaActors.Net.Native.Processes;

namespace HaActors.Proxy.Supervision;

/// <summary>
/// Measures how long an event loop has been stuck in one step. It counts only time in which the loop could have run. It reads no clock: if
/// the machine or the process pauses, the observations pause too.
/// </summary>
/// <param name="readActivity">Reads the state of the loop's thread. Called only if the loop has made no progress.</param>
internal sealed class StallDetector(Func<ThreadActivity> readActivity)
{
    private long _steps = -1;
    private ThreadActivity? _previous;

    public TimeSpan Stalled { get; private set; }

    /// <summary>True if the thread was last seen running rather than blocked.</summary>
    public bool IsSpinning => _previous is { IsRunnable: true };

    /// <summary>Records an observation. The loop must have been given work since the previous one.</summary>
    /// <param name="interval">The minimum time between two observations.</param>
    public void Observe(long steps, TimeSpan interval)
    {
        if (steps != _steps)
        {
            _steps = steps;
            _previous = null;
            Stalled = TimeSpan.Zero;
            return;
        }

        var current = readActivity();
        // A thread that loads pages from disk is slow, but not stuck.
        if (_previous is { } previous && current.MajorFaults == previous.MajorFaults)
        {
            // On a busy machine, a runnable thread may wait long for a processor. The CPU time is capped, because a hypervisor's pause
            // can be accounted to the thread that was running.
            var used = TimeSpan.FromTicks(Math.Min((current.CpuTime - previous.CpuTime).Ticks, interval.Ticks));
            Stalled += current.IsRunnable ? used : interval;
        }

        _previous = current;
    }
}
