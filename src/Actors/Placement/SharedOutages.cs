using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Placement;

/// <summary>
/// Remembers the required backends that this node has lost together with the rest of the cluster, as in a restart of their switch. The
/// nodes' checks then pass again at different moments, which must move no VIP. Owned by the planner actor.
/// </summary>
internal sealed class SharedOutages(TimeProvider time)
{
    private readonly HashSet<string> _lost = [];
    private TimeSpan? _settlesAt;

    /// <summary>The time until <see cref="Observe"/> has to be called again; null if no backend is waiting.</summary>
    public TimeSpan? NextDue { get; private set; }

    public void Observe(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var now = time.GetElapsedTime(0);
        if (IsCutOff(snapshot))
        {
            _lost.UnionWith(snapshot.Reports.GetValueOrDefault(settings.Node.Name)?.FailedBackends ?? []);
            _settlesAt = null;
        }
        else
        {
            var backends = _lost.Select(ServiceMap.Of(settings).FindBackend).OfType<BackendSettings>();
            _settlesAt ??= now + backends.Select(SiteLosses.SettleTimeOf).DefaultIfEmpty().Max();
        }

        if (now >= _settlesAt)
            _lost.Clear();
        NextDue = _lost.Count > 0 ? _settlesAt - now : null;
    }

    /// <summary>The VIPs whose owner may only be waiting for its next check.</summary>
    public IEnumerable<string> FindRecovering(NodeConfiguration settings, ClusterSnapshot snapshot) =>
        from vip in NextDue is null ? [] : settings.Vips
        let owner = snapshot.Owners().GetValueOrDefault(vip.Name)
        where owner is not null && snapshot.RankOf(vip.Name, owner) == 0 && !snapshot.IsDrainedOrStopping(owner)
        where snapshot.Reports[owner].FailedBackends.Intersect(vip.Requires).Any(_lost.Contains)
        select vip.Name;

    private static bool IsCutOff(ClusterSnapshot snapshot) =>
        !snapshot.View.ReachablePeers.Any() && (snapshot.View.Nodes.Count > 1 || snapshot.Absent.Lost.Any());
}
