using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Placement;

/// <summary>
/// Remembers the VIPs that a reload or rollout has added to the cluster, until a plan has placed them among all nodes, and for at most
/// <see cref="ServiceCatalog.RolloutTime"/>. A renamed VIP is not new. Owned by the planner actor.
/// </summary>
internal sealed class NewVipTracker(TimeProvider time)
{
    private readonly Dictionary<string, long> _addedAt = [];

    public ImmutableHashSet<string> Names => [.. _addedAt.Keys];

    /// <summary>The time until <see cref="Observe"/> has to be called again; null if no VIP is new.</summary>
    public TimeSpan? NextDue { get; private set; }

    /// <summary>Records the VIPs that this node's reload has added.</summary>
    public void OnReloaded(SettingsChanged changed, ClusterSnapshot snapshot) =>
        Add(changed.Vips.Added.Select(CatalogVip.From), changed.Previous, snapshot);

    /// <summary>Records the VIPs that the reloads of other nodes have added, and forgets those that are no longer new.</summary>
    public void Observe(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        Add(CatalogComparison.From(snapshot).AddedVips, settings, snapshot);
        NextDue = null;
        foreach (var (vip, addedAt) in _addedAt)
        {
            var left = ServiceCatalog.RolloutTime - time.GetElapsedTime(addedAt);
            if (left <= TimeSpan.Zero)
                _addedAt.Remove(vip);
            else if (NextDue is null || left < NextDue)
                NextDue = left;
        }
    }

    /// <summary>Treats VIPs as in service from now on.</summary>
    public void End(IEnumerable<string> vips)
    {
        foreach (var vip in vips)
            _addedAt.Remove(vip);
    }

    /// <param name="known">A VIP with an address of these settings is not new.</param>
    private void Add(IEnumerable<CatalogVip> candidates, NodeConfiguration known, ClusterSnapshot snapshot)
    {
        var added = candidates.Where(vip => !snapshot.Plan.Rankings.ContainsKey(vip.Name) && !_addedAt.ContainsKey(vip.Name)).ToList();
        if (added.Count == 0)
            return;
        var addresses = known.Vips.SelectMany(vip => vip.Addresses).Select(address => $"{address}").ToHashSet();
        foreach (var vip in added.Where(vip => !addresses.Overlaps(vip.Addresses)))
            _addedAt[vip.Name] = time.GetTimestamp();
    }
}
