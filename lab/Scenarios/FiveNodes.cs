using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Five nodes and ten addresses, under 200 long-lived connections and a stream of short ones. An address is moved repeatedly, three nodes
/// crash and return, and the cluster is restarted node by node. No planned operation may lose a ping or a connection.
/// </summary>
internal static class FiveNodes
{
    public const int Nodes = 5;
    public const int Addresses = 10;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        var handoverState = site.DumpHandoverState();
        ThreeNodes.Start(reporter, site);
        reporter.Await(
            WaitTimeout, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
        MoveVipThroughNodes(reporter, site);
        var gone = CrashNodes(reporter, site, site.Nodes.Skip(2).ToList());
        Rejoin(reporter, site, gone);
        RestartAll(reporter, site);
        reporter.Step("Cleanup");
        reporter.Await(
            WaitTimeout,
            "rules, routes, loopback addresses and settings of every node are as before the start",
            () => site.DumpHandoverState() == handoverState);
    }

    /// <summary>Moves one address through several nodes while its connections stay on their original node.</summary>
    private static void MoveVipThroughNodes(ScenarioReporter reporter, LabSite site)
    {
        reporter.Step("An address is moved from node to node, and back, with its connections");
        var start = site.Nodes.First(node => node.Name == site.ReadHolders()[site.Addresses[0]]);
        var route = site.Nodes.Where(node => node != start).Take(3).Append(start).ToList();
        // The addresses are evenly distributed, so each move makes the planner move another address in the opposite direction.
        NoDisruptionCheck.Run(reporter, site, lifetime: null, moves: route.Count * 2, () =>
        {
            foreach (var node in route)
            {
                var (status, _, error) = node.Pbm("vip", "move", "-vip", "v1", "-node", node.Name);
                reporter.Check(status == 0, $"vip move to {node.Name} {error.Trim()}");
                reporter.Await(
                    WaitTimeout,
                    $"{node.Name} has {site.Addresses[0]}",
                    () => site.ReadHolders().GetValueOrDefault(site.Addresses[0]) == node.Name);
            }
        });
        reporter.Check(site.Nodes[0].Pbm("vip", "release", "-vip", "v1").Status == 0, "vip release");
        reporter.Require(WaitTimeout, "the addresses are evenly distributed", () => site.IsBalanced(site.Nodes));
    }

    private static List<LabNode> CrashNodes(ScenarioReporter reporter, LabSite site, List<LabNode> victims)
    {
        var living = site.Nodes.ToList();
        foreach (var victim in victims)
        {
            reporter.Step($"{victim.Name} crashes");
            living.Remove(victim);
            victim.Kill();
            // Check as soon as every address is held: each address's successor was chosen before the failure, so the takeover does not wait
            // for a new placement plan.
            reporter.Require(
                TimeSpan.FromSeconds(5),
                "the remaining nodes hold every address",
                () => site.ReadHolders().Count == site.Addresses.Count && site.VipsOn(victim).Count == 0);
            reporter.Check(site.IsBalanced(living), $"balanced immediately: {site.DescribeDistribution(living)}");
            reporter.Await(
                WaitTimeout,
                "the cluster has removed the killed node",
                () => living.All(node => LabSite.ReadLiveMembers(node).Count == living.Count));
            reporter.Await(WaitTimeout, "still balanced", () => site.IsBalanced(living));
        }

        return victims;
    }

    private static void Rejoin(ScenarioReporter reporter, LabSite site, List<LabNode> gone)
    {
        var living = site.Nodes.Except(gone).ToList();
        reporter.Step($"{string.Join(", ", gone.Select(node => node.Name))} come back");
        var bound = 0;
        for (var nodes = living.Count + 1; nodes <= site.Nodes.Count; nodes++)
            bound += site.Addresses.Count / nodes;

        NoDisruptionCheck.Run(reporter, site, lifetime: null, moves: bound, () =>
        {
            foreach (var node in gone)
            {
                node.Start();
                living.Add(node);
                RollingRestart.AwaitStable(reporter, site, living);
            }
        });
    }

    private static void RestartAll(ScenarioReporter reporter, LabSite site)
    {
        reporter.Step("Every node is restarted, one after the other");
        RollingRestart.RestartWithSigterm(reporter, site);
    }
}
