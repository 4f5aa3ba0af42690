using System.Collections.Concurrent;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>The count that one node has recorded for one client in one time window.</summary>
/// <param name="Origin">
/// Identifies the set of counters that produced this count. A restarted node gets a new identifier, so its earlier counts stay valid.
/// </param>
/// <param name="Window">The origin's window number; 0 for open connections.</param>
/// <param name="Version">
/// For open connections, a sequence number that identifies the newer of two counts. It is 0 for rates, because a rate only grows within a
/// window and so the larger count is the newer.
/// </param>
internal readonly record struct PerNodeCount(long Origin, long Window, long Version, IntervalCount Span);

/// <summary>
/// The counts of one limit on other nodes. A count expires by age; it is not removed when its node leaves the cluster. Loops read without
/// locks or allocation; there is one writer.
/// </summary>
/// <param name="lifetime">In milliseconds.</param>
/// <param name="maxSources">The maximum number of clients. Above it, the clients with the lowest counts are evicted.</param>
internal sealed class RemoteCounts(long lifetime, int maxSources)
{
    private readonly ConcurrentDictionary<UInt128, PerNodeCount[]> _sources = new(concurrencyLevel: 1, capacity: 31);
    private readonly Dictionary<UInt128, long> _clearedAt = [];
    private volatile int _size;
    private long _evictions;

    /// <summary>All counts. The table may change during the enumeration.</summary>
    public IEnumerable<(UInt128 Source, PerNodeCount Count)> All =>
        _sources.SelectMany(each => each.Value, (each, count) => (each.Key, count));

    /// <summary>Returns how many sources were evicted since the last call.</summary>
    public long TakeEvictions() => Interlocked.Exchange(ref _evictions, 0);

    /// <summary>The sum over all other nodes.</summary>
    public long Get(UInt128 source, long now) => _size > 0 && _sources.TryGetValue(source, out var counts) ? Sum(counts, now) : 0;

    public void Merge(UInt128 source, PerNodeCount count, long now)
    {
        if (IsExpired(count, now) || count.Span.Last <= _clearedAt.GetValueOrDefault(source, long.MinValue))
            return;

        if (!_sources.TryGetValue(source, out var counts))
        {
            _sources[source] = [count];
            // Allow an eighth more than the maximum, so that the cost of an eviction pass is spread over many insertions.
            if (++_size > maxSources + (maxSources / 8))
                Evict(now);
            return;
        }

        var merged = new List<PerNodeCount>(counts.Length + 1) { count };
        foreach (var known in counts)
        {
            var isSame = (known.Origin, known.Window) == (count.Origin, count.Window);
            if (isSame && (known.Version, known.Span.Amount).CompareTo((count.Version, count.Span.Amount)) >= 0)
                return;
            if (!isSame && !IsExpired(known, now))
                merged.Add(known);
        }

        _sources[source] = [.. merged];
    }

    /// <summary>Removes a client's counts, and ignores them if a peer sends them again.</summary>
    public void Clear(UInt128 source, long now)
    {
        Remove(source);
        _clearedAt[source] = now;
    }

    public void RemoveExpired(long now)
    {
        foreach (var cleared in _clearedAt.Where(each => each.Value <= now - lifetime))
            _clearedAt.Remove(cleared.Key);
        if (_size == 0)
            return;

        Predicate<PerNodeCount> isExpired = count => IsExpired(count, now);
        foreach (var (source, counts) in _sources)
        {
            if (Array.TrueForAll(counts, isExpired))
                Remove(source);
        }
    }

    private void Evict(long now)
    {
        RemoveExpired(now);
        var lowest = _sources.Select(each => (Source: each.Key, Sum: Sum(each.Value, now)))
            .OrderBy(each => each.Sum).Take(_size - maxSources);
        foreach (var (source, sum) in lowest.ToList())
        {
            Remove(source);
            if (sum > 0)
                _evictions++;
        }
    }

    private void Remove(UInt128 source)
    {
        if (_sources.TryRemove(source, out _))
            _size--;
    }

    private bool IsExpired(in PerNodeCount count, long now) => count.Span.Last <= now - lifetime;

    private long Sum(PerNodeCount[] counts, long now)
    {
        var sum = 0L;
        foreach (var count in counts)
            sum += count.Span.AmountAfter(now - lifetime);
        return sum;
    }
}
