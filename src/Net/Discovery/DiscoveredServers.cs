using System.Collections.Immutable;

namespace HaActors.Net.Discovery;

/// <summary>
/// The servers that one node has found for one backend. Nodes exchange and store this record, and its properties are JSON keys.
/// </summary>
/// <param name="Servers">In the text form of <see cref="ServerEntry"/>.</param>
/// <param name="UpdatedUnixMs">The time of the last successful lookup; 0 if there was none.</param>
/// <param name="Stamp">When the node last published the list, in Unix milliseconds. It increases with each change.</param>
/// <param name="Error">The error of the last lookup, or empty.</param>
public sealed record DiscoveredList(
    string Backend, string Node, ImmutableArray<string> Servers, long UpdatedUnixMs, long Stamp, string Error)
{
    /// <summary>Whether a list from a peer or a file can be used.</summary>
    public bool IsValid() => Servers is { IsDefault: false, Length: <= ServerSource.MaxServers }
        && Servers.All(line => line is not null && ServerEntry.TryParse(line) is not null)
        && UpdatedUnixMs >= 0 && UpdatedUnixMs < DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}

/// <summary>The latest lists of all sources. One per process. One actor writes it; any thread may read it.</summary>
public sealed class DiscoveredServers
{
    private volatile ImmutableDictionary<(string Backend, string Node), DiscoveredList> _lists =
        ImmutableDictionary<(string, string), DiscoveredList>.Empty;

    /// <summary>Raised on the writer's thread when a list is added, removed or has a new stamp.</summary>
    public event Action? Changed;

    public IEnumerable<DiscoveredList> All => _lists.Values;

    public DiscoveredList? Find(string backend, string node) => _lists.GetValueOrDefault((backend, node));

    /// <summary>A backend's lists, ordered by node.</summary>
    public IEnumerable<DiscoveredList> GetLists(string backend) =>
        All.Where(list => list.Backend == backend).OrderBy(list => list.Node, StringComparer.Ordinal);

    /// <returns>True if the list is new or its servers have changed.</returns>
    public bool Set(DiscoveredList list)
    {
        var before = Find(list.Backend, list.Node);
        _lists = _lists.SetItem((list.Backend, list.Node), list);
        if (before?.Stamp != list.Stamp)
            Changed?.Invoke();
        return before is null || !before.Servers.SequenceEqual(list.Servers);
    }

    /// <returns>True if a list was removed.</returns>
    public bool Retain(Func<DiscoveredList, bool> keep)
    {
        var removed = _lists.Where(each => !keep(each.Value)).Select(each => each.Key).ToList();
        if (removed.Count == 0)
            return false;
        _lists = _lists.RemoveRange(removed);
        Changed?.Invoke();
        return true;
    }
}
