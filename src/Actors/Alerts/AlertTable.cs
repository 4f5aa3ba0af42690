using HaActors.Actors.Model.Alerts;

namespace HaActors.Actors.Alerts;

/// <summary>The alerts that the cluster has sent, so that no node repeats one. One per process. Thread-safe.</summary>
public sealed class AlertTable(TimeProvider time)
{
    /// <summary>Beyond this, the oldest entries are dropped, closed ones first.</summary>
    public const int MaxEntries = 2000;

    private static readonly TimeSpan FailoverSeries = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, AlertEntry> _entries = [];

    /// <summary>Raised on the caller's thread with the entries that were new.</summary>
    public event Action<AlertEntry[]>? Changed;

    public Dictionary<string, AlertEntry> Read()
    {
        lock (_lock)
            return new(_entries);
    }

    /// <summary>Stamps and stores entries of this node.</summary>
    public void Write(IEnumerable<AlertEntry> entries)
    {
        var known = Read();
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        Merge(entries.Select(entry => entry with { Stamp = Math.Max(now, (known.GetValueOrDefault(entry.Key)?.Stamp ?? 0) + 1) }));
    }

    public void AddFailover(string node, string text, string sites)
    {
        var key = $"failover {node}";
        var seriesStart = (time.GetUtcNow() - FailoverSeries).ToUnixTimeMilliseconds();
        var count = Read().GetValueOrDefault(key) is { } last && last.Stamp > seriesStart ? last.Count + 1 : 1;
        var repeats = count > 1 ? $" ({count} takeovers in short succession)" : "";
        Write([new AlertEntry(key, AlertState.Unsent, node, IsBad: false, text + repeats, sites) { Count = count }]);
    }

    public void Merge(IEnumerable<AlertEntry> entries)
    {
        List<AlertEntry> added = [];
        lock (_lock)
        {
            foreach (var entry in entries.Where(IsNew))
            {
                _entries[entry.Key] = entry;
                added.Add(entry);
            }

            var ranked = _entries.Values.OrderBy(entry => entry.State == AlertState.Closed).ThenByDescending(entry => entry.Stamp);
            foreach (var entry in ranked.Skip(MaxEntries).ToList())
                _entries.Remove(entry.Key);
            added.RemoveAll(entry => !_entries.ContainsKey(entry.Key));
        }

        if (added.Count > 0)
            Changed?.Invoke([.. added]);
    }

    private bool IsNew(AlertEntry entry) => !_entries.TryGetValue(entry.Key, out var known) || entry.Stamp > known.Stamp
        || (entry.Stamp == known.Stamp && string.CompareOrdinal(entry.Node, known.Node) > 0);
}
