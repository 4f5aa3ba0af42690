using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Common;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>
/// Reports members whose release is too old for this one. They are not removed from the cluster, because both sides would then claim the
/// VIPs.
/// </summary>
internal static class SkippedRelease
{
    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterSnapshot snapshot) =>
        from node in snapshot.View.Nodes.Keys
        let report = snapshot.Reports.GetValueOrDefault(node)
        where UnsupportedReleases.Contains(report?.Release)
        let text = $"{node} runs {UnsupportedReleases.Name}, which this release does not support: operator commands, certificates "
            + $"and connections may be lost. Stop that node and upgrade it now, or go back and {UnsupportedReleases.Remedy}."
        select new StatusMessages.ProblemRow(ProblemKind.SkippedRelease, ProblemSeverity.Warning, text, "") { Nodes = [node] };
}
