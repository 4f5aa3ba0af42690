using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Model;

/// <summary>The <see cref="CacheCounters"/> of one backend on one node, as they are replicated.</summary>
/// <param name="NotStored">REASON:COUNT pairs, separated by spaces, most frequent first.</param>
public sealed record CacheReport(
    long Hits, long Stale, long Revalidated, long Misses, long Bypassed, long Objects, long Bytes, long MaxBytes, long Evictions,
    string NotStored)
{
    public static CacheReport From(CacheCounters read)
    {
        var reasons = from reason in Enum.GetValues<NotStoredReason>()
                      let count = read.GetNotStoredCount(reason)
                      where count > 0
                      orderby count descending
                      select $"{reason.GetName()}:{count}";
        return new CacheReport(
            read.Hits, read.Stale, read.Revalidated, read.Misses, read.Bypassed, read.StoredObjects, read.StoredBytes, read.MaxBytes,
            read.Evictions, string.Join(' ', reasons));
    }
}
