namespace HaActors.Proxy.Matching;

/// <summary>
/// The slots through which compiled rules see the changes of their lists, by key. A slot lives while a rule uses it, or while it is held
/// because it has a change. Thread-safe; not for hot paths.
/// </summary>
internal sealed class SlotTable<T>
    where T : class, new()
{
    private const int MinSweepCount = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, WeakReference> _all = [];
    private readonly Dictionary<string, T> _held = [];
    private int _sweepCount = MinSweepCount;

    public T[] Held
    {
        get
        {
            lock (_lock)
                return [.. _held.Values];
        }
    }

    public T Get(string key)
    {
        lock (_lock)
        {
            if (_all.GetValueOrDefault(key)?.Target is T known)
                return known;
            if (_all.Count >= _sweepCount)
                Sweep();
            var slot = new T();
            _all[key] = new WeakReference(slot);
            return slot;
        }
    }

    public T Hold(string key)
    {
        lock (_lock)
            return _held[key] = Get(key);
    }

    /// <summary>Stops holding all other slots, and returns them.</summary>
    public List<T> Retain(IEnumerable<string> keys)
    {
        lock (_lock)
        {
            List<T> released = [];
            foreach (var key in _held.Keys.Except(keys).ToList())
            {
                released.Add(_held[key]);
                _held.Remove(key);
            }

            return released;
        }
    }

    private void Sweep()
    {
        foreach (var freed in _all.Where(each => !each.Value.IsAlive))
            _all.Remove(freed.Key);
        _sweepCount = Math.Max(MinSweepCount, 2 * _all.Count);
    }
}
