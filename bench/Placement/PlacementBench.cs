using System.Globalization;
using System.Text;

namespace HaActors.Bench.Placement;

/// <summary>
/// Compares the planner with the formula of MetalLB and PureLB and with a hand-written ring. Measures balance, moves and planning time
/// across failures, returns and a rolling restart.
/// </summary>
internal sealed class PlacementBench
{
    private static readonly (int Addresses, int Nodes)[] Sizes = [(8, 4), (10, 5), (40, 8), (250, 16), (1000, 64)];

    private sealed record ResultRow(
        int Addresses,
        int Nodes,
        string Contender,
        int Rest,
        int Loss,
        int TwoLosses,
        int LossMoves,
        int JoinMoves,
        int RollMoves,
        int RollSpread,
        double FirstMs,
        double WorstMs);

    public static int Run()
    {
        List<ResultRow> rows = [];
        foreach ((var addresses, var nodes) in Sizes)
        {
            // The first round includes JIT compilation, so only the second is reported.
            Measure(new PlannerContender(), addresses, nodes);
            rows.Add(Measure(new PlannerContender(), addresses, nodes));
            rows.Add(Measure(new Sha256Contender(), addresses, nodes));
            rows.Add(Measure(new RingContender(), addresses, nodes));
        }

        PrintReport(rows);
        return 0;
    }

    private static ResultRow Measure(Contender contender, int addresses, int nodes)
    {
        bool[] all = [.. Enumerable.Repeat(true, nodes)];
        var rest = contender.Rebalance(all, addresses, null);
        (var loss, var twoLosses, var lossMoves, var joinMoves) = (0, 0, 0, 0);
        var owners = rest;
        for (var lost = 0; lost < nodes; lost++)
        {
            var present = WithoutNode(all, lost);
            var afterFailover = contender.FailOver(present, owners);
            loss = Math.Max(loss, MeasureImbalance(afterFailover, present));
            var planned = contender.Rebalance(present, addresses, afterFailover);
            lossMoves += CountMoves(afterFailover, planned);
            // Fail a second node while the first is still down.
            var two = WithoutNode(present, (lost + 1) % nodes);
            twoLosses = Math.Max(twoLosses, MeasureImbalance(contender.FailOver(two, planned), two));
            owners = contender.Rebalance(all, addresses, planned);
            joinMoves += CountMoves(planned, owners);
        }

        (var rollMoves, var rollSpread) = (0, 0);
        for (var node = 0; node < nodes; node++)
        {
            foreach (var present in new[] { WithoutNode(all, node), all })
            {
                var planned = contender.Rebalance(present, addresses, owners);
                rollMoves += CountMoves(owners, planned);
                rollSpread = Math.Max(rollSpread, MeasureImbalance(planned, present));
                owners = planned;
            }
        }

        var times = contender is PlannerContender planner ? planner.Times : [];
        return new ResultRow(
            addresses, nodes, contender.Name, MeasureImbalance(rest, all), loss, twoLosses, lossMoves, joinMoves, rollMoves, rollSpread,
            times.FirstOrDefault(), times.Skip(1).DefaultIfEmpty().Max());
    }

    private static bool[] WithoutNode(bool[] present, int node) => [.. present.Select((here, i) => here && i != node)];

    private static int CountMoves(int[] before, int[] after) => before.Zip(after).Count(pair => pair.First != pair.Second);

    private static int MeasureImbalance(int[] owners, bool[] present)
    {
        var loads = new int[present.Length];
        foreach (var owner in owners)
            loads[owner]++;

        int[] counted = [.. loads.Where((_, node) => present[node])];
        return counted.Max() - counted.Min();
    }

    private static void PrintReport(List<ResultRow> rows)
    {
        var file = Path.Combine("artifacts", "bench", "placement.csv");
        StringBuilder csv = new(
            "addresses,nodes,contender,spread_at_rest,spread_after_loss,spread_after_two_losses,moves_after_losses,moves_on_returns,"
            + "moves_rolling,spread_rolling,first_plan_ms,slowest_later_plan_ms\n");
        Console.WriteLine(
            $"{"size",-10}{"contender",-11}{"rest",5}{"loss",6}{"two",5}{"loss+",7}{"return",8}{"roll",7}{"roll spread",13}"
            + $"{"first ms",10}{"worst ms",10}");
        foreach (var row in rows)
        {
            var times = row.FirstMs > 0
                ? string.Create(CultureInfo.InvariantCulture, $"{row.FirstMs,10:0.0}{row.WorstMs,10:0.0}")
                : $"{"-",10}{"-",10}";
            Console.WriteLine(
                $"{$"{row.Addresses}/{row.Nodes}",-10}{row.Contender,-11}{row.Rest,5}{row.Loss,6}{row.TwoLosses,5}{row.LossMoves,7}"
                + $"{row.JoinMoves,8}{row.RollMoves,7}{row.RollSpread,13}{times}");
            csv.Append(
                CultureInfo.InvariantCulture,
                $"{row.Addresses},{row.Nodes},{row.Contender},{row.Rest},{row.Loss},{row.TwoLosses},{row.LossMoves},{row.JoinMoves},"
                + $"{row.RollMoves},{row.RollSpread},{row.FirstMs:0.00},{row.WorstMs:0.00}\n");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, csv.ToString());
        Console.WriteLine($"""
            size: addresses/nodes. Spread is the difference between the fullest and the emptiest node, at worst: at rest; at once after the loss
            of any one node; after that of its neighbour, too. loss+: moves beyond those of the lost addresses, return: moves when the lost nodes
            come back, both summed over all nodes; roll: moves while every node is emptied and filled again in turn. Times: first plan, slowest
            later one. All of it is in {file}
            """);
    }
}
