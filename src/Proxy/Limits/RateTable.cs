using HaActors.Net.Common;

namespace HaActors.Proxy.Limits;

/// <summary>
/// Counts each client's requests, or any other amount, per period across all loops (HAProxy <c>stick-table … store http_req_rate</c>).
/// Lock-free and allocation-free. If there are too many clients, the least active are evicted.
/// </summary>
/// <param name="period">1 s-24 h.</param>
/// <param name="clients">The capacity; each client takes 44 bytes.</param>
internal sealed partial class RateTable(TimeSpan period, int clients = RateTable.DefaultCapacity)
{
    /// <summary>The number of clients that rules can track.</summary>
    public const int DefaultCapacity = 65536;

    private const int Ways = 4;

    // The low bits of a count hold the amount (up to 1 TB). The remaining bits hold the number of the time window, which wraps after 194
    // days at the earliest.
    private const int AmountBits = 40;
    private const long AmountMask = (1L << AmountBits) - 1;

    private readonly long _period = (long)period.TotalMilliseconds;
    private readonly ulong _seed = (ulong)Random.Shared.NextInt64();     // random, so attackers cannot choose colliding addresses
    private readonly ulong[] _keys = new ulong[RoundUp(clients)];
    private readonly long[] _counts = new long[2 * RoundUp(clients)];    // two per slot, for the even and the odd window
    private readonly int[] _phases = new int[RoundUp(clients)];          // added to the time, to align a slot's windows

    /// <summary>Counts a request.</summary>
    /// <param name="now">Loop time in milliseconds.</param>
    public void Count(ReadOnlySpan<byte> address, long now)
    {
        var key = StableHash.Compute(address, _seed);
        if (Count(key, now, 1) == 1)
            Remember(key, address);
    }

    /// <summary>Returns the number of requests in the last period.</summary>
    public long GetRate(ReadOnlySpan<byte> address, long now) => GetRate(StableHash.Compute(address, _seed), now);

    /// <param name="key">A nonzero hash of the client that attackers cannot predict.</param>
    /// <returns>The total of the current window, including this amount.</returns>
    public long Count(ulong key, long now, long amount)
    {
        var slot = FindOrEvict(key, now);

        // As in HAProxy, the windows of a new or idle client start with its next request. With windows that follow the clock, a burst near
        // the end of one would start to decay at once, and nearly twice the limit would pass within one period.
        if (LoadOf(slot, now) == 0)
            Volatile.Write(ref _phases[slot], (int)(_period - (now % _period)));
        var window = TimeOf(slot, now) / _period;
        ref var count = ref _counts[(2 * slot) + (int)(window & 1)];
        while (true)
        {
            var known = Volatile.Read(ref count);
            var sum = Math.Min((BelongsToWindow(known, window) ? known & AmountMask : 0) + amount, AmountMask);
            if (Interlocked.CompareExchange(ref count, (window << AmountBits) | sum, known) == known)
                return sum;
        }
    }

    /// <summary>
    /// Returns the amount in the last period. The previous window counts in proportion to its overlap with that period (freq_ctr.h).
    /// </summary>
    public long GetRate(ulong key, long now)
    {
        var slot = Find(key);
        if (slot < 0)
            return 0;
        var (window, elapsed) = Math.DivRem(TimeOf(slot, now), _period);
        return CountInWindow(slot, window) + (CountInWindow(slot, window - 1) * (_period - elapsed) / _period);
    }

    private long TimeOf(int slot, long now) => now + Volatile.Read(ref _phases[slot]);

    private long LoadOf(int slot, long now)
    {
        var window = TimeOf(slot, now) / _period;
        return CountInWindow(slot, window) + CountInWindow(slot, window - 1);
    }

    private long CountInWindow(int slot, long window) =>
        Volatile.Read(ref _counts[(2 * slot) + (int)(window & 1)]) is var count && BelongsToWindow(count, window) ? count & AmountMask : 0;

    private static bool BelongsToWindow(long count, long window) =>
        (ulong)count >> AmountBits == ((ulong)window << AmountBits) >> AmountBits;

    private static int RoundUp(int clients) => (clients + Ways - 1) / Ways * Ways;

    private int Find(ulong key)
    {
        var first = BucketStart(key);
        for (var i = first; i < first + Ways; i++)
        {
            if (Volatile.Read(ref _keys[i]) == key)
                return i;
        }

        return -1;
    }

    private int FindOrEvict(ulong key, long now)
    {
        if (Find(key) is >= 0 and var known)
            return known;
        var first = BucketStart(key);
        var (quietest, minLoad) = (first, long.MaxValue);
        for (var i = first; i < first + Ways; i++)
        {
            var load = LoadOf(i, now);
            if (load < minLoad)
                (quietest, minLoad) = (i, load);
        }

        Volatile.Write(ref _counts[2 * quietest], 0);
        Volatile.Write(ref _counts[(2 * quietest) + 1], 0);
        Volatile.Write(ref _keys[quietest], key);
        return quietest;
    }

    private int BucketStart(ulong key) => (int)(key % (ulong)(_keys.Length / Ways)) * Ways;
}

/// <summary>The rate tables that tracking rules refer to by name. They are shared by all loops and survive reloads.</summary>
internal sealed class RateTableRegistry
{
    // Weak, so that a table is freed with the last rule that uses it.
    private readonly Dictionary<(string Name, TimeSpan? Period), WeakReference> _tables = [];

    public RateTable GetRates(string name, TimeSpan period) => GetOrAdd((name, period), () => new RateTable(period));

    /// <summary>Keys have their own tables, so that they never evict addresses. No written name has a space.</summary>
    public RateTable GetKeyRates(string name, TimeSpan period) => GetRates($"keys {name}", period);

    public OpenConnections GetConnectionCounts(string name) => GetOrAdd((name, null), () => new OpenConnections());

    private T GetOrAdd<T>((string Name, TimeSpan? Period) key, Func<T> create)
    {
        lock (_tables)
        {
            if (_tables.GetValueOrDefault(key)?.Target is T known)
                return known;
            foreach (var freed in _tables.Where(each => !each.Value.IsAlive))
                _tables.Remove(freed.Key);
            var table = create();
            _tables[key] = new WeakReference(table);
            return table;
        }
    }
}
