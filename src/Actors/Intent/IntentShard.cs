using System.Collections.Immutable;
using Akka.DistributedData;
using Akka.Util;
using HaActors.Actors.Model;

namespace HaActors.Actors.Intent;

/// <summary>
/// One shard of the state set by operator commands, as a CRDT for Akka.DistributedData, which always sends a value in full. Akka's own map
/// types are not used: their version vectors identify actor systems, which do not survive a restart, and they cannot report a conflict.
/// </summary>
internal sealed record IntentShard(ImmutableSortedDictionary<IntentKey, IntentEntry> Entries)
    : IReplicatedData<IntentShard>, IClusterMessage
{
    /// <summary>The number of shards. Part of the wire format.</summary>
    private const int Count = 64;

    public static readonly IntentShard Empty = new(ImmutableSortedDictionary<IntentKey, IntentEntry>.Empty);

    /// <summary>The replicator's keys.</summary>
    public static ImmutableArray<IKey<IntentShard>> Keys { get; } =
        [.. Enumerable.Range(0, Count).Select(i => new ShardKey($"intent-{i}"))];

    public static IntentShard Of(IEnumerable<IntentEntry> entries) => new(Merge(Empty.Entries, entries));

    /// <summary>Groups entries by the replicator's key.</summary>
    public static IEnumerable<(IKey<IntentShard> Key, IntentShard Shard)> Split(IEnumerable<IntentEntry> entries) =>
        entries.GroupBy(entry => (int)((uint)MurmurHash.StringHash(entry.Subject) % Count)).Select(shard => (Keys[shard.Key], Of(shard)));

    public IntentShard Merge(IntentShard other) => new(Merge(Entries, other.Entries.Values));

    public IReplicatedData Merge(IReplicatedData other) => Merge((IntentShard)other);

    /// <summary>Returns <paramref name="known"/> itself if no entry is newer.</summary>
    internal static ImmutableSortedDictionary<IntentKey, IntentEntry> Merge(
        ImmutableSortedDictionary<IntentKey, IntentEntry> known, IEnumerable<IntentEntry> entries) =>
        entries.Aggregate(known, (merged, entry) =>
            merged.TryGetValue(entry.Key, out var current) && !entry.Supersedes(current) ? merged : merged.SetItem(entry.Key, entry));

    private sealed class ShardKey(string id) : Key<IntentShard>(id);
}
