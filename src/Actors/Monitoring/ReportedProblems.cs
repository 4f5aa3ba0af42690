using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>
/// Adds the problems that this node's components raise to the node report, and turns the problems in all nodes' reports into status rows.
/// </summary>
internal static class ReportedProblems
{
    /// <summary>The limit on the problems of one kind in a report, which must fit in a cluster message.</summary>
    public const int MaxPerKind = 16;

    private const int MaxOmittedSubjectsLength = 64_000;

    /// <summary>Converts problems for the node report. Returns null if there are none.</summary>
    public static ImmutableArray<StatusMessages.ReportedProblem>? ToReported(
        ImmutableArray<Problem> problems, ImmutableArray<FrontendSettings> frontends)
    {
        if (problems.IsEmpty)
            return null;
        var certificates = new CertificateFaults(problems.Select(Convert));
        return [.. problems.GroupBy(problem => problem.Kind).SelectMany(kind => SelectWorst(kind, ListSubjects))];

        IEnumerable<string> ListSubjects(Problem[] omitted) => omitted[0].Kind switch
        {
            ProblemKind.Listen or ProblemKind.Forwarding or ProblemKind.Folder or ProblemKind.Monitor or ProblemKind.GeoipMissing
                or ProblemKind.FailedRequests or ProblemKind.OnlyErrors => omitted.Select(each => each.Subject),
            ProblemKind.Certificate or ProblemKind.Acme =>
                from frontend in frontends
                where frontend.Tls is not null && omitted.Any(each => certificates.Affects(Convert(each), frontend))
                select CertificateFaults.SubjectOf(frontend),
            _ => [],
        };
    }

    /// <summary>One row per problem; nodes that report the same text share a row.</summary>
    public static IEnumerable<StatusMessages.ProblemRow> BuildRows(ClusterSnapshot snapshot) =>
        from report in snapshot.Reports.Values
        from problem in report.Problems ?? []
        let isSummary = problem.Subject.Length == 0 && report.Problems!.Value.Count(each => each.KindName == problem.KindName) == MaxPerKind
        group (report.Node, problem.Subject, problem.SinceUnixMs, IsSummary: isSummary)
            by (problem.KindName, problem.IsBad, problem.Text) into same
        let nodes = same.Select(each => each.Node).Distinct().ToImmutableArray()
        select new StatusMessages.ProblemRow(
            ProblemKinds.Parse(same.Key.KindName),
            same.Key.IsBad ? ProblemSeverity.Bad : ProblemSeverity.Warning,
            $"{string.Join(", ", nodes)}: {same.Key.Text}",
            DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(same.Min(each => each.SinceUnixMs))))
        {
            KindName = same.Key.KindName,
            Nodes = nodes,
            Subject = same.First().Subject,
            IsSummary = same.Any(each => each.IsSummary),
        };

    /// <summary>If a kind has too many problems, keeps the most severe and the newest, and counts the others in a last one.</summary>
    /// <param name="listSubjects">Returns what <see cref="ServiceCheck"/> needs to know of the omitted problems.</param>
    private static IEnumerable<StatusMessages.ReportedProblem> SelectWorst(
        IEnumerable<Problem> ofOneKind, Func<Problem[], IEnumerable<string>> listSubjects)
    {
        if (ofOneKind.Count() <= MaxPerKind)
            return ofOneKind.Select(Convert);

        // Parked names fail for months. They must not hide the working site whose certificate expires next.
        var nearest = ofOneKind.Where(problem => problem.Deadline is not null).OrderBy(problem => problem.Deadline).Take(MaxPerKind / 3);
        Problem[] ranked = [.. nearest.Union(ofOneKind.OrderByDescending(each => each.Severity).ThenByDescending(each => each.Since))];
        var omitted = ranked[(MaxPerKind - 1)..];
        var text = $"{omitted.Length} more problems of this kind, none worse than those listed. The node's log has each one.";
        var count = Convert(omitted[0] with { Subject = "", Text = text, Since = omitted.Min(each => each.Since) });
        count = count with { OmittedSubjects = Join(listSubjects(omitted)), OmittedShares = ShareLines.Encode(omitted, count.SinceUnixMs) };
        return ranked[..(MaxPerKind - 1)].Select(Convert).Append(count);
    }

    private static string? Join(IEnumerable<string> subjects)
    {
        var all = string.Join('\n', subjects);
        if (all.Length == 0)
            return null;
        return all.Length <= MaxOmittedSubjectsLength ? all : all[..all.LastIndexOf('\n', MaxOmittedSubjectsLength)];
    }

    private static StatusMessages.ReportedProblem Convert(Problem problem) =>
        new(
            problem.Kind.GetName(),
            problem.Subject,
            problem.Severity == ProblemSeverity.Bad,
            problem.Text,
            problem.Since.ToUnixTimeMilliseconds())
        {
            Share = problem.Share,
        };
}
