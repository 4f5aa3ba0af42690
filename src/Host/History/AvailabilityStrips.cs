using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.History;

/// <summary>The availability of one site, service or frontend over a period.</summary>
/// <param name="Bars">A character for each bar, oldest first: u up, w a warning, p planned, o no node ran, d an outage, - unknown.</param>
/// <param name="Percent">The share of the known time in which it was up, rounded down. Null if no time is known.</param>
/// <param name="PercentWithoutPlanned">The same, if planned downtime is left out like unknown time.</param>
internal sealed record AvailabilityStrip(string Bars, double? Percent, double? PercentWithoutPlanned);

/// <summary>Divides the history into bars of equal length, the last of which contains the present. Times are milliseconds. Pure.</summary>
internal sealed class AvailabilityStrips
{
    private readonly IncidentHistory _history;
    private readonly int _count;
    private readonly Dictionary<string, List<Part>> _byName = [];
    private readonly List<Part> _forAll = [];

    public AvailabilityStrips(IncidentHistory history, TimeSpan bar, int count)
    {
        _history = history;
        _count = count;
        Step = (long)bar.TotalMilliseconds;
        Start = ((history.Now / Step) + 1 - count) * Step;
        foreach (var incident in history.Incidents)
        {
            if (incident is { Kind: IncidentKind.Offline } or { Kind: IncidentKind.Outage, IsTruncated: true })
                _forAll.Add(new(incident, new(incident.Start, history.EndOf(incident)), 0));
            if (incident.Kind is IncidentKind.Outage or IncidentKind.Warning)
                AddSpans(incident);
        }
    }

    public long Start { get; }

    public long Step { get; }

    public static AvailabilityStrips OfDay(IncidentHistory history) => new(history, TimeSpan.FromMinutes(30), 48);

    public static AvailabilityStrips OfMonth(IncidentHistory history) => new(history, TimeSpan.FromDays(1), 30);

    public AvailabilityStrip Build(string name)
    {
        var window = new Period(Math.Min(Math.Max(Start, _history.StartOf(name)), _history.Now), _history.Now);
        List<Period> unknown = [], warned = [], planned = [], offline = [], failed = [];
        foreach (var (incident, period, unknownUntil) in _byName.GetValueOrDefault(name, []).Concat(_forAll))
        {
            if (incident.Kind == IncidentKind.Warning)
            {
                warned.Add(period);
                continue;
            }

            var silenced = _history.Planned.Find(incident, name, period);
            planned.AddRange(silenced);
            (incident.Kind == IncidentKind.Offline ? offline : failed).AddRange(silenced.Count == 0 ? [period] : period.Except(silenced));
            if (unknownUntil > period.End)
                unknown.Add(new(period.End, unknownUntil));
        }

        var bars = new string('-', _count).ToCharArray();
        Paint(bars, 'u', window.Except(unknown));
        Paint(bars, 'w', window.Clip(warned));
        Paint(bars, 'p', window.Clip(planned));
        Paint(bars, 'o', window.Clip(offline));
        Paint(bars, 'd', window.Clip(failed));

        var unplanned = Period.Sum(window.Clip([.. offline, .. failed]));
        var down = planned.Count == 0 ? unplanned : Period.Sum(window.Clip([.. offline, .. failed, .. planned]));
        var up = window.Length - (unknown.Count == 0 ? down : Period.Sum(window.Clip([.. offline, .. failed, .. planned, .. unknown])));
        return new(new string(bars), ToPercent(up, down), ToPercent(up, unplanned));
    }

    private static double? ToPercent(long up, long down) => up + down > 0 ? 10_000 * up / (up + down) / 100.0 : null;

    private void AddSpans(Incident incident)
    {
        foreach (var span in incident.Spans)
        {
            var part = new Part(incident, _history.PeriodOf(span), span.AwaitsSuccess ? _history.Now : span.UnknownUntil);
            if (Math.Max(part.Period.End, part.UnknownUntil) <= Start)
                continue;
            foreach (var name in span.Names.Split(' '))
            {
                if (!_byName.TryGetValue(name, out var parts))
                    _byName[name] = parts = [];
                parts.Add(part);
            }
        }
    }

    private void Paint(char[] bars, char kind, IEnumerable<Period> periods)
    {
        foreach (var period in periods)
        {
            for (var bar = (period.Start - Start) / Step; Start + (bar * Step) < period.End; bar++)
                bars[bar] = kind;
        }
    }

    private sealed record Part(Incident Incident, Period Period, long UnknownUntil);
}
