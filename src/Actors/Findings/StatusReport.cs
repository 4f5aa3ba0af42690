using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>The answer to "does it work?". Status, the page, metrics, alerts and drains read it; only displays shorten it.</summary>
/// <param name="Observations">The input, with the condition of each site's certificate.</param>
/// <param name="Findings">Worst first. Causes precede the counts that they lower.</param>
public sealed record StatusReport(Observations Observations, ImmutableArray<Finding> Findings)
{
    public ImmutableArray<EntryView> Entries => Observations.Service.Entries;

    /// <summary>False while this node starts or rejoins. The absence of a finding then means nothing.</summary>
    public bool IsComplete => !Observations.Service.IsJoining;

    /// <summary>The findings that need an operator, one for each key, worst first.</summary>
    public IEnumerable<Finding> Causes =>
        from finding in Findings
        where finding is { Level: >= StatusLevel.Warning, Timing: not AlertTiming.Never, IsCount: false, IsUnconfirmed: false }
        group finding by finding.Key into same
        // The row about the cluster port explains why a node is unreachable.
        let best = same.FirstOrDefault(each => each.Problem == ProblemKind.ClusterPort && each.Level == same.First().Level) ?? same.First()
        select best with { Effects = [.. same.SelectMany(each => each.Effects)] };

    /// <summary>Returns the report with the texts for an audience. See <see cref="Finding.For"/>.</summary>
    public StatusReport For(Audience audience)
    {
        // Several problems of a kind have the same public text.
        var texts = new HashSet<string>();
        var findings = Findings.Select(finding => finding.For(audience)).Where(each => each.OperatorCause is null || texts.Add(each.Cause));
        return this with { Findings = [.. findings] };
    }

    /// <summary>A pure function.</summary>
    public static StatusReport Evaluate(Observations observations)
    {
        var seen = observations with { Service = AddCertificates(observations.Service, observations.Certificates) };
        var backends = new BackendEffects(seen.Service);
        var cluster = ClusterFindings.Find(seen).ToLookup(finding => finding is { About: SubjectKind.Node, Level: StatusLevel.Warning });

        // A lost node precedes the servers on it.
        var findings = ServedCounts.Find(seen)
            .Concat(cluster[true])
            .Concat(new ServerFindings(seen, backends).Find())
            .Concat(new MonitorFindings(seen.Service, backends).Find())
            .Concat(new RequestFindings(seen.Service, backends).Find())
            .Concat(cluster[false])
            .Concat(new ProblemFindings(seen, backends).Find());
        return new StatusReport(seen, [.. findings.OrderByDescending(finding => finding.Level).ThenByDescending(LeadsItsLevel)]);

        static bool LeadsItsLevel(Finding finding) => finding.Level >= StatusLevel.Warning ? !finding.IsCount : finding.IsCount;
    }

    /// <summary>Completes a snapshot with this node's certificates, which another actor keeps.</summary>
    public static StatusMessages.ServiceReport AddCertificates(
        StatusMessages.ServiceReport service, AdminMessages.CertificateTable certificates)
    {
        return service with { Entries = [.. service.Entries.Select(Complete)] };

        EntryView Complete(EntryView entry) => entry.Kind == EntryKind.Site && certificates.Sites.TryGetValue(entry.Name, out var row)
            ? entry with { Certificate = ConditionOf(row) }
            : entry;
    }

    /// <summary>The level of a problem by itself, as the metric <c>haactors_problem</c> labels it.</summary>
    public static StatusLevel LevelOf(StatusMessages.ProblemRow problem) => problem switch
    {
        { Severity: ProblemSeverity.Bad } => StatusLevel.Bad,
        { Kind: ProblemKind.OldWorkers or ProblemKind.ChangedList } or { IsExpected: true } => StatusLevel.Wanted,
        _ => StatusLevel.Warning,
    };

    /// <summary>The key of the finding about a backend's failed requests.</summary>
    public static string KeyOfRequests(BackendView backend) => $"{FindingKey.OfServers(backend)}";

    /// <summary>Returns what has become of an earlier finding. The arguments are its latest values.</summary>
    public Outcome OutcomeOf(string key, IEnumerable<string> nodes, IEnumerable<string> unavailable, bool needsRequest) =>
        new OutcomeJudge(this, FindingKey.Parse(key)).Judge([.. nodes], [.. unavailable], needsRequest);

    private static CertificateCondition ConditionOf(AdminMessages.CertificateRow certificate) => certificate switch
    {
        { State: "expired" } or { Ends: "", Failures: > 0 } => CertificateCondition.Unusable,
        { Ends: "" } => CertificateCondition.Pending,
        _ => CertificateCondition.Usable,
    };
}
