using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds VIPs whose owner is outside the cluster or cannot serve them, and nodes that cannot take a VIP over. Pure.</summary>
internal static class OwnerProblems
{
    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation) =>
        FindForeignOwners(observation)
            .Concat(FindIncompleteOwners(observation))
            .Concat(FindOwnersWithoutServers(observation))
            .Concat(FindNodesUnableToOwn(observation));

    // Finds VIPs owned by an external router. Only a warning, because during a migration that router may serve the clients correctly.
    private static IEnumerable<StatusMessages.ProblemRow> FindForeignOwners(ClusterObservation observation)
    {
        var reported = observation.Snapshot.ExternalMasters();
        return from vip in observation.Wire.Owners.Keys.Union(reported.Keys).Order(StringComparer.Ordinal)
               let owner = ObservedOwners.ForeignOwnerOf(vip, observation) ?? reported.GetValueOrDefault(vip)?.Address
               where owner is not null
               group vip by owner into owned
               select new StatusMessages.ProblemRow(
                   "foreign-owner",
                   ProblemSeverity.Warning,
                   $"{owned.Key} owns {NameList.Format(owned)} and is not a node of this cluster. Stop that router, "
                   + "or configure it with another virtual router ID and address.",
                   "")
               {
                   Vips = [.. owned],
               };
    }

    private static IEnumerable<StatusMessages.ProblemRow> FindIncompleteOwners(ClusterObservation observation)
    {
        var catalogs = CatalogComparison.From(observation.Snapshot);
        return from vip in catalogs.Vips
               let owner = observation.Snapshot.Owners().GetValueOrDefault(vip.Name)
               let gap = owner is null ? null : catalogs.FindMissingItems(owner, vip.Name)
               where gap is not null
               group vip.Name by (Owner: owner, Gap: gap) into owned
               select BuildRow(
                   "incomplete-owner",
                   owned.Key.Gap.IsEstablished ? ProblemSeverity.Bad : ProblemSeverity.Warning,
                   owned.Key.Owner,
                   [.. owned],
                   $"lacks {owned.Key.Gap.Text}, which other nodes have. Give all nodes the same configuration.");
    }

    // Finds VIP owners that have no usable server in a backend although another node has one. A backend that no node can use is not
    // reported here, because the server table already shows it.
    private static IEnumerable<StatusMessages.ProblemRow> FindOwnersWithoutServers(ClusterObservation observation)
    {
        var (health, nodes) = (observation.Snapshot.Health, observation.CurrentReports.Select(report => report.Node).ToList());
        return from node in nodes
               from backend in observation.Settings.Backends.Select(backend => backend.Name)
               where health.AreAllServersDown(node, backend) && nodes.Exists(other => health.HasUsableServer(other, backend))
               let vips = VipsServing(backend, observation)
                   .Where(vip => observation.Snapshot.Owners().GetValueOrDefault(vip) == node)
                   .ToImmutableArray()
               where !vips.IsEmpty
               select BuildRow(
                   "owner-without-servers", ProblemSeverity.Bad, node, vips,
                       $"has no usable server in {backend}, although other nodes do. See pbm health show.");
    }

    private static IEnumerable<string> VipsServing(string backend, ClusterObservation observation)
    {
        var binds = observation.Settings.Frontends.Where(frontend => frontend.Serves(backend))
            .SelectMany(frontend => frontend.Binds.AddRange(frontend.Kernel?.UdpBinds ?? [])).ToList();
        return from vip in observation.Settings.Vips
               where vip.Requires.Contains(backend)
                   || vip.Addresses.Any(prefix =>
                       binds.Exists(bind => Net.Model.Binds.Overlaps(bind, new System.Net.IPEndPoint(prefix.Address, bind.Port))))
               select vip.Name;
    }

    private static IEnumerable<StatusMessages.ProblemRow> FindNodesUnableToOwn(ClusterObservation observation) =>
        from report in observation.CurrentReports
        where report.Load is { Idle.IsEmpty: false } && !observation.Snapshot.IsDrainedOrStopping(report.Node)
        select new StatusMessages.ProblemRow(
            "cannot-own",
            ProblemSeverity.Warning,
            $"{report.Node} cannot take {NameList.Format(report.Load!.Idle)}. Run pbm vip show on that node to see the cause.",
            "")
        {
            Nodes = [report.Node],
        };

    private static StatusMessages.ProblemRow BuildRow(
        string kind, ProblemSeverity severity, string owner, ImmutableArray<string> vips, string fault) =>
        new(kind, severity, $"{owner} owns {NameList.Format(vips)} but {fault}", "") { Nodes = [owner], Vips = vips };
}
