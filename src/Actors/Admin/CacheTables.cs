using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Admin;

/// <summary>Builds the table of response caches from the nodes' traffic reports.</summary>
internal static class CacheTables
{
    public static ImmutableArray<CacheMessages.CacheRow> BuildRows(NodeConfiguration settings, TrafficMessages.ClusterTraffic traffic)
    {
        var backends = settings.Backends.Where(backend => backend.Http.Cache is not null).ToList();
        if (backends.Count == 0)
            return [];
        var entries = new TrafficIndex(traffic.Reports);
        return
        [
            .. from backend in backends
               from each in entries.Of(backend.Name, "")
               where each.Entry.Cache is not null
               select BuildRow(backend.Name, each.Node, each.Entry.Cache!),
        ];
    }

    private static CacheMessages.CacheRow BuildRow(string backend, string node, CacheReport cache)
    {
        var served = cache.Hits + cache.Stale + cache.Revalidated;
        var lookups = served + cache.Misses;
        return new CacheMessages.CacheRow(
            backend, node, lookups == 0 ? null : Math.Round(100.0 * served / lookups, 1), cache.Hits, cache.Stale, cache.Revalidated,
            cache.Misses, cache.Bypassed, cache.Objects, cache.Bytes, cache.MaxBytes, cache.Evictions, cache.NotStored);
    }
}
