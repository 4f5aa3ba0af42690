using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Vip.Ownership;

/// <summary>
/// What this node could serve on each VIP, by its own checks. As for the planner, a frontend that is neither a site nor a service can
/// prevent a move, but causes one only through <c>requires</c>. Pure.
/// </summary>
internal sealed class LocalService
{
    private readonly ServiceMap _map;
    private readonly HashSet<string> _failed;
    private readonly HashSet<string> _usable;
    private readonly HashSet<string> _closedVips;
    private readonly ILookup<string, (string Backend, bool CausesMove)> _backends;

    /// <param name="snapshot">Must have this node's report.</param>
    public LocalService(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var self = settings.Node.Name;
        var faults = new ServiceCheck(settings, snapshot).FindFaults(self).ToList();
        _map = ServiceMap.Of(settings);
        _failed = [.. faults.Where(fault => fault.DisablesBackend).Select(fault => fault.Backend)];
        _failed.UnionWith(snapshot.Reports[self].FailedBackends);
        _closedVips = [.. faults.Where(fault => fault.Kind is FaultKind.Listener or FaultKind.Provider).SelectMany(fault => fault.Vips)];
        _usable = [.. settings.Backends.Where(IsChecked).Select(backend => backend.Name).Except(_failed)];
        _backends = (from entry in _map.Entries
                     from backend in entry.Backends.Where(HasContent)
                     from vip in entry.Frontends.SelectMany(_map.VipsOf)
                     select (vip.Name, Use: (backend, entry.Kind != EntryKind.Frontend))).ToLookup(each => each.Name, each => each.Use);

        bool IsChecked(BackendSettings backend) => !backend.NeedsServers || snapshot.Health.HasUsableServer(self, backend.Name);
    }

    public bool CanServe(VipSettings vip) => !_closedVips.Contains(vip.Name) && (vip.Requires.IsEmpty
        ? _backends[vip.Name].Any(each => each.CausesMove && _usable.Contains(each.Backend))
        : vip.Requires.All(_usable.Contains));

    /// <summary>If this node serves nothing on the VIP, returns how long a peer may need to detect the same. Otherwise null.</summary>
    public TimeSpan? FindSettleTime(VipSettings vip) =>
        FindCauses(vip).Select(_map.FindBackend).OfType<BackendSettings>().Max(backend => (TimeSpan?)SiteLosses.SettleTimeOf(backend));

    private IEnumerable<string> FindCauses(VipSettings vip)
    {
        if (!vip.Requires.IsEmpty)
            return vip.Requires.Where(_failed.Contains);
        var backends = _backends[vip.Name];
        return backends.Any(each => _usable.Contains(each.Backend))
            ? []
            : backends.Where(each => each.CausesMove).Select(each => each.Backend).Where(_failed.Contains).Distinct();
    }

    // A redirect works on every node.
    private bool HasContent(string backend) => _map.FindBackend(backend) is { NeedsServers: true } or { Http.Folder: not null };
}
