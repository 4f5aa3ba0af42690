using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// The typical keepalived setup of two nodes. Each dies and returns in turn, and then only the cluster port between them is blocked. The
/// survivor must form a cluster alone, accept operator commands and keep its connections.
/// </summary>
internal static class TwoNodes
{
    public const int Nodes = 2;
    public const int Addresses = 2;

    private const int Connections = 20;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        // This scenario tests connections, not timing, so use a long advert interval to keep a node on a busy machine from appearing dead.
        site.Configure("ha.vip-defaults.advert-interval = 300ms");
        ThreeNodes.Start(reporter, site);
        reporter.Require(WaitTimeout, "one cluster", () => LabSite.IsOneCluster(site.Nodes));
        reporter.Await(
            WaitTimeout, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
        foreach (var lost in site.Nodes)
            FailAndRejoin(reporter, site, lost, site.Nodes.First(node => node != lost));

        CutClusterPort(reporter, site);
    }

    private static void FailAndRejoin(ScenarioReporter reporter, LabSite site, LabNode lost, LabNode survivor)
    {
        reporter.Step($"{lost.Name} dies");
        var own = site.VipsOn(survivor);
        AssertConnectionsSurvive(reporter, "through the survivor, opened before the crash", own, () =>
        {
            lost.Kill();
            reporter.Require(WaitTimeout, $"{survivor.Name} has every address", () => site.VipsOn(survivor).Count == site.Addresses.Count);
            AssertConnectionsSurvive(reporter, "through every address, opened after the crash", site.Addresses, () =>
            {
                // Run the command immediately, before the cluster has removed the dead node.
                RunCommand(reporter, survivor, "node", "drain", "-node", survivor.Name);
                RunCommand(reporter, survivor, "node", "undrain", "-node", survivor.Name);
                reporter.Await(WaitTimeout, $"{survivor.Name} forms a one-node cluster", () => LabSite.IsOneCluster([survivor]));
                reporter.Check(
                    survivor.ShowTable("vip").Count(row => row["owner"] == survivor.Name) == site.Addresses.Count,
                    "vip show names it as the owner of every address");
                reporter.Check(survivor.ShowTable("health").Count > 0, "health show lists its check results");
                RunCommand(reporter, survivor, "vip", "move", "-vip", "v1", "-node", survivor.Name);
                RunCommand(reporter, survivor, "vip", "release", "-vip", "v1");
                RunCommand(reporter, survivor, "lb", "set-server", "-backend", "app", "-server", "s1a", "-state", "drain");
                RunCommand(reporter, survivor, "lb", "set-server", "-backend", "app", "-server", "s1a", "-state", "ready");

                reporter.Step($"{lost.Name} comes back");
                lost.Start();
                RollingRestart.AwaitStable(reporter, site, site.Nodes);
            });
        });
    }

    private static void CutClusterPort(ScenarioReporter reporter, LabSite site)
    {
        reporter.Step("Only the cluster port is blocked, then unblocked");
        var owners = site.ReadHolders();
        AssertConnectionsSurvive(reporter, "through every address", site.Addresses, () =>
        {
            LabSite.BlockClusterPort([site.Nodes[0]], [site.Nodes[1]]);
            reporter.Require(WaitTimeout, "each node forms a one-node cluster", () => site.Nodes.All(node => LabSite.IsOneCluster([node])));
            LabSite.UnblockClusterPort([site.Nodes[0]]);
            reporter.Require(WaitTimeout, "one cluster again", () => LabSite.IsOneCluster(site.Nodes));
        });
        reporter.Check(
            site.ReadHolders().OrderBy(pair => pair.Key).SequenceEqual(owners.OrderBy(pair => pair.Key)), "no address has moved");
    }

    private static void AssertConnectionsSurvive(ScenarioReporter reporter, string which, IReadOnlyList<string> addresses, Action action)
    {
        var load = LabSite.StartLoad(addresses, Connections, lifetime: null);
        reporter.Await(WaitTimeout, "connections are open", () => load.Opened >= Connections);
        action();
        var result = load.Stop();
        reporter.Check(
            result.Errors.Count == 0,
            $"{result.Opened} long connections and {result.ShortConnections} short ones {which}: "
            + $"{result.Errors.Count} broke{string.Concat(result.Errors.Take(3).Select(error => $"; {error}"))}");
    }

    private static void RunCommand(ScenarioReporter reporter, LabNode commandNode, params string[] command)
    {
        var (status, output, error) = commandNode.Pbm(command);
        reporter.Check(status == 0, $"{string.Join(' ', command)}: {output.Trim()} {error.Trim()}");
    }
}
