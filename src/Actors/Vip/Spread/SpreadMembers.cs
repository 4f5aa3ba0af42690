using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Vip.Spread;

/// <summary>Which nodes serve a spread VIP: the fittest, by the rules that also choose its owner. Pure.</summary>
internal static class SpreadMembers
{
    /// <summary>Every node of the cluster, in name order.</summary>
    /// <param name="lives">Whether a node can serve.</param>
    public static ImmutableArray<Member> Of(VipSettings vip, ClusterPicture picture, Func<string, bool> lives)
    {
        var nodes = picture.View.Nodes.Values.Where(node => node.IsFull && picture.HasReported(node))
            .Select(node => (Node: PlanningRules.NodeOf(picture, node, picture.Drains) with { Reachable = true }, Bar: BarTo(vip, picture, node.Name, lives))).ToList();
        var able = nodes.Where(each => each.Bar is null).Select(each => each.Node.FitnessFor(vip)).ToList();
        return [.. nodes.Select(each => new Member(
            each.Node.Name, each.Node.Weight, each.Bar ?? (each.Node.FitnessFor(vip) > able.Min() ? each.Node.FaultFor(vip) : null)))];
    }

    private static string? BarTo(VipSettings vip, ClusterPicture picture, string node, Func<string, bool> lives) =>
        !vip.Eligible.IsEmpty && !vip.Eligible.Contains(node) ? $"is not among ha.vips.{vip.Name}.eligible"
        : SeatOf(vip.Name, picture, node) is null ? "cannot take its packets: its log says why, or it has another configuration or an earlier version"
        : !lives(node) ? "is silent"
        : null;

    /// <summary>Adds what each node has reported of its connections.</summary>
    public static ImmutableArray<SpreadMessages.SlotShare> Counted(string vip, ClusterPicture? picture, ImmutableArray<SpreadMessages.SlotShare> shares) =>
        picture is null ? shares : [.. shares.Select(share => share with { Connections = SeatOf(vip, picture, share.Node)?.Connections ?? 0 })];

    /// <summary>Where a node takes packets to a VIP; null: nowhere.</summary>
    public static ClusterMessages.Seat? SeatOf(string vip, ClusterPicture picture, string node) =>
        picture.Reports.GetValueOrDefault(node)?.Seats?.FirstOrDefault(seat => seat.Vip == vip);

    /// <param name="Fault">Why it gets no slot; null: it takes part.</param>
    internal sealed record Member(string Name, int Weight, string? Fault);
}
