namespace HaActors.Lab.Explore.Probes;

/// <summary>The observations of one kind in the current round. Thread-safe.</summary>
internal sealed class Recording<T>
{
    private readonly List<T> _items = [];
    private readonly Lock _lock = new();

    public void Add(T item)
    {
        lock (_lock)
            _items.Add(item);
    }

    public List<T> Snapshot()
    {
        lock (_lock)
            return [.. _items];
    }

    /// <summary>Returns the recorded observations and clears them for the next round.</summary>
    public List<T> Drain()
    {
        lock (_lock)
        {
            List<T> items = [.. _items];
            _items.Clear();
            return items;
        }
    }
}
