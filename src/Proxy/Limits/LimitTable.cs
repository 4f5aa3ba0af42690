using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Limits;

/// <summary>Counts each client's usage of one limit, across all loops.</summary>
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

    private readonly LimitTable? _shared;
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
        _shared = shared;
        var kept = shared ?? (former?.KeepsCountsFor(settings) == true ? former : null);
        Rates = kept?.Rates ?? new RateTable(frontend, settings);
        if (settings.Count == LimitCount.OpenConnections)
            Connections = kept?.Connections ?? new ConnectionLeases(Rates);
        if (shared is not null && Encoding.UTF8.GetBytes(settings.Name) is var name)
            Site = new UInt128(StableHash.Compute(name), StableHash.Compute(name, seed: 1));
        _reportInterval = settings.Then is LimitAction.Ban ? BanReportInterval
            : settings.Count == LimitCount.OpenConnections ? ConnectionReportInterval
            : Math.Max((long)settings.Period.TotalMilliseconds, MinReportInterval);
    }

    public string Frontend { get; }

    public LimitSettings Settings { get; }

    /// <summary>The counts per client. They survive a reload unless the reload changes what the limit counts.</summary>
    public RateTable Rates { get; }

    /// <summary>Null unless the limit counts open connections.</summary>
    public ConnectionLeases? Connections { get; }

    /// <summary>Distinguishes the clients of this site in <see cref="Rates"/> that several sites share. The same on all nodes.</summary>
    public UInt128 Site { get; }

    /// <summary>Reads the key of clients that are identified by a header or cookie.</summary>
    public RequestKey Key { get; }

    /// <summary>Connections and requests that exceeded the limit.</summary>
    public long Refused => Volatile.Read(ref _refused);

    // The clients that have already been reported. In each entry, the upper 32 bits identify the client and the lower 32 bits the report
    // interval.
    private long[] Reported => _shared?.Reported ?? (field ??= new long[ReportSlots]);

    /// <param name="now">Loop time in milliseconds.</param>
    /// <returns>The source's new count.</returns>
    public long Count(in LimitSource source, long now, long amount) => Rates.Add(source.Number ^ Site, now, amount, Settings.Max);

    /// <summary>Takes back one request that was counted at this loop time.</summary>
    public void Refund(in LimitSource source, long countedAt) => Rates.Refund(source.Number ^ Site, countedAt);

    /// <summary>The source's count, summed over all nodes.</summary>
    public long GetCount(in LimitSource source, long now) =>
        Rates.Get(source.Number ^ Site, now) + (Connections?.GetCount(source.Number) ?? 0);

    /// <summary>Returns the seconds until the limit admits the source's next request or connection.</summary>
    public int GetWait(in LimitSource source, long now)
    {
        var next = Settings.Count is LimitCount.Requests or LimitCount.Connections ? 1 : 0;
        return Connections is null ? Rates.GetSecondsUntil(source.Number ^ Site, now, Settings.Max - next) : 0;
    }

    /// <summary>True if the source exceeds the limit, summed over all nodes.</summary>
    /// <param name="uncounted">An amount to add to the counted one.</param>
    public bool IsExceeded(in LimitSource source, long now, int uncounted = 0) => GetCount(source, now) + uncounted > Settings.Max;

    /// <summary>Counts a refusal.</summary>
    /// <returns>True if this is the client's first refusal in the current report interval, so it should be logged.</returns>
    public bool RecordRefusal(in LimitSource source, long now, in SocketName client = default)
    {
        Interlocked.Increment(ref _refused);
        var key = Rates.Hash(source.Number ^ Site);
        ref var reported = ref Reported[key % ReportSlots];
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

    private bool KeepsCountsFor(LimitSettings next) =>
        !Settings.IsOfSite && Rates.Rule == RateTable.FormatRule(next) && (Connections is null || Settings.Size == next.Size);
}
