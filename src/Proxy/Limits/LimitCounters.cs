using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>
/// The counts of one limit on this node and on its peers. Loops count and read without locks or allocation. The replication methods are
/// called by one actor. All times are milliseconds of the loops' clock.
/// </summary>
/// <remarks>
/// A rate stays valid for its period even if the node that counted it fails, so every node includes all known rates when it sends its full
/// state to a peer. Open connections end when their node fails, so their counts expire unless that node keeps renewing them.
/// </remarks>
internal sealed class LimitCounters
{
    /// <summary>How long a peer's count of open connections is valid without renewal, in milliseconds.</summary>
    public const long Lease = 2000;

    private const long LeaseRenewal = 500;
    private const long SweepInterval = 10_000;

    private readonly string _frontend;
    private readonly string _limit;
    private readonly long _period;
    private readonly ulong _seed = (ulong)Random.Shared.NextInt64();   // secret, so that clients cannot choose addresses that collide
    private readonly long _origin = Random.Shared.NextInt64();
    private readonly SourceRates? _rates;
    private readonly OpenConnections? _open;
    private readonly ChangedSources _changed;
    private readonly RemoteCounts _remote;
    private readonly Dictionary<UInt128, long> _leased = [];   // the counts of open connections last sent to peers
    private long _version;
    private long _renewAt;
    private long _sweepAt;
    private long _uncounted;

    public LimitCounters(string frontend, LimitSettings settings)
    {
        (_frontend, _limit, _period, Rule) = (frontend, settings.Name, (long)settings.Period.TotalMilliseconds, FormatRuleKey(settings));
        if (settings.Count == LimitCount.OpenConnections)
            _open = new OpenConnections(settings.Size);
        else
            _rates = new SourceRates(_period, settings.Size);
        _changed = new ChangedSources(_rates?.Slots ?? _open!.Slots);
        _remote = new RemoteCounts(_open is null ? _period : Lease, settings.Size);
    }

    /// <summary>See <see cref="LimitCountBatch.Rule"/>.</summary>
    public string Rule { get; }

    public ulong KeyOf(UInt128 source) => StableHash.Mix((ulong)source ^ StableHash.Mix((ulong)(source >> 64) ^ _seed));

    /// <summary>Counts an open connection. Returns false if the table has no room for its source.</summary>
    public bool TryAddConnection(UInt128 source)
    {
        var key = KeyOf(source);
        if (!_open!.TryIncrement(key))
        {
            Interlocked.Increment(ref _uncounted);
            return false;
        }

        if (_open.SlotOf(key) is >= 0 and var slot)
            _changed.Mark(slot, source);
        return true;
    }

    public void RemoveConnection(UInt128 source) => _open!.Decrement(KeyOf(source));

    public void Add(UInt128 source, long now, long amount) => _changed.Mark(_rates!.Add(KeyOf(source), now, amount), source);

    /// <summary>Takes back one request. Peers keep the highest count that they have received, until later requests exceed it.</summary>
    public void Refund(UInt128 source, long countedAt) => _rates!.Decrement(KeyOf(source), countedAt);

    /// <summary>Forgets what all nodes have counted for a client. Open connections still count.</summary>
    public void ClearRate(UInt128 source, long now)
    {
        if (_rates is null)
            return;
        _rates.Clear(KeyOf(source));
        _remote.Clear(source, now);
    }

    /// <summary>Returns a client's count, summed over all nodes.</summary>
    public long GetClusterTotal(UInt128 source, long now) =>
        (_rates?.Get(KeyOf(source), now) ?? _open!.GetCount(KeyOf(source))) + _remote.Get(source, now);

    /// <summary>Returns how many counts were lost since the last call because a table was full.</summary>
    public long TakeOverflowCount() => Interlocked.Exchange(ref _uncounted, 0) + (_rates?.TakeEvictions() ?? 0) + _remote.TakeEvictions();

    /// <summary>
    /// Returns this node's counts that changed since the last call. It also returns the counts of open connections that must be resent so
    /// that they do not expire on the peers.
    /// </summary>
    public IEnumerable<LimitCountBatch> TakeChanges(Func<long> clock) =>
        ToBatches(_open is null ? LocalRates(_changed.TakeChangedSlots(), clock) : Leases(clock()), clock);

    /// <summary>The rates of all nodes. The counts may change during the enumeration.</summary>
    public IEnumerable<LimitCountBatch> ReadAll(Func<long> clock) =>
        _rates is null ? [] : ToBatches(LocalRates(Enumerable.Range(0, _rates.Slots), clock).Concat(_remote.All), clock);

    /// <summary>Returns the clients that have a rate on any node, each with the time of its last count.</summary>
    public Dictionary<UInt128, long> ListLastCounts(long now) =>
        LocalRates(Enumerable.Range(0, _rates?.Slots ?? 0), () => now).Concat(_remote.All)
            .AggregateBy(each => each.Source, long.MinValue, (last, each) => Math.Max(last, each.Count.Span.Last)).ToDictionary();

    public void Merge(LimitCountBatch batch, long now)
    {
        if (batch.Origin == _origin)
            return;
        foreach (var (source, span) in batch.Unpack(now))
            _remote.Merge(source, new PerNodeCount(batch.Origin, batch.Window, batch.Version, span), now);
    }

    /// <summary>
    /// Copies the rates from the previous table after a resize, before the loops use the new table. The copied rates are stored as if a
    /// peer had sent them.
    /// </summary>
    public void CopyFrom(LimitCounters former, long now)
    {
        foreach (var batch in former.ReadAll(() => now))
            Merge(batch, now);
    }

    /// <summary>Frees the memory of expired counts. Cheap enough to call often.</summary>
    public void RemoveExpired(long now)
    {
        if (now < _sweepAt)
            return;
        _sweepAt = now + SweepInterval;
        _remote.RemoveExpired(now);
    }

    private static string FormatRuleKey(LimitSettings limit) =>
        $"{(int)limit.Count} {(int)limit.Key.On} {limit.Key.Name} {limit.Key.Length4} {limit.Key.Length6} {limit.Period.Ticks}";

    private IEnumerable<(UInt128 Source, PerNodeCount Count)> LocalRates(IEnumerable<int> slots, Func<long> clock)
    {
        foreach (var slot in slots)
        {
            var source = _changed[slot];
            if (_rates!.KeyAt(slot) != KeyOf(source))
                continue;

            // Read the clock after the slot's change flag was cleared. An earlier time could miss a count in a window that has just begun.
            var now = clock();
            for (var window = (now / _period) - 1; window <= now / _period; window++)
            {
                var span = _rates.GetWindowCount(slot, window);
                if (span.AmountAfter(now - _period) > 0)
                    yield return (source, new PerNodeCount(_origin, window, 0, span));
            }
        }
    }

    private List<(UInt128 Source, PerNodeCount Count)> Leases(long now)
    {
        foreach (var slot in _changed.TakeChangedSlots())
            _leased.TryAdd(_changed[slot], 0);

        var isRenewal = now >= _renewAt;
        if (isRenewal)
            _renewAt = now + LeaseRenewal;
        _version++;
        var leases = new List<(UInt128 Source, PerNodeCount Count)>();
        foreach (var (source, sent) in _leased)
        {
            var open = _open!.GetCount(KeyOf(source));
            if (open != sent || (isRenewal && open > 0))
                leases.Add((source, new PerNodeCount(_origin, 0, _version, new IntervalCount(open, now, now))));
            if (open == 0)
                _leased.Remove(source);
            else
                _leased[source] = open;
        }

        return leases;
    }

    private IEnumerable<LimitCountBatch> ToBatches(IEnumerable<(UInt128 Source, PerNodeCount Count)> counts, Func<long> clock) =>
        from chunk in counts.Chunk(LimitCountBatch.MaxRecords)
        from same in chunk.GroupBy(
            each => (each.Count.Origin, each.Count.Window, each.Count.Version), each => (each.Source, each.Count.Span))
        select new LimitCountBatch(
            _frontend, _limit, Rule, same.Key.Origin, same.Key.Window, same.Key.Version, LimitCountBatch.Pack([.. same], clock()));
}
