namespace HaActors.Host.Acme;

/// <summary>The keys that have changed since a consumer last took them. Thread-safe.</summary>
internal sealed class ChangedKeys
{
    private readonly Lock _lock = new();
    private HashSet<string> _keys = [];

    public bool IsEmpty
    {
        get
        {
            lock (_lock)
                return _keys.Count == 0;
        }
    }

    public void Add(string key)
    {
        lock (_lock)
            _keys.Add(key);
    }

    public List<string> Take()
    {
        lock (_lock)
        {
            List<string> taken = [.. _keys];
            _keys = [];
            return taken;
        }
    }
}
