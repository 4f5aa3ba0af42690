using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.ListedNames;

/// <summary>
/// The names that commands and files have listed for sites. <see cref="NameActor"/> replicates it, and the host stores and applies it. One
/// per process. Thread-safe.
/// </summary>
public sealed class NameTable(TimeProvider time)
{
    /// <summary>How many removals are remembered at least, so that a node that was away does not bring their names back.</summary>
    public const int KeptRemovals = 10_000;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, ListedName[]> _byName = [];
    private int _recentRemovals;

    /// <summary>Raised with the new entries, and with true unless they came from a peer. Handlers must not block.</summary>
    public event Action<ImmutableArray<ListedName>, bool>? Changed;

    /// <summary>Returns a task that completes when the changes so far are stored, and the proxy has them.</summary>
    public Func<Task> WhenApplied { get; set; } = () => Task.CompletedTask;

    public IEnumerable<ListedName> Entries => _byName.SelectMany(each => each.Value);

    /// <summary>Returns the entries of a name, one for each site. The caller must not change the array.</summary>
    public ListedName[] Find(string name) => _byName.TryGetValue(name, out var entries) ? entries : [];

    /// <summary>Adds or removes names, even if the clock of the node that wrote their last entries is ahead.</summary>
    public void Write(string site, IEnumerable<string> names, bool isRemoved, string source)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        Merge(names.Select(CreateEntry), isLocal: true);

        ListedName CreateEntry(string name)
        {
            var stamp = Find(name).Select(each => each.Stamp + 1).Append(now).Max();
            var since = Array.Find(Find(name), each => each.Site == site && !each.IsRemoved)?.Since ?? stamp;
            return new ListedName(name, site, isRemoved, source, stamp, since);
        }
    }

    /// <param name="entries">Enumerated under the table's lock.</param>
    /// <param name="isLocal">False if the entries came from a peer. Such entries are not forwarded to other nodes.</param>
    public void Merge(IEnumerable<ListedName> entries, bool isLocal = false)
    {
        lock (_lock)
        {
            ImmutableArray<ListedName> added = [.. entries.Where(TryAdd)];
            _recentRemovals += added.Count(entry => entry.IsRemoved);
            if (_recentRemovals > KeptRemovals)
                ForgetOldRemovals();
            if (!added.IsEmpty)
                Changed?.Invoke(added, isLocal);
        }
    }

    private static bool Replaces(ListedName entry, ListedName known) =>
        entry.Stamp != known.Stamp ? entry.Stamp > known.Stamp : string.CompareOrdinal($"{entry}", $"{known}") > 0;

    private bool TryAdd(ListedName entry)
    {
        var known = Find(entry.Name);
        if (Array.Exists(known, each => each.Site == entry.Site && (each == entry || !Replaces(entry, each))))
            return false;
        _byName[entry.Name] = [.. known.Where(each => each.Site != entry.Site), entry];
        return true;
    }

    private void ForgetOldRemovals()
    {
        _recentRemovals = 0;
        var removed = _byName.Where(each => each.Value.All(entry => entry.IsRemoved));
        foreach (var (name, _) in removed.OrderByDescending(each => each.Value.Max(entry => entry.Stamp)).Skip(KeptRemovals))
            _byName.TryRemove(name, out _);
    }
}
