using HaActors.Actors.Messages;
using Sample = HaActors.Host.Admin.Commands.Metrics.PrometheusText.Sample;

namespace HaActors.Host.Admin.Commands.Metrics;

/// <summary>Exports the status summary as metrics.</summary>
internal static class StatusMetrics
{
    /// <param name="findings">Worst first.</param>
    public static void AddMetrics(PrometheusText text, IReadOnlyList<Finding> findings, IEnumerable<StatusMessages.ProblemRow> problems)
    {
        var worst = findings is [var first, ..] ? first.Level : StatusLevel.Good;
        var labels = from problem in problems
                     from node in problem.Nodes.DefaultIfEmpty("")
                     select (problem.Kind, Level: StatusSummary.LevelOf(problem).ToDisplayName(), Node: node);
        text.AddGauge(
                "haactors_status",
                "The worst level of pbm status. 0: good or wanted, 1: warning, 2: bad.",
                [new Sample(worst switch { StatusLevel.Bad => 2, StatusLevel.Warning => 1, _ => 0 })])
            .AddGauge(
                "haactors_problem",
                "1 while pbm status shows a problem of this kind.",
                labels.Distinct().Select(each => new Sample(1, ("kind", each.Kind), ("level", each.Level), ("node", each.Node))));
    }
}
