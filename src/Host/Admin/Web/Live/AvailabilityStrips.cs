using HaActors.Actors.Model.Alerts;
using HaActors.Host.Admin.Alerts;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>The availability of one site, service or frontend over a period.</summary>
/// <param name="Bars">A character for each bar, oldest first: u up, w a warning, o no node ran, d an outage, - unknown.</param>
/// <param name="Percent">The share of the known time in which it was up, rounded down. Null if no time is known.</param>
internal sealed record AvailabilityStrip(string Bars, double? Percent);

/// <summary>Divides the history into bars of equal length, the last of which contains the present. Times are milliseconds. Pure.</summary>
internal sealed class AvailabilityStrips
{
    private readonly IncidentHistory _history;
    private readonly int _count;
    private readonly ILookup<string, Period> _byName;
    private readonly List<Period> _forAll;

    public AvailabilityStrips(IncidentHistory history, TimeSpan bar, int count)
    {
        _history = history;
        _count = count;
        Step = (long)bar.TotalMilliseconds;
        Start = ((history.Now / Step) + 1 - count) * Step;
        var recent = history.Incidents.FindAll(incident => history.EndOf(incident) > Start);
        _byName = (from incident in recent
                   where incident.Kind is IncidentKind.Outage or IncidentKind.Warning
                   from span in incident.SplitSpans()
                   select (span.Names, Period: new Period(incident.Kind, span.Start, span.End == 0 ? history.Now : span.End)))
            .ToLookup(each => each.Names, each => each.Period);
        _forAll =
        [
            .. from incident in recent
               where incident is { Kind: IncidentKind.Offline } or { Kind: IncidentKind.Outage, IsTruncated: true }
               select new Period(incident.Kind, incident.Start, history.EndOf(incident)),
        ];
    }

    public long Start { get; }

    public long Step { get; }

    public AvailabilityStrip Build(string name)
    {
        var known = Math.Max(Start, _history.StartOf(name));
        var periods = _byName[name].Concat(_forAll).Where(period => period.End > known).OrderBy(period => period.Start).ToList();
        var bars = Enumerable.Range(0, _count).Select(i => Start + (i * Step)).Select(at => at + Step <= known ? '-' : Judge(periods, at));
        var total = _history.Now - known;
        return new(string.Concat(bars), total > 0 ? 10_000 * (total - SumDowntime(periods, known)) / total / 100.0 : null);
    }

    private char Judge(List<Period> periods, long start)
    {
        var kinds = periods.Where(period => period.Start < start + Step && period.End > start).Select(period => period.Kind).ToHashSet();
        if (kinds.Contains(IncidentKind.Outage))
            return 'd';
        if (kinds.Contains(IncidentKind.Offline))
            return 'o';
        return kinds.Count > 0 ? 'w' : 'u';
    }

    private long SumDowntime(List<Period> sorted, long counted)
    {
        long sum = 0;
        foreach (var period in sorted.Where(period => period.Kind != IncidentKind.Warning))
        {
            var end = Math.Min(period.End, _history.Now);
            sum += Math.Max(0, end - Math.Max(period.Start, counted));
            counted = Math.Max(counted, end);
        }

        return sum;
    }

    private sealed record Period(IncidentKind Kind, long Start, long End);
}
