using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.History;

namespace HaActors.Host.Alerts;

/// <summary>Builds the rows of <c>haactors incidents</c>. Pure.</summary>
/// <param name="name">Empty for all incidents.</param>
internal sealed class IncidentRows(IncidentHistory history, string name)
{
    // The start and the end of an outage are accurate to a few seconds.
    private const long MaxUnplannedMilliseconds = 10_000;

    public bool IsNameOnRecord => history.Incidents.Exists(IsNamed);

    /// <param name="since">Unix milliseconds.</param>
    public List<IncidentRow> List(long since, int maxRows = int.MaxValue)
    {
        var named = name.Length == 0
            ? history.Incidents.SelectMany(SplitByCause)
            : history.Incidents.SelectMany(SplitByCause).Where(each => IsNamed(each) || ConcernsAll(each)).SelectMany(SelectOwnPeriods);
        var listed = named.Where(incident => history.EndOf(incident) >= since).OrderBy(incident => incident.Start);
        return [.. HostIncidents.Combine(listed).TakeLast(maxRows).Select(ToRow)];
    }

    private static IEnumerable<Incident> SplitByCause(Incident incident) => incident.Spans.All(span => span.Cause is null)
        ? [incident]
        : incident.Spans.GroupBy(span => span.Cause).Select(same => IncidentHistory.FitToSpans(same.Key is null
            ? incident with { Spans = [.. same] }
            : incident with { Spans = [.. same], Cause = same.Key, Layout = CauseLayout.Whole, Returns = 0 }));

    private static bool ConcernsAll(Incident incident) =>
        incident is { IsTruncated: true } or { Kind: IncidentKind.Offline or IncidentKind.Crash or IncidentKind.Edit, Spans: [] };

    private static bool HasDuration(Incident incident) =>
        incident.Kind is IncidentKind.Outage or IncidentKind.Warning or IncidentKind.Offline;

    /// <summary>Names the sites first. The stored text may name only the neighbours that failed at one moment.</summary>
    private static string Describe(Incident incident, List<string> affected)
    {
        if (!HasDuration(incident) || affected.Count == 0)
            return incident.Cause;
        var effects = NameList.Format(affected, Finding.MaxNames) + (incident.Kind == IncidentKind.Outage ? " unavailable" : " affected");
        var parts = incident.Layout is { } layout ? CauseParts.Split(incident.Cause, layout) : Release08Causes.Parse(incident.Cause);
        if (parts is null)
            return affected.Exists(incident.Cause.Contains) ? incident.Cause : $"{effects}: {incident.Cause}";

        // The stored text also has the paths, and the sites that were only degraded.
        var stored = parts.Effects;
        if (affected.TrueForAll(stored.Contains) && (affected.Count > 1 || !stored.Contains(',')))
            effects = stored;
        return $"{effects}: {parts.Subject}" + (parts.Evidence.Length > 0 ? $" ({parts.Evidence})" : "");
    }

    private bool IsNamed(Incident incident) => incident.ListAffected().Contains(name) || incident.Nodes.Contains(name)
        || incident.Key.EndsWith($" {name}", StringComparison.Ordinal) || incident.Key.Contains($" {name}:", StringComparison.Ordinal);

    private IEnumerable<Incident> SelectOwnPeriods(Incident incident)
    {
        if (!HasDuration(incident) || incident.SplitSpans().Where(span => span.Names == name).ToList() is not [_, ..] own)
            return [incident];
        return from period in Period.Merge(own.Select(history.PeriodOf))
               let spans = own.FindAll(span => span.Start >= period.Start && span.Start <= period.End)
               select incident with
               {
                   Start = period.Start,
                   End = period.End,
                   IsOpen = spans.Exists(span => span.End == 0),
                   Returns = Math.Max(incident.Spans.Length == 1 ? incident.Returns : 0, spans.Sum(span => span.Returns)),
                   Spans = [.. spans],
               };
    }

    private IncidentRow ToRow(Incident incident)
    {
        var period = new Period(incident.Start, history.EndOf(incident));
        var affected = incident.ListAffected().ToList();
        var duration = Alert.FormatDuration(period.Length) + (incident.IsOpen ? " so far" : "");
        var cause = Describe(incident, affected);
        var (planned, unplanned) = MeasurePlanned(incident, period);
        return new IncidentRow(
            Alert.FormatTime(incident.Start),
            incident.IsOpen ? "" : Alert.FormatTime(incident.End),
            HasDuration(incident) ? duration : "",
            Math.Max(0, period.Length) / 1000,
            incident.Kind.ToString().ToLowerInvariant(),
            incident.Returns > 0 ? $"{incident.Returns + 1} times: {cause}" : cause,
            string.Join(' ', affected))
        {
            Planned = planned > unplanned && unplanned <= MaxUnplannedMilliseconds,
            PlannedSeconds = planned / 1000,
        };
    }

    // A moment is planned if all sites that were down were silenced.
    private (long Planned, long Unplanned) MeasurePlanned(Incident incident, Period whole)
    {
        if (incident.Kind is not (IncidentKind.Outage or IncidentKind.Offline))
            return default;
        var spans = incident.SplitSpans().DefaultIfEmpty(new(name, whole.Start, whole.End)).ToList();
        var unplanned = Period.Sum(
            from span in spans
            let period = history.PeriodOf(span)
            from part in period.Except(history.Planned.Find(incident, span.Names, period))
            select part);
        return (Math.Max(0, Period.Sum(spans.Select(history.PeriodOf)) - unplanned), unplanned);
    }
}
