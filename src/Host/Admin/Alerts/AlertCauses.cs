using System.Text.RegularExpressions;
using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Status;

namespace HaActors.Host.Admin.Alerts;

/// <summary>Reduces the status to its causes: without planned work, and without the rows that only repeat a consequence. Pure.</summary>
internal sealed partial class AlertCauses(
    StatusMessages.ServiceReport service,
    IReadOnlyList<AdminMessages.VipRow> vips,
    IReadOnlyList<AdminMessages.NodeRow> nodes,
    IReadOnlyList<StatusMessages.ProblemRow> problems,
    AdminMessages.CertificateTable certificates)
{
    public const string StatusCommand = "haactors status";

    private readonly Dictionary<string, BackendView> _backends = service.Backends.ToDictionary(backend => backend.Name);

    private string[] UnservedSites => field ??= [.. service.Sites.Where(site => !site.IsServed).Select(site => site.Name)];

    public AlertView BuildView()
    {
        var causes = FindLostNodes().Concat(FindDeadServers()).Concat(FindMissingPrimaries()).Concat(FindUnownedVips())
            .Concat(problems.Where(NeedsOperator).Select(Convert).OfType<AlertCause>());

        // An owner comes first, because a standby may have no route out.
        var senders = nodes.Where(node => node.Status == "up").OrderBy(node => node.Vips == 0).Select(node => node.Name).ToList();
        return new AlertView([.. causes.OrderByDescending(cause => cause.IsBad).DistinctBy(cause => cause.Key)], senders)
        {
            IsCutOff = senders.TrueForAll(node => node == service.Node)
                && problems.Any(problem => problem.Kind is "isolated" or "cannot-own" && problem.Nodes.Contains(service.Node)),
        };
    }

    private static bool NeedsOperator(StatusMessages.ProblemRow problem) =>
        StatusReport.LevelOf(problem) >= StatusLevel.Warning && !problem.IsPartial;

    private IEnumerable<AlertCause> FindLostNodes() =>
        from node in nodes
        where node.Status is "down" or "unreachable" or "silent"
        select new AlertCause($"node {node.Name}", IsBad: false, $"node {node.Name} is {node.Status}", "haactors node show")
        {
            Timing = node.Drained ? CauseTiming.Slow : CauseTiming.Normal,
        };

    private IEnumerable<AlertCause> FindDeadServers() =>
        from backend in service.Backends
        from server in backend.Servers
        where server.Condition == ServerCondition.Down
        group backend by server.Address into users
        let failed = users.Where(backend => backend is { IsEmpty: true, ServesClients: false }).ToList()
        let role = users.Any(backend => !backend.Guards.IsEmpty) ? "login service" : "server"
        let effect = failed.Count > 0 ? $"{ListTitles(failed)} unavailable" : $"{ListTitles(users)} degraded"
        select new AlertCause($"server {users.Key}", failed.Count > 0, $"{role} {users.Key} is down ({effect})", "haactors health show")
        {
            Sites = SitesOf(users),
            Timing = CauseTiming.Strict,
        };

    private IEnumerable<AlertCause> FindMissingPrimaries() =>
        from backend in service.Backends
        where backend.IsEmpty && backend.Servers.All(server => server.Condition == ServerCondition.Standby)
        select new AlertCause($"backend {backend.Name}", IsBad: true, $"no server of {backend.Title} has its role", "haactors health show");

    private IEnumerable<AlertCause> FindUnownedVips() =>
        from vip in vips
        where vip.Owner.Length == 0
        select new AlertCause($"vip {vip.Name}", IsBad: true, $"VIP {vip.Name} has no owner", "haactors vip show")
        {
            Sites = UnservedSites,
        };

    private AlertCause? Convert(StatusMessages.ProblemRow problem)
    {
        var subject = problem.Subject;
        var isBad = problem.Severity == ProblemSeverity.Bad;
        var command = CommandPattern().Match(problem.Text) is { Success: true } named ? named.Value : StatusCommand;
        var cause = new AlertCause($"{problem.Kind} {subject}", isBad, problem.Text, command) { Sites = isBad ? UnservedSites : [] };
        return problem.Kind switch
        {
            ServiceProblems.Stopping or NodeProblems.UnconfirmedOwner or "stalled" => null,
            "not-served" when problems.Any(other => other.Kind == ServiceProblems.Stopping) => null,
            NodeProblems.StoppedMember or "no-heartbeats" or "no-reply" or "late-report" or "cluster-port" or "packet-loss" =>
                cause with { Key = $"node {problem.Nodes[0]}", Command = "haactors node show", Timing = TimingOf(problem.Nodes[0]) },
            ServiceProblems.SuspectServer => cause with
            {
                Key = $"server {subject}",
                Command = "haactors lb show",
                Sites = SitesOf(service.Backends.Where(backend => backend.Servers.Any(server => server.Address == subject))),
            },
            ServiceProblems.FailedRequests or ServiceProblems.OnlyErrors => cause with
            {
                Key = $"requests {subject}",
                Sites = SitesOf(service.Backends.Where(backend => subject == $"backend {backend.Name}")),
                Timing = isBad ? CauseTiming.Strict : CauseTiming.Normal,
            },
            ServiceProblems.Certificate or ServiceProblems.ExpiringCertificate => cause with
            {
                Key = $"certificate {subject}",
                Command = "haactors certificate show",
                Sites = [.. from site in certificates.Sites where subject == $"{site.Value.Key} {site.Value.Certificate}" select site.Key],
            },
            ServiceProblems.Acme => cause with { Command = "haactors certificate show", Timing = CauseTiming.Slow },
            AlertQueue.ProblemKind when problem.Nodes.Contains(service.Node) => null,
            AlertQueue.ProblemKind or ServiceProblems.OutdatedRevision or "config-differs" or "ignored-edit" or "incomplete-owner"
                or "not-a-member" or "starting" or "cannot-own" or "reload" or "silent-gateway" or "ping" when !isBad =>
                cause with { Timing = CauseTiming.Slow },
            _ => cause,
        };
    }

    // A node that is being upgraded sends heartbeats from outside the cluster.
    private CauseTiming TimingOf(string node) =>
        problems.Any(problem => problem.IsExpected && problem.Nodes.Contains(node)) || nodes.Any(row => row.Name == node && row.Drained)
            ? CauseTiming.Slow
            : CauseTiming.Normal;

    private IEnumerable<BackendView> DependentsOf(BackendView backend) =>
        backend.Guards.Select(name => _backends[name]).DefaultIfEmpty(backend);

    private string ListTitles(IEnumerable<BackendView> backends) =>
        NameList.Format(backends.SelectMany(DependentsOf).Select(backend => backend.SharesServers ? backend.Site : backend.Title), 3);

    private string[] SitesOf(IEnumerable<BackendView> backends) =>
        [.. backends.SelectMany(DependentsOf).Select(backend => backend.Site).Where(site => site.Length > 0).Distinct()];

    // Only commands that change nothing and need no argument.
    [GeneratedRegex(@"haactors (?:[a-z]+ (?:show|errors|clients|history|test)|check)\b")]
    private static partial Regex CommandPattern();
}
