namespace HaActors.Proxy.Backends.Failover;

/// <summary>
/// Counts failures since the last success. All loops share one count, because a per-loop count would go stale on a loop with little
/// traffic. Thread-safe. A success does not write the count if it is already 0, so a healthy server causes no cache line contention.
/// </summary>
internal sealed class ConsecutiveFailures
{
    private long _count;

    public long Count => Volatile.Read(ref _count);

    public void RecordFailure() => Interlocked.Increment(ref _count);

    public void RecordSuccess()
    {
        if (Count != 0)
            Volatile.Write(ref _count, 0);
    }
}
