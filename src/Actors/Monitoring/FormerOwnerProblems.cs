using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds the nodes that serve connections without having their VIP, and those that get no VIP back. Pure.</summary>
internal static class FormerOwnerProblems
{
    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation) =>
        observation.CurrentReports.SelectMany(report => Describe(report.Node, KeptBy(report, observation)))
            .Concat(FindFlapping(observation));

    /// <summary>By node.</summary>
    public static ImmutableDictionary<string, KeptConnections> ListKept(ClusterObservation observation) =>
        observation.Snapshot.Reports.Values.Where(report => observation.Snapshot.HasCurrentReport(report.Node))
            .ToImmutableDictionary(report => report.Node, report => KeptBy(report, observation));

    private static KeptConnections KeptBy(ClusterMessages.NodeReport report, ClusterObservation observation)
    {
        if (report is not { Kept: { } kept, Connections: { } counts })
            return KeptConnections.None;

        // A foreign router relays nothing, so the sockets that remain for its VIPs serve no client.
        var vips = kept.RemoveAll(vip => ObservedOwners.ForeignOwnerOf(vip, observation) is not null);
        return new KeptConnections([.. counts.Where(each => each.Count > 0 && vips.Contains(each.Vip))], report.ResetConnections)
        {
            IsIncomplete = vips.Except(counts.Select(each => each.Vip)).Any(),
        };
    }

    private static IEnumerable<StatusMessages.ProblemRow> Describe(string node, KeptConnections kept)
    {
        if (kept.Count > 0)
        {
            var text = $"{node} still serves {KeptConnections.FormatCount(kept.Count)} to "
                + $"{NameList.Format(kept.Vips.Select(each => each.Vip))}, which it does not own";

            // The row lists no node, because the node of an expected problem counts as away on purpose.
            yield return new(ProblemKind.KeptConnections, ProblemSeverity.Warning, text, "") { Subject = node, IsExpected = true };
        }

        foreach (var (vip, _, overdue) in kept.Vips.Where(each => each.Overdue > 0))
        {
            var text = $"another program on {node} still has {KeptConnections.FormatCount(overdue)} to {vip}, which left that node more "
                + $"than drain-timeout ago. If only one machine may serve, as with a database, set ha.vips.{vip}.drain-timeout = 0s.";
            yield return new(ProblemKind.SplitConnections, ProblemSeverity.Warning, text, "") { Subject = vip, Nodes = [node] };
        }
    }

    // Flapping changes nothing if all nodes do it, as after the repeated failure of a server.
    private static IEnumerable<StatusMessages.ProblemRow> FindFlapping(ClusterObservation observation)
    {
        var isFlapping = observation.Snapshot.View.Nodes.Keys.ToLookup(observation.Snapshot.IsFlapping);
        return from node in isFlapping[true]
               where isFlapping.Contains(false) && !observation.Settings.Vips.IsEmpty
               let text = $"{node} is flapping: it has failed too often (ha.placement.flap-threshold), so VIPs stay away from it "
                   + "until it is stable. Check its link and its log."
               select new StatusMessages.ProblemRow(ProblemKind.Flapping, ProblemSeverity.Warning, text, "")
               {
                   Subject = node,
                   Nodes = [node],
               };
    }
}
