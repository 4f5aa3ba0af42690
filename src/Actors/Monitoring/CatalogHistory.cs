using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using HaActors.Actors.Model;
using HaActors.Actors.Serialization;
using HaActors.Net.Model;

namespace HaActors.Actors.Monitoring;

/// <summary>
/// Computes this node's catalog (its VIPs and what it serves on them), and remembers which entries reloads have added or removed. One
/// per process; thread-safe.
/// </summary>
public sealed class CatalogHistory(TimeProvider time)
{
    // The maximum size of a catalog. A node report that contains the catalog and the list of its recent additions must stay below
    // ClusterMessageSerializer.MaxBodyBytes. A catalog of 1000 VIPs needs about 200 kB.
    private const int MaxBytes = 300_000;

    // Removed entries do not count towards MaxBytes.
    private const int MaxRemovals = 1000;

    private readonly Lock _lock = new();
    private NodeConfiguration? _settings;
    private ImmutableArray<string> _failed = [];
    private HashSet<string> _keys = [];
    private Dictionary<string, long> _changedAt = [];
    private (string? Hash, ServiceCatalog Catalog) _current = (null, new ServiceCatalog([], []));

    /// <summary>
    /// Returns the catalog and its hash, or null if it is too large to send. The other nodes then assume that this node lacks nothing.
    /// </summary>
    /// <param name="failedFrontends">The frontends that cannot listen.</param>
    public (string Hash, ServiceCatalog Catalog)? Update(NodeConfiguration settings, ImmutableArray<string> failedFrontends)
    {
        lock (_lock)
        {
            var isNew = !ReferenceEquals(settings, _settings);
            if (isNew)
                RecordChanges(settings);
            if (isNew || !failedFrontends.SequenceEqual(_failed))
            {
                var catalog = ServiceCatalog.From(settings, frontend => !failedFrontends.Contains(frontend));
                var bytes = JsonSerializer.SerializeToUtf8Bytes(catalog, WireJson.Default.ServiceCatalog);
                _current = (bytes.Length > MaxBytes ? null : Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 8), catalog);
            }

            (_settings, _failed) = (settings, failedFrontends);
            ImmutableArray<string> recent = [.. _changedAt.Where(IsRecent).Select(change => change.Key)];
            return _current.Hash is { } hash ? (hash, _current.Catalog with { Recent = recent.IsEmpty ? null : recent }) : null;
        }
    }

    private void RecordChanges(NodeConfiguration settings)
    {
        var keys = ServiceCatalog.From(settings, _ => true).Keys().ToHashSet();
        var changed = _settings is null ? [] : keys.Except(_keys).Concat(_keys.Except(keys));
        var all = changed.Select(key => KeyValuePair.Create(key, time.GetTimestamp())).Concat(_changedAt.Where(IsRecent))
            .DistinctBy(change => change.Key).ToLookup(change => keys.Contains(change.Key));
        _changedAt = all[true].Concat(all[false].Take(MaxRemovals)).ToDictionary();
        _keys = keys;
    }

    private bool IsRecent(KeyValuePair<string, long> change) => time.GetElapsedTime(change.Value) < ServiceCatalog.RolloutTime;
}
