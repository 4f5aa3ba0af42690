using System.Collections.Immutable;
using HaActors.Config;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Selects the values by which nodes recognize the heartbeats of their own cluster. The key is not among them, because nodes must keep
/// hearing each other while it is changed.
/// </summary>
internal static class ClusterTraits
{
    private const int MaxSeeds = 4;

    /// <param name="incoming">The settings of the reload that adds the first VIP, or null.</param>
    public static ImmutableArray<string> Of(HostSettings settings, HostSettings? incoming)
    {
        var vips = (incoming ?? settings).Services.Vips.SelectMany(vip => vip.Addresses).Select(prefix => prefix.Address)
            .Where(address => !address.IsIPv6LinkLocal).Select(address => $"{address}").Order(StringComparer.Ordinal).ToList();
        var nodes = settings.Cluster.Seeds.IsEmpty ? settings.Services.Seeds.Select(HostPort.Parse) : settings.Cluster.Seeds;
        var seeds = nodes.Select(seed => seed.Host).Order(StringComparer.Ordinal).Take(MaxSeeds);
        return [.. vips.Take(1).Concat(vips.TakeLast(1)).Concat(seeds).Append($"{settings.Services.Node.Address}").Distinct()];
    }
}
