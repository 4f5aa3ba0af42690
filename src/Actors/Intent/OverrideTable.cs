using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Intent;

/// <summary>The states and weights that operators have given to servers and frontends: a view of the operator intent. Immutable.</summary>
public sealed record OverrideTable(ImmutableSortedDictionary<(string Backend, string Name), TrafficOverride> Entries) : INodeMessage
{
    // Limits the table so that a peer cannot exhaust memory. The limit exceeds the number of servers in any cluster.
    private const int MaxEntries = 100_000;

    public static readonly OverrideTable Empty = new(ImmutableSortedDictionary<(string, string), TrafficOverride>.Empty);

    /// <summary>Merges the newer entries. Returns this instance if there are none.</summary>
    public OverrideTable With(IEnumerable<TrafficOverride> entries)
    {
        var merged = Entries.ToBuilder();
        var changed = false;
        foreach (var entry in entries)
        {
            var known = merged.GetValueOrDefault(entry.Key);
            if (known is null ? merged.Count < MaxEntries : entry.Supersedes(known))
            {
                merged[entry.Key] = entry;
                changed = true;
            }
        }

        return changed ? new OverrideTable(merged.ToImmutable()) : this;
    }

    /// <summary>Returns the effective admin state.</summary>
    /// <param name="isDisabled">True if the configuration disables the server. That setting applies until an operator sets a state.</param>
    public AdminState StateOf(string backend, string name, bool isDisabled = false) =>
        AdminStates.Parse(Entries.GetValueOrDefault((backend, name))?.State) ?? (isDisabled ? AdminState.Maint : AdminState.Ready);

    /// <summary>Returns the effective weight.</summary>
    public int WeightOf(string backend, string name, int configured) =>
        Entries.TryGetValue((backend, name), out var entry) && entry.Weight >= 0 ? entry.Weight : configured;
}

/// <summary>
/// The last overrides known to this process. Outlives actor systems, so a node that was cut off continues with them. Thread-safe.
/// </summary>
public sealed class OverrideHolder
{
    private volatile OverrideTable _last = OverrideTable.Empty;

    public OverrideTable Last
    {
        get => _last;
        set => _last = value;
    }
}
