using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Net.Model;

namespace HaActors.Actors.Commands;

/// <summary>
/// Removes the settings of servers that no longer exist, so that discovery cannot fill the operator intent. Owned by the command actor.
/// </summary>
internal sealed class IntentPruner(TimeProvider time)
{
    /// <summary>A server that returns within this time, for example from maintenance, still has its state and weight.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromDays(1);

    /// <summary>From this size on, tombstones are deleted and the grace period no longer applies.</summary>
    public const int CrowdedEntries = OperatorIntent.MaxEntries / 2;

    // Deleting rewrites the older entries too, so it waits until it frees this many.
    private const int MinDeletions = 1000;

    private Dictionary<IntentKey, long> _vanishedAt = [];

    /// <summary>True on the leader if all members have the same commands and configuration.</summary>
    public static bool MayPrune(ClusterSnapshot snapshot) =>
        snapshot.View.IsLeader
        && snapshot.View.Nodes.Values.All(snapshot.HasReported)
        && snapshot.Reports.Values.All(report => report.IntentDigest == snapshot.Intent.Digest)
        && snapshot.Reports.Values.DistinctBy(report => report.ConfigHash).Count() == 1;

    /// <summary>Returns the entries to merge into the intent.</summary>
    /// <param name="settings">The effective settings.</param>
    public ImmutableArray<IntentEntry> Prune(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var entries = snapshot.Intent.Entries;
        var ofServers = entries.Values.Where(entry => entry.Key.IsPrunable).ToList();
        var now = time.GetTimestamp();
        _vanishedAt = FindVanished(ofServers, settings, snapshot).Concat(FindVanishedAddresses(settings, snapshot.Intent))
            .ToDictionary(key => key, key => _vanishedAt.GetValueOrDefault(key, now));
        if (entries.Count >= CrowdedEntries && ofServers.Count(IsUnused) >= MinDeletions)
            return [.. ofServers.GroupBy(entry => IntentShard.HorizonOf(entry.Key)).SelectMany(shard => Delete(shard, settings.Node.Name))];

        return
        [
            .. from vanished in _vanishedAt
               where time.GetElapsedTime(vanished.Value) >= GracePeriod
               select IntentEntry.CreateNext(entries[vanished.Key], vanished.Key, "", nowUnixMs: 0, settings.Node.Name),
        ];
    }

    // The settings of a missing backend stay, because the status reports them until an operator decides. A server that another node
    // reports has not vanished: each node reads its own discovery sources.
    private static IEnumerable<IntentKey> FindVanished(List<IntentEntry> entries, NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        if (entries.Count == 0)
            return [];

        var backends = settings.Backends.Where(backend => !backend.IsDiscoveryPending).Select(backend => backend.Name).ToHashSet();
        var servers = OrphanedCommands.ServersOf(settings).ToHashSet();
        return from entry in entries
               where entry is { Value.Length: > 0, Key.IsOfServer: true, Kind: not IntentKey.AddedServer }
               where !servers.Contains(entry.Subject)
               let names = entry.Subject.Split('/', 2)
               where backends.Contains(names[0])
               where snapshot.Reports.Keys.All(node => snapshot.Health.Find(node, names[0], names[^1]) is null)
               select entry.Key;
    }

    private static IEnumerable<IntentKey> FindVanishedAddresses(NodeConfiguration settings, OperatorIntent intent)
    {
        var entries = intent.Addresses.AddRange(intent.AddressWeights);
        if (entries.IsEmpty || settings.Backends.Any(backend => backend.IsDiscoveryPending))
            return [];

        var inUse = settings.Backends.SelectMany(backend => backend.Servers).SelectMany(AddressStates.KeysOf)
            .Select(key => key.Subject).ToHashSet();
        return entries.Where(entry => !inUse.Contains(entry.Subject)).Select(entry => entry.Key);
    }

    private bool IsUnused(IntentEntry entry) => entry.Value.Length == 0 || _vanishedAt.ContainsKey(entry.Key);

    // Raises a shard's horizon to its latest unused entry, and lifts the entries in use above it. A shard is replicated atomically.
    private IEnumerable<IntentEntry> Delete(IGrouping<IntentKey, IntentEntry> shard, string node)
    {
        if (shard.Where(IsUnused).MaxBy(entry => entry.Stamp) is not { Stamp: var horizon })
            return [];

        return shard.Where(entry => entry.Stamp <= horizon && !IsUnused(entry))
            .Select(entry => entry with { Stamp = horizon + 1 })
            .Append(IntentEntry.CreateNext(null, shard.Key, "", horizon, node));
    }
}
