using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Bench.Placement;

/// <summary>Runs the product's planner, passing it the previous plan each time, and records how long each plan takes to compute.</summary>
internal sealed class PlannerContender : Contender
{
    private Plan _plan = Plan.None;

    public override string Name => "haactors";

    /// <summary>The time that each plan took, in milliseconds.</summary>
    public List<double> Times { get; } = [];

    public override int[] FailOver(bool[] present, int[] owners) =>
    [
        .. owners.Select((owner, address) =>
            present[owner] ? owner : _plan.Rankings[VipName(address)].Nodes.Select(ParseNodeIndex).First(node => present[node])),
    ];

    public override int[] Rebalance(bool[] present, int addresses, int[]? owners)
    {
        PlannerInput input = new(
            [
                .. Enumerable.Range(0, present.Length)
                    .Where(node => present[node])
                    .Select(node => new PlannerNode(NodeName(node), 100, false, true, [])),
            ],
            [.. Enumerable.Range(0, addresses).Select(CreateVipSettings)],
            (owners ?? []).Select((owner, address) => (owner, address))
                .ToImmutableDictionary(pair => VipName(pair.address), pair => NodeName(pair.owner)),
            _plan,
            Plan.None.Pins,
            "bench");
        var start = Stopwatch.GetTimestamp();
        _plan = PlacementPlanner.CreatePlan(input);
        Times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        return [.. Enumerable.Range(0, addresses).Select(address => ParseNodeIndex(_plan.Rankings[VipName(address)].Nodes[0]))];
    }

    // Pads the number to four digits, so that the names sort in numerical order.
    private static string VipName(int address) => $"v{address:0000}";

    private static string NodeName(int node) => $"h{node:0000}";

    private static int ParseNodeIndex(string name) => int.Parse(name.AsSpan(1));

    private static VipSettings CreateVipSettings(int address) => new(
        VipName(address), 1, [new IpPrefix(new IPAddress([10, 0, (byte)(address / 256), (byte)(address % 256)]), 8)], "eth0",
        RedundancyProtocol.Vrrp3,
        TimeSpan.FromMilliseconds(50),
        true,
        TimeSpan.Zero,
        null,
        [],
        1,
        [],
        new GarpSettings(5, TimeSpan.Zero, TimeSpan.Zero));
}
