using System.Globalization;
using HaActors.Actors.Alerts;
using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Admin.Alerts;

/// <summary>
/// Turns the findings into the history of incidents. Every node runs one. The first that sees a cause opens its incident and ends it; the
/// others do so only in its absence. Silences and the level of alerts do not apply. Performs no I/O.
/// </summary>
internal sealed class IncidentRecorder(string node, IncidentTable table)
{
    private const int MaxCauseLength = 400, MaxProbed = 100;

    // How far a finding can date its own start back, in milliseconds. A hung server takes longest to prove.
    private const long MaxRequestLead = 60_000, MaxOtherLead = 5000;

    // From the fourth outage in ten minutes on, one that follows closely continues the previous one.
    private const long SeriesMilliseconds = 600_000, ReturnMilliseconds = 60_000;

    // After its network has returned, a node needs this long to learn what the others serve.
    private const long RejoinMilliseconds = 15_000;

    private readonly ClientFailures _failures = new();
    private Dictionary<(IncidentKind Kind, string Key), Sighting> _seen = [];
    private StatusReport _status = null!;
    private AlertView _view = null!;
    private long _now, _mayBeginAt;

    /// <summary>True while an incident may begin or end without a change of the cluster.</summary>
    public bool IsWaiting { get; private set; }

    /// <param name="delay">How long a warning must last.</param>
    public void Update(StatusReport status, AlertView view, TimeSpan delay)
    {
        _status = status;
        _view = view;
        _now = table.Now;
        IsWaiting = true;
        if (view.HasBetterWitness || view.CutOffFrom.Count > 0)
            _mayBeginAt = _now + RejoinMilliseconds;
        if (!status.IsComplete || view.CutOffFrom.Count > 0)
        {
            _seen.Clear();
            return;
        }

        _failures.Update(view, TimeSpan.FromMilliseconds(_now));
        _seen = view.Causes.Concat(FindClosedEntries()).ToDictionary(KeyOf, Follow);
        var known = table.Read().ToLookup(entry => (entry.Kind, entry.Key));
        var open = known.SelectMany(same => same)
            .Where(entry => entry is { IsOpen: true, Kind: IncidentKind.Outage or IncidentKind.Warning }).ToList();
        var unrecorded = _seen.Where(each => !known[each.Key].Any(entry => entry.IsOpen)).ToList();
        table.Write(
        [
            .. unrecorded.Where(each => _now >= _mayBeginAt && IsDue(each.Value, delay)).Select(each => Begin(each.Value, known[each.Key])),
            .. open.Where(entry => entry.Node == node || !view.Senders.Contains(entry.Node)).Select(Review).OfType<Incident>(),
            .. UpdateCatalog(known[(IncidentKind.Catalog, "")].FirstOrDefault(entry => entry.Node == node)),
        ]);
        IsWaiting = unrecorded.Count > 0 || open.Exists(entry => !_seen.ContainsKey((entry.Kind, entry.Key)));
    }

    private static (IncidentKind Kind, string Key) KeyOf(Finding cause) =>
        (cause.Level == StatusLevel.Bad ? IncidentKind.Outage : IncidentKind.Warning, cause.Key);

    // No operator has to act, but the clients are not served.
    private IEnumerable<Finding> FindClosedEntries()
    {
        if (_status.Entries.Where(entry => entry.State == EntryState.Closed).Select(entry => entry.Name).ToList() is not [_, ..] names)
            yield break;
        var text = $"an operator has closed {NameList.Format(names, Finding.MaxNames)}";
        yield return new(StatusLevel.Bad, FindingKinds.Closed, FindingKinds.Closed, text)
        {
            Effects = [new("", Impact.Unavailable, [.. names])],
        };
    }

    private Sighting Follow(Finding cause)
    {
        if (_seen.TryGetValue(KeyOf(cause), out var known))
            return known with { Cause = cause };
        var lead = DateTimeOffset.TryParse(cause.Since, CultureInfo.InvariantCulture, out var at) ? _now - at.ToUnixTimeMilliseconds() : 0;
        var maxLead = cause.Problem == ProblemKind.FailedRequests ? MaxRequestLead : MaxOtherLead;
        return new Sighting(cause, lead > 0 && lead <= maxLead ? _now - lead : _now, _now);
    }

    private bool IsDue(Sighting seen, TimeSpan delay)
    {
        var cause = seen.Cause;
        var age = TimeSpan.FromMilliseconds(_now - seen.NoticedAt);
        if (cause.Level != StatusLevel.Bad || cause.Timing == AlertTiming.Slow)
            return age >= CauseHistory.WaitOf(cause, delay);

        // During a move, one look at the reports of two nodes can show no owner, or two.
        var isCertain = cause.About is SubjectKind.Server or SubjectKind.Backend || age >= TimeSpan.FromSeconds(2);
        return cause.Problem == ProblemKind.FailedRequests || (isCertain && _failures.AreCausedBy(cause, age));
    }

    private Incident Begin(Sighting seen, IEnumerable<Incident> earlier)
    {
        var (kind, key) = KeyOf(seen.Cause);
        var recent = earlier.Where(entry => seen.Start - entry.End < SeriesMilliseconds).OrderBy(entry => entry.End).ToList();
        var isSeries = recent.Sum(entry => 1 + entry.Returns) >= CauseHistory.SeriesLength;
        var entry = isSeries && seen.Start - recent[^1].End < ReturnMilliseconds
            ? recent[^1] with { Returns = recent[^1].Returns + 1, End = 0 }
            : new Incident(kind, key, node, Math.Max(seen.Start, recent.LastOrDefault()?.End ?? 0), "");
        return Describe(entry with { IsOpen = true }, seen.Cause, Math.Max(seen.Start, entry.Start));
    }

    /// <summary>Returns the changed entry, or null.</summary>
    private Incident? Review(Incident open)
    {
        if (_seen.TryGetValue((open.Kind, open.Key), out var seen))
        {
            var next = Describe(open, seen.Cause, _now);
            var isSame = next.Spans.SequenceEqual(open.Spans) && next.Probed.SequenceEqual(open.Probed);
            return isSame && next.NeedsRequest == open.NeedsRequest ? null : next;
        }

        if (!HasEnded(open))
            return null;
        var spans = open.Spans.Select(span => span.End == 0 ? span with { End = _now } : span);
        return open with { IsOpen = false, End = Math.Max(_now, open.Start + 1), Spans = [.. spans], Probed = [] };
    }

    private bool HasEnded(Incident open)
    {
        if (open.Kind == IncidentKind.Warning)
            return _view.OutcomeOf(open.Key, open.Nodes, [], open.NeedsRequest) is not (Outcome.Lasts or Outcome.Unconfirmed);

        // The outage of a node that is lost ends when another node serves the clients.
        var failing = open.SplitSpans().Where(span => span.End == 0).Select(span => span.Names);
        return _view.OutcomeOf(open.Key, [], failing, open.NeedsRequest) != Outcome.Unconfirmed;
    }

    /// <param name="start">For the names that the entry lacks.</param>
    private Incident Describe(Incident entry, Finding cause, long start)
    {
        var affected = (entry.Kind == IncidentKind.Outage ? cause.Unavailable : cause.Affected).ToHashSet();
        var added = affected.Except(entry.ListAffected()).Select(name => new IncidentSpan(name, start, 0)).ToList();
        var probed = from failure in _status.Observations.Service.Requests
                     where failure.Share?.Probe is not null && cause.Problem == ProblemKind.FailedRequests
                     join backend in _status.Observations.Service.Backends on failure.Backend equals backend.Name
                     where backend.Entries.Any(affected.Contains)
                     select backend.Name;
        return entry.WithSpans(entry.SplitSpans().Select(Continue).Concat(added)) with
        {
            // The first text has the cause. A later one may only describe the repair.
            Cause = entry.Cause.Length == 0 || added.Count > 0 ? cause.Text[..Math.Min(cause.Text.Length, MaxCauseLength)] : entry.Cause,
            Nodes = cause.Nodes,
            NeedsRequest = cause.NeedsRequest,
            Probed = [.. entry.Probed.Union(probed).Take(MaxProbed)],
        };

        IncidentSpan Continue(IncidentSpan span)
        {
            if (affected.Contains(span.Names))
                return span with { End = 0 };
            return span.End == 0 && !_view.Unserved.Contains(span.Names) ? span with { End = _now } : span;
        }
    }

    private Incident[] UpdateCatalog(Incident? known)
    {
        known ??= new Incident(IncidentKind.Catalog, "", node, 0, "");
        var names = _status.Entries.Select(entry => entry.Name).ToHashSet();
        var added = names.Except(known.ListAffected()).Select(name => new IncidentSpan(name, _now, 0));
        var next = known.WithSpans(known.SplitSpans().Where(span => names.Contains(span.Names)).Concat(added));
        return next.Spans.SequenceEqual(known.Spans) ? [] : [next with { IsOpen = true }];
    }

    /// <param name="Start">When the cause began.</param>
    /// <param name="NoticedAt">Since when this node has seen it at its level.</param>
    private sealed record Sighting(Finding Cause, long Start, long NoticedAt);
}
