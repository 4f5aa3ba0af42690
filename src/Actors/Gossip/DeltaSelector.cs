namespace HaActors.Actors.Gossip;

/// <summary>
/// Selects the entries of a large table to include in each report: all changed entries, and occasionally an unchanged one in case a message
/// was lost. One per table.
/// </summary>
/// <param name="isUnchanged">Whether the second entry is equivalent to the first for the receiver.</param>
internal sealed class DeltaSelector<T>(Func<T, string> nameOf, Func<T, T, bool> isUnchanged)
{
    private const int ReportsPerResend = 3;
    private const int MinResendAge = 5;     // in reports

    private readonly Dictionary<string, (T Entry, long Report)> _sent = [];
    private long _report;
    private long _lastResend;     // the last report that included an unchanged entry

    /// <summary>Returns the entries for the next report.</summary>
    public List<T> SelectForNextReport(IEnumerable<T> table)
    {
        _report++;
        var old = new List<T>();
        var next = new List<T>();
        foreach (var entry in table)
        {
            var isSame = _sent.TryGetValue(nameOf(entry), out var sent) && isUnchanged(sent.Entry, entry);
            (isSame ? old : next).Add(entry);
            // Remember this instance of the entry. The next table probably contains the same instance, which can then be compared by
            // reference instead of server by server.
            if (isSame)
                _sent[nameOf(entry)] = (entry, sent.Report);
        }

        if (old.Count > 0
            && _report - _lastResend >= ReportsPerResend
            && old.MinBy(LastReportNumberOf) is var oldest
            && _report - LastReportNumberOf(oldest!) >= MinResendAge)
        {
            next.Add(oldest!);
            _lastResend = _report;
        }

        next.ForEach(entry => _sent[nameOf(entry)] = (entry, _report));
        return next;
    }

    /// <summary>Drops a removed entry, so that a later entry with the same name counts as changed.</summary>
    public void Remove(string name) => _sent.Remove(name);

    private long LastReportNumberOf(T entry) => _sent[nameOf(entry)].Report;
}
