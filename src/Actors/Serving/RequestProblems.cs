using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>Writes the subjects of the problems about failed requests, and reads them from the reports of all releases.</summary>
internal static class RequestProblems
{
    private const string BackendPrefix = "backend ", FrontendPrefix = "frontend ";

    public static string SubjectOfBackend(string name) => BackendPrefix + name;

    public static string SubjectOfFrontend(string name) => FrontendPrefix + name;

    public static IEnumerable<RequestFailure> Read(ClusterMessages.NodeReport report, ServiceMap map) =>
        from listed in report.Problems ?? []
        where listed.Kind is ProblemKind.FailedRequests or ProblemKind.OnlyErrors
        from problem in listed.Expand()
        let failure = Read(report.Node, problem, map)
        where failure is not null
        select failure;

    private static RequestFailure? Read(string node, StatusMessages.ReportedProblem problem, ServiceMap map)
    {
        var verdict = problem.Kind == ProblemKind.FailedRequests ? RequestVerdict.Failing : RequestVerdict.Doubtful;
        var since = DateTimeOffset.FromUnixTimeMilliseconds(problem.SinceUnixMs).AddSeconds(-(problem.Share?.LeadSeconds ?? 0));
        var failure = new RequestFailure(node, "", verdict, since) { Share = problem.Share };
        if (NameAfter(BackendPrefix) is { } backend)
            return failure with { Backend = backend };
        if (NameAfter(FrontendPrefix) is not { } name)
            return null;

        var backends = map.FindFrontend(name)?.ServedBackends().Distinct().ToList();
        return failure with { Frontend = name, Backend = backends is [var only] ? only : "" };

        string? NameAfter(string prefix) =>
            problem.Subject.StartsWith(prefix, StringComparison.Ordinal) ? problem.Subject[prefix.Length..] : null;
    }
}
