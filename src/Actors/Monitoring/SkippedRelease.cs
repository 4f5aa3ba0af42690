using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Reports members that are more than one release behind. A rolling upgrade works only from one release to the next.</summary>
internal static class SkippedRelease
{
    public static string Describe(string node) =>
        $"{node} runs release 0.1, so an upgrade has skipped a release. It shares no operator commands, bans or stick tables with this "
        + "node. Upgrade it now and repeat its commands, or install 0.2 on all nodes first.";

    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterSnapshot snapshot) =>
        from node in snapshot.View.Nodes.Values
        where node.IsLegacy || IsSecondRelease(snapshot.Reports.GetValueOrDefault(node.Name))
        let text = node.IsLegacy ? Describe(node.Name) : DescribeSecondRelease(node.Name)
        select new StatusMessages.ProblemRow("skipped-release", ProblemSeverity.Warning, text, "") { Nodes = [node.Name] };

    // Release 0.2 was the first to report its leader, and 0.3 the first to report its version.
    private static bool IsSecondRelease(ClusterMessages.NodeReport? report) => report is { Leader: not null, Release: null };

    private static string DescribeSecondRelease(string node) =>
        $"{node} runs release 0.2, so an upgrade has skipped a release. A VIP that moves to or from it loses its connections. "
        + "Upgrade it now, or install 0.3 on all nodes first.";
}
