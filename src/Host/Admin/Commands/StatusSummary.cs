using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Host.Admin.Commands;

/// <summary>The severity of a finding, from best to worst.</summary>
internal enum StatusLevel
{
    /// <summary>Working normally.</summary>
    Good,

    /// <summary>Requested by an operator, or transient.</summary>
    Wanted,

    /// <summary>Clients are served, with reduced redundancy.</summary>
    Warning,

    /// <summary>Some clients are not served.</summary>
    Bad,
}

/// <summary>One item of the status summary.</summary>
/// <param name="Kind">The type of the affected objects: sites, services, site, vip, node, frontend, backend, server or address.</param>
/// <param name="Since">UTC, ISO 8601; empty if unknown.</param>
/// <param name="Subjects">Names of the affected objects, separated by spaces. A server is <c>BACKEND/SERVER</c>.</param>
internal sealed record Finding(StatusLevel Level, string Kind, string Text, string Since, string Subjects)
{
    /// <summary>The subjects as the operator wrote them.</summary>
    public string Titles { get; init; } = Subjects;

    public bool IsCount() => Kind is StatusSummary.SiteCount or StatusSummary.ServiceCount;
}

/// <summary>Summarizes the cluster's tables as a short list of findings. Has no side effects.</summary>
internal static class StatusSummary
{
    /// <summary>The kinds of the findings that count the served sites and services.</summary>
    public const string SiteCount = "sites", ServiceCount = "services";

    /// <summary>Returns the number of sites and VIPs served and every abnormal condition, worst first.</summary>
    public static IReadOnlyList<Finding> CollectFindings(
        IReadOnlyCollection<AdminMessages.VipRow> vips,
        IReadOnlyCollection<AdminMessages.NodeRow> nodes,
        StatusMessages.ServiceReport service,
        IReadOnlyCollection<AdminMessages.TrafficRow> traffic,
        IReadOnlyCollection<StatusMessages.ProblemRow> problems)
    {
        var causes = new ServerFindings(service);
        var isConfirmed = problems.All(problem => problem.Kind != NodeProblems.UnconfirmedOwner);
        return
        [
            .. CountServed(service.Sites, "site", SiteCount, isConfirmed)
                .Concat(CountServed(service.Services, "service", ServiceCount, isConfirmed))
                .Concat(CheckVips(vips, problems, hasSites: !service.Sites.IsEmpty))
                .Concat(problems.Where(problem => !causes.Explains(problem)).Select(ToFinding).DistinctBy(finding => finding.Text))
                .Concat(nodes.Select(CheckNode).OfType<Finding>())
                .Concat(causes.Find()).Concat(CheckFrontends(WithoutStaleStates(traffic, nodes)))
                .OrderByDescending(finding => finding.Level)
                .ThenByDescending(finding => finding.IsCount())

                // A dead server precedes the count of the addresses that it leaves unserved.
                .ThenByDescending(finding => finding is { Level: StatusLevel.Bad, Kind: "server" or "address" }),
        ];
    }

    /// <summary>
    /// Clears the frontend states of nodes that have left the cluster. Such a node closed its frontends when it stopped, and its last
    /// report would otherwise keep showing them as closed.
    /// </summary>
    public static IEnumerable<AdminMessages.TrafficRow> WithoutStaleStates(
        IEnumerable<AdminMessages.TrafficRow> traffic, IEnumerable<AdminMessages.NodeRow> nodes)
    {
        var members = nodes.Where(node => node.Status != "down").Select(node => node.Name).ToHashSet();
        return traffic.Select(row => row.State.Length == 0 || members.Contains(row.Node) ? row : row with { State = "" });
    }

    /// <summary>
    /// Lists the discovery sources with the age of their data. A failing source is reported separately, as a node problem.
    /// </summary>
    public static IEnumerable<Finding> CheckSources(IEnumerable<ServerMessages.SourceRow> sources) =>
        from row in sources
        where row is { Type: not (ServerMessages.SourceRow.CommandType or NodeDiscovery.Keyword), Age: not null }
        let text = $"{row.Backend}: {FormatCount(row.Servers, "server", "servers")} from {row.Source}, read by {row.Node} {row.Age} s ago"
        select new Finding(row.Error.Length == 0 ? StatusLevel.Good : StatusLevel.Warning, "backend", text, row.Updated, row.Backend);

    /// <summary>The level's name in status output and metrics.</summary>
    public static string ToDisplayName(this StatusLevel level) => level.ToString().ToLowerInvariant();

    private static IEnumerable<Finding> CountServed(IReadOnlyCollection<SiteView> sites, string noun, string kind, bool isConfirmed)
    {
        if (sites.Count == 0)
            yield break;

        var unserved = sites.Where(site => !site.IsServed).Select(site => site.Name).ToList();
        var served = isConfirmed ? "served" : "may be served";
        var text = $"{sites.Count - unserved.Count} of {FormatCount(sites.Count, noun, kind)} {served}";
        var level = sites.Select(LevelOf).Append(isConfirmed ? StatusLevel.Good : StatusLevel.Warning).Max();
        yield return new Finding(level, kind, text, "", string.Join(' ', unserved))
        {
            Titles = NameList.Format(unserved),
        };
    }

    private static StatusLevel LevelOf(SiteView site) => site switch
    {
        { IsServed: true } => StatusLevel.Good,
        { State: SiteState.Closed } => StatusLevel.Wanted,
        { State: <= SiteState.Degraded, Certificate: CertificateCondition.Pending } => StatusLevel.Wanted,
        _ => StatusLevel.Bad,
    };

    private static IEnumerable<Finding> CheckVips(
        IReadOnlyCollection<AdminMessages.VipRow> vips, IReadOnlyCollection<StatusMessages.ProblemRow> problems, bool hasSites)
    {
        // One failing site does not keep an address from serving the others, and the count of the sites already shows it.
        var affecting = problems.Where(problem => !problem.Vips.IsEmpty).ToList();
        var isPartial = affecting.Count > 0 && affecting.TrueForAll(problem => problem.IsPartial) && vips.All(vip => vip.Owner.Length > 0);
        if (vips.Count == 0 || (hasSites && isPartial))
            yield break;
        var faults = problems.SelectMany(problem => problem.Vips, (problem, vip) => (Vip: vip, Level: LevelOf(problem)))
            .Concat(vips.Where(vip => vip.Owner.Length == 0).Select(vip => (Vip: vip.Name, Level: StatusLevel.Bad))).ToList();
        var unserved = vips.Select(vip => vip.Name).Intersect(faults.Select(fault => fault.Vip)).ToArray();
        var text = $"{vips.Count - unserved.Length} of {FormatCount(vips.Count, "address", "addresses")} served";
        yield return new Finding(
            faults.Select(fault => fault.Level).DefaultIfEmpty(StatusLevel.Good).Max(), "vip", text, "", string.Join(' ', unserved));
    }

    public static StatusLevel LevelOf(StatusMessages.ProblemRow problem) => problem switch
    {
        { Severity: ProblemSeverity.Bad } => StatusLevel.Bad,
        { Kind: NodeProblems.OldWorkers } or { IsExpected: true } => StatusLevel.Wanted,
        _ => StatusLevel.Warning,
    };

    private static Finding ToFinding(StatusMessages.ProblemRow problem) => problem.Vips.IsEmpty
        ? new Finding(LevelOf(problem), "node", problem.Text, problem.Since, string.Join(' ', problem.Nodes))
        : new Finding(LevelOf(problem), "vip", problem.Text, problem.Since, string.Join(' ', problem.Vips));

    private static Finding? CheckNode(AdminMessages.NodeRow node)
    {
        var (level, text) = node switch
        {
            { Status: "down" } => (StatusLevel.Warning, "missing"),
            { Status: "unreachable" or "silent" } => (StatusLevel.Warning, node.Status),
            { Status: not "up" } => (StatusLevel.Wanted, node.Status),
            { Unreachable.Length: > 0 } => (StatusLevel.Warning, $"cannot reach {node.Unreachable}"),
            { Drained: true } => (StatusLevel.Wanted, "drained"),
            _ => (StatusLevel.Good, ""),
        };
        return level == StatusLevel.Good ? null : new Finding(level, "node", $"{node.Name} {text}", node.DownSince, node.Name);
    }

    /// <summary>Finds frontends that an operator has closed.</summary>
    private static IEnumerable<Finding> CheckFrontends(IEnumerable<AdminMessages.TrafficRow> traffic)
    {
        var closed = traffic.Where(row => row is { Type: "frontend", State: "closed" }).Select(row => row.Name).Distinct().ToArray();
        if (closed.Length > 0)
        {
            yield return new Finding(
                StatusLevel.Wanted, "frontend", $"{FormatCount(closed.Length, "frontend", "frontends")} closed", "",
                string.Join(' ', closed));
        }
    }

    public static string FormatCount(int count, string one, string many) => $"{count} {(count == 1 ? one : many)}";
}
