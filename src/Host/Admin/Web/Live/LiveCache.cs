using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>The response caches of one backend or site, summed over all nodes, for the live page.</summary>
/// <param name="Key">As <see cref="LiveTraffic.Key"/>.</param>
/// <param name="HitPercent">See <see cref="CacheMessages.CacheRow.HitPercent"/>; rounded down to a whole number.</param>
internal sealed record LiveCache(string Key, long HitPercent)
{
    /// <summary>Omits the caches that have had no lookup.</summary>
    public static IEnumerable<LiveCache> FromRows(IEnumerable<CacheMessages.CacheRow> rows, IEnumerable<SiteSettings> sites)
    {
        var nodesOf = rows.Where(row => row.HitPercent is not null).ToLookup(row => row.Backend);
        return nodesOf.Select(nodes => Sum($"backend {nodes.Key}", [.. nodes])).Concat(
            from site in sites
            where site.Backends.Any(nodesOf.Contains)
            select Sum($"site {site.Name}", [.. site.Backends.SelectMany(backend => nodesOf[backend])]));
    }

    private static LiveCache Sum(string key, IReadOnlyCollection<CacheMessages.CacheRow> rows)
    {
        var served = rows.Sum(row => row.Hits + row.Stale + row.Revalidated);
        return new LiveCache(key, 100 * served / (served + rows.Sum(row => row.Misses)));
    }
}
