using HaActors.Actors.Alerts;
using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Admin.Alerts;

/// <summary>Reads the table of incidents as one timeline. Times are Unix milliseconds. Pure.</summary>
internal sealed class IncidentHistory
{
    // The nodes of a rollout reload one after the other.
    private const long SameEditMilliseconds = 60_000;

    private readonly ILookup<string, long> _firstSeen;

    public IncidentHistory(IncidentMessages.History table)
    {
        var byKind = table.Entries.ToLookup(entry => entry.Kind);
        var runs = byKind[IncidentKind.Run].OrderBy(run => run.Start).ToList();
        var oldest = table.Now - (long)IncidentTable.Retention.TotalMilliseconds;
        Now = table.Now;
        Start = byKind[IncidentKind.Horizon].Select(each => each.End).Append(runs.FirstOrDefault()?.Start ?? Now).Append(oldest).Max();
        _firstSeen = byKind[IncidentKind.Catalog].SelectMany(each => each.SplitSpans()).ToLookup(span => span.Names, span => span.Start);
        var listed = table.Entries.Where(entry => entry.Kind < IncidentKind.Offline).GroupBy(entry => (entry.Kind, entry.Key));
        Incidents = [.. listed.SelectMany(Combine).Concat(FindGaps(runs)).Where(each => EndOf(each) >= oldest).OrderBy(each => each.Start)];
    }

    public long Now { get; }

    /// <summary>Nothing is known about the time before this.</summary>
    public long Start { get; }

    /// <summary>In the order of their starts.</summary>
    public List<Incident> Incidents { get; }

    public long EndOf(Incident incident) => incident.IsOpen ? Now : incident.End;

    /// <summary>Like <see cref="Start"/>, for a site, service or frontend that may have been added later.</summary>
    public long StartOf(string name) => Math.Max(Start, _firstSeen[name].DefaultIfEmpty().Min());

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
        : next.Start <= EndOf(last);

    private IEnumerable<Incident> FindGaps(List<Incident> runs)
    {
        if (runs is not [var latest, ..])
            yield break;
        foreach (var run in runs)
        {
            if (run.Start > latest.End)
                yield return DescribeGap(latest) with { End = run.Start };
            if (run.End > latest.End)
                latest = run;
        }

        if (latest.End < Now && !runs.Exists(run => run.IsOpen && Now - run.End <= RunRecorder.MaxPauseMilliseconds))
            yield return DescribeGap(latest) with { IsOpen = true };
    }

    private static Incident DescribeGap(Incident before) => new(IncidentKind.Offline, "", before.Node, before.End, before.IsOpen
        ? $"no node is known to have run; {before.Node} ended within {RunRecorder.SaveMilliseconds / 60_000} minutes after the start"
        : "no node was running, or none had its network");
}
