using HaActors.Net.Files;

namespace HaActors.Host.Lists;

/// <summary>An entry of a list or map. The property names are a format between releases.</summary>
/// <param name="Key">For a list, the whole line.</param>
/// <param name="Value">Empty in a list.</param>
/// <param name="FileValue">The value in the file; null for an added entry.</param>
public sealed record ListEntry(int Id, string Key, string Value, string? FileValue)
{
    internal bool IsChanged => Value != FileValue;

    internal FileLine ToLine() => new(Value.Length == 0 ? Key : $"{Key} {Value}", Number: 0);
}

/// <summary>Consecutive entries, which the worker compiles together. IDs ascend in the order of the list.</summary>
internal sealed class ListSegment(int id)
{
    public int Id => id;

    public List<ListEntry> Entries { get; } = [];
}

/// <summary>What one command has changed in a list.</summary>
internal sealed class ListDelta
{
    /// <summary>One without entries no longer exists.</summary>
    public HashSet<ListSegment> Segments { get; } = [];

    public List<ListEntry> Added { get; } = [];

    public List<ListEntry> Removed { get; } = [];
}

/// <summary>
/// The current entries of a list or map, in order. As in HAProxy, a key may occur several times. The entries are divided into segments,
/// so that a change recompiles only a small part, and a request searches only a few parts. Not thread-safe.
/// </summary>
internal sealed class ListEntries
{
    private const int MinSegmentLength = 1024;
    private const int MaxSegmentsOfFile = 64;

    private readonly List<ListSegment> _segments = [];
    private readonly Dictionary<string, ListEntry[]> _byKey = [];
    private readonly int _segmentLength;
    private int _lastEntryId;
    private int _lastSegmentId;

    /// <param name="entries">With ascending IDs.</param>
    /// <param name="deleted">The number of the file's entries that they lack.</param>
    public ListEntries(IReadOnlyCollection<ListEntry> entries, int deleted = 0)
    {
        _segmentLength = Math.Max(MinSegmentLength, entries.Count / MaxSegmentsOfFile);
        Deleted = deleted;
        foreach (var entry in entries)
            Append(entry);
    }

    public IReadOnlyList<ListSegment> Segments => _segments;

    public IEnumerable<ListEntry> All => _segments.SelectMany(segment => segment.Entries);

    /// <summary>The number of entries that were added or have another value than in the file.</summary>
    public int Changes { get; private set; }

    /// <summary>The characters in those entries.</summary>
    public long ChangedLength { get; private set; }

    /// <summary>The number of the file's entries that were deleted.</summary>
    public int Deleted { get; private set; }

    /// <summary>The number of entries in the file.</summary>
    public int CountInFile => Deleted + All.Count(entry => entry.FileValue is not null);

    public bool DiffersFromFile => Changes + Deleted > 0;

    /// <summary>Returns the entries with a key, in order.</summary>
    public ListEntry[] Find(string key) => _byKey.GetValueOrDefault(key, []);

    public void Add(string key, string value, ListDelta delta)
    {
        var entry = new ListEntry(_lastEntryId + 1, key, value, FileValue: null);
        delta.Segments.Add(Append(entry));
        delta.Added.Add(entry);
    }

    public void SetValue(ListEntry entry, string value, ListDelta delta)
    {
        var next = entry with { Value = value };
        var segment = _segments[FindSegment(entry)];
        segment.Entries[segment.Entries.FindIndex(each => each.Id == entry.Id)] = next;
        _byKey[entry.Key] = Array.ConvertAll(_byKey[entry.Key], each => each.Id == entry.Id ? next : each);
        Count(entry, -1);
        Count(next, 1);
        delta.Segments.Add(segment);
    }

    public void Remove(ListEntry entry, ListDelta delta)
    {
        var position = FindSegment(entry);
        var segment = _segments[position];
        segment.Entries.RemoveAll(each => each.Id == entry.Id);
        _byKey[entry.Key] = Array.FindAll(_byKey[entry.Key], each => each.Id != entry.Id);
        if (_byKey[entry.Key].Length == 0)
            _byKey.Remove(entry.Key);
        Count(entry, -1);
        Deleted += entry.FileValue is null ? 0 : 1;
        delta.Removed.Add(entry);
        delta.Segments.Add(segment);

        if (segment.Entries.Count == 0)
            _segments.RemoveAt(position);
        else if (!TryMerge(position - 1, delta))
            TryMerge(position, delta);
    }

    public void Clear()
    {
        Deleted = CountInFile;
        Changes = 0;
        ChangedLength = 0;
        _segments.Clear();
        _byKey.Clear();
    }

    private ListSegment Append(ListEntry entry)
    {
        if (_segments.Count == 0 || _segments[^1].Entries.Count >= _segmentLength)
            _segments.Add(new ListSegment(++_lastSegmentId));
        _segments[^1].Entries.Add(entry);
        _byKey[entry.Key] = [.. Find(entry.Key), entry];
        _lastEntryId = entry.Id;
        Count(entry, 1);
        return _segments[^1];
    }

    private int FindSegment(ListEntry entry) => _segments.FindLastIndex(segment => segment.Entries[0].Id <= entry.Id);

    /// <summary>Joins a segment with the next if they fit into one. Otherwise, deletions would leave ever more short segments.</summary>
    private bool TryMerge(int first, ListDelta delta)
    {
        if (first < 0 || first + 1 == _segments.Count)
            return false;
        var (kept, next) = (_segments[first], _segments[first + 1]);
        if (kept.Entries.Count + next.Entries.Count > _segmentLength)
            return false;
        kept.Entries.AddRange(next.Entries);
        next.Entries.Clear();
        _segments.RemoveAt(first + 1);
        delta.Segments.UnionWith([kept, next]);
        return true;
    }

    private void Count(ListEntry entry, int sign)
    {
        if (!entry.IsChanged)
            return;
        Changes += sign;
        ChangedLength += sign * (entry.Key.Length + entry.Value.Length);
    }
}
