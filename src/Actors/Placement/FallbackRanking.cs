using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Actors.Placement;

/// <summary>
/// Computes the order in which nodes should own each VIP while this node has no placement plan. The rankings depend only on the settings,
/// so nodes with equal settings agree. A VIP's home node ranks first; VIPs without a home node are distributed evenly over the nodes in
/// name order.
/// </summary>
internal static class FallbackRanking
{
    /// <summary>Returns a ranking for every VIP. It contains only this node and the nodes named in the settings.</summary>
    public static ImmutableDictionary<string, ImmutableArray<string>> Compute(NodeConfiguration settings)
    {
        var known = settings.Vips
            .SelectMany(vip => vip.Home is null ? vip.Eligible : vip.Eligible.Add(vip.Home))
            .Append(settings.Node.Name)
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToImmutableArray();
        var rankings = ImmutableDictionary.CreateBuilder<string, ImmutableArray<string>>();
        var (assigned, together) = (0, new Dictionary<string, int>());
        foreach (var vip in settings.Vips.OrderBy(vip => vip.Name, StringComparer.Ordinal))
        {
            var nodes = known.Where(name => vip.Eligible.IsEmpty || vip.Eligible.Contains(name)).ToImmutableArray();
            var home = vip.Home is null ? -1 : nodes.IndexOf(vip.Home);
            var first = home >= 0 ? home : vip.Together is null || !together.TryGetValue(vip.Together, out var same) ? assigned++ : same;
            if (vip.Together is not null)
                together.TryAdd(vip.Together, first);
            rankings[vip.Name] = [.. nodes.Select((_, i) => nodes[(first + i) % nodes.Length])];
        }

        return rankings.ToImmutable();
    }
}
