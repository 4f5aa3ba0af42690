using System.Collections.Concurrent;

namespace HaActors.Proxy.Core;

/// <summary>Passes the exceptions that the loops have contained to the thread that reports them. Thread-safe.</summary>
public sealed class FaultQueue
{
    // The report needs only an example of each fault.
    private const int MaxPending = 64;

    private readonly ConcurrentQueue<Exception> _pending = [];
    private long _total;

    /// <summary>The exceptions since startup, including those for which the queue had no room.</summary>
    public long Total => Volatile.Read(ref _total);

    public void Add(Exception error)
    {
        Interlocked.Increment(ref _total);
        if (_pending.Count < MaxPending)
            _pending.Enqueue(error);
    }

    public List<Exception> Take()
    {
        List<Exception> taken = [];
        while (taken.Count < MaxPending && _pending.TryDequeue(out var error))
            taken.Add(error);
        return taken;
    }
}
