using System.Globalization;
using HaActors.Actors.Alerts;
using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.History;
using HaActors.Net.Common;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>
/// Turns the findings into the history of incidents. Every node runs one. The first that sees a cause opens its incident and ends it; the
/// others do so only in its absence. Silences and the level of alerts do not apply. Performs no I/O.
/// </summary>
internal sealed class IncidentRecorder(string node, IncidentTable table)
{
    private const int MaxCauseLength = 400, MaxProbed = 100, SpansPerOverflow = 100;

    /// <summary>How far a finding can date its own start back, in milliseconds. A hung server takes longest to prove.</summary>
    public const long MaxRequestLead = 60_000, MaxOtherLead = 5000;

    // After its network has returned, a node needs this long to learn what the others serve.
    private const long RejoinMilliseconds = 15_000;

    private readonly ClientFailures _failures = new();
    private readonly SpanRecorder _spans = new();
    private readonly NewVips _newVips = new();
    private readonly ClockSteps _steps = new(table);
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
        if (_steps.Take() is not 0 and var step)
            CloseBeforeStep(table.Now - step);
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
        _spans.StartRound(view, _now);
        var entries = table.Read();
        var catalog = entries.FirstOrDefault(entry => entry.Kind == IncidentKind.Catalog && entry.Node == node);
        _newVips.Update(status, hasRunBefore: catalog is not null, _now);
        var incidents = entries.Where(entry => entry.Kind is IncidentKind.Outage or IncidentKind.Warning).ToList();
        var unfinished = incidents.FindAll(entry => entry.IsOpen || entry.AwaitsSuccess());
        var known = incidents.Where(entry => _seen.ContainsKey(KeyOf(entry)) && !IsInFuture(entry)).ToLookup(KeyOf);
        var unrecorded = _seen.Where(each => !known[each.Key].Any(entry => entry.IsOpen)).ToList();
        var due = unrecorded.Where(each => _now >= _mayBeginAt && IsDue(each.Value, delay));
        var own = unfinished.Where(entry => entry.Node == node || !view.Senders.Contains(entry.Node));
        table.Write(
        [
            .. due.SelectMany(each => Begin(each.Value, known[each.Key])),
            .. own.SelectMany(entry => Review(entry, known[KeyOf(entry)])),
            .. UpdateCatalog(catalog),
        ]);
        IsWaiting = _spans.IsWaiting || unrecorded.Count > 0 || unfinished.Exists(each => each.IsOpen && !_seen.ContainsKey(KeyOf(each)));
    }

    private static (IncidentKind Kind, string Key) KeyOf(Incident entry) => (entry.Kind, entry.Key);

    private static (IncidentKind Kind, string Key) KeyOf(Finding cause) =>
        (cause.Level == StatusLevel.Bad ? IncidentKind.Outage : IncidentKind.Warning, cause.Key);

    // A cause that lasts begins a new incident, so that no duration includes the step.
    private void CloseBeforeStep(long end)
    {
        table.Write(table.Read().Where(entry => entry is { Kind: IncidentKind.Outage or IncidentKind.Warning, IsOpen: true })
            .Where(entry => entry.Node == node).Select(entry => Close(entry, Math.Max(end, entry.Start + 1))));
        _seen.Clear();
        _mayBeginAt = 0;
    }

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
        if (_newVips.IsFirstElection(cause, _now))
            return false;
        var age = TimeSpan.FromMilliseconds(_now - seen.NoticedAt);
        if (cause.Level != StatusLevel.Bad || cause.Timing == AlertTiming.Slow)
            return age >= CauseHistory.WaitOf(cause, delay);

        // During a move, one look at the reports of two nodes can show no owner, or two.
        var isCertain = cause.About is SubjectKind.Server or SubjectKind.Backend || age >= TimeSpan.FromSeconds(2);
        return cause.Problem == ProblemKind.FailedRequests || (isCertain && _failures.AreCausedBy(cause, age));
    }

    private bool IsInFuture(Incident entry) => Math.Max(entry.Start, entry.End) > _now + IncidentHistory.MaxSkewMilliseconds;

    private Incident[] Begin(Sighting seen, IEnumerable<Incident> earlier)
    {
        var (kind, key) = KeyOf(seen.Cause);
        var recent = earlier.Where(entry => seen.Start - entry.End < SpanRecorder.SeriesMilliseconds).OrderBy(entry => entry.End).ToList();
        var isSeries = recent.Sum(entry => 1 + entry.Returns) >= CauseHistory.SeriesLength;
        var returns = isSeries && seen.Start - recent[^1].End < SpanRecorder.ReturnMilliseconds;
        var entry = returns && seen.Cause.IsDescribedBy(recent[^1].Cause)
            ? recent[^1] with { Returns = recent[^1].Returns + 1, End = 0, IsOpen = true }
            : new Incident(kind, key, node, Math.Max(seen.Start, recent.LastOrDefault()?.End ?? 0), "") { IsOpen = true };
        var evidence = new OutageEvidence(_status, key, seen.Cause);
        var spans = _spans.Update(entry, evidence, earlier.Where(other => other.Start != entry.Start), Math.Max(seen.Start, entry.Start));

        // Visitors that only wait may still succeed.
        if (evidence.Measured.Count > 0 && spans.TrueForAll(span => span.End > 0))
            return [];
        return Pack(Describe(entry, seen.Cause, spans), spans);
    }

    /// <summary>Either this node's clock is wrong or that of the entry was, so its spans must stay.</summary>
    private static Incident CloseAtLastKnownTime(Incident entry) =>
        Close(entry, entry.Spans.Select(span => Math.Max(span.Start, span.End)).Append(entry.Start).Max() + 1);

    private static Incident Close(Incident entry, long end)
    {
        var spans = entry.Spans.Select(span => span with { End = span.End == 0 ? end : span.End, AwaitsSuccess = false });
        return entry with { IsOpen = false, End = end, Spans = [.. spans], Probed = [] };
    }

    /// <summary>Returns the changed entries.</summary>
    private Incident[] Review(Incident entry, IEnumerable<Incident> ofKey)
    {
        if (IsInFuture(entry))
            return entry.IsOpen ? [CloseAtLastKnownTime(entry)] : [];

        var cause = entry.IsOpen ? _seen.GetValueOrDefault(KeyOf(entry))?.Cause : null;
        var evidence = new OutageEvidence(_status, entry.Key, cause);
        var spans = _spans.Update(entry, evidence, ofKey.Where(other => other.Start != entry.Start), _now);
        var next = cause is null ? entry : Describe(entry, cause, spans);
        if (cause is null && entry.IsOpen && HasEnded(entry, spans))
        {
            next = entry with { IsOpen = false, End = Math.Max(_now, entry.Start + 1) };
            spans = spans.ConvertAll(span => span.End == 0 ? span with { End = _now } : span);
        }

        if (!next.IsOpen && !spans.Exists(span => span.AwaitsSuccess))
            next = next with { Probed = [] };
        var packed = Pack(next, spans);
        var isSame = packed is [var only] && only.Spans.SequenceEqual(entry.Spans) && only.Probed.SequenceEqual(entry.Probed);
        return isSame && next.NeedsRequest == entry.NeedsRequest && next.IsOpen == entry.IsOpen ? [] : packed;
    }

    private bool HasEnded(Incident open, List<IncidentSpan> spans)
    {
        if (open.Kind == IncidentKind.Warning)
            return _view.OutcomeOf(open.Key, open.Nodes, [], open.NeedsRequest) is not (Outcome.Lasts or Outcome.Unconfirmed);
        if (spans.Exists(span => span is { End: 0, AwaitsSuccess: true }))
            return false;

        // The outage of a node that is lost ends when another node serves the clients.
        var failing = spans.Where(span => span.End == 0).Select(span => span.Names).ToList();
        return (spans.Count > 0 && failing.Count == 0) || _view.OutcomeOf(open.Key, [], failing, open.NeedsRequest) != Outcome.Unconfirmed;
    }

    private Incident Describe(Incident entry, Finding cause, List<IncidentSpan> spans)
    {
        var affected = cause.Affected.ToHashSet();
        var hasSpread = spans.Select(span => span.Names).Except(entry.ListAffected()).Any();
        var probed = from failure in _status.Observations.Service.Requests
                     where failure.Share?.Probe is not null && cause.Problem == ProblemKind.FailedRequests
                     join backend in _status.Observations.Service.Backends on failure.Backend equals backend.Name
                     where backend.Entries.Any(affected.Contains)
                     select backend.Name;
        // The first text has the cause. A later one may only describe the repair.
        if (entry.Cause.Length == 0 || (hasSpread && cause.IsDescribedBy(entry.Cause)))
        {
            entry = entry with
            {
                Cause = PrintableText.Truncate(cause.Text, MaxCauseLength),
                OperatorCause = cause.HasPrivateData ? PrintableText.Truncate(cause.For(Audience.Operator).Text, MaxCauseLength) : null,
                Layout = cause.MeasureText(),
            };
        }

        return entry with
        {
            Nodes = cause.Nodes,
            NeedsRequest = cause.NeedsRequest,
            Probed = [.. entry.Probed.Union(probed).Take(MaxProbed)],
        };
    }

    /// <summary>If the spans do not fit, moves the ended ones to further entries, which the history joins again.</summary>
    private Incident[] Pack(Incident entry, List<IncidentSpan> spans)
    {
        var whole = entry.WithSpans(spans);
        if (!whole.IsTruncated || entry.IsTruncated)
            return [whole];
        var end = entry.IsOpen ? _now : entry.End;
        var overflow = spans.Where(span => span.End > 0).Chunk(SpansPerOverflow)
            .Select((part, i) => new Incident(entry.Kind, entry.Key, node, end - i - 1, entry.Cause)
            {
                End = end,
                Layout = entry.Layout,
                OperatorCause = entry.OperatorCause,
            }.WithSpans(part));
        return [entry.WithSpans(spans.Where(span => span.End == 0)), .. overflow];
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
