using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Net.Traffic;

/// <summary>The public keys that a node has downloaded from a source.</summary>
/// <param name="Version">When a node first saw these keys, in Unix milliseconds. Always above that of the keys before.</param>
public sealed record KeySet(KeySetSource Source, long Version, ImmutableArray<JwtKey> Keys)
{
    public const int MaxKeys = 64;

    public bool IsValid() => Version is > 0 and < long.MaxValue / 2 && Keys is { IsDefault: false, Length: <= MaxKeys }
        && Keys.All(key => key is { Type: > JwtKeyType.Secret and <= JwtKeyType.P521 });
}

/// <summary>The key sets of the cluster. For each source, the highest version wins. Thread-safe.</summary>
public sealed class KeySetTable
{
    /// <summary>How many sets of sources that are no longer configured stay, so that a rollback finds them.</summary>
    public const int MaxUnused = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<KeySetSource, KeySet> _sets = [];

    /// <summary>Raised on the caller's thread, outside the lock.</summary>
    public event Action<KeySet>? Changed;

    public KeySet[] ReadAll()
    {
        lock (_lock)
            return [.. _sets.Values];
    }

    public KeySet? Find(KeySetSource source)
    {
        lock (_lock)
            return _sets.GetValueOrDefault(source);
    }

    /// <summary>Stores a download, unless a peer's has arrived since it began.</summary>
    /// <param name="before">The result of <see cref="Find"/> when the download began.</param>
    public void Replace(KeySetSource source, KeySet? before, ImmutableArray<JwtKey> keys, DateTimeOffset now)
    {
        if (ReferenceEquals(Find(source), before) && before?.Keys.SequenceEqual(keys) != true)
            Merge(new KeySet(source, Math.Max(now.ToUnixTimeMilliseconds(), (before?.Version ?? 0) + 1), keys));
    }

    /// <summary>The result does not depend on the order of the calls, or on duplicates.</summary>
    public void Merge(KeySet set)
    {
        lock (_lock)
        {
            if (_sets.TryGetValue(set.Source, out var known) && !IsNewer(set, known))
                return;
            _sets[set.Source] = set;
        }

        Changed?.Invoke(set);
    }

    /// <summary>Forgets the oldest sets of other sources, beyond <see cref="MaxUnused"/>.</summary>
    public void Retain(IReadOnlySet<KeySetSource> used)
    {
        lock (_lock)
        {
            var unused = _sets.Values.Where(set => !used.Contains(set.Source)).OrderByDescending(set => set.Version);
            foreach (var set in unused.Skip(MaxUnused).ToList())
                _sets.Remove(set.Source);
        }
    }

    private static bool IsNewer(KeySet set, KeySet known) =>
        set.Version > known.Version || (set.Version == known.Version && string.CompareOrdinal(Describe(set), Describe(known)) > 0);

    private static string Describe(KeySet set) => string.Join(' ', set.Keys.Select(key => $"{key} {key.Algorithm} {key.Material}"));
}
