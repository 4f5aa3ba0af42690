using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>
/// The rate counters of one limit on this node, shared by all loops without locks or allocation. Time is divided into windows of one
/// period, and each source has a <see cref="IntervalCount"/> for the current and the previous window.
/// </summary>
/// <remarks>
/// Each key hashes to two buckets and is stored in the emptier one. The table also has 25% more slots than its capacity in clients.
/// Together, these make evictions rare until the table is full.
/// </remarks>
internal sealed class SourceRates
{
    private const int Ways = 8;

    // The low bits of a counter hold the amount. The remaining bits hold the truncated number of its time window.
    private const int AmountBits = 40;

    private readonly long _period;
    private readonly uint _buckets;
    private readonly ulong[] _keys;
    private readonly Counter[] _counters;   // two per slot: for the even and the odd window
    private long _evictions;

    /// <param name="period">In milliseconds.</param>
    public SourceRates(long period, int sources)
    {
        _period = period;
        _buckets = (uint)((sources + (sources / 4) + Ways - 1) / Ways);
        _keys = new ulong[_buckets * Ways];
        _counters = new Counter[2 * _keys.Length];
    }

    public int Slots => _keys.Length;

    /// <summary>
    /// Returns how many clients with an unexpired count were evicted to make room for another client since the last call.
    /// </summary>
    public long TakeEvictions() => Interlocked.Exchange(ref _evictions, 0);

    /// <summary>Adds to a source's count and returns its slot.</summary>
    /// <param name="key">A seeded hash of the source.</param>
    public int Add(ulong key, long now, long amount)
    {
        var slot = ClaimSlot(key, now);
        var (window, offset) = Math.DivRem(now, _period);
        ref var counter = ref _counters[(2 * slot) + (int)(window & 1)];
        while (true)
        {
            var value = Volatile.Read(ref counter.Value);
            var before = UnpackAmount(value, window);
            if (before == 0)
                counter.First = (int)offset;
            counter.Last = (int)offset;
            var next = (window << AmountBits) | Math.Min(before + amount, IntervalCount.MaxAmount);
            if (Interlocked.CompareExchange(ref counter.Value, next, value) == value)
                return slot;
        }
    }

    /// <summary>Subtracts 1 from what was added at an earlier time, unless that has expired or was evicted.</summary>
    public void Decrement(ulong key, long addedAt)
    {
        var slot = Find(key);
        if (slot < 0)
            return;
        var window = addedAt / _period;
        ref var counter = ref _counters[(2 * slot) + (int)(window & 1)];
        while (true)
        {
            var value = Volatile.Read(ref counter.Value);
            if (UnpackAmount(value, window) == 0 || Interlocked.CompareExchange(ref counter.Value, value - 1, value) == value)
                return;
        }
    }

    /// <summary>A source's count within the last period.</summary>
    public long Get(ulong key, long now) => Find(key) is >= 0 and var slot ? Sum(slot, now) : 0;

    public void Clear(ulong key)
    {
        if (Find(key) is >= 0 and var slot)
            ClearSlot(slot);
    }

    /// <summary>The key in a slot; 0 if the slot was never used.</summary>
    public ulong KeyAt(int slot) => Volatile.Read(ref _keys[slot]);

    public IntervalCount GetWindowCount(int slot, long window)
    {
        ref var counter = ref _counters[(2 * slot) + (int)(window & 1)];
        var start = window * _period;
        return new IntervalCount(UnpackAmount(Volatile.Read(ref counter.Value), window), start + counter.First, start + counter.Last);
    }

    private static long UnpackAmount(long value, long window) =>
        (value & ~IntervalCount.MaxAmount) == window << AmountBits ? value & IntervalCount.MaxAmount : 0;

    private void ClearSlot(int slot)
    {
        Volatile.Write(ref _counters[2 * slot].Value, 0);
        Volatile.Write(ref _counters[(2 * slot) + 1].Value, 0);
    }

    private long Sum(int slot, long now)
    {
        var window = now / _period;
        return GetWindowCount(slot, window).Amount + GetWindowCount(slot, window - 1).AmountAfter(now - _period);
    }

    private int Find(ulong key)
    {
        var slot = FindInBucket(BucketOf((uint)key), key);
        return slot >= 0 ? slot : FindInBucket(BucketOf((uint)(key >> 32)), key);
    }

    private int FindInBucket(int first, ulong key)
    {
        for (var slot = first; slot < first + Ways; slot++)
        {
            if (KeyAt(slot) == key)
                return slot;
        }

        return -1;
    }

    private int ClaimSlot(ulong key, long now)
    {
        while (true)
        {
            if (Find(key) is >= 0 and var known)
                return known;

            var (one, other) = (Survey(BucketOf((uint)key), now), Survey(BucketOf((uint)(key >> 32)), now));
            var choice = other.Free > one.Free || other.Count < one.Count ? other : one;

            // Another loop may have added the same key, or taken the slot, in the meantime.
            if (Find(key) >= 0 || Interlocked.CompareExchange(ref _keys[choice.Slot], key, choice.Key) != choice.Key)
                continue;

            if (choice.Count > 0)
            {
                ClearSlot(choice.Slot);
                Interlocked.Increment(ref _evictions);
            }

            return choice.Slot;
        }
    }

    /// <summary>Scans one bucket. Returns its slot with the lowest count, and its number of free slots.</summary>
    private (int Slot, ulong Key, long Count, int Free) Survey(int first, long now)
    {
        var lowest = (Slot: first, Key: 0UL, Count: long.MaxValue, Free: 0);
        for (var slot = first; slot < first + Ways; slot++)
        {
            var key = KeyAt(slot);
            var count = key == 0 ? 0 : Sum(slot, now);
            if (count == 0)
                lowest.Free++;
            if (count < lowest.Count)
                lowest = (slot, key, count, lowest.Free);
        }

        return lowest;
    }

    private int BucketOf(uint hash) => (int)(hash % _buckets) * Ways;

    private struct Counter
    {
        public long Value;
        public int First;   // milliseconds from the start of the window
        public int Last;
    }
}
