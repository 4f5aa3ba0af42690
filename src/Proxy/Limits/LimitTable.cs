using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Limits;

/// <summary>
/// Counts each client's usage of one limit, across all loops. The table has a fixed size; counting is lock-free and allocation-free.
/// </summary>
internal sealed class LimitTable
{
    private const int ReportSlots = 1024;

    // The minimum time between two reports of the same client, in milliseconds. It keeps the client from filling the log even if the
    // limit's period is only a second.
    private const long MinReportInterval = 10_000;

    // The report interval for limits on open connections, which have no period to derive it from.
    private const long ConnectionReportInterval = 60_000;

    // The report interval for limits that ban, in milliseconds. It is short because the report triggers the ban, and a client that exceeds
    // the limit again after its ban must be banned again.
    private const long BanReportInterval = 1000;

    // The clients that have already been reported. In each entry, the upper 32 bits identify the client and the lower 32 bits the report
    // interval.
    private readonly long[] _reported;

    // Distinguishes the clients of this site in counters that several sites share. It is the same on all nodes.
    private readonly UInt128 _site;
    private readonly long _reportInterval;
    private readonly LimitHitQueue _hitQueue;
    private long _refused;

    /// <param name="former">The limit's table before a reload, or null.</param>
    /// <param name="shared">For the limit of a site, the table that has its counts. Otherwise null.</param>
    public LimitTable(string frontend, LimitSettings settings, LimitHitQueue hitQueue, LimitTable? former, LimitTable? shared = null)
    {
        (Frontend, Settings, _hitQueue) = (frontend, settings, hitQueue);
        Key = new RequestKey(settings.Key.On, settings.Key.Name);
        _refused = former?.Refused ?? 0;
        _reported = shared?._reported ?? new long[ReportSlots];
        Counters = shared?.Counters ?? CreateCounters(former is { Settings.IsOfSite: false } ? former : null);
        if (shared is not null && Encoding.UTF8.GetBytes(settings.Name) is var name)
            _site = new UInt128(StableHash.Compute(name), StableHash.Compute(name, seed: 1));
        _reportInterval = settings.Then is LimitAction.Ban ? BanReportInterval
            : settings.Count == LimitCount.OpenConnections ? ConnectionReportInterval
            : Math.Max((long)settings.Period.TotalMilliseconds, MinReportInterval);
    }

    public string Frontend { get; }

    public LimitSettings Settings { get; }

    /// <summary>The counts per client. They survive a reload unless the reload changes what the limit counts.</summary>
    public LimitCounters Counters { get; }

    /// <summary>Reads the key of clients that are identified by a header or cookie.</summary>
    public RequestKey Key { get; }

    /// <summary>Connections and requests that exceeded the limit.</summary>
    public long Refused => Volatile.Read(ref _refused);

    /// <summary>Counts an open connection. Returns false if there is no free slot.</summary>
    public bool TryAddConnection(in LimitSource source) => Counters.TryAddConnection(source.Number);

    /// <summary>Removes a connection that <see cref="TryAddConnection"/> has counted.</summary>
    public void RemoveConnection(in LimitSource source) => Counters.RemoveConnection(source.Number);

    /// <param name="now">Loop time in milliseconds.</param>
    public void Count(in LimitSource source, long now, long amount) => Counters.Add(source.Number ^ _site, now, amount);

    /// <summary>Takes back one request that was counted at this loop time.</summary>
    public void Refund(in LimitSource source, long countedAt) => Counters.Refund(source.Number ^ _site, countedAt);

    public void ClearRate(in LimitSource source, long now) => Counters.ClearRate(source.Number ^ _site, now);

    /// <summary>The source's count, summed over all nodes.</summary>
    public long GetCount(in LimitSource source, long now) => Counters.GetClusterTotal(source.Number ^ _site, now);

    /// <summary>Returns the time of each source's last count. Empty for a site, whose sources are mixed with other sites'.</summary>
    public Dictionary<UInt128, long> ListLastCounts(long now) => Settings.IsOfSite ? [] : Counters.ListLastCounts(now);

    /// <summary>Returns the milliseconds until a source's rate is zero, or the whole period if its last count is not listed.</summary>
    public long GetLifetime(Dictionary<UInt128, long> lastCounts, UInt128 source, long now) =>
        Math.Max(0, lastCounts.GetValueOrDefault(source, now) + (long)Settings.Period.TotalMilliseconds - now);

    /// <summary>True if the source exceeds the limit, summed over all nodes.</summary>
    /// <param name="uncounted">An amount to add to the counted one.</param>
    public bool IsExceeded(in LimitSource source, long now, int uncounted = 0) => GetCount(source, now) + uncounted > Settings.Max;

    /// <summary>Counts a refusal.</summary>
    /// <returns>True if this is the client's first refusal in the current report interval, so it should be logged.</returns>
    public bool RecordRefusal(in LimitSource source, long now, in SocketName client = default)
    {
        Interlocked.Increment(ref _refused);
        var key = Counters.KeyOf(source.Number ^ _site);
        ref var reported = ref _reported[key % ReportSlots];
        var mark = (long)((key & 0xFFFFFFFF00000000) | (uint)(now / _reportInterval));
        // Another loop may refuse the same source concurrently. Only one of them reports it.
        if (Volatile.Read(ref reported) is var before
            && (before == mark || Interlocked.CompareExchange(ref reported, mark, before) != before))
        {
            return false;
        }

        if (_hitQueue.TryAdd(this, source, client))
            return true;
        Volatile.Write(ref reported, 0);
        return false;
    }

    private LimitCounters CreateCounters(LimitTable? former)
    {
        if (former is not null && former.CountsSameThingAs(Settings))
            return former.Counters;
        var counters = new LimitCounters(Frontend, Settings);
        if (former?.Counters.Rule == counters.Rule)
            counters.CopyFrom(former.Counters, Environment.TickCount64);
        return counters;
    }

    private bool CountsSameThingAs(LimitSettings settings) =>
        (settings.Key, settings.Count, settings.Period, settings.Size) == (Settings.Key, Settings.Count, Settings.Period, Settings.Size);
}
