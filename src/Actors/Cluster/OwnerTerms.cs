using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Cluster;

/// <summary>Tells the moves that the plan orders from the takeovers that it does not know yet. Pure.</summary>
internal static class OwnerTerms
{
    /// <summary>The VIP in its owner's report; null if it has no owner.</summary>
    public static ClusterMessages.OwnedVip? FindOwned(this ClusterSnapshot snapshot, string vip) =>
        snapshot.Owners().TryGetValue(vip, out var owner) ? snapshot.Reports[owner].Owned.First(owned => owned.Vip == vip) : null;

    public static OwnerTerm? TermOf(this ClusterSnapshot snapshot, string vip) =>
        snapshot.FindOwned(vip) is { } owned ? new OwnerTerm(snapshot.Owners()[vip], owned.SinceUnixMs) : null;

    /// <summary>True if the VIP's owner is neither the plan's first node nor the one that the plan takes it from.</summary>
    public static bool HasUnplannedOwner(this ClusterSnapshot snapshot, string vip)
    {
        if (!snapshot.Owners().TryGetValue(vip, out var owner) || snapshot.RankOf(vip, owner) == 0)
            return false;
        return snapshot.Plan.Rankings.GetValueOrDefault(vip)?.Ends != snapshot.TermOf(vip);
    }

    /// <summary>Returns the node that has lost a VIP by an outage, until a plan has decided on its return. Otherwise null.</summary>
    public static string? FindFormerOwner(this ClusterSnapshot snapshot, string vip)
    {
        var ranking = snapshot.Plan.Rankings.GetValueOrDefault(vip);
        var rejoined = snapshot.Reports.Keys.Where(node => (ranking is null || !snapshot.Plan.Includes(node)) && snapshot.Keeps(node, vip));
        var replaced = ranking?.Nodes is [var first, ..] && HasLost(snapshot, first, vip) ? first : null;
        string?[] candidates = [.. rejoined, replaced, ranking?.Awaited];
        return candidates.OfType<string>().MaxBy(node => snapshot.Keeps(node, vip) ? snapshot.CountConnections(node, vip) ?? 0 : -1);
    }

    /// <summary>True if the node still serves connections to a VIP that has left it.</summary>
    public static bool Keeps(this ClusterSnapshot snapshot, string node, string vip) =>
        snapshot.Reports.GetValueOrDefault(node)?.Kept?.Contains(vip) == true;

    /// <summary>Null if the node has not reported a count.</summary>
    public static int? CountConnections(this ClusterSnapshot snapshot, string node, string vip) =>
        snapshot.Reports.GetValueOrDefault(node)?.Connections?.FirstOrDefault(each => each.Vip == vip)?.Count;

    private static bool HasLost(ClusterSnapshot snapshot, string first, string vip) => snapshot.Owners().ContainsKey(vip)
        ? snapshot.HasUnplannedOwner(vip)
        : !snapshot.HasCurrentReport(first) || snapshot.Keeps(first, vip);
}
