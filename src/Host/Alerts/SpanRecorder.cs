using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.History;

namespace HaActors.Host.Alerts;

/// <summary>Gives each site of an incident its own periods. Times are Unix milliseconds. Performs no I/O.</summary>
internal sealed class SpanRecorder
{
    /// <summary>From the fourth outage in ten minutes on, one that follows closely continues the previous one.</summary>
    public const long SeriesMilliseconds = 600_000, ReturnMilliseconds = 60_000;

    private readonly Dictionary<string, long> _holds = [];
    private HashSet<string> _unserved = [];
    private long _now;

    /// <summary>True if a span may end without a change of the cluster.</summary>
    public bool IsWaiting { get; private set; }

    public void StartRound(AlertView view, long now)
    {
        _unserved = view.Unserved;
        _now = now;
        IsWaiting = false;
    }

    /// <summary>Returns the spans of an incident, each with one name.</summary>
    /// <param name="others">The other recent incidents of its key.</param>
    /// <param name="start">For the new names among <see cref="OutageEvidence.Checked"/>.</param>
    public List<IncidentSpan> Update(Incident entry, OutageEvidence evidence, IEnumerable<Incident> others, long start)
    {
        var spans = entry.SplitSpans().Select(span => Advance(span, evidence, entry.IsOpen)).ToList();
        var current = spans.Where(span => SpanRules.StateOf(span) != SpanState.Closed).Select(span => span.Names);
        var added = evidence.Checked.Concat(evidence.Measured.Where(evidence.Downtimes.ContainsKey)).Except(current).ToList();
        if (added.Count == 0)
            return spans;

        var earlier = others.SelectMany(other => other.SplitSpans()).Concat(spans).Where(span => span.End > 0).ToLookup(span => span.Names);
        foreach (var name in added)
        {
            var isMeasured = evidence.Measured.Contains(name);
            var period = isMeasured ? evidence.Downtimes[name] : new Downtime(start, 0);
            var isRecorded = period.End > 0 && earlier[name].Any(span => span.End >= period.End);
            var isNewCause = entry.Cause.Length == 0 && others.MaxBy(other => other.End) is { } previous
                && evidence.FindOtherCause(name, previous.Cause) is not null;
            var next = new IncidentSpan(name, Math.Min(period.Start, _now), 0)
            {
                AwaitsSuccess = isMeasured,
                Cause = evidence.FindOtherCause(name, entry.Cause),
            };
            if (!isRecorded)
                Add(spans, next, earlier[name], isSeparate: period.IsMonitored || next.Cause is not null || isNewCause);
        }

        IsWaiting = true;
        return spans;
    }

    private static void Add(List<IncidentSpan> spans, IncidentSpan next, IEnumerable<IncidentSpan> earlier, bool isSeparate)
    {
        var recent = earlier.Where(span => next.Start - span.End < SeriesMilliseconds).OrderBy(span => span.End).ToList();
        if (recent is not [.., var last])
        {
            spans.Add(next);
            return;
        }

        var count = Period.Merge(recent.Select(span => new Period(span.Start, span.End))).Count + recent.Sum(span => span.Returns);
        var returns = !isSeparate && last.Cause is null && count >= CauseHistory.SeriesLength
            && next.Start - last.End is > 0 and < ReturnMilliseconds;
        if ((returns || next.Start <= last.End) && spans.Remove(last))
            spans.Add(next with { Start = last.Start, Cause = last.Cause, Returns = last.Returns + (returns ? 1 : 0) });
        else
            spans.Add(next with { Start = returns ? last.End : Math.Max(next.Start, last.End), Returns = returns ? 1 : 0 });
    }

    private IncidentSpan Advance(IncidentSpan span, OutageEvidence evidence, bool isIncidentOpen)
    {
        var name = span.Names;
        var facts = new SpanFacts(_now, evidence.Downtimes.GetValueOrDefault(name), _holds.GetValueOrDefault(name, SpanRules.MinHold))
        {
            IsIncidentOpen = isIncidentOpen,
            IsChecked = evidence.Checked.Contains(name),
            IsMeasured = evidence.Measured.Contains(name),
            HasLeftFinding = evidence.HasFinding && !_unserved.Contains(name),
            HasWorked = span.AwaitsSuccess && evidence.HasWorked(name),
        };
        var step = SpanRules.Next(span, facts);
        IsWaiting |= step.IsHeld;
        if (step.Hold == SpanRules.MinHold)
            _holds.Remove(name);
        else
            _holds[name] = step.Hold;
        return step.Span;
    }
}
