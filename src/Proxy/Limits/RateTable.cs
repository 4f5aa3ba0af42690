using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>
/// The rates of one limit or one tracked table by key, as this worker, earlier workers and peers have counted them. All loops share it. It
/// allocates only to grow, and forgets no rate until it has more keys than its size. Times are loop time in milliseconds. Thread-safe.
/// </summary>
/// <remarks>A rate stays valid for its period even if the worker that counted it ends, so every table passes on all that it has.</remarks>
internal sealed partial class RateTable
{
    // A shard is locked while it is swept, which takes about 0.1 ms at this size.
    private const int KeysPerShard = 8192;

    private const long SweepInterval = 10_000;
    private const long MinSweepInterval = 1000;

    private readonly ulong _seed = (ulong)Random.Shared.NextInt64();
    private readonly RateOrigins _origins;
    private readonly bool _isLeased;
    private volatile RateShard[] _shards;
    private long _sweptAt = -SweepInterval;
    private bool _wasFull;
    private bool _hasOverflowed;

    /// <param name="frontend">That of the limit, or <see cref="LimitCountBatch.Tracked"/>.</param>
    public RateTable(string frontend, LimitSettings settings)
    {
        Frontend = frontend;
        Name = settings.Name;
        Rule = FormatRule(settings);
        Size = settings.Size;
        _isLeased = settings.Count == LimitCount.OpenConnections;
        var period = _isLeased ? ConnectionLeases.Lease : (long)settings.Period.TotalMilliseconds;
        Window = new RateWindow(period, Decays: frontend == LimitCountBatch.Tracked);
        _origins = new RateOrigins(Window.Lifetime);
        _shards = CreateShards();
    }

    public string Frontend { get; }

    public string Name { get; }

    /// <summary>See <see cref="LimitCountBatch.Rule"/>.</summary>
    public string Rule { get; }

    public int Size { get; private set; }

    public RateWindow Window { get; }

    /// <summary>The open connections of a tracked table, or null. Their clients keep their keys.</summary>
    public OpenConnections? Connections { get; init; }

    /// <summary>The keys of other workers get as much room again, so that a cluster fills the table no sooner than each node.</summary>
    public int CapacityFactor => _origins.HasOthers ? 2 : 1;

    private bool IsAtCapacity => _shards.Sum(shard => shard.Count) >= Size * CapacityFactor;

    public static string FormatRule(LimitSettings limit) =>
        $"{(int)limit.Count} {(int)limit.Key.On} {limit.Key.Name} {limit.Key.Length4} {limit.Key.Length6} {limit.Period.Ticks}";

    public ulong Hash(UInt128 key) => KeyIndex.Hash(key, _seed);

    /// <summary>Counts an amount, and returns the key's new rate.</summary>
    /// <param name="max">The limit, which determines how exactly the time is kept. Not used by a tracked table.</param>
    public long Add(UInt128 key, long now, long amount = 1, long max = 0)
    {
        var shard = ShardOf(key);
        lock (shard.Lock)
            return shard.Add(key, now, amount, max);
    }

    /// <summary>Takes back one request. Copies keep the highest count that they have received, until later requests exceed it.</summary>
    public void Refund(UInt128 key, long countedAt)
    {
        var shard = ShardOf(key);
        lock (shard.Lock)
            shard.Refund(key, countedAt);
    }

    /// <summary>Returns the amount in the last period.</summary>
    public long Get(UInt128 key, long now)
    {
        var shard = ShardOf(key);
        lock (shard.Lock)
            return shard.Get(key, now);
    }

    /// <summary>Returns the seconds until the rate of a client that sends nothing more has fallen to a value.</summary>
    public int GetSecondsUntil(UInt128 key, long now, long rate)
    {
        var shard = ShardOf(key);
        lock (shard.Lock)
            return shard.GetSecondsUntil(key, now, rate);
    }

    /// <summary>Returns the milliseconds until all counts of a key have expired.</summary>
    public long GetTimeLeft(UInt128 key, long now)
    {
        var shard = ShardOf(key);
        lock (shard.Lock)
            return shard.GetTimeLeft(key, now);
    }

    /// <summary>Includes keys whose rate has fallen to zero.</summary>
    public IEnumerable<UInt128> ListKeys() => Read(takesChanges: false).Select(each => each.Key).Distinct();

    /// <summary>Frees expired counts from time to time. Returns true if the table is full, or has been since the last call.</summary>
    public bool Sweep(long now)
    {
        var hasOverflowed = Interlocked.Exchange(ref _hasOverflowed, false);
        if (now - _sweptAt < (!_wasFull && IsAtCapacity ? MinSweepInterval : SweepInterval))
            return hasOverflowed;
        _sweptAt = now;
        ForgetClears(now);
        foreach (var shard in _shards)
        {
            lock (shard.Lock)
                shard.RemoveExpired(now);
        }

        _wasFull = IsAtCapacity;
        return hasOverflowed || _wasFull;
    }

    /// <summary>Called by a shard that has dropped a count.</summary>
    public void OnOverflow() => Volatile.Write(ref _hasOverflowed, true);

    /// <summary>Changes the size and keeps the rates. What the loops count meanwhile may be lost.</summary>
    public void Resize(int size, long now)
    {
        if (size == Size)
            return;
        Size = size;
        var shards = CreateShards();
        foreach (var (key, interval) in Read(takesChanges: false))
            ShardOf(key, shards).Merge(key, interval, now, _isLeased);
        _shards = shards;
    }

    // With several shards, the slack is at least 11 standard deviations of a shard's share.
    private RateShard[] CreateShards()
    {
        var count = Math.Max(1, Size / KeysPerShard);
        var share = (Size + count - 1) / count;
        return [.. Enumerable.Range(0, count).Select(_ => new RateShard(this, _seed, share, Math.Max(1, share / 8)))];
    }

    private RateShard ShardOf(UInt128 key) => ShardOf(key, _shards);

    private RateShard ShardOf(UInt128 key, RateShard[] shards) => shards[(int)(((Hash(key) >> 32) * (ulong)shards.Length) >> 32)];

    private IEnumerable<(UInt128 Key, RateInterval Interval)> Read(bool takesChanges)
    {
        List<(UInt128, RateInterval)> intervals = [];
        foreach (var shard in _shards)
        {
            intervals.Clear();
            lock (shard.Lock)
                shard.Read(intervals, takesChanges);
            foreach (var each in intervals)
                yield return each;
        }
    }
}
