using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>
/// VIPs that belong together (<see cref="VipSettings.Together"/>) are planned as one, the first of them in name order, with the weight of all; the others
/// are ranked as that one is. Pure.
/// </summary>
internal static class VipUnits
{
    /// <summary>The names of the VIPs that go where one goes, itself among them.</summary>
    public static ImmutableArray<string> With(string vip, ImmutableArray<VipSettings> vips) =>
        vips.FirstOrDefault(known => known.Name == vip)?.Together is { } word ? [.. vips.Where(other => other.Together == word).Select(other => other.Name)] : [vip];

    /// <summary>The input with one VIP in place of each group.</summary>
    public static PlannerInput Join(PlannerInput input)
    {
        foreach (var group in input.Vips.Where(vip => vip.Together is not null).GroupBy(vip => vip.Together).Select(group => group.OrderBy(vip => vip.Name, StringComparer.Ordinal).ToArray()))
            input = Join(input, group[0], [.. group.Select(vip => vip.Name)], group.Sum(vip => vip.Weight));
        return input;
    }

    /// <summary>The rankings of all VIPs, from those of the joined input.</summary>
    public static ImmutableSortedDictionary<string, VipRanking> Spread(ImmutableSortedDictionary<string, VipRanking> rankings, ImmutableArray<VipSettings> vips) =>
        rankings.AddRange(
            from vip in vips
            where vip.Together is not null && !rankings.ContainsKey(vip.Name)
            let first = With(vip.Name, vips).Min(StringComparer.Ordinal)!
            where rankings.ContainsKey(first)
            select KeyValuePair.Create(vip.Name, rankings[first]));

    // A node that has only some VIPs of the group remains a last resort, because no node may have all of them.
    private static PlannerNode JoinGaps(PlannerNode node, string first, HashSet<string> names)
    {
        var gap = names.Order(StringComparer.Ordinal)
            .Select(vip => node.MissingVips.Contains(vip) ? $"VIP {vip}" : node.Gaps.GetValueOrDefault(vip)).FirstOrDefault(text => text is not null);
        return gap is null || node.MissingVips.IsSupersetOf(names)
            ? node
            : node with { MissingVips = node.MissingVips.Remove(first), Gaps = node.Gaps.SetItem(first, gap) };
    }

    private static PlannerInput Join(PlannerInput input, VipSettings first, HashSet<string> names, int weight)
    {
        if (names.Count == 1)
            return input;

        return input with
        {
            Vips = [.. input.Vips.Where(vip => !names.Contains(vip.Name)), first with { Weight = weight }],
            Owners = One(input.Owners),
            Foreign = One(input.Foreign),
            Restless = input.Restless.Overlaps(names) ? input.Restless.Add(first.Name) : input.Restless,
            Nodes = [.. input.Nodes.Select(node => JoinGaps(node, first.Name, names))
                .Select(node => node.IdleVips.Overlaps(names) ? node with { IdleVips = node.IdleVips.Add(first.Name) } : node)],
        };

        // In the moment of a change they may be apart: what the first of them says counts.
        ImmutableDictionary<string, T> One<T>(ImmutableDictionary<string, T> all) => names.Order(StringComparer.Ordinal).FirstOrDefault(all.ContainsKey) is { } told
            ? all.RemoveRange(names).SetItem(first.Name, all[told])
            : all;
    }
}
