using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>Turns the problems of all nodes into findings, by the table of <see cref="ProblemKinds"/>.</summary>
internal sealed class ProblemFindings(Observations seen, BackendEffects backends)
{
    public IEnumerable<Finding> Find() =>
        seen.Problems.Where(IsCause).DistinctBy(problem => problem.Text).Concat(ListFolderProblems()).Select(Convert);

    // Failed requests, monitors and folders are read from lists that are not cut.
    private bool IsCause(StatusMessages.ProblemRow problem) => !problem.IsConsequence && !IsKnownMonitor(problem)
        && problem.Kind is not (ProblemKind.FailedRequests or ProblemKind.OnlyErrors or ProblemKind.Folder);

    // The monitor of a peer with another configuration remains a plain warning.
    private bool IsKnownMonitor(StatusMessages.ProblemRow problem) => problem.Kind == ProblemKind.Monitor
        && (problem.IsSummary || seen.Service.Entries.Any(entry => entry.Monitors.Any(monitor => monitor.Name == problem.Subject)));

    private static Impact ImpactOn(EntryView entry, StatusMessages.ProblemRow problem, ProblemTraits kind)
    {
        if (kind.BlocksClients && !entry.Nodes.Any(problem.Nodes.Contains))
            return Impact.UnavailableOnStandby;
        var isFatal = kind.BlocksClients || problem.Severity == ProblemSeverity.Bad;
        return isFatal && !entry.MayBeServed && entry.State != EntryState.Closed ? Impact.Unavailable : Impact.Degraded;
    }

    private IEnumerable<StatusMessages.ProblemRow> ListFolderProblems()
    {
        var listed = seen.Problems.Where(problem => problem.Kind == ProblemKind.Folder).ToLookup(problem => problem.Subject);
        return from fault in seen.Service.Faults
               where fault.Kind == FaultKind.Folder
               group fault by fault.Backend into same
               let nodes = same.Select(fault => fault.Node)
               let text = $"{NameList.Format(nodes)} {same.First().Text}."
               from problem in listed[same.Key].DefaultIfEmpty(new(ProblemKind.Folder, ProblemSeverity.Bad, text, "")
               {
                   Subject = same.Key,
                   Nodes = [.. nodes],
               })
               select problem;
    }

    private Finding Convert(StatusMessages.ProblemRow problem)
    {
        var kind = problem.Kind.GetTraits();
        var key = FindingKey.OfProblem(problem, problem.Subject, problem.Nodes.FirstOrDefault(""));
        var effects = FindEntries(problem, kind).Select(entry => new Effect(entry.Name, ImpactOn(entry, problem, kind), [entry.Name]));
        var text = kind.PublicText is null ? problem.Text : $"{string.Join(", ", problem.Nodes)}: {kind.PublicText}";
        var finding = new Finding(StatusReport.LevelOf(problem), $"{key}", problem.KindName, text)
        {
            OperatorCause = kind.PublicText is null ? null : problem.Text,
            About = problem.Vips.IsEmpty ? SubjectKind.Node : SubjectKind.Vip,
            Subjects = problem.Vips.IsEmpty ? problem.Nodes : problem.Vips,
            Nodes = problem.Nodes,
            Effects = [.. effects],
            Command = $"haactors {kind.Command}",
            Since = problem.Since,
            Timing = TimingOf(problem, kind),
        };
        return kind.BlocksClients ? finding with { Level = LevelOfBlocking(finding, problem, kind) } : finding;
    }

    private StatusLevel LevelOfBlocking(Finding finding, StatusMessages.ProblemRow problem, ProblemTraits kind)
    {
        if (kind.Subject == SubjectKind.Backend && backends.Find(problem.Subject) is { } backend)
            return backend.ServesClients ? StatusLevel.Warning : StatusLevel.Bad;
        if (!finding.Effects.IsEmpty && kind.Subject != SubjectKind.Certificate)
            return BackendEffects.LevelOf(finding.Effects);

        // Where the affected entries are not all known, it is enough that the node has any clients.
        var hasClients = seen.Service.Entries.SelectMany(entry => entry.Nodes).Concat(seen.Vips.Select(vip => vip.Owner))
            .Any(problem.Nodes.Contains);
        return hasClients ? StatusLevel.Bad : StatusLevel.Warning;
    }

    private AlertTiming TimingOf(StatusMessages.ProblemRow problem, ProblemTraits kind)
    {
        if (kind.Subject == SubjectKind.Node && problem.Nodes.Any(IsAwayOnPurpose))
            return AlertTiming.Slow;

        // The first order of a certificate is retried for minutes. Other problems are slow only while clients are served.
        var isUrgent = problem.Severity == ProblemSeverity.Bad && problem.Kind != ProblemKind.Acme;
        return kind.Timing == AlertTiming.Slow && isUrgent ? AlertTiming.Normal : kind.Timing;
    }

    // A node that is being upgraded sends heartbeats from outside the cluster.
    private bool IsAwayOnPurpose(string node) => seen.Problems.Any(problem => problem.IsExpected && problem.Nodes.Contains(node))
        || seen.Nodes.Any(row => row.Name == node && row.Drained);

    private IEnumerable<EntryView> FindEntries(StatusMessages.ProblemRow problem, ProblemTraits kind)
    {
        var subject = problem.Subject;
        var names = kind.Subject switch
        {
            SubjectKind.Backend => backends.Find(subject)?.Entries ?? [],
            SubjectKind.Server => seen.Service.Backends.Where(backend => backend.Servers.Any(server => server.Address == subject))
                .SelectMany(backend => backend.Entries),
            SubjectKind.Certificate => seen.Certificates.Sites.Where(site => subject == $"{site.Value.Key} {site.Value.Certificate}")
                .Select(site => site.Key),
            _ => Enumerable.Empty<string>(),
        };
        return seen.Service.Entries.IntersectBy(names, entry => entry.Name).Union(seen.Service.Entries.Where(entry => kind.Subject switch
        {
            SubjectKind.Frontend => entry.Frontends.Contains(subject),
            SubjectKind.Vip => entry.Vips.Contains(subject),
            SubjectKind.Certificate => entry is { Kind: not EntryKind.Site, Certificate: CertificateCondition.Unusable },
            SubjectKind.Other when !problem.Vips.IsEmpty => entry.Vips.Any(problem.Vips.Contains),
            SubjectKind.Other when problem.Kind == ProblemKind.Acme => entry.Certificate == CertificateCondition.Unusable,
            SubjectKind.Other => problem.Severity == ProblemSeverity.Bad && entry.FailsOn.Any(problem.Nodes.Contains),
            _ => false,
        }));
    }
}
