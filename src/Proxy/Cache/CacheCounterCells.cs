using System.Collections.Immutable;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Cache;

/// <summary>The request counts of one cache, by loop.</summary>
internal sealed class CacheCounterCells(int loops)
{
    private static readonly int FirstReason = Enum.GetValues<CacheResult>().Length;
    private static readonly int Reasons = Enum.GetValues<NotStoredReason>().Length;

    private readonly ImmutableArray<CounterCell> _cells =
        [.. Enumerable.Range(0, loops).Select(_ => new CounterCell(FirstReason + Reasons))];

    public void Count(int loop, CacheResult result) => _cells[loop].Add((int)result, 1);

    public void Count(int loop, NotStoredReason reason) => _cells[loop].Add(FirstReason + (int)reason, 1);

    public CacheCounters Read() => new()
    {
        Hits = Sum(CacheResult.Hit),
        Stale = Sum(CacheResult.StaleWhileRevalidate) + Sum(CacheResult.StaleIfError) + Sum(CacheResult.StaleIfDown),
        Revalidated = Sum(CacheResult.Revalidated),
        Misses = Sum(CacheResult.Miss) + Sum(CacheResult.Expired),
        Bypassed = Sum(CacheResult.Bypass),
        NotStored = [.. Enumerable.Range(FirstReason, Reasons).Select(counter => _cells.Sum(counter))],
    };

    private long Sum(CacheResult result) => _cells.Sum((int)result);
}
