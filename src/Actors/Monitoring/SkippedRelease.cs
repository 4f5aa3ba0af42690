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

    public static IEnumerable<StatusMessages.ProblemRow> Find(Membership view) =>
        from node in view.Nodes.Values
        where node.IsLegacy
        select new StatusMessages.ProblemRow("skipped-release", ProblemSeverity.Warning, Describe(node.Name), "") { Nodes = [node.Name] };
}
