using HaActors.Net.Model;

namespace HaActors.Proxy.Limits;

/// <summary>The limits that have checked one request, so that their counts can be taken back. Pooled with the request.</summary>
internal sealed class RequestCounts
{
    private readonly List<(LimitTable Table, LimitSource Source, long? CountedAt)> _checks = [];

    /// <param name="countedAt">Null if the limit has not counted the request.</param>
    public void Add(LimitTable table, in LimitSource source, long? countedAt) => _checks.Add((table, source, countedAt));

    public void Refund()
    {
        foreach (var (table, source, countedAt) in _checks)
        {
            if (countedAt is { } time)
                table.Refund(source, time);
        }

        Clear();
    }

    /// <summary>Takes the request back from the limits that count only admitted ones.</summary>
    /// <returns>The seconds until all the limits admit such a request.</returns>
    public int OnRefused(long now)
    {
        var wait = 0;
        for (var i = 0; i < _checks.Count; i++)
        {
            var (table, source, countedAt) = _checks[i];
            if (table.Settings.CountsOnlyAdmitted && countedAt is { } time)
            {
                table.Refund(source, time);
                _checks[i] = (table, source, null);
            }

            if (table.Settings.Then is not LimitAction.Log)
                wait = Math.Max(wait, table.GetWait(source, now));
        }

        return wait;
    }

    public void Clear() => _checks.Clear();
}
