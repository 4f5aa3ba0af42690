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

    // For each shard, the key of its horizon. The subject is the first number that hashes to that shard.
    private static readonly ImmutableArray<IntentKey> Horizons =
    [
        .. Enumerable.Range(0, int.MaxValue).Select(number => $"{number}").DistinctBy(ShardOf).Take(Count).OrderBy(ShardOf)
            .Select(subject => new IntentKey(IntentKey.Horizon, subject)),
    ];

    public static readonly IntentShard Empty = new(ImmutableSortedDictionary<IntentKey, IntentEntry>.Empty);

    /// <summary>The replicator's keys.</summary>
    public static ImmutableArray<IKey<IntentShard>> Keys { get; } =
        [.. Enumerable.Range(0, Count).Select(i => new ShardKey($"intent-{i}"))];

    public static IntentShard Of(IEnumerable<IntentEntry> entries) => new(Merge(Empty.Entries, entries));

    /// <summary>Groups entries by the replicator's key.</summary>
    public static IEnumerable<(IKey<IntentShard> Key, IntentShard Shard)> Split(IEnumerable<IntentEntry> entries) =>
        entries.GroupBy(entry => ShardOf(entry.Subject)).Select(shard => (Keys[shard.Key], Of(shard)));

    public IntentShard Merge(IntentShard other) => new(Merge(Entries, other.Entries.Values));

    public IReplicatedData Merge(IReplicatedData other) => Merge((IntentShard)other);

    /// <summary>Returns <paramref name="known"/> itself if no entry is newer.</summary>
    internal static ImmutableSortedDictionary<IntentKey, IntentEntry> Merge(
        ImmutableSortedDictionary<IntentKey, IntentEntry> known, IEnumerable<IntentEntry> entries)
    {
        var hasNewHorizon = false;
        foreach (var entry in entries)
        {
            if (!IsNew(known, entry))
                continue;
            known = known.SetItem(entry.Key, entry);
            hasNewHorizon |= entry.Kind == IntentKey.Horizon;
        }

        return hasNewHorizon ? known.RemoveRange(known.Values.Where(entry => IsPruned(known, entry)).Select(entry => entry.Key)) : known;
    }

    internal static bool IsNew(ImmutableSortedDictionary<IntentKey, IntentEntry> known, IntentEntry entry) =>
        known.TryGetValue(entry.Key, out var current) ? entry.Supersedes(current) : !IsPruned(known, entry);

    /// <summary>
    /// Returns the key of the horizon of a server's setting. A horizon is one tombstone for all server settings of its shard whose stamps
    /// do not exceed its own. Entries can thus be deleted, and a returning node cannot restore them.
    /// </summary>
    internal static IntentKey HorizonOf(IntentKey key) => Horizons[ShardOf(key.Subject)];

    /// <summary>The lowest stamp that an entry with this key can have.</summary>
    internal static long MinStampOf(ImmutableSortedDictionary<IntentKey, IntentEntry> known, IntentKey key) =>
        key.IsPrunable && known.TryGetValue(HorizonOf(key), out var horizon) ? horizon.Stamp + 1 : 0;

    private static bool IsPruned(ImmutableSortedDictionary<IntentKey, IntentEntry> known, IntentEntry entry) =>
        entry.Stamp < MinStampOf(known, entry.Key);

    private static int ShardOf(string subject) => (int)((uint)MurmurHash.StringHash(subject) % Count);

    private sealed class ShardKey(string id) : Key<IntentShard>(id);
}
