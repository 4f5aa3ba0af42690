using HaActors.Net.Traffic.Stats;
using Sample = HaActors.Host.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Commands.Metrics;

/// <summary>Exports the results and reasons that this node's response caches have counted.</summary>
internal static class CacheMetrics
{
    public static void AddMetrics(PrometheusText text, IEnumerable<BackendCounters> backends)
    {
        var caches = backends.Where(backend => backend.Cache is not null).ToList();
        text.AddCounter("haactors_cache_requests_total", "Requests to a backend with a cache, by result.", caches.SelectMany(ByResult))
            .AddCounter("haactors_cache_not_stored_total", "Responses that were not stored, by reason.", caches.SelectMany(ByReason));
    }

    private static IEnumerable<Sample> ByResult(BackendCounters backend)
    {
        var cache = backend.Cache!;
        (string Name, long Count)[] results =
        [
            ("hit", cache.Hits), ("stale", cache.Stale), ("revalidated", cache.Revalidated), ("miss", cache.Misses),
            ("bypass", cache.Bypassed),
        ];
        return results.Select(result => new Sample(result.Count, ("backend", backend.Backend), ("result", result.Name)));
    }

    private static IEnumerable<Sample> ByReason(BackendCounters backend) =>
        from reason in Enum.GetValues<NotStoredReason>()
        let count = backend.Cache!.GetNotStoredCount(reason)
        where count > 0
        select new Sample(count, ("backend", backend.Backend), ("reason", reason.GetName()));
}
