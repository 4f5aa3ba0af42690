using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Five nodes with a separate cluster network. Partitions and heals both networks, only the cluster network, or only the VIP network. A
/// client that can reach a node must be served throughout, and no state may remain afterwards.
/// </summary>
internal static class Partitions
{
    public const int Nodes = 5;
    public const int Addresses = 10;

    private const string SecondInterface = "eth1";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    // The time within which the client must be served again. It is far shorter than the lifetime of a stale neighbour entry (most of a
    // minute), so the check fails unless the nodes correct that entry.
    private static readonly TimeSpan ClientRecoveryTimeout = TimeSpan.FromSeconds(10);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        reporter.Require(WaitTimeout, "the network is stable", () => site.Nodes.All(node => !LabNetwork.HasTentativeAddress(node.Name)));
        var state = DumpNetworkState(site);
        var handoverState = site.DumpHandoverState();
        LabSite.ShortenDownAfter();
        ThreeNodes.Start(reporter, site);
        reporter.Require(WaitTimeout, "one cluster", () => LabSite.IsOneCluster(site.Nodes));
        reporter.Await(
            WaitTimeout, "servers have passed their checks", () => site.Addresses.All(address => LabSite.Fetch(address) is not null));
        List<LabNode> minority = [.. site.Nodes.Skip(3)], majority = [.. site.Nodes.Take(3)];
        List<string> cut = [.. minority.Select(node => node.Name)];

        reporter.Step("Both networks are cut, two nodes and a client on one side, three and a client on the other");
        LabNetwork.SetPartitioned([.. cut, LabSite.Watcher], apart: true);
        LabNetwork.SetPartitioned(cut, apart: true, SecondInterface);
        AwaitBothSides(reporter, site, minority, majority);
        reporter.Await(WaitTimeout, "the three majority nodes form their own cluster", () => LabSite.IsOneCluster(majority));
        reporter.Await(WaitTimeout, "the addresses are evenly distributed", () => site.IsBalancedAmong(majority));
        reporter.Log(
            $"spread {site.DescribeDistributionAmong(majority)} and, without a plan of its own, "
            + $"{site.DescribeDistributionAmong(minority)}");
        LabNetwork.SetPartitioned(cut, apart: false, SecondInterface);
        LabNetwork.SetPartitioned([.. cut, LabSite.Watcher], apart: false);
        AwaitHealed(reporter, site, handoverState);

        reporter.Step("Only the VIP network is partitioned; the cluster stays connected");
        LabNetwork.SetPartitioned([.. cut, LabSite.Watcher], apart: true);
        AwaitBothSides(reporter, site, minority, majority);
        reporter.Check(LabSite.IsOneCluster(site.Nodes), "the cluster stays connected");
        LabNetwork.SetPartitioned([.. cut, LabSite.Watcher], apart: false);
        AwaitHealed(reporter, site, handoverState);

        reporter.Step("Only the cluster's port is blocked, separating two nodes from the other three");
        RunAndCheckGap(reporter, site, () =>
        {
            LabSite.BlockClusterPort(minority, majority);
            reporter.Await(
                WaitTimeout,
                "the three majority nodes form their own cluster and serve clients",
                () => LabSite.IsOneCluster(majority) && site.ReadHolders().Count == site.Addresses.Count);
            LabSite.UnblockClusterPort(minority);
            AwaitHealed(reporter, site, handoverState);
        });

        reporter.Step("The cluster's port is blocked everywhere");
        var owners = site.ReadHolders();
        RunAndCheckGap(reporter, site, () =>
        {
            foreach (var node in site.Nodes)
                LabSite.BlockClusterPort([node], [.. site.Nodes.Where(other => other != node)]);

            reporter.Await(WaitTimeout, "every node is alone", () => site.Nodes.All(node => LabSite.ReadLiveMembers(node).Count <= 1));
            reporter.Check(
                site.ReadHolders().OrderBy(pair => pair.Key).SequenceEqual(owners.OrderBy(pair => pair.Key)), "no address has moved");
            LabSite.UnblockClusterPort(site.Nodes);
            AwaitHealed(reporter, site, handoverState);
        });

        reporter.Step("All nodes are stopped");
        foreach (var node in site.Nodes)
            reporter.Check(node.Stop() == 0, $"{node.Name} ended with exit status 0");

        reporter.Await(
            WaitTimeout,
            "ip rule, ip route, ip addr and nft list ruleset of every node are as before the start",
            () => DumpNetworkState(site) == state);
    }

    private static void AwaitBothSides(ScenarioReporter reporter, LabSite site, List<LabNode> minority, List<LabNode> majority)
    {
        reporter.Await(WaitTimeout, "each side holds every address", () => site.HoldAllVips(minority) && site.HoldAllVips(majority));
        foreach (var host in new[] { LabSite.Client, LabSite.Watcher })
        {
            reporter.Await(
                WaitTimeout,
                $"{host} is served through every address",
                () => site.Addresses.All(address => LabSite.Fetch(address, host) is not null));
        }
    }

    private static void AwaitHealed(ScenarioReporter reporter, LabSite site, string handoverState)
    {
        reporter.Require(WaitTimeout, "every address has one owner, evenly distributed", () => site.IsBalanced(site.Nodes));
        reporter.Require(WaitTimeout, "one cluster", () => LabSite.IsOneCluster(site.Nodes));
        reporter.Require(WaitTimeout, "every address has one owner, evenly distributed", () => site.IsBalanced(site.Nodes));
        reporter.Await(
            ClientRecoveryTimeout,
            "both clients send to the owner",
            () => site.Addresses.All(address => LabSite.Fetch(address) is not null && LabSite.Fetch(address, LabSite.Watcher) is not null));
        reporter.Await(
            WaitTimeout, "no rule, route, loopback address, filter or setting is left", () => site.DumpHandoverState() == handoverState);
    }

    /// <summary>
    /// Runs an action that leaves the VIP network intact, and checks that no outage is longer than the one allowed after a node failure.
    /// </summary>
    private static void RunAndCheckGap(ScenarioReporter reporter, LabSite site, Action action)
    {
        var pings = LabSite.StartPing(site.Addresses);
        action();
        var gaps = pings.Stop();
        var worst = gaps.MaxBy(gap => gap.Longest);
        reporter.Check(!gaps.Any(gap => gap.IsOngoing), "every address responds to the client");
        reporter.CheckSpeed(
            worst.Longest <= ThreeNodes.MaxGap,
            $"{gaps.Sum(gap => gap.Lost)} of {gaps.Sum(gap => gap.Sent)} pings were lost, "
            + $"{worst.Longest.TotalMilliseconds:0} ms in a row at most");
    }

    private static string DumpNetworkState(LabSite site) =>
        string.Join('\n', site.Nodes.Select(node => LabNetwork.DumpNetworkState(node.Name)));
}
