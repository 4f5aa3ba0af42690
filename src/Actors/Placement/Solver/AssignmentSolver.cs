namespace HaActors.Actors.Placement.Solver;

/// <summary>
/// Assigns items to bins at minimum cost. The first goal is to put the items of one group on different bins. The second is to balance the
/// bins, measured by a convex cost of their loads. The third is to minimize the items' own costs. This is a minimum-cost flow, solved by
/// successive shortest paths. Every item starts on its cheapest bin. Then the cheapest chain of moves from one bin to another is applied
/// until no chain lowers the cost. A shortest chain never creates a negative cycle among the bins, so the result is optimal. The number of
/// rounds is about the number of moves.
/// </summary>
/// <remarks>
/// All items have the same weight. Callers with several weights call once per weight, heaviest first. Ties go to the first bin.
/// </remarks>
internal sealed class AssignmentSolver
{
    // The item costs, the load cost and the group penalty are packed into one number at these bit offsets. For a chain of moves, the item
    // costs stay below 2^41 and the cost of the two changed loads stays below 2^43, so the parts cannot overflow into each other.
    private const int LoadShift = 42;
    private const int GroupShift = 86;

    // Scales load/weight fractions to integers without losing their order. Node weights are at most 1000, and two different fractions with
    // such denominators differ by at least a millionth.
    private const long LoadScale = 1_000_000;

    private static readonly Int128 Unreached = Int128.MaxValue >> 1;

    private readonly AssignmentProblem _problem;
    private readonly int _bins;
    private readonly int[] _binOf;
    private readonly int[] _cheapest;
    private readonly Int128[] _price;
    private readonly Int128[] _distance;
    private readonly (int Vertex, int Item)[] _from;
    private readonly int[] _grouped;

    private AssignmentSolver(AssignmentProblem problem)
    {
        _problem = problem;
        _bins = problem.Weights.Length;
        _binOf = new int[problem.Costs.Length];
        _cheapest = new int[_bins * _bins];
        _price = new Int128[_bins * _bins];
        var vertices = _bins * (1 + problem.GroupCounts.Length);
        (_distance, _from) = (new Int128[vertices], new (int, int)[vertices]);
        _grouped = [.. Enumerable.Range(0, _binOf.Length).Where(item => problem.Groups[item] >= 0)];
    }

    /// <summary>Assigns every item to a bin, and adds the items to the problem's loads and counts.</summary>
    /// <returns>The bin of each item.</returns>
    public static int[] Solve(AssignmentProblem problem)
    {
        var assignment = new AssignmentSolver(problem);
        assignment.PlaceInitially();
        for (var bin = 0; bin < assignment._bins; bin++)
            assignment.UpdateMoveCosts(bin);

        while (assignment.FindMoveChain() is var end and >= 0)
            assignment.ApplyMoveChain(end);

        return assignment._binOf;
    }

    // Puts each item on its cheapest bin. For most items that is their current bin, so few optimization rounds are needed afterwards.
    private void PlaceInitially()
    {
        foreach (var group in _grouped.GroupBy(item => _problem.Groups[item]))
        {
            int[] items = [.. group];
            // Separates the group's items as far as possible at minimum cost, ignoring the loads.
            var apart = Solve(new AssignmentProblem(
                [.. items.Select(item => _problem.Costs[item])],
                1,
                [.. Enumerable.Repeat(1, _bins)],
                [.. _problem.GroupCounts[group.Key].Select(count => (long)count)]));
            for (var i = 0; i < items.Length; i++)
            {
                AssignItem(items[i], apart[i]);
                _problem.Loads[apart[i]] += _problem.Unit;
            }
        }

        for (var item = 0; item < _binOf.Length; item++)
        {
            if (_problem.Groups[item] < 0)
            {
                var bin = CheapestBin(_problem.Costs[item]);
                _binOf[item] = bin;
                _problem.Loads[bin] += _problem.Unit;
            }
        }
    }

    private int CheapestBin(long[] costs)
    {
        var best = -1;
        for (var bin = 0; bin < _bins; bin++)
        {
            if (costs[bin] != PlacementCost.Forbidden
                && (best < 0 || costs[bin] < costs[best] || (costs[bin] == costs[best] && LoadCost(bin, 1) < LoadCost(best, 1))))
            {
                best = bin;
            }
        }

        return best;
    }

    // The increase of (load squared / weight) per added unit. Minimizing it gives the most even split (Sainte-Laguë): bins of equal weight
    // differ by at most one unit.
    private Int128 LoadCost(int bin, int change)
    {
        var before = change > 0 ? _problem.Loads[bin] : _problem.Loads[bin] - _problem.Unit;
        return (Int128)(((2 * before) + _problem.Unit) * LoadScale / _problem.Weights[bin]) << LoadShift;
    }

    /// <summary>Finds, for every other bin, the ungrouped item that is cheapest to move there from this bin.</summary>
    private void UpdateMoveCosts(int bin)
    {
        var row = bin * _bins;
        Array.Fill(_price, Unreached, row, _bins);
        for (var item = 0; item < _binOf.Length; item++)
        {
            if (_binOf[item] != bin || _problem.Groups[item] >= 0)
                continue;

            var costs = _problem.Costs[item];
            for (var to = 0; to < _bins; to++)
            {
                if (costs[to] != PlacementCost.Forbidden && to != bin && costs[to] - costs[bin] < _price[row + to])
                    (_price[row + to], _cheapest[row + to]) = (costs[to] - costs[bin], item);
            }
        }
    }

    /// <summary>Runs Bellman-Ford from all bins simultaneously. Each bin starts with the gain of removing one item.</summary>
    /// <returns>The bin where the cheapest chain of moves ends, or -1 if no chain lowers the cost.</returns>
    private int FindMoveChain()
    {
        Array.Fill(_distance, Unreached);
        for (var bin = 0; bin < _bins; bin++)
            (_distance[bin], _from[bin]) = (-LoadCost(bin, -1), (-1, -1));

        for (var rounds = 0; RelaxBins() | RelaxGroups(); rounds++)
        {
            if (rounds > _distance.Length)
                throw new InvalidOperationException("found a negative-cost cycle: an earlier chain of moves was not the cheapest");
        }

        var (best, end) = (Int128.Zero, -1);
        for (var bin = 0; bin < _bins; bin++)
        {
            var cost = _distance[bin] + LoadCost(bin, 1);
            if (cost < best)
                (best, end) = (cost, bin);
        }

        return end;
    }

    private bool RelaxBins()
    {
        var relaxed = false;
        for (var a = 0; a < _bins; a++)
        {
            var (row, distance) = (a * _bins, _distance[a]);
            for (var b = 0; b < _bins; b++)
            {
                var candidate = distance + _price[row + b];
                if (candidate < _distance[b])
                    (_distance[b], _from[b], relaxed) = (candidate, (a, _cheapest[row + b]), true);
            }
        }

        return relaxed;
    }

    // Relaxes the edges of grouped items. The graph has one vertex, called a cell, for each pair of group and bin. Moving an item into a
    // cell costs the group penalty, and moving one out refunds the penalty. An item that enters a cell may displace another item of the
    // same group to another cell.
    private bool RelaxGroups()
    {
        var relaxed = false;
        foreach (var item in _grouped)
        {
            var (a, counts, costs) = (_binOf[item], _problem.GroupCounts[_problem.Groups[item]], _problem.Costs[item]);
            var cell = GroupBinIndex(_problem.Groups[item], a);
            relaxed |= Relax(a, cell, -1, -GroupPenalty(counts[a] - 1)) | Relax(cell, a, -1, GroupPenalty(counts[a]));
            for (var b = 0; b < _bins; b++)
            {
                if (b != a && costs[b] != PlacementCost.Forbidden)
                {
                    // Relax two edges: one to the target cell, and one directly to the target bin. The direct edge is needed because a cell
                    // has outgoing edges only if it contains an item that can be displaced.
                    relaxed |= Relax(cell, GroupBinIndex(_problem.Groups[item], b), item, costs[b] - costs[a])
                        | Relax(cell, b, item, costs[b] - costs[a] + GroupPenalty(counts[b]));
                }
            }
        }

        return relaxed;
    }

    private bool Relax(int from, int to, int item, Int128 cost)
    {
        if (_distance[from] == Unreached || _distance[from] + cost >= _distance[to])
            return false;

        (_distance[to], _from[to]) = (_distance[from] + cost, (from, item));
        return true;
    }

    private static Int128 GroupPenalty(int others) => (Int128)((2 * others) + 1) << GroupShift;

    private int GroupBinIndex(int group, int bin) => _bins * (1 + group) + bin;

    private void ApplyMoveChain(int end)
    {
        // Reads the whole chain before moving any item.
        var moves = new List<(int Item, int To)>();
        var touched = new HashSet<int> { end };
        var start = end;
        for (var at = end; at >= 0; at = _from[at].Vertex)
        {
            if (_from[at].Item is var item and >= 0)
            {
                moves.Add((item, at % _bins));
                touched.Add(_binOf[item]);
                touched.Add(at % _bins);
            }

            start = at;
        }

        foreach (var (item, to) in moves)
            AssignItem(item, to, _binOf[item]);

        _problem.Loads[start % _bins] -= _problem.Unit;
        _problem.Loads[end] += _problem.Unit;
        foreach (var bin in touched)
            UpdateMoveCosts(bin);
    }

    private void AssignItem(int item, int to, int from = -1)
    {
        _binOf[item] = to;
        if (_problem.Groups[item] is var group and >= 0)
        {
            _problem.GroupCounts[group][to]++;
            if (from >= 0)
                _problem.GroupCounts[group][from]--;
        }
    }
}
