using System.Collections.Immutable;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Protocol;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Lists;

/// <summary>
/// The changes that scripts have made to the lists and maps of this node. The node owns them, so a new worker and a new configuration get
/// them again. A change belongs to one version of its file, and ends with it. Used by one thread; see <see cref="IListAccess"/>.
/// </summary>
/// <param name="send">Sends a request to the current worker, if there is one.</param>
/// <param name="read">Reads a file.</param>
/// <param name="inherited">The changes in the program that this one has replaced.</param>
internal sealed partial class RuntimeLists(
    Action<WorkerRequest.Command> send, Func<string, byte[]> read, ImmutableArray<HeldList> inherited)
{
    /// <summary>The limit on the entries of all lists that were added or got another value. Deletions need no memory.</summary>
    public const int MaxChanges = 100_000;

    /// <summary>The limit on the characters in those entries.</summary>
    public const int MaxChangedLength = 16_000_000;

    private ImmutableArray<HeldList> _inherited = inherited;
    private ListCatalog _catalog = new(FileSnapshot.Empty);
    private List<string> _reported = [];
    private volatile bool _hasChanges;

    public ListOptions Options { get; set; } = new();

    /// <summary>True if any list is live or has a prepared version. Any thread may read it, without waiting for the worker.</summary>
    public bool HasChanges => _hasChanges;

    public IEnumerable<RuntimeList> All => _catalog.Lists;

    /// <summary>Moves the changes to the next configuration. The worker has them before any request uses that configuration.</summary>
    /// <param name="apply">Gives the worker the configuration.</param>
    /// <exception cref="ListenException">The worker has rejected it. The changes remain with the previous configuration.</exception>
    public void Reconfigure(ProxyConfiguration next, FileSnapshot files, IEnumerable<MapUse> maps, Action apply)
    {
        var catalog = ListCatalog.Create(next, files, maps, Options, read);
        catalog.InheritContent(_catalog);
        var hadChanges = _catalog.Live.Any();
        foreach (var list in Options.KeepsContent() || hadChanges || !_inherited.IsEmpty ? catalog.Lists : [])
            Continue(list);
        try
        {
            SendLive(catalog, send);
            apply();
        }
        catch (Exception error) when (error is ListenException or FormatException or InputFileException && catalog.Live.Any())
        {
            Replay(send);
            if (error is ListenException)
                throw;
            throw new ListenException(
                $"a list that was changed through the socket does not fit the new rules; run haactors reload first: {error.Message}",
                Errno.Invalid);
        }

        foreach (var list in catalog.Lists)
        {
            if (_catalog.Find(list.Name) is { } earlier)
                list.Versions = earlier.Versions;
        }

        _catalog = catalog;
        if (!next.Frontends.IsEmpty)
            _inherited = [];
        if (hadChanges)
            send(_catalog.DescribeLive());
        Report();
    }

    /// <summary>Gives a worker exactly the current changes.</summary>
    public void Replay(Action<WorkerRequest.Command> sendToWorker)
    {
        SendLive(_catalog, sendToWorker);
        sendToWorker(_catalog.DescribeLive());
    }

    public ImmutableArray<HeldList> Hold() =>
        [.. _inherited, .. _catalog.Live.Where(list => list.DiffersFromFile).Select(list => list.Hold())];

    /// <summary>Resumes the changes of an earlier <see cref="Hold"/> for the lists that have that version of their files again.</summary>
    /// <returns>The number of those lists.</returns>
    public int Resume(IEnumerable<HeldList> changes)
    {
        var resumed = 0;
        foreach (var held in changes)
        {
            if (_catalog.Find(held.Name) is not { IsLive: false } list)
                continue;
            list.TryLoadContent();
            list.Continue(held);
            if (!list.IsLive)
                continue;
            Publish(list, delta: null);
            resumed++;
        }

        return resumed;
    }

    /// <summary>Gives all lists the content of their files again, and frees their prepared versions.</summary>
    /// <returns>False if none was changed.</returns>
    public bool EndChanges()
    {
        var hadChanges = _catalog.Live.Any();
        foreach (var list in All)
            list.EndChanges();
        if (hadChanges)
            send(_catalog.DescribeLive());
        Report();
        return hadChanges;
    }

    /// <summary>Adds all entries or none.</summary>
    /// <exception cref="ListException">An entry is invalid, or a limit is reached.</exception>
    public void Add(RuntimeList list, IReadOnlyList<(string Key, string Value)> entries)
    {
        RequireRoom(entries.Count, entries.Sum(entry => entry.Key.Length + entry.Value.Length));
        foreach (var (key, value) in entries)
            Validate(list, new ListEntry(0, key, value, FileValue: null));
        var added = Change(list, delta =>
        {
            foreach (var (key, value) in entries)
                list.Entries.Add(key, value, delta);
        });
        try
        {
            Publish(list, added);
        }
        catch (ListenException error)
        {
            // The next worker would reject the entries too, and could not start.
            added.Added.ForEach(entry => list.Entries.Remove(entry, new ListDelta()));
            Publish(list, delta: null);
            throw new ListException($"The worker has rejected the entry: {error.Message.Split('\n')[0]}");
        }
    }

    /// <exception cref="ListException">The value is invalid, or a limit is reached.</exception>
    public void SetValue(RuntimeList list, ListEntry[] entries, string value)
    {
        var growth = entries.Sum(entry => (long)value.Length + (entry.IsChanged ? -entry.Value.Length : entry.Key.Length));
        RequireRoom(entries.Count(entry => !entry.IsChanged), growth);
        Validate(list, entries[0] with { Value = value });
        Publish(list, Change(list, delta => Array.ForEach(entries, entry => list.Entries.SetValue(entry, value, delta))));
    }

    public void Remove(RuntimeList list, ListEntry[] entries) =>
        Publish(list, Change(list, delta => Array.ForEach(entries, entry => list.Entries.Remove(entry, delta))));

    public void Clear(RuntimeList list)
    {
        Change(list, _ => list.Entries.Clear());
        Publish(list, delta: null);
    }

    private static void Validate(RuntimeList list, ListEntry entry)
    {
        if (entry.Key.Concat(entry.Value).Any(character => char.IsControl(character) && character != '\t'))
            throw new ListException("An entry cannot contain control characters.");
        foreach (var condition in list.Conditions)
            condition.Validate(list, entry);
        if (list.Maps.Select(use => MapKeys.FindError(use.Match, entry.Key)).OfType<string>().FirstOrDefault() is { } error)
            throw new ListException($"'{entry.Key}': {error.ReplaceLineEndings(" ").TrimEnd('.')}.");
    }

    private static void SendLive(ListCatalog catalog, Action<WorkerRequest.Command> sendToWorker)
    {
        if (catalog.Live.ToList() is [_, ..] live)
            sendToWorker(catalog.DescribeWhole(live));
    }

    // A condition is replaced with all its lists. If one of them cannot be read, the command fails before it has changed anything.
    private static void RequireReadable(RuntimeList list)
    {
        foreach (var other in list.Conditions.SelectMany(condition => condition.Lists.Values))
            _ = other.Entries;
    }

    private static bool Fits(List<ListEntries> lists, int entries, long length) =>
        lists.Sum(each => each.Changes) + entries <= MaxChanges && lists.Sum(each => each.ChangedLength) + length <= MaxChangedLength;

    private static ListException CreateLimitError() => new($"The lists of a node can have {MaxChanges} added or changed entries, with "
        + $"{MaxChangedLength} characters in all. Delete some, or write them to the file and reload.");

    private static ListDelta Change(RuntimeList list, Action<ListDelta> change)
    {
        RequireReadable(list);
        var delta = new ListDelta();
        change(delta);
        return delta;
    }

    private void Continue(RuntimeList list)
    {
        list.TryLoadContent();
        if (_catalog.Find(list.Name) is { } earlier)
            list.Continue(earlier);
        else if (_inherited.FirstOrDefault(each => each.Name == list.Name) is { } held)
            list.Continue(held);
    }

    private void RequireRoom(int entries, long length)
    {
        if (!Fits([.. _catalog.Live.Select(list => list.Entries)], entries, length))
            throw CreateLimitError();
    }

    /// <param name="delta">Null to send the whole list.</param>
    private void Publish(RuntimeList list, ListDelta? delta)
    {
        var request = list.IsLive && delta is not null ? _catalog.Describe(list, delta) : _catalog.DescribeWhole([list]);
        list.IsLive = true;
        Report();
        send(request);
    }

    private void Report()
    {
        _hasChanges = _catalog.Live.Any() || Prepared.Any();
        var changed = _catalog.Live.Where(list => list.DiffersFromFile).Select(list => list.Name).ToList();
        if (!changed.SequenceEqual(_reported))
            Options.Report(_reported = changed);
    }
}
