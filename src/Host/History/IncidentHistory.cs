using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.History;

/// <summary>Reads the table of incidents as one timeline. Times are Unix milliseconds. Pure.</summary>
internal sealed class IncidentHistory
{
    /// <summary>A time that is further ahead comes from a wrong clock.</summary>
    public const long MaxSkewMilliseconds = 60_000;

    private const long ListedMilliseconds = 90 * TimeSpan.MillisecondsPerDay;

    // The nodes of a rollout reload one after the other.
    private const long SameEditMilliseconds = 60_000;

    private readonly ILookup<string, long> _firstSeen;

    public IncidentHistory(IncidentMessages.History table)
    {
        Now = table.Now;
        var oldest = Now - ListedMilliseconds;
        var entries = table.Entries.Where(entry => entry.Start <= Now + MaxSkewMilliseconds).ToList();
        var byKind = entries.ToLookup(entry => entry.Kind);
        var runs = byKind[IncidentKind.Run].Where(run => run.End >= oldest).OrderBy(run => run.Start).ToList();
        Start = byKind[IncidentKind.Horizon].Select(each => each.End).Append(runs.FirstOrDefault()?.Start ?? Now).Append(oldest).Max();
        Planned = new PlannedTime([.. byKind[IncidentKind.Silence]]);
        _firstSeen = byKind[IncidentKind.Catalog].SelectMany(each => each.SplitSpans())
            .Where(span => span.Start <= Now + MaxSkewMilliseconds).ToLookup(span => span.Names, span => span.Start);
        var listed = entries.Where(entry => entry.Kind < IncidentKind.Offline).Select(entry => CutOffFuture(entry, runs))
            .GroupBy(entry => (entry.Kind, entry.Key)).SelectMany(Combine).Select(FitToSpans);
        Incidents = [.. listed.Concat(FindGaps(runs)).Where(each => EndOf(each) >= oldest).OrderBy(each => each.Start)];
    }

    public long Now { get; }

    /// <summary>Nothing is known about the time before this.</summary>
    public long Start { get; }

    /// <summary>In the order of their starts.</summary>
    public List<Incident> Incidents { get; }

    public PlannedTime Planned { get; }

    public Period PeriodOf(IncidentSpan span) => new(span.Start, span.End == 0 ? Now : span.End);

    public long EndOf(Incident incident) => incident.IsOpen ? Now : incident.End;

    /// <summary>Like <see cref="Start"/>, for a site, service or frontend that may have been added later.</summary>
    public long StartOf(string name) => Math.Max(Start, _firstSeen[name].DefaultIfEmpty().Min());

    /// <summary>An outage lasts for as long as any of its sites, although its finding may begin and end later.</summary>
    public static Incident FitToSpans(Incident incident)
    {
        if (incident is not { Kind: IncidentKind.Outage, IsTruncated: false, Spans: [_, ..] spans })
            return incident;
        var isOpen = spans.Any(span => span.End == 0);
        return incident with { Start = spans.Min(span => span.Start), End = isOpen ? 0 : spans.Max(span => span.End), IsOpen = isOpen };
    }

    /// <summary>If a wrong clock has ended an incident, ends it with the run in which it began.</summary>
    private Incident CutOffFuture(Incident entry, List<Incident> runs)
    {
        var limit = Now + MaxSkewMilliseconds;
        if (entry.End <= limit && entry.Spans.All(span => Math.Max(span.Start, Math.Max(span.End, span.UnknownUntil)) <= limit))
            return entry;
        var spans = entry.Spans.Where(span => span.Start <= limit)
            .Select(span => span with { End = Cut(span.Start, span.End), UnknownUntil = Cut(span.Start, span.UnknownUntil) });
        return entry with { End = Cut(entry.Start, entry.End), Spans = [.. spans] };

        long Cut(long start, long end) =>
            end <= limit ? end : Math.Max(start, runs.FindLast(run => run.Node == entry.Node && run.Start <= start)?.End ?? 0);
    }

    /// <summary>Makes one incident of those that several nodes have recorded.</summary>
    private List<Incident> Combine(IEnumerable<Incident> ofOneKey)
    {
        List<Incident> combined = [];
        foreach (var next in ofOneKey.OrderBy(entry => entry.Start).ThenBy(entry => entry.Node, StringComparer.Ordinal))
        {
            if (combined is not [.., var last] || !IsSame(last, next))
            {
                combined.Add(next);
                continue;
            }

            combined[^1] = last with
            {
                Cause = next.Version > last.Version ? next.Cause : last.Cause,
                Layout = next.Version > last.Version ? next.Layout : last.Layout,
                Version = Math.Max(last.Version, next.Version),
                End = next.Kind == IncidentKind.Edit ? last.End : Math.Max(last.End, next.End),
                IsOpen = last.IsOpen || next.IsOpen,
                IsTruncated = last.IsTruncated || next.IsTruncated,
                Spans = last.Spans.AddRange(next.Spans),
                Nodes = last.Nodes.AddRange(next.Nodes),
            };
        }

        return combined;
    }

    private bool IsSame(Incident last, Incident next) => next.Kind == IncidentKind.Edit
        ? next.Start - last.Start < SameEditMilliseconds && !last.Nodes.Contains(next.Node)
        : next.Start < EndOf(last) || (next.Start == EndOf(last) && (last.IsOpen || next.Cause == last.Cause));

    private IEnumerable<Incident> FindGaps(List<Incident> runs)
    {
        if (runs is not [var latest, ..])
            yield break;
        foreach (var run in runs)
        {
            if (run.Start > latest.End && !MayBeCovered(new(latest.End, run.Start), runs))
                yield return DescribeGap(latest) with { End = run.Start };
            if (run.End > latest.End)
                latest = run;
        }

        if (latest.End < Now && !runs.Exists(run => run.IsOpen && Now - run.End <= RunRecorder.MaxPauseMilliseconds))
            yield return DescribeGap(latest) with { IsOpen = true };
    }

    /// <summary>The end of an open run lags behind. Its node gets a moment to report that it has run through a gap.</summary>
    private bool MayBeCovered(Period gap, List<Incident> runs) => Now - gap.End <= RunRecorder.MaxPauseMilliseconds
        && runs.GroupBy(run => run.Node, (_, ofNode) => ofNode.Last())
            .Any(last => last.IsOpen && last.Start <= gap.Start && gap.Start - last.End <= RunRecorder.SaveMilliseconds);

    private static Incident DescribeGap(Incident before) => new(IncidentKind.Offline, "", before.Node, before.End, before.IsOpen
        ? $"no node is known to have run; {before.Node} ended within {RunRecorder.SaveMilliseconds / 60_000} minutes after the start"
        : "no node was running, or none had its network");
}
