using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds VIPs whose owner is outside the cluster or cannot serve them, and nodes that cannot take a VIP over. Pure.</summary>
internal static class OwnerProblems
{
    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation) =>
        MigrationProblems.Find(observation)
            .Concat(FindUnservedVips(observation))
            .Concat(FindProviderFailures(observation))
            .Concat(FindNodesUnableToOwn(observation));

    // The VIP table already shows the VIPs without an owner, and it also knows the owners whose reports do not arrive.
    private static IEnumerable<StatusMessages.ProblemRow> FindUnservedVips(ClusterObservation observation) =>
        from fault in new ServiceCheck(observation.Settings, observation.Snapshot).FindUnserved()
        where fault.Kind != FaultKind.NoOwner
        group fault by (fault.Kind, fault.Text) into same
        select BuildRow(same.Key.Kind, [.. same]);

    // The row of an unrouted VIP already has its owner's error.
    private static IEnumerable<StatusMessages.ProblemRow> FindProviderFailures(ClusterObservation observation) =>
        from report in observation.CurrentReports
        from route in report.Routes ?? []
        where route.Error.Length > 0 || route.HasFailedClaim
        where route.IsRouted || report.Owned.All(owned => owned.Vip != route.Vip)
        let text = route.Error.Length > 0
            ? $"cannot use provider {route.Provider}: {route.Error}"
            : $"failed to claim {route.Vip} at provider {route.Provider}. Check its credentials, then test them with haactors vip move."
        select new StatusMessages.ProblemRow(ProblemKind.ProviderApi, ProblemSeverity.Warning, $"{report.Node} {text}", "")
        {
            Nodes = [report.Node],
        };

    private static IEnumerable<StatusMessages.ProblemRow> FindNodesUnableToOwn(ClusterObservation observation) =>
        from report in observation.CurrentReports
        where report.Load is { Idle.IsEmpty: false } && !observation.Snapshot.IsDrainedOrStopping(report.Node)
        select new StatusMessages.ProblemRow(
            ProblemKind.CannotOwn,
            ProblemSeverity.Warning,
            $"{report.Node} cannot take {NameList.Format(report.Load!.Idle)}. Run haactors vip show on that node to see the cause.",
            "")
        {
            Nodes = [report.Node],
        };

    /// <param name="faults">The same fault on one or more nodes.</param>
    private static StatusMessages.ProblemRow BuildRow(FaultKind kind, List<ServiceFault> faults)
    {
        var nodes = faults.Select(fault => fault.Node).Distinct().ToList();
        var vips = faults.SelectMany(fault => fault.Vips).Distinct().ToList();
        var sentence = nodes is [var owner]
            ? $"{owner} owns {NameList.Format(vips)} but {faults[0].Text}"
            : $"{NameList.Format(nodes)} own {NameList.Format(vips)}, but each {faults[0].Text}";
        var (label, text) = kind switch
        {
            FaultKind.Unrouted or FaultKind.RoutePending => (ProblemKind.ProviderRoute, faults[0].Describe()),
            FaultKind.Incomplete or FaultKind.Lagging =>
                (ProblemKind.IncompleteOwner, $"{sentence}, which other nodes have. Give all nodes the same configuration."),
            FaultKind.Servers => (ProblemKind.OwnerWithoutServers, $"{sentence}. See haactors health show."),
            _ => (ProblemKind.NotServed, $"{sentence}."),
        };
        var severity = kind is FaultKind.RoutePending or FaultKind.Lagging ? ProblemSeverity.Warning : ProblemSeverity.Bad;
        return new(label, severity, text, "")
        {
            Nodes = [.. nodes],
            Vips = [.. vips],
            IsPartial = faults[0].DisablesBackend || kind is FaultKind.Requests or FaultKind.Certificate,
            IsConsequence = faults[0].DisablesBackend || kind is FaultKind.Requests or FaultKind.Certificate or FaultKind.Listener,
        };
    }
}
