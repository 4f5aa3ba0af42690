using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>
/// Finds the servers that get no clients. Each dead address is one finding, however many sites share it and whichever nodes see it.
/// </summary>
internal sealed class ServerFindings
{
    private const string Command = "haactors health show";

    private readonly Observations _seen;
    private readonly BackendEffects _effects;
    private readonly List<Member> _servers;

    public ServerFindings(Observations seen, BackendEffects effects)
    {
        _seen = seen;
        _effects = effects;
        _servers = [.. seen.Service.Backends.SelectMany(backend => backend.Servers, (backend, server) => new Member(backend, server))];
    }

    public IEnumerable<Finding> Find() =>
    [
        .. _servers.Where(each => each.Server.IsDead && !each.Backend.IsUnused).GroupBy(each => each.Server.Address)
            .Select(same => DescribeDead([.. same])),
        .. FindEmptyBackends(),
        .. FindUnusedBackends(),
        .. FindWithdrawn(ServerCondition.Draining, "draining"),
        .. FindWithdrawn(ServerCondition.Maintenance, "in maintenance"),
    ];

    private static Finding AddSubjects(Finding finding, List<Member> servers) => finding with
    {
        Subjects = [.. servers.Select(each => each.Key)],
        Titles = [.. servers.Select(each => each.Title).Distinct()],
    };

    private static string DescribeChecks(IEnumerable<FailedCheck> checks) => string.Join(
        "; ",
        from check in checks.DistinctBy(each => each.Node).OrderBy(each => each.Node, StringComparer.Ordinal)
        group check.Node by check.Detail into nodes
        select $"{nodes.Key.TrimEnd('.')} on {NameList.Format(nodes)}");

    // The count tells the operator which share of the mail users is affected.
    private static IEnumerable<string> CountDead(List<Member> uses) =>
        from backend in uses.Select(each => each.Backend).Where(each => each is { PlacesUsers: true, Servers.Length: > 1 }).Take(1)
        let dead = backend.Servers.Count(server => server.IsDead)
        select $"{dead} of {backend.Servers.Length} servers of {backend.Title} {(dead == 1 ? "is" : "are")} down";

    private static string ExplainEmpty(BackendView backend)
    {
        var conditions = backend.Servers.Select(server => server.Condition).ToHashSet();
        if (conditions.Contains(ServerCondition.NoWeight))
            return " with a weight above 0";
        if (!conditions.Contains(ServerCondition.Standby))
            return "";
        if (backend.Servers.FirstOrDefault(server => server is { Condition: ServerCondition.Draining, Health: HealthState.Up }) is { } able)
            return $", because {able.Address} is drained and no other has its role";
        return backend.NeedsPrimary
            ? " with the required role"
            : " with the required role. If a backend is empty by design, set may-be-empty = on in it";
    }

    private IEnumerable<string> NodesThatSeeItDown(ServerView server) => server.Condition == ServerCondition.Down
        ? server.FailedChecks.Select(check => check.Node).Append(_seen.Service.Node)
        : server.FailedChecks.Select(check => check.Node);

    private Finding DescribeDead(List<Member> uses)
    {
        var address = uses[0].Server.Address;
        var checks = uses.SelectMany(each => each.Server.FailedChecks).ToList();
        var effects = _effects.Describe(uses.Select(each => (each.Backend, ImpactOf(each))));
        var key = new FindingKey(FindingKey.Server, address);
        var finding = new Finding(BackendEffects.LevelOf(effects), $"{key}", FindingKinds.ServerDown, $"{address} down")
        {
            About = SubjectKind.Server,
            Address = address,
            Evidence = string.Join("; ", CountDead(uses).Prepend(DescribeChecks(checks)).Where(part => part.Length > 0)),
            Effects = effects,
            Command = Command,
            Since = DisplayText.Format(checks.Select(check => check.Since).DefaultIfEmpty(uses[0].Server.Since).Min()),
            Timing = AlertTiming.Strict,
        };
        return AddSubjects(finding, uses);

        Impact ImpactOf(Member use) => _effects.NodesWithoutServers(use.Backend).Intersect(NodesThatSeeItDown(use.Server)).Any()
            ? BackendEffects.ImpactOfFailure(use.Backend)
            : Impact.Degraded;
    }

    /// <summary>Finds the backends that have no usable server on a node, although none is down there.</summary>
    private IEnumerable<Finding> FindEmptyBackends()
    {
        var undiscovered = _seen.Problems.Where(problem => problem.Kind == ProblemKind.DiscoveryEmpty)
            .Select(each => each.Subject).ToHashSet();
        return from backend in _seen.Service.Backends
               where !undiscovered.Contains(backend.Name) && !(backend.Servers.IsEmpty && backend.ServesClients)
               let explained = backend.Servers.Where(server => server.IsDead).SelectMany(NodesThatSeeItDown)
               let nodes = _effects.NodesWithoutServers(backend).Except(explained).ToList()
               where nodes.Count > 0
               let detail = nodes.Contains(_seen.Service.Node) ? ExplainEmpty(backend) : $" on {NameList.Format(nodes)}"
               group backend by (Servers: FindingKey.OfServers(backend), Detail: detail) into same
               select DescribeEmpty(same.Key.Servers, same.Key.Detail, [.. same]);
    }

    private IEnumerable<Finding> FindUnusedBackends() =>
        from backend in _seen.Service.Backends
        where backend.IsUnused
        let text = $"{backend.Title} has no usable server, which may-be-empty allows"
        select new Finding(StatusLevel.Good, $"{FindingKinds.Unused} {backend.Name}", FindingKinds.Unused, text)
        {
            About = SubjectKind.Backend,
            Subjects = [backend.Name],
            Titles = [backend.Title],
            Command = Command,
        };

    private Finding DescribeEmpty(FindingKey key, string detail, List<BackendView> backends)
    {
        var effects = _effects.Describe(backends.Select(backend => (backend, BackendEffects.ImpactOfFailure(backend))));
        var titles = effects.Select(effect => effect.Title).Distinct().ToList();
        var cause = $"{NameList.Format(titles, Finding.MaxNames)} {(titles.Count == 1 ? "has" : "have")} no server{detail}";
        return new Finding(BackendEffects.LevelOf(effects), $"{key}", FindingKinds.NoServer, cause)
        {
            About = SubjectKind.Backend,
            Subjects = [.. backends.Select(backend => backend.Name)],
            Titles = [.. backends.Select(backend => backend.Title)],
            Effects = effects,
            Command = "haactors lb show",
        };
    }

    /// <summary>Finds servers that an operator or an agent has taken out of service.</summary>
    private IEnumerable<Finding> FindWithdrawn(ServerCondition condition, string text) =>
        from each in _servers
        where each.Server.Condition == condition
        where !_seen.Problems.Any(problem => problem.Kind == ProblemKind.HeldServer && problem.Subject == each.Server.Address)
        group each by each.IsKnownByAddress into same
        let names = same.Key
            ? NameList.Format(same.Select(each => each.Title), Finding.MaxNames)
            : ServedCounts.Format(same.Count(), "server", "servers")
        let finding = new Finding(StatusLevel.Wanted, $"{FindingKinds.Withdrawn} {text}", FindingKinds.Withdrawn, $"{names} {text}")
        select AddSubjects(finding with { About = SubjectKind.Server, Command = "haactors lb show" }, [.. same]);

    private sealed record Member(BackendView Backend, ServerView Server)
    {
        public string Key => $"{Backend.Name}/{Server.Name}";

        public bool IsKnownByAddress => Backend.Site.Length > 0 || Server.IsNamedByAddress;

        public string Title => IsKnownByAddress ? Server.Address : Key;
    }
}
