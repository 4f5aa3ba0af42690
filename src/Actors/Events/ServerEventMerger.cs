using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Events;

/// <summary>
/// Makes one event of the changes that the checks of several sites report for one address. The event waits for the remaining checks of
/// the address, but no longer than they need. A server that the operator has named keeps its own events. Pure; the caller supplies a
/// monotonic time.
/// </summary>
internal sealed class ServerEventMerger
{
    private const int MaxNames = 3;

    // A slow check must not keep a failure out of the history. It then gets an event of its own.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly OrderedDictionary<string, Group> _groups = [];

    /// <summary>True while events are held back. The caller then calls <see cref="Merge"/> periodically.</summary>
    public bool IsHolding => _groups.Count > 0;

    /// <summary>Returns the events to record now.</summary>
    public List<ChangeEvents.Change> Merge(IEnumerable<ChangeEvents.Change> changes, ServiceMap map, TimeSpan now)
    {
        List<ChangeEvents.Change> passed = [];
        foreach (var change in changes)
        {
            if (change.Server is not { } name || !map.IsKnownByAddress(name))
                passed.Add(change);
            else if (!map.SharesServers(name.Backend))
                Add(change, name.Backend, map.FindServer(name.Backend, name.Server)!, map, now, passed);
        }

        foreach (var address in _groups.Where(group => group.Value.Due <= now).Select(group => group.Key).ToList())
            passed.Add(Release(address));
        return passed;
    }

    private void Add(
        ChangeEvents.Change change, string backend, ServerSettings server, ServiceMap map, TimeSpan now, List<ChangeEvents.Change> passed)
    {
        var key = $"{change.Kind} {server.Address}";
        if (_groups.TryGetValue(key, out var group) && group.First.State != change.State)
            passed.Add(Release(key));
        if (!_groups.TryGetValue(key, out group))
        {
            var users = map.ServersAt(server.Address)
                .Where(each => map.IsKnownByAddress(new(each.Backend, each.Server.Name)) && !map.SharesServers(each.Backend)).ToList();
            var wait = users.Max(each => map.FindBackend(each.Backend)!.CheckOf(each.Server)?.LongestReaction() ?? TimeSpan.Zero);
            var due = now + (wait < MaxWait ? wait : MaxWait);
            group = _groups[key] = new Group(change with { Subject = server.Address }, [.. users.Select(each => each.Backend)], due);
        }

        group.Titles.Add(map.TitleOf(backend));
        group.Awaited.Remove(backend);
        if (group.Awaited.Count == 0)
            passed.Add(Release(key));
    }

    private ChangeEvents.Change Release(string key)
    {
        _groups.Remove(key, out var group);
        return group!.First with { Text = $"{group.First.Text} ({NameList.Format(group.Titles, MaxNames)})" };
    }

    /// <param name="Awaited">The backends that have not reported the change.</param>
    private sealed record Group(ChangeEvents.Change First, HashSet<string> Awaited, TimeSpan Due)
    {
        public SortedSet<string> Titles { get; } = new(StringComparer.Ordinal);
    }
}
