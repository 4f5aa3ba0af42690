using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement;

/// <summary>Makes a VIP without <c>requires</c> prefer the nodes that serve more of its sites and services. Pure.</summary>
internal static class SiteHandicaps
{
    /// <summary>
    /// Adds a handicap to each node if another possible owner serves all the entries that it serves, and more. For the owner, only
    /// settled losses count. Any other node is avoided immediately, which moves nothing.
    /// </summary>
    /// <param name="settled">See <see cref="SiteLosses.Settled"/>.</param>
    public static ImmutableArray<PlannerNode> Add(
        ImmutableArray<PlannerNode> nodes,
        NodeConfiguration settings,
        ClusterSnapshot snapshot,
        IReadOnlyDictionary<string, string> owners,
        IReadOnlySet<(string Node, string Backend)> settled)
    {
        if (!SiteComparison.Applies(settings))
            return nodes;

        var sites = new SiteComparison(settings, snapshot);
        return [.. nodes.Select(node => settings.Vips.Where(vip => vip.Requires.IsEmpty).Aggregate(node, AddFor))];

        PlannerNode AddFor(PlannerNode node, VipSettings vip)
        {
            if (!sites.FailsAnyEntry(node.Name, vip))
                return node;

            var isOwner = owners.GetValueOrDefault(vip.Name) == node.Name;
            var gain = nodes.Where(other => other.Name != node.Name && CouldOwn(other, vip))
                .Select(other => sites.FindGain(vip, node.Name, other.Name, backend => !isOwner || settled.Contains((node.Name, backend))))
                .MaxBy(gained => gained.Count);
            if (gain is not [_, ..])
                return node;

            // A pin holds as long as the node serves anything.
            var fitness = sites.FailsAllEntries(node.Name, vip) ? Fitness.Unhealthy : Fitness.Doubtful;
            return node.Handicaps.GetValueOrDefault(vip.Name)?.Fitness >= fitness
                ? node
                : node with { Handicaps = node.Handicaps.SetItem(vip.Name, new(fitness, $"cannot serve {NameList.Format(gain, 3)}")) };
        }
    }

    private static bool CouldOwn(PlannerNode node, VipSettings vip) =>
        (vip.Eligible.IsEmpty || vip.Eligible.Contains(node.Name)) && node.FitnessFor(vip) < Fitness.Doubtful;
}
