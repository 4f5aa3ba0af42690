using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Serving;

namespace HaActors.Actors.Placement;

/// <summary>Decides which service faults make a node less fit to own a VIP. Pure.</summary>
internal static class ServiceHandicaps
{
    /// <summary>Returns each node's worst handicap for each VIP. A fault that all nodes have is no reason for a move.</summary>
    public static Dictionary<string, ImmutableDictionary<string, Handicap>> Find(ServiceCheck check)
    {
        var nodes = check.Nodes.ToList();
        var faults = nodes.SelectMany(check.FindFaults).ToList();
        var forwarded = faults.Where(fault => fault.Kind == FaultKind.RoutePending).Select(each => (each.Node, each.Vips[0])).ToHashSet();
        var handicaps = from fault in faults
                        where FitnessWith(fault.Kind) != Fitness.Good
                        from vip in fault.Vips
                        group fault by (fault.Kind, Vip: vip) into same
                        where same.DistinctBy(fault => fault.Node).Count() < nodes.Count
                        from fault in same
                        let mayRetry = fault.Kind == FaultKind.Provider && forwarded.Contains((fault.Node, same.Key.Vip))
                        let handicap = new Handicap(mayRetry ? Fitness.Doubtful : FitnessWith(fault.Kind), fault.Text)
                        orderby handicap.Fitness descending
                        group KeyValuePair.Create(same.Key.Vip, handicap) by fault.Node;
        return handicaps.ToDictionary(node => node.Key, node => node.DistinctBy(each => each.Key).ToImmutableDictionary());
    }

    // Faults that show only in traffic never move a VIP: clients could cause them, and they would follow the VIP to its next owner.
    // PlannerNode has separate fields for missing ports and for the backends that a VIP requires. SiteHandicaps compares sites.
    private static Fitness FitnessWith(FaultKind kind) => kind switch
    {
        FaultKind.Provider => Fitness.Unroutable,
        FaultKind.FailedClaim => Fitness.Doubtful,
        FaultKind.Certificate or FaultKind.Revision or FaultKind.UnstableWorker or FaultKind.GeoIp => Fitness.Unhealthy,
        _ => Fitness.Good,
    };
}
