using System.Collections.Concurrent;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Content;
using HaActors.Proxy.Copies;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Cache;

/// <summary>
/// The caches of a node, by backend. They use only the memory that traffic leaves below <see cref="MemoryPressure.Saving"/>, so a full
/// cache never slows down or displaces a client. Any thread may call it.
/// </summary>
internal sealed class CacheRegistry(ResourceBudget budget) : IMemoryRoom
{
    // Keeps the time that a loop spends on one call at about a millisecond.
    private const int MaxEvictionsPerCall = 1024;

    private readonly ConcurrentDictionary<string, ResponseCache> _caches = [];
    private volatile ResponseCache[] _all = [];

    public ResourceBudget Budget => budget;

    /// <summary>They are evicted before any response.</summary>
    public CopyStore Copies { get; } = new(budget);

    private long Ceiling => budget.Memory / 16 * 7;

    public ResponseCache? Find(string backend) => _caches.TryGetValue(backend, out var cache) ? cache : null;

    /// <summary>Creates, changes or removes the cache of a backend. A change keeps its responses. Calls must not overlap.</summary>
    public void Configure(string backend, CacheSettings? settings)
    {
        if (settings is not null && Find(backend) is { } known)
            known.Apply(settings);
        else if (settings is not null)
            _all = [.. _all, _caches[backend] = new ResponseCache(this, settings)];
        else if (_caches.TryRemove(backend, out var removed))
            Close(removed);
    }

    public void CloseAll()
    {
        Copies.Close();
        Array.ForEach(_all, cache => cache.Close());
    }

    public int Purge(CachePurge purge) =>
        _caches.Where(each => purge.Backend.Length == 0 || each.Key == purge.Backend).Sum(each => each.Value.Purge(purge));

    /// <summary>Returns null if the backend has no cache.</summary>
    public CacheCounters? ReadCounters(string backend) => Find(backend) is not { } cache ? null : cache.Counters.Read() with
    {
        Evictions = cache.Evictions,
        StoredObjects = cache.Count,
        StoredBytes = cache.Size,
        MaxBytes = cache.Settings.MaxSize,
    };

    public bool TryMakeRoom(int bytes)
    {
        Evict(Ceiling - bytes);
        return budget.UsedMemory + bytes <= Ceiling;
    }

    /// <summary>Gives some memory back to traffic, if it needs any. Returns false if nothing was evicted.</summary>
    public bool TryShrink() => Evict(Ceiling) > 0;

    /// <summary>Gives back all the memory that traffic needs. Not for a loop's thread.</summary>
    public void Shrink() => Evict(Ceiling, int.MaxValue);

    private int Evict(long target, int maxCount = MaxEvictionsPerCall)
    {
        var count = Copies.Evict(target, maxCount);
        while (count < maxCount && budget.UsedMemory > target && FindLargest()?.TryEvict() == true)
            count++;
        return count;
    }

    private ResponseCache? FindLargest()
    {
        ResponseCache? largest = null;
        foreach (var cache in _all)
        {
            if (cache.Size > (largest?.Size ?? 0))
                largest = cache;
        }

        return largest;
    }

    private void Close(ResponseCache cache)
    {
        _all = Array.FindAll(_all, other => other != cache);
        cache.Close();
    }
}
