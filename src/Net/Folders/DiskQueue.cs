namespace HaActors.Net.Folders;

/// <summary>
/// The file operations of one folder. They occupy only a few disk threads, so a hung mount delays no other folder. Thread-safe.
/// </summary>
/// <param name="maxBacklog">See <see cref="TryRun"/>.</param>
internal sealed class DiskQueue(int maxBacklog)
{
    /// <summary>How long a request waits for the disk.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    private const int MaxRunning = 8;

    // While this many threads are busy, each folder gets only one.
    private const int SharedThreads = 128;

    private readonly Lock _lock = new();
    private readonly Queue<Action> _operations = [];
    private int _running;
    private long _startedAt;        // of the latest operation

    public bool IsIdle => Volatile.Read(ref _running) == 0;

    /// <summary>True if an operation would start immediately. Without the lock, it is only a hint.</summary>
    public bool HasFreeThread => _running == 0 || (_running < MaxRunning && DiskThreads.Busy < SharedThreads);

    /// <summary>Like <see cref="Run"/>, but returns false if the backlog is full, or has not moved within the deadline.</summary>
    public bool TryRun(Action operation)
    {
        lock (_lock)
        {
            if (!HasFreeThread && (_operations.Count >= maxBacklog || Environment.TickCount64 - _startedAt > Deadline.TotalMilliseconds))
                return false;
        }

        Run(operation);
        return true;
    }

    /// <param name="operation">Must not throw.</param>
    public void Run(Action operation)
    {
        lock (_lock)
        {
            _operations.Enqueue(operation);
            if (!HasFreeThread)
                return;
            _running++;
            _startedAt = Environment.TickCount64;
        }

        DiskThreads.Run(Drain);
    }

    private void Drain()
    {
        while (Take() is { } operation)
            operation();
    }

    private Action? Take()
    {
        lock (_lock)
        {
            _startedAt = Environment.TickCount64;
            if (_operations.TryDequeue(out var operation))
                return operation;
            _running--;
            return null;
        }
    }
}
