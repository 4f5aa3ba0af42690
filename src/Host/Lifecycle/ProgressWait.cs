namespace HaActors.Host.Lifecycle;

/// <summary>
/// Waits for a start or reload. Its duration depends on the configuration and on the load of the machine, so the timeout applies only to a
/// node that has stopped working on it.
/// </summary>
/// <param name="readCpuTime">The CPU time of this process.</param>
/// <param name="readOpenSteps">Odd while the worker compiles a configuration, which has its own timeout.</param>
internal sealed class ProgressWait(Func<TimeSpan> readCpuTime, Func<long> readOpenSteps, TimeProvider time)
{
    // An idle node uses less than this share of a processor.
    private const double MinCpuShare = 0.02;

    // A hundred times the start of 1,000 sites. A node that needs more is in an endless loop.
    private static readonly TimeSpan MaxCpuTime = TimeSpan.FromMinutes(10);

    /// <summary>Returns false if the work has not ended, and has made no progress during a whole timeout.</summary>
    /// <param name="onProgress">Called each time that the timeout starts again.</param>
    public async Task<bool> WaitAsync(Task work, TimeSpan timeout, Action? onProgress = null)
    {
        var first = readCpuTime();
        while (true)
        {
            var cpuTime = readCpuTime();
            var steps = readOpenSteps();
            await work.WaitAsync(timeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (work.IsCompleted)
                return true;
            var isWorkerBusy = steps % 2 == 1 || readOpenSteps() != steps;
            if (readCpuTime() - first > MaxCpuTime || (readCpuTime() - cpuTime < timeout * MinCpuShare && !isWorkerBusy))
                return false;
            onProgress?.Invoke();
        }
    }
}
