using System.Collections.Immutable;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Worker;

/// <summary>
/// Adds up the counters of several workers, so that totals never decrease when a worker is replaced. Settings, averages and runs of errors
/// are those of the newer worker.
/// </summary>
internal static class CounterSum
{
    public static DataPlaneCounters Add(DataPlaneCounters newer, DataPlaneCounters older) => newer with
    {
        Frontends = Merge(newer.Frontends, older.Frontends, frontend => frontend.Frontend, Add),
        Backends = Merge(newer.Backends, older.Backends, backend => backend.Backend, Add),
        LostLogLines = newer.LostLogLines + older.LostLogLines,
        Pipes = newer.Pipes + older.Pipes,
        Resources = newer.Resources with
        {
            MemoryUsed = newer.Resources.MemoryUsed + older.Resources.MemoryUsed,
            Sockets = newer.Resources.Sockets + older.Resources.Sockets,
            Evictions = newer.Resources.Evictions + older.Resources.Evictions,
            RefusedStreams = newer.Resources.RefusedStreams + older.Resources.RefusedStreams,
            AcceptPauses = newer.Resources.AcceptPauses + older.Resources.AcceptPauses,
            InternalErrors = newer.Resources.InternalErrors + older.Resources.InternalErrors,
        },
    };

    /// <summary>Returns what remains of a worker's counters when it has ended: the totals and peaks.</summary>
    public static DataPlaneCounters End(DataPlaneCounters counters) => counters with
    {
        Frontends = [.. counters.Frontends.Select(frontend => frontend with { Sessions = 0, Rate = 0, RequestRate = 0 })],
        Backends =
        [
            .. counters.Backends.Select(backend => backend with
            {
                Waiting = 0,
                Rate = 0,
                RequestRate = 0,
                Cache = backend.Cache is { } cache ? cache with { StoredObjects = 0, StoredBytes = 0 } : null,
                Servers = [.. backend.Servers.Where(IsUsed).Select(End)],
            }),
        ],
        Pipes = 0,
        Resources = counters.Resources with { MemoryUsed = 0, Sockets = 0 },
    };

    public static DataPlaneCounters ResetPeaks(DataPlaneCounters counters) => counters with
    {
        Frontends = [.. counters.Frontends.Select(frontend => frontend with { PeakSessions = 0, PeakRate = 0, PeakRequestRate = 0 })],
        Backends =
        [
            .. counters.Backends.Select(backend => backend with
            {
                PeakWaiting = 0,
                PeakRate = 0,
                Servers = [.. backend.Servers.Select(server => server with { PeakSessions = 0, PeakWaiting = 0, PeakRate = 0 })],
            }),
        ],
    };

    private static bool IsUsed(ServerCounters server) => server.Total > 0 || server.ConnectErrors > 0 || server.NoPorts > 0;

    private static ServerCounters End(ServerCounters server) =>
        server with { Sessions = 0, Waiting = 0, Rate = 0, ErrorsInARow = 0, BadAnswersInARow = 0, Suspicion = null };

    private static FrontendCounters Add(FrontendCounters newer, FrontendCounters older) => newer with
    {
        Sessions = newer.Sessions + older.Sessions,
        Total = newer.Total + older.Total,
        Refused = newer.Refused + older.Refused,
        BytesIn = newer.BytesIn + older.BytesIn,
        BytesOut = newer.BytesOut + older.BytesOut,
        Rate = newer.Rate + older.Rate,
        RequestRate = newer.RequestRate + older.RequestRate,
        Requests = newer.Requests + older.Requests,
        Denied = newer.Denied + older.Denied,
        BadRequests = newer.BadRequests + older.BadRequests,
        Intercepted = newer.Intercepted + older.Intercepted,
        AcceptPauses = newer.AcceptPauses + older.AcceptPauses,
        FullPauses = newer.FullPauses + older.FullPauses,
        HalfBodies = newer.HalfBodies + older.HalfBodies,
        FullQueues = newer.FullQueues + older.FullQueues,
        PeakSessions = Math.Max(newer.PeakSessions, older.PeakSessions),
        PeakRate = Math.Max(newer.PeakRate, older.PeakRate),
        PeakRequestRate = Math.Max(newer.PeakRequestRate, older.PeakRequestRate),
        Outcomes = Add(newer.Outcomes, older.Outcomes),
        Answers = Add(newer.Answers, older.Answers),
        Offences = Add(newer.Offences, older.Offences),
    };

    private static BackendCounters Add(BackendCounters newer, BackendCounters older) => newer with
    {
        Waiting = newer.Waiting + older.Waiting,
        Rate = newer.Rate + older.Rate,
        RequestRate = newer.RequestRate + older.RequestRate,
        PeakWaiting = Math.Max(newer.PeakWaiting, older.PeakWaiting),
        PeakRate = Math.Max(newer.PeakRate, older.PeakRate),
        Exchanges = Add(newer.Exchanges, older.Exchanges),
        Cache = newer.Cache is null || older.Cache is null ? newer.Cache : Add(newer.Cache, older.Cache),
        Servers = Merge(newer.Servers, older.Servers, server => server.Server, Add),
    };

    private static ServerCounters Add(ServerCounters newer, ServerCounters older) => newer with
    {
        Sessions = newer.Sessions + older.Sessions,
        Total = newer.Total + older.Total,
        ConnectErrors = newer.ConnectErrors + older.ConnectErrors,
        BytesIn = newer.BytesIn + older.BytesIn,
        BytesOut = newer.BytesOut + older.BytesOut,
        Waiting = newer.Waiting + older.Waiting,
        Rate = newer.Rate + older.Rate,
        Retries = newer.Retries + older.Retries,
        Redispatches = newer.Redispatches + older.Redispatches,
        HandshakeErrors = newer.HandshakeErrors + older.HandshakeErrors,
        InvalidResponses = newer.InvalidResponses + older.InvalidResponses,
        NoPorts = newer.NoPorts + older.NoPorts,
        Suspicions = newer.Suspicions + older.Suspicions,
        Saved = newer.Saved + older.Saved,
        PeakSessions = Math.Max(newer.PeakSessions, older.PeakSessions),
        PeakWaiting = Math.Max(newer.PeakWaiting, older.PeakWaiting),
        PeakRate = Math.Max(newer.PeakRate, older.PeakRate),
        Exchanges = Add(newer.Exchanges, older.Exchanges),
    };

    private static ExchangeCounters Add(ExchangeCounters newer, ExchangeCounters older) => newer with
    {
        Requests = newer.Requests + older.Requests,
        ClientAborts = newer.ClientAborts + older.ClientAborts,
        ServerAborts = newer.ServerAborts + older.ServerAborts,
        BadAnswers = newer.BadAnswers + older.BadAnswers,
        Connects = newer.Connects + older.Connects,
        Reuses = newer.Reuses + older.Reuses,
        Denied = newer.Denied + older.Denied,
        NoServer = newer.NoServer + older.NoServer,
        LatencyTotal = newer.LatencyTotal + older.LatencyTotal,
        Answers = Add(newer.Answers, older.Answers),
        Latencies = Add(newer.Latencies, older.Latencies),
    };

    private static CacheCounters Add(CacheCounters newer, CacheCounters older) => newer with
    {
        Hits = newer.Hits + older.Hits,
        Stale = newer.Stale + older.Stale,
        Revalidated = newer.Revalidated + older.Revalidated,
        Misses = newer.Misses + older.Misses,
        Bypassed = newer.Bypassed + older.Bypassed,
        Evictions = newer.Evictions + older.Evictions,
        NotStored = Add(newer.NotStored, older.NotStored),
    };

    private static ImmutableArray<long> Add(ImmutableArray<long> newer, ImmutableArray<long> older) =>
        newer.IsEmpty ? older : [.. newer.Select((count, i) => count + older.ElementAtOrDefault(i))];

    // Returns the same array if there is nothing to add, so that the node's actors can skip an unchanged backend.
    private static ImmutableArray<T> Merge<T>(ImmutableArray<T> newer, ImmutableArray<T> older, Func<T, string> getName, Func<T, T, T> add)
    {
        if (older.IsEmpty)
            return newer;
        var merged = new SortedDictionary<string, T>(newer.ToDictionary(getName), StringComparer.Ordinal);
        foreach (var item in older)
            merged[getName(item)] = merged.TryGetValue(getName(item), out var known) ? add(known, item) : item;
        return [.. merged.Values];
    }
}
