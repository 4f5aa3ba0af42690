using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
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
    /// <summary>Returns a backend for which this node must leave the VIP with its owner for now, or null.</summary>
    public static string? FindUnreadyBackend(VipSettings vip, NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        if (snapshot.Owners().GetValueOrDefault(vip.Name) is not { } owner || owner == settings.Node.Name)
            return null;
        if (snapshot.IsDrainedOrStopping(owner))
            return null;
        return FindRequiredBackend(vip, owner, settings, snapshot) ?? FindFailedBackend(vip, owner, settings, snapshot);
    }

    /// <summary>
    /// Returns a backend of the VIP's frontends that has no server on this node, if the owner serves the VIP. Such a backend causes no
    /// failover unless the VIP requires it, but only an operator may start a move that interrupts the service.
    /// </summary>
    private static string? FindFailedBackend(VipSettings vip, string owner, NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var self = settings.Node.Name;
        if (snapshot.Reports.GetValueOrDefault(self) is not { EmptyBackends: [_, ..] } || snapshot.Pins.GetValueOrDefault(vip.Name) == self)
            return null;
        var check = new ServiceCheck(settings, snapshot);
        return FaultsOf(owner).Any() ? null : FaultsOf(self).FirstOrDefault(fault => fault.Kind == FaultKind.Servers)?.Backend;

        IEnumerable<ServiceFault> FaultsOf(string node) => check.FindFaults(node).Where(fault => fault.Vips.Contains(vip.Name));
    }

    /// <summary>
    /// Returns a backend that the VIP requires and that its owner may be able to use, but that this node cannot use or has not yet
    /// confirmed as usable.
    /// </summary>
    private static string? FindRequiredBackend(VipSettings vip, string owner, NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        var unready = vip.Requires.FirstOrDefault(backend => !Serves(settings.Node.Name, backend));
        return unready is not null && vip.Requires.All(backend => Serves(owner, backend) || IsReportPending(owner, backend))
            ? unready
            : null;

        // True if at least one server passed its last check.
        bool Serves(string node, string backend) => settings.Backends.First(each => each.Name == backend).Servers
            .Any(server => snapshot.Health.Find(node, backend, server.Name)?.State == DisplayText.Format(HealthState.Up));

        // A node that has just joined may receive the plan before the other nodes' check results.
        bool IsReportPending(string node, string backend) =>
            snapshot.Health.HasReport(settings.Node.Name, backend) && !snapshot.Health.HasReport(node, backend);
    }
}
