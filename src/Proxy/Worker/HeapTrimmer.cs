using HaActors.Net.Native;

namespace HaActors.Proxy.Worker;

/// <summary>
/// Returns the memory of replaced configurations and certificates to the system. They die in the oldest generation, and traffic allocates
/// too little to make the runtime collect it or release its free regions. Thread-safe.
/// </summary>
internal sealed class HeapTrimmer : IDisposable
{
    // Compacting stops the loops for about a millisecond per live megabyte, so a larger heap is collected in the background instead.
    private const long MaxCompactedBytes = 32 << 20;

    // The first trim may come too early for the last change, and it only starts the finalizers that free OpenSSL's memory.
    private const int TrimsPerChange = 2;

    // By then the requests under the old configuration have ended. It also limits how often the loops are stopped.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);

    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private int _trimsLeft;

    /// <param name="trim">Normally <see cref="Trim"/>.</param>
    public HeapTrimmer(TimeProvider time, Action trim)
    {
        _timer = time.CreateTimer(_ => OnDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        void OnDue()
        {
            trim();
            lock (_lock)
            {
                if (--_trimsLeft > 0)
                    _timer!.Change(Delay, Timeout.InfiniteTimeSpan);
            }
        }
    }

    public static void Trim()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) <= MaxCompactedBytes)
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        else
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        NativeHeap.Trim();
    }

    /// <summary>Schedules a trim. Further changes do not postpone it.</summary>
    public void OnChange()
    {
        lock (_lock)
        {
            if (_trimsLeft == 0)
                _timer.Change(Delay, Timeout.InfiniteTimeSpan);
            _trimsLeft = TrimsPerChange;
        }
    }

    public void Dispose() => _timer.Dispose();
}
