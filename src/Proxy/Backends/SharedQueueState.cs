namespace HaActors.Proxy.Backends;

/// <summary>
/// The state of a queue that all loops share: for each loop, the arrival time of its oldest waiter. Each loop writes its own entry. A loop
/// with a free server slot reads all entries, so waiters are served in FIFO order across loops.
/// </summary>
internal sealed class SharedQueueState
{
    private readonly long[] _since;
    private readonly WaitQueue?[] _queues;
    private int _count;
    private int _peak;

    public SharedQueueState(int loops)
    {
        Array.Fill(_since = new long[loops], long.MaxValue);
        _queues = new WaitQueue?[loops];
    }

    /// <summary>The number of waiting sessions across all loops.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>The peak number of waiting sessions.</summary>
    public int Peak => Volatile.Read(ref _peak);

    /// <summary>Resets the peak to the current value. Callable from any thread.</summary>
    public void ResetPeak() => Volatile.Write(ref _peak, Count);

    public int Loops => _since.Length;

    /// <summary>A loop's part of the queue, in which the sessions of all configurations wait. Only for that loop's thread.</summary>
    public WaitQueue QueueOf(int loop) => _queues[loop] ??= new WaitQueue(this, loop);

    /// <summary>The arrival time of a loop's oldest waiter, or <see cref="long.MaxValue"/> if it has none.</summary>
    public long OldestWaitingSince(int loop) => Volatile.Read(ref _since[loop]);

    /// <summary>
    /// Registers a waiting session, with a full memory barrier. Either the waiter sees a slot that was just released or the releasing loop
    /// sees the waiter, so no wake-up is lost.
    /// </summary>
    public void AddWaiter(int loop, long oldestWaitingSince)
    {
        Volatile.Write(ref _since[loop], oldestWaitingSince);
        var count = Interlocked.Increment(ref _count);
        // Two loops may overwrite each other's peak. That is acceptable, because the value is only informational.
        if (count > _peak)
            Volatile.Write(ref _peak, count);
    }

    public void RemoveWaiter(int loop, long oldestWaitingSince)
    {
        Volatile.Write(ref _since[loop], oldestWaitingSince);
        Interlocked.Decrement(ref _count);
    }
}
