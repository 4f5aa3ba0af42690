using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Messages;

/// <summary>
/// A reload has activated new settings. Both settings include the discovered and added servers. Every subscriber receives this message
/// before any message that another child of the guardian has produced under the new settings.
/// </summary>
public sealed class SettingsChanged(NodeConfiguration previous, NodeConfiguration next) : INodeMessage
{
    public NodeConfiguration Previous { get; } = previous;

    public NodeConfiguration Next { get; } = next;

    public EntryChanges<BackendSettings> Backends { get; } = new(previous.Backends, next.Backends, backend => backend.Name);

    public EntryChanges<FrontendSettings> Frontends { get; } = new(previous.Frontends, next.Frontends, frontend => frontend.Name);

    public EntryChanges<VipSettings> Vips { get; } = new(previous.Vips, next.Vips, vip => vip.Name);

    public IEnumerable<string> NextBackends => Next.Backends.Select(backend => backend.Name);

    public IEnumerable<string> NextVips => Next.Vips.Select(vip => vip.Name);

    public IEnumerable<string> NextSpreadVips => Next.Vips.Where(vip => vip.Spread != VipSpread.None).Select(vip => vip.Name);

    public IEnumerable<string> NextTracks => Next.Tracks.Select(track => track.Name);
}

/// <summary>The differences between two lists of named settings, compared by value.</summary>
public sealed class EntryChanges<T>
    where T : class
{
    public EntryChanges(ImmutableArray<T> previous, ImmutableArray<T> next, Func<T, string> nameOf)
    {
        var (before, comparer) = (previous.ToDictionary(nameOf), new SettingsComparer());
        Added = [.. next.Where(entry => !before.ContainsKey(nameOf(entry)))];
        Changed = [.. next.Where(entry => before.TryGetValue(nameOf(entry), out var old) && !comparer.AreEqual(old, entry))];
        Removed = [.. previous.ExceptBy(next.Select(nameOf), nameOf)];
        Names = [.. Added.Concat(Changed).Concat(Removed).Select(nameOf)];
    }

    public ImmutableArray<T> Added { get; }

    /// <summary>The new values of the entries that differ.</summary>
    public ImmutableArray<T> Changed { get; }

    public ImmutableArray<T> Removed { get; }

    /// <summary>The names of the added, changed and removed entries.</summary>
    public ImmutableHashSet<string> Names { get; }
}
