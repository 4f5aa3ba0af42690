using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Admin.History;

namespace HaActors.Host.Admin.Alerts;

/// <summary>Gives each site of an incident its own periods. Times are Unix milliseconds. Performs no I/O.</summary>
internal sealed class SpanRecorder
{
    /// <summary>From the fourth outage in ten minutes on, one that follows closely continues the previous one.</summary>
    public const long SeriesMilliseconds = 600_000, ReturnMilliseconds = 60_000;

    // How long a span stays open after its last failure. It doubles for a site with rare visitors, because each change writes the file.
    private const long MinHold = 10_000, MaxHold = 160_000;
    private const long MinUnknown = 5000;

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
        var spans = entry.SplitSpans().Select(span => entry.IsOpen ? Continue(span, evidence) : Confirm(span, evidence)).ToList();
        var current = spans.Where(span => span.End == 0 || span.AwaitsSuccess).Select(span => span.Names);
        var added = evidence.Checked.Concat(evidence.Measured.Where(evidence.Downtimes.ContainsKey)).Except(current).ToList();
        if (added.Count == 0)
            return spans;

        var earlier = others.SelectMany(other => other.SplitSpans()).Concat(spans).Where(span => span.End > 0).ToLookup(span => span.Names);
        foreach (var name in added)
        {
            var isMeasured = evidence.Measured.Contains(name);
            var period = isMeasured ? evidence.Downtimes[name] : new Downtime(start, 0);
            var isRecorded = period.End > 0 && earlier[name].Any(span => span.End >= period.End);
            if (!isRecorded)
                Add(spans, new(name, Math.Min(period.Start, _now), 0) { AwaitsSuccess = isMeasured }, earlier[name]);
        }

        IsWaiting = true;
        return spans;
    }

    private static void Add(List<IncidentSpan> spans, IncidentSpan next, IEnumerable<IncidentSpan> earlier)
    {
        var recent = earlier.Where(span => next.Start - span.End < SeriesMilliseconds).OrderBy(span => span.End).ToList();
        if (recent is not [.., var last])
        {
            spans.Add(next);
            return;
        }

        var count = Period.Merge(recent.Select(span => new Period(span.Start, span.End))).Count + recent.Sum(span => span.Returns);
        var returns = count >= CauseHistory.SeriesLength && next.Start - last.End is > 0 and < ReturnMilliseconds;
        if ((returns || next.Start <= last.End) && spans.Remove(last))
            spans.Add(next with { Start = last.Start, Returns = last.Returns + (returns ? 1 : 0) });
        else
            spans.Add(next with { Start = returns ? last.End : Math.Max(next.Start, last.End), Returns = returns ? 1 : 0 });
    }

    private IncidentSpan Continue(IncidentSpan span, OutageEvidence evidence)
    {
        var name = span.Names;
        if (span is { End: > 0, AwaitsSuccess: false })
            return span;
        if (evidence.Checked.Contains(name))
            return span.End == 0 ? span with { AwaitsSuccess = false } : Settle(span, _now);

        var downtime = evidence.Downtimes.GetValueOrDefault(name);
        if (!span.AwaitsSuccess && !(downtime is { End: 0 } && evidence.Measured.Contains(name)))
            return _unserved.Contains(name) || !evidence.HasFinding ? span : span with { End = _now };
        if (downtime is null || (span.End > 0 && downtime.Start > span.End))
            return Confirm(span with { End = span.End == 0 ? _now : span.End }, evidence);
        return Confirm(Follow(span, downtime, isReported: evidence.Measured.Contains(name)), evidence);
    }

    private IncidentSpan Follow(IncidentSpan span, Downtime downtime, bool isReported)
    {
        var hold = downtime.RecoveredAt == 0 ? _holds.GetValueOrDefault(span.Names, MinHold) : MinHold;
        var isHeld = downtime.End > span.End && _now - downtime.End < hold && (downtime.RecoveredAt == 0 || isReported);
        if (downtime.End > 0 && !isHeld)
            return span with { End = Math.Max(span.Start + 1, Math.Min(downtime.End, _now)) };

        IsWaiting |= isHeld;
        if (span.End > 0)
            _holds[span.Names] = Math.Min(2 * hold, MaxHold);
        return span with { End = 0, AwaitsSuccess = true };
    }

    /// <summary>Ends the unknown time after a span, at the next success or the next outage.</summary>
    private IncidentSpan Confirm(IncidentSpan span, OutageEvidence evidence)
    {
        if (span.End == 0 || !span.AwaitsSuccess)
            return span;
        return evidence.Downtimes.GetValueOrDefault(span.Names) switch
        {
            null when evidence.HasWorked(span.Names) => Settle(span, _now),
            { } next when next.Start > span.End => Settle(span, next.Start),
            { RecoveredAt: > 0 } same => Settle(span, same.RecoveredAt),
            _ => span,
        };
    }

    private IncidentSpan Settle(IncidentSpan span, long time)
    {
        _holds.Remove(span.Names);
        return span with { AwaitsSuccess = false, UnknownUntil = time - span.End > MinUnknown ? time : 0 };
    }
}
