namespace HaActors.Proxy.Core;

/// <summary>
/// A pool of sessions or connections. Rented objects are charged to the loop's memory. A returned object is reused only in a later
/// iteration of the loop, because its callers may still be running. Used by one thread.
/// </summary>
/// <typeparam name="T">The pooled type.</typeparam>
/// <param name="size">The bytes that one object takes without its buffers, including the kernel's structures for its socket.</param>
internal sealed class LoopPool<T>(EventLoop loop, int size, Func<T> create) : IRecycler
    where T : class
{
    private readonly HashSet<T> _all = [];
    private readonly Stack<Entry> _free = new();
    private readonly List<Entry> _ended = [];

    // Free objects are not charged, so the pool keeps only a small fraction of the budget.
    private readonly long _maxFree = loop.Memory.Budget.Memory / loop.Memory.Budget.Loops / 8 / size;

    /// <summary>All objects, whether in use or not.</summary>
    public HashSet<T> All => _all;

    public T Rent()
    {
        if (!_free.TryPop(out var entry))
        {
            entry = new Entry(create());
            _all.Add(entry.Value);
        }

        loop.Memory.Charge(size);
        return entry.Value;
    }

    public void Return(T each)
    {
        loop.Memory.Release(size);
        if (_ended.Count == 0)
            loop.ScheduleRecycle(this);
        _ended.Add(new Entry(each));
    }

    public void Recycle(bool discard)
    {
        foreach (var entry in _ended)
        {
            if (discard || _free.Count >= _maxFree)
                _all.Remove(entry.Value);
            else
                _free.Push(entry);
        }

        _ended.Clear();
    }

    // Storing a reference in an array checks its type each time; storing a struct does not.
    private readonly record struct Entry(T Value);
}

/// <summary>A pool that takes its objects back at the end of a loop iteration.</summary>
internal interface IRecycler
{
    /// <param name="discard">True after an exception, which may have left the returned objects in an inconsistent state.</param>
    void Recycle(bool discard);
}
