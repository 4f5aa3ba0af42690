using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Peers;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Monitoring;

/// <summary>Completes the VIP table with information that the reports alone do not provide.</summary>
internal static class ObservedOwners
{
    // The delay before an unknown sender counts as an external router: a node's first advert may arrive before its first heartbeat.
    private static readonly TimeSpan ForeignAfter = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Adds the VIPs that only other nodes have, and the owners that are known only from their adverts or their last reports.
    /// </summary>
    public static ImmutableArray<AdminMessages.VipRow> CompleteRows(
        ImmutableArray<AdminMessages.VipRow> rows, ClusterObservation observation)
    {
        var others = CatalogComparison.From(observation.Snapshot).Vips.ExceptBy(rows.Select(row => row.Name), vip => vip.Name)
            .Select(vip => RowOf(vip, observation.Snapshot)).ToList();
        return
        [
            .. rows.Select(row => WithRenamedOwner(row, others)).Concat(others.Select(row => WithRenamedOwner(row, rows)))
                .Select(row => row.Owner.Length > 0 ? row : WithObservedOwner(row, observation))
                .OrderBy(row => row.Name, StringComparer.Ordinal),
        ];
    }

    /// <summary>
    /// Returns the address of the router outside the cluster whose advertisements this node accepts as the Master's, or null if there is
    /// none.
    /// </summary>
    public static string? ForeignOwnerOf(string vip, ClusterObservation observation) =>
        observation.Wire.Owners.TryGetValue(vip, out var owner)
        && observation.Time.GetElapsedTime(owner.Since) >= ForeignAfter
        && observation.FindSendingNode(owner.Address) is null
            ? owner.Address
            : null;

    /// <summary>Until a rename has reached all nodes, the VIP has two rows, and its owner reports only one of the names.</summary>
    private static AdminMessages.VipRow WithRenamedOwner(AdminMessages.VipRow row, IEnumerable<AdminMessages.VipRow> candidates)
    {
        if (row.Owner.Length > 0)
            return row;
        var addresses = row.Addresses.Split(' ');
        var same = candidates.FirstOrDefault(each => each.Owner.Length > 0 && each.Addresses.Split(' ').Intersect(addresses).Any());
        return same is null ? row : row with { Owner = same.Owner, Cause = $"its owner calls it {same.Name}" };
    }

    private static AdminMessages.VipRow WithObservedOwner(AdminMessages.VipRow row, ClusterObservation observation)
    {
        if (ForeignOwnerOf(row.Name, observation) is { } foreign)
            return row with { Owner = foreign, Cause = "its advertisements come from outside the cluster" };
        if (observation.Wire.Owners.TryGetValue(row.Name, out var owner) && observation.FindSendingNode(owner.Address) is { } node)
            return row with { Owner = node, Cause = "known from its advertisements" };

        // If this node takes no part in the VIP's election, take the owner from the last report of a node that still sends heartbeats.
        var last = observation.Snapshot.Reports.Values.Concat(observation.Snapshot.LastReports.Values)
            .FirstOrDefault(report => !observation.Snapshot.HasCurrentReport(report.Node)
            && report.Owned.Any(owned => owned.Vip == row.Name) && observation.Judge(report.Node).IsRunning());
        return last is null || row.State != DisplayText.Format(VipState.Initialize)
            ? row
            : row with { Owner = last.Node, Cause = "known from its last report" };
    }

    private static AdminMessages.VipRow RowOf(CatalogVip vip, ClusterSnapshot snapshot) => new(
        vip.Name,
        string.Join(' ', vip.Addresses),
        snapshot.Owners().GetValueOrDefault(vip.Name, ""),
        DisplayText.Format(VipState.Initialize),
        0,
        string.Join(' ', snapshot.Plan.Rankings.GetValueOrDefault(vip.Name)?.Nodes ?? []),
        "",
        "not in this node's configuration")
    {
        Pin = snapshot.Pins.GetValueOrDefault(vip.Name, ""),
    };
}
