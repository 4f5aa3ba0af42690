using System.Collections.Immutable;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Vips;

/// <summary>
/// Groups of VIPs that must be on the same node (<c>together</c>). The placement requirements of each VIP, such as its eligible nodes,
/// apply to its whole group.
/// </summary>
internal static class SyncGroups
{
    /// <summary>The groups of a configuration that have more than one VIP.</summary>
    public static IEnumerable<VipSettings[]> GroupsOf(ImmutableArray<VipSettings> vips) =>
        vips.Where(vip => vip.Together is not null)
            .GroupBy(vip => vip.Together)
            .Select(group => group.ToArray())
            .Where(group => group.Length > 1);

    /// <summary>The nodes that are eligible for every VIP of a group. Empty means all nodes.</summary>
    public static ImmutableArray<string> GetEligibleNodes(VipSettings[] group) =>
        group.Select(vip => vip.Eligible).Where(nodes => !nodes.IsEmpty).Aggregate(
            (ImmutableArray<string>?)null, (common, nodes) => common is { } some ? [.. some.Intersect(nodes)] : nodes) ?? [];

    /// <summary>Returns the VIPs, each with the merged settings of its group.</summary>
    public static ImmutableArray<VipSettings> MergeSettings(ImmutableArray<VipSettings> vips)
    {
        var groups = GroupsOf(vips).ToDictionary(group => group[0].Together!);
        return [.. vips.Select(vip => vip.Together is { } groupName && groups.TryGetValue(groupName, out var group) ? vip with
        {
            Requires = [.. group.SelectMany(each => each.Requires).Distinct()],
            Track = [.. group.SelectMany(each => each.Track).Distinct()],
            Eligible = GetEligibleNodes(group),
            Preempt = group.All(each => each.Preempt),
            Home = group.Select(each => each.Home).FirstOrDefault(home => home is not null),
            Apart = group.Select(each => each.Apart).FirstOrDefault(apart => apart is not null),
        } : vip)];
    }
}
