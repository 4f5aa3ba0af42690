using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Vip.Ownership;

/// <summary>
/// Decides whether a node is ready to take a VIP that the plan assigns to it. The check is needed because a plan can assign a VIP to a node
/// that was cut off before that node's health checks have determined which servers it can reach.
/// </summary>
internal static class TakeoverReadiness
{
    /// <summary>
    /// Returns a backend that the VIP requires and that its owner can use, but that this node cannot use or has not yet confirmed as
    /// usable. Returns null if there is none.
    /// </summary>
    public static string? FindUnreadyBackend(VipSettings vip, ServiceSettings settings, ClusterSnapshot snapshot)
    {
        var unready = vip.Requires.FirstOrDefault(backend => !Serves(settings.Node.Name, backend));
        return unready is not null
            && snapshot.Owners().GetValueOrDefault(vip.Name) is { } owner && owner != settings.Node.Name
            && !snapshot.IsDrainedOrStopping(owner)
            && vip.Requires.All(backend => Serves(owner, backend))
                ? unready
                : null;

        // True if at least one server passed its last check.
        bool Serves(string node, string backend) => settings.Backends.First(each => each.Name == backend).Servers
            .Any(server => snapshot.Health.Find(node, backend, server.Name)?.State == DisplayText.Format(HealthState.Up));
    }
}
