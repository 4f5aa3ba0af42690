using System.Collections.Immutable;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Placement.Solver;

/// <summary>The fitness of each node for each VIP. VIPs with the same requirements share a row. Built once per planner run.</summary>
internal sealed class FitnessTable(ImmutableArray<PlannerNode> nodes)
{
    /// <summary>Marks a node that is not eligible to own the VIP. It compares as worse than every real fitness value.</summary>
    public const Fitness None = (Fitness)byte.MaxValue;

    private readonly Dictionary<(string Requires, string Track, string Eligible, string Idle, string Lacking), Fitness[]> _rows = [];
    private readonly HashSet<string> _handicapped = [.. nodes.SelectMany(node => node.Handicaps.Keys)];
    private readonly ImmutableArray<PlannerNode> _partlyIdle = [.. nodes.Where(node => !node.UnavailableVips.IsEmpty)];
    private readonly ImmutableArray<PlannerNode> _lacking = [.. nodes.Where(node => !node.MissingVips.IsEmpty || !node.Gaps.IsEmpty)];

    /// <summary>Returns the fitness for the VIP, by node index.</summary>
    public Fitness[] GetRow(VipSettings vip)
    {
        if (_handicapped.Contains(vip.Name))
            return ComputeRow(vip);

        // A space is a safe separator for the cache key, because names contain no spaces.
        var idle = string.Join(' ', _partlyIdle.Where(node => node.UnavailableVips.Contains(vip.Name)).Select(node => node.Name));
        var lacking = string.Join(' ', _lacking.Select(node => (node.MissingVips.Contains(vip.Name), node.Gaps.ContainsKey(vip.Name))));
        var key = (string.Join(' ', vip.Requires), string.Join(' ', vip.Track), string.Join(' ', vip.Eligible), idle, lacking);
        if (!_rows.TryGetValue(key, out var row))
            _rows[key] = row = ComputeRow(vip);

        return row;
    }

    // A node that lacks some of the VIP's ports or backends is ranked only if the VIP would otherwise have no successor. It then ranks
    // last, and can at least serve the remaining ports.
    private Fitness[] ComputeRow(VipSettings vip)
    {
        Fitness[] row = [.. nodes.Select(node => IsEligible(node) ? node.FitnessFor(vip) : None)];
        var able = nodes.Where((node, i) => row[i] is <= Fitness.Flapping or Fitness.Drained && node.Reachable && !node.Stopping).Count();
        return able < 2 ? row : [.. row.Select(fitness => fitness == Fitness.Incomplete ? None : fitness)];

        bool IsEligible(PlannerNode node) =>
            (vip.Eligible.IsEmpty || vip.Eligible.Contains(node.Name)) && !node.MissingVips.Contains(vip.Name);
    }

    /// <summary>Returns the indices of the nodes with the best fitness, in order.</summary>
    /// <param name="except">The index of a node to exclude, or -1 for none.</param>
    public static List<int> FindFittestNodes(Fitness[] row, int except = -1)
    {
        var (best, found) = (None, new List<int>(row.Length));
        for (var node = 0; node < row.Length; node++)
        {
            if (node == except || row[node] == None || row[node] > best)
                continue;

            if (row[node] < best)
            {
                best = row[node];
                found.Clear();
            }

            found.Add(node);
        }

        return found;
    }
}
