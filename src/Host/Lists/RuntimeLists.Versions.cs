using HaActors.Net.Model;

namespace HaActors.Host.Lists;

// Prepared versions stay in the node, and reach the worker whole with their commit. They have a limit of their own, as large as that on
// the changes. A version that needs room frees the others, beginning with the one that was used longest ago.
internal sealed partial class RuntimeLists
{
    private long _uses;

    private IEnumerable<(RuntimeList List, PreparedVersion Version)> Prepared =>
        All.SelectMany(list => list.Versions.Prepared, (list, version) => (list, version));

    /// <summary>Begins an empty version, and returns its number.</summary>
    public int Prepare(RuntimeList list)
    {
        var number = list.Versions.Prepare(list);
        Report();
        return number;
    }

    /// <summary>Adds all entries or none to a version that was handed out. If a valid entry is refused, the version is dropped.</summary>
    /// <exception cref="ListException">An entry is invalid, a limit is reached, or the version was dropped.</exception>
    public void Add(RuntimeList list, int number, IReadOnlyList<(string Key, string Value)> entries)
    {
        if (number == list.Versions.Current)
        {
            Add(list, entries);
            return;
        }

        // As in HAProxy, a version that a commit has overtaken accepts entries, which never take effect.
        if (number < list.Versions.Current && list.Versions.Find(number) is null)
            list.Versions.Begin(number, list);
        var version = list.Versions.Find(number) ?? throw CreateLossError(number);
        version.LastUse = ++_uses;
        try
        {
            foreach (var (key, value) in entries)
                Validate(list, new ListEntry(0, key, value, FileValue: null));
            MakeRoom(version, entries.Count, entries.Sum(entry => entry.Key.Length + entry.Value.Length));
        }
        catch (ListException error) when (!error.IsMalformed || entries.Count > 1)
        {
            list.Versions.Drop(number);
            throw new ListException($"{error.Message}\nVersion {number} is incomplete, and cannot be committed.");
        }

        var unused = new ListDelta();
        foreach (var (key, value) in entries)
            version.Entries.Add(key, value, unused);
        Report();
    }

    /// <summary>Changes the value of entries in a prepared version. If that is refused, the version is dropped.</summary>
    /// <exception cref="ListException">The value is invalid, or a limit is reached.</exception>
    public void SetValue(RuntimeList list, PreparedVersion version, ListEntry[] entries, string value)
    {
        try
        {
            Validate(list, entries[0] with { Value = value });
            MakeRoom(version, entries: 0, entries.Sum(entry => (long)value.Length - entry.Value.Length));
        }
        catch (ListException)
        {
            list.Versions.Drop(version.Number);
            throw;
        }

        Array.ForEach(entries, entry => version.Entries.SetValue(entry, value, new ListDelta()));
    }

    /// <summary>Deletes the entries of a version. One that was dropped can then be filled again.</summary>
    public void Clear(RuntimeList list, int number)
    {
        if (number == list.Versions.Current)
            Clear(list);
        else if (number <= list.Versions.Last)
            list.Versions.Begin(number, list);
    }

    /// <summary>Replaces the entries of a list by those of a prepared version.</summary>
    /// <exception cref="ListException">The list keeps its entries.</exception>
    public void Commit(RuntimeList list, int number)
    {
        if (number <= list.Versions.Current || number > list.Versions.Last)
            throw new ListException("Version number out of range.");
        var version = list.Versions.Find(number) ?? throw CreateLossError(number);
        foreach (var entry in version.IsCheckedFor(list) ? [] : version.Entries.All)
            Validate(list, entry);
        RequireReadable(list);
        var replaced = list.Entries;
        RequireRoom(version.Entries.Changes - replaced.Changes, version.Entries.ChangedLength - replaced.ChangedLength);

        list.Entries = new ListEntries([.. version.Entries.All], deleted: replaced.CountInFile);
        try
        {
            Publish(list, delta: null);
        }
        catch (ListenException error)
        {
            list.Entries = replaced;
            Publish(list, delta: null);
            throw new ListException($"The worker has rejected the version: {error.Message.Split('\n')[0]}");
        }

        list.Versions.Advance(number);
    }

    private static ListException CreateLossError(int number) => new($"Version {number} has lost entries, and cannot be committed: "
        + "an entry was refused, the node was reloaded, or newer versions needed the room. Prepare a new version.");

    private void MakeRoom(PreparedVersion version, int entries, long length)
    {
        if (!Fits([version.Entries], entries, length))
            throw CreateLimitError();
        while (!Fits([.. Prepared.Select(each => each.Version.Entries)], entries, length))
        {
            var others = Prepared.Where(each => each.Version != version && each.Version.Entries.Changes > 0);
            var oldest = others.MinBy(each => each.Version.LastUse);
            oldest.List.Versions.Drop(oldest.Version.Number);
        }
    }
}
