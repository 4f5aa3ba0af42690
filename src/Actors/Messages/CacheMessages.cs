using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Messages;

/// <summary>Queries and commands for the response caches.</summary>
public static class CacheMessages
{
    /// <summary>Removes stored responses on all nodes. The reply is <see cref="AdminMessages.ChangeResult"/>.</summary>
    public sealed record Purge(ImmutableArray<CachePurge> Selections) : IPurgeQuery, INeedsWorker;

    /// <summary>Asks for <see cref="CacheTable"/>.</summary>
    public sealed record GetCaches : ITableQuery;

    /// <summary>The reply to <see cref="GetCaches"/>.</summary>
    public sealed record CacheTable(ImmutableArray<CacheRow> Rows) : INodeMessage;

    /// <summary>The cache of one backend on one node. The columns are those of <see cref="CacheReport"/>.</summary>
    /// <param name="HitPercent">The share of lookups that received a stored response. Null before the first lookup.</param>
    [BriefColumns("backend node hitPercent objects bytes notStored?")]
    public sealed record CacheRow(
        string Backend, string Node, double? HitPercent, long Hits, long Stale, long Revalidated, long Misses, long Bypassed, long Objects,
        long Bytes, long MaxBytes, long Evictions, string NotStored);
}
