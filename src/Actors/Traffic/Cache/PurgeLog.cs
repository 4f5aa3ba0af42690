using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic.Cache;

/// <summary>
/// The purges that this process has applied, so that it applies each once and can pass them to a node that was away. Only the latest are
/// kept in detail. A node that has missed an older one empties its caches instead. One per process, like the caches; used by one actor at a
/// time.
/// </summary>
public sealed class PurgeLog
{
    internal const int MaxPurges = 1000;

    // A node that has missed a forgotten origin has also missed more than MaxPurges later purges, and so empties its caches anyway.
    internal const int MaxOrigins = 3 * MaxPurges;

    private readonly string _self = Guid.NewGuid().ToString("N");

    // Both are ordered by their latest change.
    private readonly OrderedDictionary<(string Origin, long Number), PurgeEntry> _purges = [];
    private readonly OrderedDictionary<string, long> _droppedUpTo = [];
    private long _lastNumber;

    /// <summary>All entries, for a full copy.</summary>
    public IReadOnlyList<PurgeEntry> ReadAll() =>
        [.. _droppedUpTo.Select(dropped => new PurgeEntry(dropped.Key, dropped.Value, null)), .. _purges.Values];

    /// <summary>Numbers a purge that this node has received as a command. The caller merges the entry.</summary>
    public PurgeEntry CreateEntry(CachePurge purge) => new(_self, ++_lastNumber, purge);

    /// <summary>Merges an entry, and returns what this node has to remove from its caches because of it, or null.</summary>
    public CachePurge? Merge(PurgeEntry entry)
    {
        if (entry.Number <= _droppedUpTo.GetValueOrDefault(entry.Origin))
            return null;
        if (entry.Purge is null)
            return DropUpTo(entry.Origin, entry.Number) ? null : new CachePurge();
        if (!_purges.TryAdd((entry.Origin, entry.Number), entry))
            return null;
        if (_purges.Count <= MaxPurges)
            return entry.Purge;
        var oldest = _purges.GetAt(0).Value;
        return DropUpTo(oldest.Origin, oldest.Number) ? entry.Purge : new CachePurge();
    }

    /// <summary>Drops the details of an origin's purges up to a number. Returns false if one of them has never been applied.</summary>
    private bool DropUpTo(string origin, long number)
    {
        var applied = _purges.Keys.Where(key => key.Origin == origin && key.Number <= number).ToList();
        foreach (var key in applied)
            _purges.Remove(key);
        _droppedUpTo.Remove(origin, out var before);
        _droppedUpTo.Add(origin, number);
        if (_droppedUpTo.Count > MaxOrigins)
            _droppedUpTo.RemoveAt(0);
        return before + applied.Count == number;
    }
}
