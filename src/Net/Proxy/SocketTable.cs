namespace HaActors.Net.Proxy;

/// <summary>A pool of socket-owning objects that a loop addresses by the index in its epoll tokens.</summary>
/// <typeparam name="T">The pooled type.</typeparam>
/// <remarks>
/// A returned object is reused only after the current batch of events has been dispatched, so it cannot receive a stale event. Used by one
/// thread.
/// </remarks>
internal sealed class SocketTable<T>(Func<int, T> create) where T : class
{
    private readonly List<T> _all = [];
    private readonly Stack<T> _free = new();
    private readonly List<T> _ended = [];

    public T this[int index] => _all[index];

    /// <summary>All objects, whether in use or not.</summary>
    public IReadOnlyList<T> All => _all;

    public T Rent()
    {
        if (_free.TryPop(out var each))
            return each;
        each = create(_all.Count);
        _all.Add(each);
        return each;
    }

    public void Return(T each) => _ended.Add(each);

    /// <summary>Makes returned objects available again. Called after all fetched events have been dispatched.</summary>
    public void Recycle()
    {
        if (_ended.Count == 0)
            return;
        foreach (var each in _ended)
            _free.Push(each);
        _ended.Clear();
    }
}
