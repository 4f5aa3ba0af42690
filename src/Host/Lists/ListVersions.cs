namespace HaActors.Host.Lists;

/// <summary>A version of a list that no request uses yet.</summary>
/// <param name="checkedFor">The list whose rules have accepted the entries.</param>
internal sealed class PreparedVersion(int number, RuntimeList checkedFor)
{
    // The list itself would keep its whole configuration alive.
    private readonly object _rules = checkedFor.Identity;

    public int Number => number;

    public ListEntries Entries { get; } = new([]);

    /// <summary>The order of the last use among all versions of the node.</summary>
    public long LastUse { get; set; }

    public bool IsCheckedFor(RuntimeList list) => _rules == list.Identity;
}

/// <summary>
/// The versions of one list, numbered as in HAProxy: <c>prepare</c> hands out the next number, and <c>commit</c> makes a number between
/// the current and the last one current. A version that is dropped has lost its entries, and cannot be committed. No number is used twice,
/// so a script never commits the entries of another. Not thread-safe.
/// </summary>
internal sealed class ListVersions
{
    /// <summary>The limit on the prepared versions of one list.</summary>
    public const int MaxPrepared = 64;

    private readonly SortedDictionary<int, PreparedVersion> _prepared = [];

    public int Current { get; private set; }

    public int Last { get; private set; }

    public IReadOnlyCollection<PreparedVersion> Prepared => _prepared.Values;

    public PreparedVersion? Find(int number) => _prepared.GetValueOrDefault(number);

    public int Prepare(RuntimeList list) => Begin(++Last, list).Number;

    /// <summary>Begins a version again without entries.</summary>
    public PreparedVersion Begin(int number, RuntimeList list)
    {
        if (!_prepared.Remove(number) && _prepared.Count == MaxPrepared)
            Drop(_prepared.Keys.First());
        return _prepared[number] = new PreparedVersion(number, list);
    }

    public void Drop(int number) => _prepared.Remove(number);

    public void DropAll() => _prepared.Clear();

    /// <summary>Makes a version current, and frees the older ones.</summary>
    public void Advance(int number)
    {
        Current = number;
        foreach (var older in _prepared.Keys.Where(each => each <= number).ToList())
            Drop(older);
    }
}
