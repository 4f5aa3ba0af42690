using HaActors.Net.Model;
using HaActors.Net.Traffic;

namespace HaActors.Proxy.Stick;

/// <summary>The stick tables of all backends, accessed for replication and by operators. Must not be called concurrently.</summary>
internal sealed class StickTableRegistry
{
    private readonly SortedDictionary<string, StickTable> _tables = new(StringComparer.Ordinal);

    /// <summary>Returns a backend's table for its settings, or null if it has none. Entries survive a change of size or lifetime.</summary>
    public StickTable? UpdateTable(string backend, StickSettings? settings)
    {
        // The condition is no property of the table.
        settings = settings is { TableOf: null } ? settings with { When = null } : null;
        var former = _tables.GetValueOrDefault(backend);
        if (former?.Settings == settings)
            return former;
        _tables.Remove(backend);
        if (settings is null)
            return null;
        var table = _tables[backend] = new StickTable(settings);
        if (former is not null && (former.Settings.On, former.Settings.Name) == (settings.On, settings.Name)
            && former.Settings.HasHashes == settings.HasHashes)
        {
            CopyEntries(former, table);
        }

        return table;
    }

    /// <summary>Returns this node's changes since the last call, up to about <paramref name="max"/> entries.</summary>
    public List<StickEntry> TakeChanges(int max)
    {
        var entries = new List<StickEntry>();
        var now = StickTable.UnixNow;
        foreach ((var backend, var table) in _tables)
            table.TakeChanges(backend, max, now, entries);
        return entries;
    }

    /// <summary>Reads entries from a cursor on.</summary>
    /// <param name="backend">Null for all backends.</param>
    /// <param name="max">The page size, at least 8.</param>
    public StickPage Read(string? backend, StickCursor from, int max)
    {
        var entries = new List<StickEntry>();
        var now = StickTable.UnixNow;
        foreach ((var name, var table) in _tables)
        {
            if (string.CompareOrdinal(name, from.Backend) < 0 || (backend is not null && name != backend))
                continue;
            var next = table.Read(name, name == from.Backend ? from.Place : 0, max, now, entries);
            if (next >= 0)
                return new StickPage(entries, new StickCursor(name, next));
        }

        return new StickPage(entries, null);
    }

    /// <summary>Merges entries from other nodes.</summary>
    /// <returns>The entries of backends that have no table on this node.</returns>
    public List<StickEntry> Merge(IEnumerable<StickEntry> entries)
    {
        var unknown = new List<StickEntry>();
        var now = StickTable.UnixNow;
        foreach (var entry in entries)
        {
            if (_tables.TryGetValue(entry.Backend, out var table))
                _ = table.Merge(entry, now);
            else
                unknown.Add(entry);
        }

        return unknown;
    }

    /// <inheritdoc cref="StickTable.Remove"/>
    public void Remove(string backend, string? text) => _tables.GetValueOrDefault(backend)?.Remove(text);

    public List<StickTableInfo> Describe()
    {
        var now = StickTable.UnixNow;
        return [.. _tables.Select(entry => new StickTableInfo(entry.Key, entry.Value.Settings, entry.Value.Count(now)))];
    }

    private static void CopyEntries(StickTable former, StickTable table)
    {
        const int batchSize = 1000;
        var entries = new List<StickEntry>();
        var now = StickTable.UnixNow;
        for (var slot = 0; slot >= 0; entries.Clear())
        {
            slot = former.Read("", slot, batchSize, now, entries);
            foreach (var entry in entries)
                _ = table.Merge(entry, now);
        }
    }
}
