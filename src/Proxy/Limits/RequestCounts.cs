namespace HaActors.Proxy.Limits;

/// <summary>The limits that have counted one request, so that a waiting room can take it back. Pooled with the request.</summary>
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

    public void Clear() => _counts.Clear();
}
