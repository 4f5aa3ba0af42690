using System.Collections.Concurrent;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

// Exchanges counts with the node's copy, with other workers and with peers.
internal sealed partial class RateTable
{
    private readonly ConcurrentDictionary<UInt128, long> _clearedAt = new(concurrencyLevel: 1, capacity: 1);
    private long _allClearedAt = long.MinValue;

    /// <summary>Returns this worker's counts that have changed since the last call.</summary>
    public IEnumerable<LimitCountBatch> TakeChanges(Func<long> clock) => ToBatches(Read(takesChanges: true), clock);

    /// <summary>Returns the rates of all origins. They may change during the enumeration.</summary>
    public IEnumerable<LimitCountBatch> ReadAll(Func<long> clock) => _isLeased ? [] : ToBatches(Read(takesChanges: false), clock);

    public LimitCountBatch CreateBatch(int origin, int id, long version, List<(UInt128, IntervalCount)> counts, long now)
    {
        var (originId, window) = _origins.Expand(origin, id);
        return new LimitCountBatch(Frontend, Name, Rule, originId, window, version, LimitCountBatch.Pack(counts, now));
    }

    /// <summary>Adds the counts of another origin. The result does not depend on the order of batches, or on duplicates.</summary>
    public void Merge(LimitCountBatch batch, long now)
    {
        var origin = _origins.Register(batch.Origin, batch.Window, now);
        if (origin < 0)
            OnOverflow();
        if (origin <= 0)
            return;
        var id = _isLeased ? batch.Version : batch.Window;
        foreach (var (key, count) in batch.Unpack(now))
        {
            var interval = new RateInterval(origin, id, count.Start) { Amount = count.Amount };
            if (Window.GetTimeLeft(interval, now) <= 0 || count.Start < _clearedAt.GetValueOrDefault(key, _allClearedAt))
                continue;
            var shard = ShardOf(key);
            lock (shard.Lock)
                shard.Merge(key, interval, now, _isLeased);
        }
    }

    /// <summary>Forgets the rates of all origins, and ignores them if they are sent again. Open connections still count.</summary>
    /// <param name="key">Null for all keys.</param>
    public void Clear(UInt128? key, long now)
    {
        if (_isLeased)
            return;
        if (key is null)
        {
            _clearedAt.Clear();
            _allClearedAt = now;
        }
        else
        {
            _clearedAt[key.Value] = now;
        }

        foreach (var shard in key is null ? _shards : [ShardOf(key.Value)])
        {
            lock (shard.Lock)
                shard.Clear(key, now);
        }
    }

    private void ForgetClears(long now)
    {
        foreach (var cleared in _clearedAt.Where(each => each.Value <= now - Window.Lifetime))
            _clearedAt.TryRemove(cleared);
    }

    private IEnumerable<LimitCountBatch> ToBatches(IEnumerable<(UInt128 Key, RateInterval Interval)> intervals, Func<long> clock)
    {
        Dictionary<(int Origin, int Id), List<(UInt128, IntervalCount)>> open = [];
        foreach (var (key, interval) in intervals)
        {
            var now = clock();
            if (Window.GetTimeLeft(interval, now) <= 0)
                continue;
            var batch = (interval.Origin, interval.Id);
            if (!open.TryGetValue(batch, out var counts))
                open[batch] = counts = [];
            counts.Add((key, interval.ToCount(now)));
            if (counts.Count < LimitCountBatch.MaxRecords)
                continue;
            yield return CreateBatch(batch.Origin, batch.Id, version: 0, counts, now);
            counts.Clear();
        }

        foreach (var (batch, counts) in open.Where(each => each.Value.Count > 0))
            yield return CreateBatch(batch.Origin, batch.Id, version: 0, counts, clock());
    }
}
