using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Host.Admin.Commands;

/// <summary>
/// Reports the servers that get no clients. Each dead address appears once, with the sites and backends that it affects, however many of
/// them share it.
/// </summary>
internal sealed class ServerFindings
{
    // More findings than this probably have a common cause, and are merged.
    private const int MaxFindings = 3;
    private const int MaxNames = 3;

    private readonly StatusMessages.ServiceReport _service;
    private readonly List<Member> _servers;
    private readonly List<Member> _down;
    private readonly HashSet<string> _explained;

    public ServerFindings(StatusMessages.ServiceReport service)
    {
        _service = service;
        _servers = [.. service.Backends.SelectMany(backend => backend.Servers, (backend, server) => new Member(backend, server))];
        _down = _servers.FindAll(each => each.Server.Condition == ServerCondition.Down);
        _explained =
        [
            .. _down.Select(each => each.Backend).Where(backend => backend.IsEmpty).Select(backend => backend.Name),
            .. service.Faults.Where(fault => fault.Kind is FaultKind.Folder or FaultKind.Login).Select(fault => fault.Backend),
            .. service.Sites.SelectMany(site => site.Backends).Where(backend => !backend.Servers.IsEmpty).Select(backend => backend.Name),
        ];
    }

    /// <summary>True if the problem only repeats a consequence that <see cref="Find"/> reports.</summary>
    public bool Explains(StatusMessages.ProblemRow problem) => _explained.Contains(problem.EmptyBackend);

    public IEnumerable<Finding> Find() => FindDeadServers()
        .Concat(FindEmptyBackends())
        .Concat(FindFailingPeers())
        .Concat(FindWithdrawn(ServerCondition.Draining, "draining"))
        .Concat(FindWithdrawn(ServerCondition.Maintenance, "in maintenance"));

    /// <summary>Omits the paths of a site that is listed itself.</summary>
    private string ListNames(IEnumerable<BackendView> backends)
    {
        var all = backends.Select(backend => backend.Title).ToHashSet();
        return NameList.Format(backends.Select(NameOf), MaxNames);

        string NameOf(BackendView backend)
        {
            if (backend is { Site: "", Guards.IsEmpty: false })
                return $"login of {ListNames(_service.Backends.IntersectBy(backend.Guards, each => each.Name))}";
            return all.Contains(backend.Site) ? backend.Site : backend.Title;
        }
    }

    private static StatusLevel LevelOf(BackendView backend) =>
        backend is { IsEmpty: true, ServesClients: false } ? StatusLevel.Bad : StatusLevel.Warning;

    private static Finding About(List<Member> servers, StatusLevel level, string text, string since)
    {
        var titles = servers.Select(each => each.Title).Distinct().ToList();
        var kind = servers.TrueForAll(each => each.IsKnownByAddress) ? "address" : "server";
        return new Finding(level, kind, text, since, string.Join(' ', servers.Select(each => each.Key)))
        {
            Titles = string.Join(' ', titles),
        };
    }

    private Finding Describe(List<Member> down)
    {
        var backends = down.Select(each => each.Backend).DistinctBy(backend => backend.Name).ToList();
        (string Text, List<BackendView> Backends)[] effects =
        [
            ("unavailable", backends.FindAll(backend => LevelOf(backend) == StatusLevel.Bad)),
            ("unavailable on this node", backends.FindAll(backend => backend is { IsEmpty: true, ServesClients: true })),
            ("degraded", backends.FindAll(backend => !backend.IsEmpty)),
        ];
        var texts = effects.Where(each => each.Backends.Count > 0).Select(each => $"{ListNames(each.Backends)} {each.Text}");
        return About(
            down,
            backends.Max(LevelOf),
            $"{NameList.Format(down.Select(each => each.Server.Address), MaxNames)} down ({string.Join("; ", texts)})",
            DisplayText.Format(down.Min(each => each.Server.Since)));
    }

    private IEnumerable<Finding> FindDeadServers()
    {
        // Addresses that serve the same backends share a finding.
        var groups = _down.GroupBy(each => each.Server.Address)
            .GroupBy(address => string.Join(' ', address.Select(each => each.Backend.Name)))
            .Select(addresses => addresses.SelectMany(address => address).ToList())
            .ToList();
        return groups.Count > MaxFindings ? [Describe(_down)] : groups.Select(Describe);
    }

    /// <summary>Finds the backends that have no usable server although none is down.</summary>
    private IEnumerable<Finding> FindEmptyBackends() =>
        from backend in _service.Backends
        where backend.IsEmpty && backend.Servers.All(server => server.Condition != ServerCondition.Down)
        let hasNoWeight = backend.Servers.Any(server => server.Condition == ServerCondition.NoWeight)
        group backend by (Level: LevelOf(backend), hasNoWeight, backend.Site.Length == 0 ? backend.Name : "") into same
        let verb = same.Count() == 1 ? "has" : "have"
        let text = $"{ListNames(same)} {verb} no server{(same.Key.hasNoWeight ? " with a weight above 0" : "")}"
        select new Finding(same.Key.Level, "backend", text, "", string.Join(' ', same.Select(backend => backend.Name)))
        {
            Titles = NameList.Format(same.Select(backend => backend.Title)),
        };

    /// <summary>Finds the sites that other nodes cannot serve, unless this node has the same fault and reports its cause.</summary>
    private IEnumerable<Finding> FindFailingPeers()
    {
        var backends = _service.Backends.ToDictionary(backend => backend.Name);
        return from fault in _service.Faults
               where fault.Kind == FaultKind.Servers && fault.Node != _service.Node
               let backend = backends.GetValueOrDefault(fault.Backend)
               where backend is { IsEmpty: false, Servers.IsEmpty: false } and ({ Site.Length: > 0 } or { Guards.IsEmpty: false })
               group backend by fault.Node into node
               let level = node.All(backend => backend.ServesClients) ? StatusLevel.Warning : StatusLevel.Bad
               let text = $"{node.Key} has no usable server for {ListNames(node)}. See haactors health show."
               select new Finding(level, "node", text, "", node.Key);
    }

    /// <summary>Finds servers that an operator or an agent has taken out of service.</summary>
    private IEnumerable<Finding> FindWithdrawn(ServerCondition condition, string text) =>
        from each in _servers
        where each.Server.Condition == condition
        group each by each.IsKnownByAddress into same
        let names = same.Key
            ? NameList.Format(same.Select(each => each.Title), MaxNames)
            : StatusSummary.FormatCount(same.Count(), "server", "servers")
        select About([.. same], StatusLevel.Wanted, $"{names} {text}", "");

    private sealed record Member(BackendView Backend, ServerView Server)
    {
        public string Key => $"{Backend.Name}/{Server.Name}";

        public bool IsKnownByAddress => Backend.Site.Length > 0 || Server.IsNamedByAddress;

        public string Title => IsKnownByAddress ? Server.Address : Key;
    }
}
