namespace HaActors.Proxy.Limits;

/// <summary>The limits that have counted one request, so that the counts can be taken back. Pooled with the request.</summary>
internal sealed class RequestCounts
{
    private readonly List<(LimitTable Table, LimitSource Source, long Time)> _counts = [];

    public void Add(LimitTable table, in LimitSource source, long now) => _counts.Add((table, source, now));

    public void Refund()
    {
        foreach (var (table, source, time) in _counts)
            table.Refund(source, time);
        Clear();
    }

    /// <summary>Takes the request back from the limits that count only admitted ones.</summary>
    public void OnRefused()
    {
        for (var i = _counts.Count - 1; i >= 0; i--)
        {
            var (table, source, time) = _counts[i];
            if (!table.Settings.CountsOnlyAdmitted)
                continue;
            table.Refund(source, time);
            _counts.RemoveAt(i);
        }
    }

    public void Clear() => _counts.Clear();
}
