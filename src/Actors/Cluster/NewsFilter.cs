namespace HaActors.Actors.Cluster;

/// <summary>
/// Chooses what of a long table a node tells its peers at each report: all that says something new, and now and then one of the others, for whom a message
/// was lost to. One per table.
/// </summary>
/// <param name="saySame">Whether the second entry tells nothing new to who has heard the first.</param>
internal sealed class NewsFilter<T>(Func<T, string> nameOf, Func<T, T, bool> saySame)
{
    private const int ReportsPerRepeat = 3;
    private const int LeastAge = 5;     // of what is repeated, in reports

    private readonly Dictionary<string, (T Entry, long Report)> _told = [];
    private long _report;
    private long _repeated;     // the report that had something old last

    /// <summary>What goes into the next report.</summary>
    public List<T> Next(IEnumerable<T> table)
    {
        _report++;
        var old = new List<T>();
        var next = new List<T>();
        foreach (var entry in table)
        {
            var isOld = _told.TryGetValue(nameOf(entry), out var told) && saySame(told.Entry, entry);
            (isOld ? old : next).Add(entry);
            // The next report most likely has this very one, which need not be compared server by server.
            if (isOld)
                _told[nameOf(entry)] = (entry, told.Report);
        }

        if (old.Count > 0 && _report - _repeated >= ReportsPerRepeat && old.MinBy(ReportOf) is var oldest && _report - ReportOf(oldest!) >= LeastAge)
        {
            next.Add(oldest!);
            _repeated = _report;
        }

        next.ForEach(entry => _told[nameOf(entry)] = (entry, _report));
        return next;
    }

    /// <summary>Somebody has come who has heard nothing.</summary>
    public void Forget() => _told.Clear();

    /// <summary>An entry has left the table; one of its name would be news.</summary>
    public void Forget(string name) => _told.Remove(name);

    private long ReportOf(T entry) => _told[nameOf(entry)].Report;
}
