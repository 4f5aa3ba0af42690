using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Monitoring;

/// <summary>Completes the table of VIPs with what reports alone do not show.</summary>
internal static class ObservedOwners
{
    // The first advertisement of a node may arrive before its first heartbeat.
    private static readonly TimeSpan ForeignAfter = TimeSpan.FromMilliseconds(300);

    /// <summary>Adds the VIPs that only other nodes have, and the owners that are only known from the wire.</summary>
    public static ImmutableArray<AdminMessages.VipRow> Complete(ImmutableArray<AdminMessages.VipRow> rows, Observation seen)
    {
        var others = CatalogComparison.Of(seen.Picture).Vips.ExceptBy(rows.Select(row => row.Name), vip => vip.Name).Select(vip => RowOf(vip, seen.Picture));
        return [.. rows.Concat(others).Select(row => row.Owner.Length > 0 ? row : FromWire(row, seen)).OrderBy(row => row.Name, StringComparer.Ordinal)];
    }

    /// <summary>The address of the router outside the cluster whose advertisements this node follows; null: there is none.</summary>
    public static string? ForeignOwnerOf(string vip, Observation seen) =>
        seen.Wire.Owners.TryGetValue(vip, out var owner) && seen.Time.GetElapsedTime(owner.Since) >= ForeignAfter && seen.SenderAt(owner.Address) is null
            ? owner.Address
            : null;

    private static AdminMessages.VipRow FromWire(AdminMessages.VipRow row, Observation seen)
    {
        if (ForeignOwnerOf(row.Name, seen) is { } foreign)
            return row with { Owner = foreign, Cause = "its advertisements come from outside the cluster" };
        if (seen.Wire.Owners.TryGetValue(row.Name, out var owner) && seen.SenderAt(owner.Address) is { } node)
            return row with { Owner = node, Cause = "known from its advertisements" };

        // This node takes no part in the VIP's election, so the best evidence is the last report of a node that is still alive.
        var last = seen.Picture.Reports.Values.Concat(seen.Picture.LastReports.Values).FirstOrDefault(report => !seen.Picture.IsHeard(report.Node)
            && report.Owned.Any(owned => owned.Vip == row.Name) && seen.PeersOf(report.Node).Any(peer => !peer.IsSilent));
        return last is null || row.State != Words.Of(VipState.Initialize) ? row : row with { Owner = last.Node, Cause = "known from its last report" };
    }

    private static AdminMessages.VipRow RowOf(CatalogVip vip, ClusterPicture picture) => new(
        vip.Name,
        string.Join(' ', vip.Addresses),
        picture.Owners().GetValueOrDefault(vip.Name, ""),
        Words.Of(VipState.Initialize),
        0,
        string.Join(' ', picture.Plan.Rankings.GetValueOrDefault(vip.Name)?.Nodes ?? []),
        "",
        "not in this node's configuration")
    {
        Pin = picture.Pins.GetValueOrDefault(vip.Name, ""),
    };
}
