using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Traffic;

/// <summary>The states and weights that operators have given to servers and frontends: a view of the operator intent. Immutable.</summary>
public sealed record OverrideTable(ImmutableSortedDictionary<(string Backend, string Name), TrafficOverride> Entries) : INodeMessage
{
    // More than any cluster has servers; a peer must not fill our memory.
    private const int MostEntries = 100_000;

    // An entry has three names of 63 characters at most, and is below 300 bytes in JSON: a message stays far below Akka's maximum-frame-size of
    // 128000 bytes, above which one is not sent.
    private const int MostPerMessage = 250;

    public static readonly OverrideTable Empty = new(ImmutableSortedDictionary<(string, string), TrafficOverride>.Empty);

    /// <summary>Takes in what is newer; the same table if nothing is.</summary>
    public OverrideTable With(IEnumerable<TrafficOverride> entries)
    {
        var merged = Entries.ToBuilder();
        var changed = false;
        foreach (var entry in entries)
        {
            var known = merged.GetValueOrDefault(entry.Key);
            if (known is null ? merged.Count < MostEntries : entry.Beats(known))
            {
                merged[entry.Key] = entry;
                changed = true;
            }
        }

        return changed ? new OverrideTable(merged.ToImmutable()) : this;
    }

    /// <summary>Entries as messages for nodes of release 0.1.</summary>
    public static IEnumerable<ClusterMessages.Overrides> Batches(IEnumerable<TrafficOverride> entries) =>
        entries.Chunk(MostPerMessage).Select(chunk => new ClusterMessages.Overrides([.. chunk]));

    /// <summary>The state in force.</summary>
    /// <param name="isDisabled">By the configuration, which counts until somebody says a state.</param>
    public AdminState StateOf(string backend, string name, bool isDisabled = false) =>
        AdminStates.Of(Entries.GetValueOrDefault((backend, name))?.State) ?? (isDisabled ? AdminState.Maint : AdminState.Ready);

    /// <summary>The weight in force.</summary>
    public int WeightOf(string backend, string name, int configured) =>
        Entries.TryGetValue((backend, name), out var entry) && entry.Weight >= 0 ? entry.Weight : configured;
}

/// <summary>
/// What operators said, as this process last knew it. Outlives actor systems: a node that was cut off goes on from it. Safe from any thread.
/// </summary>
public sealed class OverrideMemory
{
    private volatile OverrideTable _last = OverrideTable.Empty;

    public OverrideTable Last
    {
        get => _last;
        set => _last = value;
    }
}
