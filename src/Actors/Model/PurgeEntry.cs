using HaActors.Net.Traffic;

namespace HaActors.Actors.Model;

/// <summary>A purge of the response caches, as it is replicated. It has no time, so wrong clocks cannot affect it.</summary>
/// <param name="Origin">Identifies the process that received the command.</param>
/// <param name="Number">Counts the purges of that process, from 1.</param>
/// <param name="Purge">Null if the entry stands for all purges up to <paramref name="Number"/>, whose details are no longer kept.</param>
public sealed record PurgeEntry(string Origin, long Number, CachePurge? Purge);
