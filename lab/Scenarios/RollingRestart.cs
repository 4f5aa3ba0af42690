using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Restarts every node in turn, both with drain and undrain as in docs/operations/upgrade.md and with SIGTERM alone. Each method runs
/// twice, because a round starts from the state that the previous one left.
/// </summary>
internal static class RollingRestart
{
    private const int Rounds = 2;

    // A stopping node waits ten seconds for its connections with the default shutdown-timeout. This lifetime is well below that, so that
    // even slow clients close in time.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        var handoverState = site.DumpHandoverState();
        ThreeNodes.Start(reporter, site);
        reporter.Await(
            WaitTimeout, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
        for (var round = 1; round <= Rounds; round++)
        {
            reporter.Step($"Round {round}: every node is drained, restarted and undrained");
            RestartWithDrain(reporter, site);
            reporter.Step($"Round {round}: every node is restarted by SIGTERM");
            RestartWithSigterm(reporter, site);
        }

        reporter.Step("Cleanup");
        reporter.Await(
            WaitTimeout,
            "rules, routes, loopback addresses and settings of every node are as before the start",
            () => site.DumpHandoverState() == handoverState);
    }

    /// <summary>Restarts each node with SIGTERM.</summary>
    public static void RestartWithSigterm(ScenarioReporter reporter, LabSite site) =>
        NoDisruptionCheck.Run(reporter, site, ConnectionLifetime, MinMoves(site), () =>
        {
            foreach (var node in site.Nodes)
            {
                var status = node.Stop();
                reporter.Check(status == 0, $"{node.Name} ended with exit status {status}");
                AwaitStable(reporter, site, site.Nodes.Where(other => other != node).ToList());
                node.Start();
                AwaitStable(reporter, site, site.Nodes);
            }
        });

    public static void AwaitStable(ScenarioReporter reporter, LabSite site, IReadOnlyCollection<LabNode> nodes) =>
        reporter.Require(
            WaitTimeout,
            $"{nodes.Count} nodes are members, and the addresses are evenly distributed",
            () => site.IsBalanced(nodes) && LabSite.IsOneCluster(nodes));

    private static void RestartWithDrain(ScenarioReporter reporter, LabSite site) =>
        NoDisruptionCheck.Run(reporter, site, ConnectionLifetime, MinMoves(site), () =>
        {
            foreach (var node in site.Nodes)
            {
                var commandNode = site.Nodes.First(other => other != node);
                RunNodeCommand(reporter, commandNode, "drain", "-node", node.Name, "-wait", "yes", "-timeout", "50s");
                reporter.Check(site.VipsOn(node).Count == 0, $"{node.Name} is empty");
                reporter.Check(node.Stop() == 0, $"{node.Name} ended with exit status 0");
                node.Start();
                reporter.Require(
                    WaitTimeout,
                    $"{node.Name} is up",
                    () => commandNode.ShowTable("node").Any(row => row["name"] == node.Name && row["status"] == "up"));
                RunNodeCommand(reporter, commandNode, "undrain", "-node", node.Name);
                reporter.Require(
                    WaitTimeout,
                    "nothing is left to move",
                    () => commandNode.Pbm("vip", "plan", "-o", "json") is { Status: 0 } plan && plan.Output.Trim() == "[]");
                AwaitStable(reporter, site, site.Nodes);
            }
        });

    private static void RunNodeCommand(ScenarioReporter reporter, LabNode commandNode, params string[] command)
    {
        var (status, output, error) = commandNode.Pbm(["node", .. command]);
        reporter.Check(status == 0, $"node {string.Join(' ', command)}{(status == 0 ? "" : $": {output.Trim()} {error.Trim()}")}");
    }

    // The fewest VIP moves in a rolling restart: each node gives up its share of the addresses and later gets the same number back.
    private static int MinMoves(LabSite site) => site.Nodes.Sum(_ => site.Addresses.Count / site.Nodes.Count * 2);
}
