using System.Collections.Immutable;
using System.Numerics;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Stick;

/// <summary>
/// Maps keys to the servers they were last sent to. There is one table per backend, used by all loops concurrently without locks. Each
/// bucket of eight slots has a version that is odd during a write (a seqlock). A reader retries if a write is in progress. A writer gives
/// up after a few tries if another write is in progress; the key is then refreshed by its next session. The size is fixed; a full bucket
/// evicts its least recently used entry. Allocates nothing on the loops.
/// </summary>
/// <remarks>
/// The later of two updates of a key wins. Within the same millisecond, the server whose name sorts last wins. The order in which nodes
/// receive updates therefore does not matter. A change of server is always stamped later than the entry it replaces, unless the clocks
/// differ by more than the lifetime of an entry. Timestamps further in the future are capped at one lifetime ahead, so that they expire.
/// </remarks>
internal sealed partial class StickTable
{
    private const int Ways = 8;
    private const int MaxSpins = 64;
    private const int SpinsPerTry = 16;     // so that the tries outlast the collection of a bucket's changes
    private const int WordBits = 64;

    // Buckets fill unevenly, so the table has more slots than entries. With this many slots per entry, fewer than 1% of the entries are
    // evicted before the table is full.
    private const int SlotsPerEntry = 2;

    // An entry is refreshed and replicated at most this many times per lifetime, rather than for every session.
    private const int RefreshesPerLifetime = 8;

    // Limits the distinct server names per backend, so that a peer cannot exhaust memory.
    private const int MaxServers = 4096;
    private const string FreeId = "";

    private readonly int _keyLength;
    private readonly int _buckets;
    private readonly byte[] _keys;
    private readonly Slot[] _slots;
    private readonly int[] _versions;
    private readonly ulong[] _changed;      // a bit for each bucket with uncollected changes
    private readonly long _lifetime;
    private readonly Lock _serversLock = new();
    private ImmutableArray<string> _servers = [];
    private int _takeFrom;

    public StickTable(StickSettings settings)
    {
        Settings = settings;
        Key = new RequestKey(settings.On, settings.Name);
        _keyLength = StickKeyCodec.KeyLength(settings);
        _buckets = Math.Max(1, settings.Size * SlotsPerEntry / Ways);
        _versions = new int[_buckets];
        _slots = new Slot[_buckets * Ways];
        _keys = new byte[_slots.Length * (long)_keyLength];
        _changed = new ulong[(_buckets + WordBits - 1) / WordBits];
        _lifetime = (long)settings.Expire.TotalMilliseconds;
    }

    public StickSettings Settings { get; }

    /// <summary>Reads the key of clients that are identified by a header or cookie.</summary>
    public RequestKey Key { get; }

    /// <summary>The key length in bytes.</summary>
    public int KeyLength => _keyLength;

    /// <summary>The clock of all entries: milliseconds since 1970.</summary>
    public static long UnixNow => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Returns a server's number in this table, assigning one if necessary. Returns -1 if there are too many servers.</summary>
    public int GetOrAddServerId(string server)
    {
        var known = _servers.IndexOf(server);
        if (known >= 0)
            return known;
        lock (_serversLock)
        {
            known = _servers.IndexOf(server);
            if (known >= 0)
                return known;
            if (_servers.IndexOf(FreeId) is >= 0 and var free)
            {
                _servers = _servers.SetItem(free, server);
                return free;
            }

            if (_servers.Length == MaxServers)
                return -1;
            _servers = _servers.Add(server);
            return _servers.Length - 1;
        }
    }

    /// <summary>
    /// Deletes the entries of all servers that are not in <c>servers</c>, and frees those servers' numbers. No loop may still be using
    /// them.
    /// </summary>
    public void RetainServers(IReadOnlySet<string> servers)
    {
        lock (_serversLock)
        {
            ImmutableArray<string> retained = [.. _servers.Select(server => servers.Contains(server) ? server : FreeId)];
            for (var slot = 0; slot < _slots.Length; slot++)
            {
                if (!IsOrphan(slot))
                    continue;
                while (!TryLock(slot / Ways))
                    Thread.Yield();
                if (IsOrphan(slot))
                    _slots[slot] = default;
                Unlock(slot / Ways);
            }

            _servers = retained;

            bool IsOrphan(int slot) => _slots[slot].Used != 0 && retained[_slots[slot].Server] == FreeId;
        }
    }

    /// <summary>Returns the number of the key's server, or -1.</summary>
    /// <param name="needsRefresh">True if calling <see cref="Put"/> with the same server would update the entry.</param>
    public int Find(ReadOnlySpan<byte> key, long now, out bool needsRefresh)
    {
        needsRefresh = true;
        var bucket = BucketOf(key);
        for (var i = 0; i < MaxSpins; i++)
        {
            var version = Volatile.Read(ref _versions[bucket]);
            if ((version & 1) != 0)
            {
                Thread.SpinWait(SpinsPerTry);
                continue;
            }

            (var server, var used) = FindSlot(bucket, key) is var slot and >= 0 ? (_slots[slot].Server, _slots[slot].Used) : (-1, 0);
            Interlocked.MemoryBarrier();
            if (Volatile.Read(ref _versions[bucket]) != version)
                continue;
            if (!IsAlive(used, now))
                return -1;
            needsRefresh = NeedsRefresh(used, now);
            return server;
        }

        return -1;
    }

    /// <summary>Returns the name of the key's server, or null.</summary>
    public string? FindName(ReadOnlySpan<byte> key, long now)
    {
        var number = Find(key, now, out _);
        return number < 0 ? null : _servers[number];
    }

    /// <summary>Stores a key's server.</summary>
    public void Put(ReadOnlySpan<byte> key, int server, long now)
    {
        var bucket = BucketOf(key);
        if (!TryLock(bucket))
            return;
        var found = FindSlot(bucket, key);
        var slot = found >= 0 ? found : FindOldestSlot(bucket, now);
        ref var entry = ref _slots[slot];
        var isOther = found < 0 || entry.Server != server;
        if (isOther || NeedsRefresh(entry.Used, now))
        {
            var used = found >= 0 && !IsTooFarInFuture(entry.Used, now) ? Math.Max(now, entry.Used + 1) : now;
            key.CopyTo(KeyAt(slot));
            entry = new Slot { Server = server, Used = used, IsChanged = true };
            Interlocked.Or(ref _changed[bucket / WordBits], 1UL << (bucket % WordBits));
        }

        Unlock(bucket);
    }

    /// <summary>Stores another node's entry if it is newer. Merged entries are not replicated further.</summary>
    /// <returns>False if the key is invalid for this table.</returns>
    public bool Merge(StickEntry entry, long now)
    {
        Span<byte> key = stackalloc byte[_keyLength];
        if (!StickKeyCodec.TryRead(entry.Key, Settings, key))
            return false;
        var used = Math.Min(entry.UsedUnixMs, now + _lifetime);
        if (used <= 0 || used + _lifetime <= now)
            return true;
        var server = GetOrAddServerId(entry.Server);
        var bucket = BucketOf(key);
        if (server < 0 || !TryLock(bucket))
            return true;
        var found = FindSlot(bucket, key);
        var slot = found >= 0 ? found : FindOldestSlot(bucket, now);
        ref var known = ref _slots[slot];
        var isLater = used != known.Used
            ? used > known.Used || IsTooFarInFuture(known.Used, now)
            : found >= 0 && string.CompareOrdinal(entry.Server, _servers[known.Server]) > 0;
        if (isLater)
        {
            key.CopyTo(KeyAt(slot));
            known = new Slot { Server = server, Used = used };
        }

        Unlock(bucket);
        return true;
    }

    /// <summary>
    /// Adds the local changes since the last call to a list, up to about <paramref name="max"/> entries. The next call returns the rest.
    /// </summary>
    public void TakeChanges(string backend, int max, long now, List<StickEntry> into)
    {
        for (var i = 0; i < _changed.Length && into.Count < max; i++)
        {
            var word = _takeFrom;
            _takeFrom = (_takeFrom + 1) % _changed.Length;
            for (var bits = Interlocked.Exchange(ref _changed[word], 0); bits != 0; bits &= bits - 1)
                CollectBucketChanges(backend, (word * WordBits) + BitOperations.TrailingZeroCount(bits), now, into);
        }
    }

    /// <summary>Adds entries to a list, starting at a slot.</summary>
    /// <returns>The slot to continue from, or -1 at the end.</returns>
    public int Read(string backend, int from, int max, long now, List<StickEntry> into)
    {
        for (var bucket = from / Ways; bucket < _buckets; bucket++)
        {
            if (into.Count + Ways > max)
                return bucket * Ways;
            if (!TryLock(bucket))
                continue;
            for (var slot = bucket * Ways; slot < (bucket + 1) * Ways; slot++)
            {
                if (IsAlive(slot, now))
                    into.Add(EntryAt(backend, slot));
            }

            Unlock(bucket);
        }

        return -1;
    }

    /// <summary>Entries that have not expired.</summary>
    public int Count(long now)
    {
        var count = 0;
        for (var slot = 0; slot < _slots.Length; slot++)
        {
            if (IsAlive(slot, now))
                count++;
        }

        return count;
    }

    private void CollectBucketChanges(string backend, int bucket, long now, List<StickEntry> into)
    {
        if (!TryLock(bucket))
        {
            Interlocked.Or(ref _changed[bucket / WordBits], 1UL << (bucket % WordBits));
            return;
        }

        for (var slot = bucket * Ways; slot < (bucket + 1) * Ways; slot++)
        {
            if (!_slots[slot].IsChanged)
                continue;
            _slots[slot].IsChanged = false;
            if (IsAlive(slot, now))
                into.Add(EntryAt(backend, slot));
        }

        Unlock(bucket);
    }

    private bool NeedsRefresh(long used, long now) => now - used >= _lifetime / RefreshesPerLifetime || IsTooFarInFuture(used, now);

    private bool IsAlive(int slot, long now) => IsAlive(_slots[slot].Used, now);

    private bool IsAlive(long used, long now) => used != 0 && used + _lifetime > now && !IsTooFarInFuture(used, now);

    // True if the entry's timestamp is more than one entry lifetime ahead of the local clock. Without this check, the entry would not
    // expire until the local clock had caught up.
    private bool IsTooFarInFuture(long used, long now) => used - _lifetime > now;

    private StickEntry EntryAt(string backend, int slot) =>
        new(backend, StickKeyCodec.Format(KeyAt(slot), Settings), _servers[_slots[slot].Server], _slots[slot].Used);

    private int FindSlot(int bucket, ReadOnlySpan<byte> key)
    {
        for (var slot = bucket * Ways; slot < (bucket + 1) * Ways; slot++)
        {
            if (_slots[slot].Used != 0 && KeyAt(slot).SequenceEqual(key))
                return slot;
        }

        return -1;
    }

    private int FindOldestSlot(int bucket, long now)
    {
        var oldest = bucket * Ways;
        for (var slot = oldest; slot < (bucket + 1) * Ways; slot++)
        {
            if (IsTooFarInFuture(_slots[slot].Used, now))
                return slot;
            if (_slots[slot].Used < _slots[oldest].Used)
                oldest = slot;
        }

        return oldest;
    }

    private bool TryLock(int bucket)
    {
        for (var i = 0; i < MaxSpins; i++)
        {
            var version = Volatile.Read(ref _versions[bucket]);
            if ((version & 1) == 0 && Interlocked.CompareExchange(ref _versions[bucket], version + 1, version) == version)
                return true;
            Thread.SpinWait(SpinsPerTry);
        }

        return false;
    }

    private void Unlock(int bucket) => Volatile.Write(ref _versions[bucket], _versions[bucket] + 1);

    private Span<byte> KeyAt(int slot) => _keys.AsSpan(slot * _keyLength, _keyLength);

    private int BucketOf(ReadOnlySpan<byte> key) => (int)(StableHash.Compute(key) % (ulong)_buckets);

    private struct Slot
    {
        public long Used;       // Unix milliseconds; 0 if the slot is free
        public int Server;
        public bool IsChanged;  // changed locally and not yet collected
    }
}
