using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Serving;

/// <summary>Builds the snapshot of what is served, from the faults of all nodes and the servers as this node sees them. Pure.</summary>
internal sealed class ServiceSurvey
{
    // Stands for the owner of a VIP whose clients reach no node.
    private const string NoNode = "";

    private readonly ServiceSettings _settings;
    private readonly ClusterSnapshot _snapshot;
    private readonly ServiceMap _map;
    private readonly ServiceCheck _check;
    private readonly IReadOnlyDictionary<string, HealthMessages.BackendChanged> _own;
    private readonly IReadOnlyDictionary<string, string> _owners;
    private readonly List<string> _nodes;
    private readonly ImmutableArray<ServiceFault> _unserved;
    private readonly ImmutableArray<ServiceFault> _faults;
    private readonly ILookup<(string Node, string Backend), ServiceFault> _faultsOf;
    private readonly Dictionary<string, List<string>> _entryNodes = [];

    /// <param name="own">This node's backends, by name.</param>
    /// <param name="owners">By VIP name, including the owners that are known only from their adverts.</param>
    public ServiceSurvey(
        ServiceSettings settings,
        ClusterSnapshot snapshot,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> own,
        IReadOnlyDictionary<string, string> owners)
    {
        _settings = settings;
        _snapshot = snapshot;
        _own = own;
        _owners = owners;
        _map = ServiceMap.Of(settings);
        _check = new ServiceCheck(settings, snapshot);
        _nodes = [.. _check.Nodes.Union([Self])];
        _unserved = [.. _check.FindUnserved()];
        _faults = [.. _check.Nodes.SelectMany(_check.FindFaults)];
        _faultsOf = _faults.ToLookup(fault => (fault.Node, fault.Backend));
    }

    private string Self => _settings.Node.Name;

    public StatusMessages.ServiceReport Build()
    {
        ImmutableArray<BackendView> backends = [.. _settings.Backends.Select(backend => ViewOf(backend.Name))];
        var byName = backends.ToDictionary(backend => backend.Name);
        return new(_unserved, _faults)
        {
            Node = Self,
            Nodes = [.. _nodes],
            Owners = _snapshot.Owners(),
            Backends = backends,
            Sites = [.. _settings.Sites.Select(site => ViewOf(site.Name, [.. _map.BackendsOf(site).Select(backend => byName[backend])]))],
            Services = [.. _settings.Frontends.Where(IsService).Select(service => ViewOf(service, byName[service.Backend]))],
        };
    }

    private static bool IsService(FrontendSettings frontend) => frontend.ServiceProtocol is not null;

    private BackendView ViewOf(string backend)
    {
        var servers = (_own.GetValueOrDefault(backend)?.Servers ?? [])
            .Select(server => new ServerView(server.Server, server.Address, server.State, server.Condition, server.Since)
            {
                Node = _map.FindServer(backend, server.Server)?.Node,
            });
        var site = _map.SiteOf(backend);
        List<string> dependents = site is null && !_map.FrontendsOf(backend).Any(IsService) ? [.. _map.GuardedBy(backend)] : [backend];
        return new BackendView(backend, _map.TitleOf(backend), [.. servers])
        {
            Site = site?.Name ?? "",
            Guards = [.. _map.GuardedBy(backend)],
            SharesServers = _map.SharesServers(backend),
            FailsOpen = _own.GetValueOrDefault(backend) is { Failed: false } own
                && (own.UsesSlowServers || _map.FindBackend(backend)!.Balancing.FailOpen),
            ServesClients = dependents.Count > 0 && !dependents.SelectMany(EntryNodesOf).Any(node => Fails(node, backend)),
        };
    }

    private SiteView ViewOf(FrontendSettings service, BackendView backend)
    {
        var lacksCertificate = EntryNodesOf(service).SelectMany(node => _faultsOf[(node, "")])
            .Any(fault => fault.Kind == FaultKind.Certificate && fault.Frontends.Contains(service.Name));
        var view = ViewOf(service.Name, [backend]);
        return lacksCertificate ? view with { Certificate = CertificateCondition.Unusable } : view;
    }

    private SiteView ViewOf(string name, ImmutableArray<BackendView> backends) => new(
        name,
        backends.IsEmpty ? SiteState.Up : StateOf(backends),
        backends,
        [.. _nodes.Where(node => !_snapshot.IsStopping(node) && backends.Any(backend => Fails(node, backend.Name)))]);

    private SiteState StateOf(ImmutableArray<BackendView> backends)
    {
        var root = backends[^1].Name;
        if (_map.FrontendsOf(root).Any() && !_map.FrontendsOf(root).Any(_check.IsOpen))
            return SiteState.Closed;

        var nodes = EntryNodesOf(root).ToList();
        if (nodes.TrueForAll(node => Fails(node, root)))
            return SiteState.Down;
        if (backends.Any(backend => !backend.ServesClients || nodes.Exists(node => _faultsOf.Contains((node, backend.Name)))))
            return SiteState.Partial;
        return backends.Any(backend => backend.Servers.Any(server => server.Condition == ServerCondition.Down))
            ? SiteState.Degraded
            : SiteState.Up;
    }

    private bool Fails(string node, string backend)
    {
        // This node's report lags behind its own checks.
        if (node == NoNode || (node == Self && _own.GetValueOrDefault(backend)?.Failed == true))
            return true;

        return _faultsOf[(node, backend)].Any(fault => fault.DisablesBackend) || _faultsOf[(node, "")].Any(fault => fault.Kind switch
        {
            FaultKind.Listener => _map.FrontendsOf(backend).Any(frontend => fault.Frontends.Contains(frontend.Name)),
            FaultKind.Incomplete => node != Self && !_snapshot.Health.HasReport(node, backend),
            _ => false,
        });
    }

    /// <summary>Where the clients of a backend arrive: at the owners of its VIPs or, without VIPs, at all nodes in service.</summary>
    private IEnumerable<string> EntryNodesOf(string backend) => _map.FrontendsOf(backend).SelectMany(EntryNodesOf).DefaultIfEmpty(Self);

    private List<string> EntryNodesOf(FrontendSettings frontend)
    {
        if (_entryNodes.TryGetValue(frontend.Name, out var known))
            return known;

        var inService = _nodes.FindAll(node => !_snapshot.IsDrainedOrStopping(node));
        var nodes = _map.VipsOf(frontend).SelectMany(vip => vip.Spread == VipSpread.None ? [OwnerOf(vip)] : inService.Append(OwnerOf(vip)));
        return _entryNodes[frontend.Name] = _map.VipsOf(frontend).Any() ? [.. nodes.Distinct()] : inService;
    }

    // An owner that sends no reports is assumed to reach the same servers as this node.
    private string OwnerOf(VipSettings vip)
    {
        var isUnrouted = _unserved.Any(fault => fault.Kind == FaultKind.Unrouted && fault.Vips.Contains(vip.Name));
        if (isUnrouted || !_owners.TryGetValue(vip.Name, out var owner))
            return NoNode;
        return _nodes.Contains(owner) ? owner : Self;
    }
}
