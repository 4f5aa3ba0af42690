using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Serving;

/// <summary>
/// Compares the sites that the nodes can serve. Only checks of servers and folders count. Failed requests do not, because clients could
/// cause them. Pure.
/// </summary>
internal sealed class SiteComparison
{
    private readonly ClusterSnapshot _snapshot;
    private readonly ServiceMap _map;
    private readonly List<string> _nodes;
    private readonly List<ServiceFault> _faults;
    private readonly HashSet<(string Node, string Backend)> _failed;
    private readonly ServiceSettings _settings;

    public SiteComparison(ServiceSettings settings, ClusterSnapshot snapshot)
    {
        var check = new ServiceCheck(settings, snapshot);
        _settings = settings;
        _snapshot = snapshot;
        _map = ServiceMap.Of(settings);
        _nodes = [.. check.Nodes];
        _faults = [.. _nodes.SelectMany(check.FindFaults).Where(fault => fault.DisablesBackend && _map.SiteOf(fault.Backend) is not null)];
        _failed = [.. _faults.Select(fault => (fault.Node, fault.Backend))];
    }

    /// <summary>Returns the backends of sites that a node cannot serve although another node can.</summary>
    public IEnumerable<(string Node, string Backend)> FindLosses() =>
        _failed.Where(loss => _nodes.Exists(other => Serves(other, loss.Backend)));

    /// <summary>Whether a node fails any site of a VIP.</summary>
    public bool FailsAnySite(string node, VipSettings vip) => FailedBackends(node, vip).Any();

    /// <summary>Whether every site that a node could serve on a VIP has failed there.</summary>
    public bool FailsAllSites(string node, VipSettings vip) => _settings.Sites.SelectMany(_map.BackendsOf)
        .Where(backend => _map.FrontendsOf(backend).SelectMany(_map.VipsOf).Any(each => each.Name == vip.Name))
        .All(backend => _failed.Contains((node, backend)));

    /// <summary>
    /// Returns the sites that a VIP would gain by moving from one node to another. Returns none if it would lose any site or path,
    /// because the number of sites says nothing about their importance.
    /// </summary>
    /// <param name="counts">Given a backend that has failed on the first node, whether that failure is certain.</param>
    public List<string> FindGain(VipSettings vip, string from, string to, Func<string, bool> counts)
    {
        var gained = SitesOf(FailedBackends(from, vip).Where(backend => counts(backend) && Serves(to, backend)));
        return FailedBackends(to, vip).All(backend => _failed.Contains((from, backend))) ? gained : [];
    }

    private IEnumerable<string> FailedBackends(string node, VipSettings vip) =>
        _faults.Where(fault => fault.Node == node && fault.Vips.Contains(vip.Name)).Select(fault => fault.Backend);

    private List<string> SitesOf(IEnumerable<string> backends) => [.. backends.Select(backend => _map.SiteOf(backend)!.Name).Distinct()];

    // A node that has not checked the backend yet, or does not have it, reports no fault either.
    private bool Serves(string node, string backend) =>
        !_failed.Contains((node, backend)) && _map.LoginsOf(backend).Append(backend).All(each => IsUsable(node, each));

    private bool IsUsable(string node, string backend) => _map.FindBackend(backend) is { NeedsServers: true }
        ? _snapshot.Health.HasUsableServer(node, backend)
        : _snapshot.Health.HasReport(node, backend);
}
