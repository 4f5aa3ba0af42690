using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Alerts;

/// <summary>Makes one row of the servers of a host that have failed and returned together, with the same evidence. Pure.</summary>
internal static class HostIncidents
{
    private const string ServerPrefix = "server ";

    // Each server has its own check.
    private const long ToleranceMilliseconds = 6000;

    /// <param name="incidents">In the order of their starts, which the result keeps.</param>
    public static IEnumerable<Incident> Combine(IEnumerable<Incident> incidents)
    {
        List<List<Incident>> groups = [];
        foreach (var next in incidents)
        {
            var near = groups.Skip(groups.FindLastIndex(group => next.Start - group[0].Start > ToleranceMilliseconds) + 1);
            if (near.FirstOrDefault(group => BelongTogether(group[0], next)) is { } same)
                same.Add(next);
            else
                groups.Add([next]);
        }

        return groups.Select(group => group is [var only] ? only : Summarize(group));
    }

    private static bool BelongTogether(Incident first, Incident next) => HostOf(first) is { } host && host == HostOf(next)
        && first.Key != next.Key && first.Kind == next.Kind && EvidenceOf(first) == EvidenceOf(next)
        && Math.Abs(first.End - next.End) <= ToleranceMilliseconds;

    private static string? HostOf(Incident incident) =>
        incident.Key.StartsWith(ServerPrefix, StringComparison.Ordinal) && !incident.Key.Contains('/') && incident.Key.Contains(':')
            ? incident.Key[ServerPrefix.Length..incident.Key.LastIndexOf(':')]
            : null;

    // Without the nodes, which notice a failure one after the other.
    private static string EvidenceOf(Incident incident) => incident.Cause.Split("): ", 2)[^1].Split(" on ")[0].TrimEnd(',');

    private static Incident Summarize(List<Incident> group) => group[0] with
    {
        Cause = $"{group.Count} servers on {HostOf(group[0])} failed ({EvidenceOf(group[0])})",
        Layout = CauseLayout.Whole,
        End = group.Max(each => each.End),
        Spans = [.. group.SelectMany(each => each.Spans)],
    };
}
