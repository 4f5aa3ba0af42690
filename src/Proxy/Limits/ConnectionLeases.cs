using HaActors.Net.Traffic.Limits;

namespace HaActors.Proxy.Limits;

/// <summary>
/// This worker's open connections under one limit. They end with the worker, so their copies elsewhere expire unless it keeps renewing
/// them. Loops count without locks or allocation; one thread collects the changes.
/// </summary>
/// <param name="others">Has the counts of other workers.</param>
internal sealed class ConnectionLeases(RateTable others)
{
    /// <summary>How long a copy of a count is valid without renewal, in milliseconds.</summary>
    public const long Lease = 2000;

    private const long LeaseRenewal = 500;

    private readonly OpenConnections _open = new(others.Size);
    private readonly ChangedSources _changed = new(OpenConnections.SlotsFor(others.Size));
    private readonly Dictionary<UInt128, long> _leased = [];   // the counts that were sent last
    private long _version;
    private long _renewAt;

    /// <summary>Counts an open connection. Returns false if the table has no room for its source.</summary>
    public bool TryAdd(UInt128 source)
    {
        if (!_open.TryIncrement(source))
        {
            others.OnOverflow();
            return false;
        }

        if (_open.SlotOf(source) is >= 0 and var slot)
            _changed.Mark(slot, source);
        return true;
    }

    public void Remove(UInt128 source) => _open.Decrement(source);

    public long GetCount(UInt128 source) => _open.GetCount(source);

    /// <summary>Returns the counts that have changed since the last call, and those that are due for renewal.</summary>
    public IEnumerable<LimitCountBatch> TakeChanges(long now)
    {
        foreach (var slot in _changed.TakeChangedSlots())
            _leased.TryAdd(_changed[slot], 0);

        var isRenewal = now >= _renewAt;
        if (isRenewal)
            _renewAt = now + LeaseRenewal;
        var version = ++_version;
        List<(UInt128, IntervalCount)> leases = [];
        foreach (var (source, sent) in _leased)
        {
            var open = _open.GetCount(source);
            if (open != sent || (isRenewal && open > 0))
                leases.Add((source, new IntervalCount(open, now)));
            if (open == 0)
                _leased.Remove(source);
            else
                _leased[source] = open;
        }

        return leases.Chunk(LimitCountBatch.MaxRecords).Select(chunk => others.CreateBatch(origin: 0, id: 0, version, [.. chunk], now));
    }
}
