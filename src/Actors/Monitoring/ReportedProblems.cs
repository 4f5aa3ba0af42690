using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>
/// Adds the problems that this node's components raise to the node report, and turns the problems in all nodes' reports into status rows.
/// </summary>
internal static class ReportedProblems
{
    /// <summary>Converts problems for the node report. Returns null if there are none.</summary>
    public static ImmutableArray<StatusMessages.ReportedProblem>? ToReported(ImmutableArray<Problem> problems) => !problems.IsEmpty
        ? [.. problems.Select(problem => new StatusMessages.ReportedProblem(
            problem.Kind, problem.Subject, problem.Severity == ProblemSeverity.Bad, problem.Text, problem.Since.ToUnixTimeMilliseconds()))]
        : null;

    /// <summary>One row per problem; nodes that report the same text share a row.</summary>
    public static IEnumerable<StatusMessages.ProblemRow> BuildRows(ClusterSnapshot snapshot) =>
        from report in snapshot.Reports.Values
        from problem in report.Problems ?? []
        group (report.Node, problem.SinceUnixMs) by (problem.Kind, problem.IsBad, problem.Text) into same
        let nodes = same.Select(each => each.Node).Distinct().ToImmutableArray()
        select new StatusMessages.ProblemRow(
            same.Key.Kind,
            same.Key.IsBad ? ProblemSeverity.Bad : ProblemSeverity.Warning,
            $"{string.Join(", ", nodes)}: {same.Key.Text}",
            DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(same.Min(each => each.SinceUnixMs))))
        {
            Nodes = nodes,
        };
}
