using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>Three nodes and six addresses, distributed 2/2/2. Each node in turn fails in a different way and returns.</summary>
internal static class ThreeNodes
{
    /// <summary>The longest outage that the default configuration allows after a host failure, measured with 1 ms pings.</summary>
    public static readonly TimeSpan MaxGap = TimeSpan.FromMilliseconds(250);

    /// <summary>The time within which the kernel must remove the addresses of a killed process.</summary>
    private static readonly TimeSpan AddressRemovalTimeout = TimeSpan.FromSeconds(2);

    private const int ServersPerNode = 2;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RejoinTimeout = TimeSpan.FromSeconds(60);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        reporter.Step(DescribeStart(site));
        var start = new TimedStart();
        start.Run(site.Nodes);
        start.Check(reporter, AwaitFirstBalance(reporter, site), TimedStart.Join);
        CheckRequests(reporter, site);
        CutLink(reporter, site, site.GetNode("h2"));
        KillProcess(reporter, site, site.GetNode("h3"));
        StopGracefully(reporter, site, site.GetNode("h1"));
        if (site.HasRelay)
            PauseMachine(reporter, site, site.GetNode("h2"));
        FrozenServer.Run(reporter, site, site.GetNode("h3"));
    }

    public static void Start(ScenarioReporter reporter, LabSite site)
    {
        reporter.Step(DescribeStart(site));
        foreach (var node in site.Nodes)
            node.Start();
        AwaitFirstBalance(reporter, site);
    }

    private static string DescribeStart(LabSite site) => $"{site.Nodes.Count} nodes start, {site.Addresses.Count} addresses";

    /// <returns>The time until the addresses were evenly distributed.</returns>
    private static TimeSpan AwaitFirstBalance(ScenarioReporter reporter, LabSite site)
    {
        var even =
            reporter.Require(StartTimeout, "every address has one owner and the distribution is even", () => site.IsBalanced(site.Nodes));
        reporter.Await(StartTimeout, "every node names the same owners", () => OwnersAgree(site));
        reporter.Log(
            $"spread {site.DescribeDistribution(site.Nodes)}: "
            + $"{string.Join(", ", site.ReadHolders().OrderBy(pair => pair.Key).Select(pair => $"{pair.Key} on {pair.Value}"))}");
        return even;
    }

    /// <summary>Cuts a node's cable, waits for the others to take over, reconnects it and waits for rebalancing.</summary>
    public static void CutLink(ScenarioReporter reporter, LabSite site, LabNode lost)
    {
        var others = site.Nodes.Where(node => node != lost).ToList();
        reporter.Step($"The cable of {lost.Name} is cut");
        AwaitFastTakeover(reporter, site, lost);
        CheckFailover(reporter, site, others, lost, () => LabNetwork.SetCable(lost.Name, plugged: false));
        // The other nodes send requests to the disconnected node's web servers until the health checks fail. Wait until those servers are
        // down, so that the failed requests are not blamed on the node's return.
        reporter.Await(
            StartTimeout,
            $"the servers of {lost.Name} no longer receive traffic",
            () => others.All(node => node.ShowTable("lb").Count(row => row["state"] == "down") == ServersPerNode));

        reporter.Step($"{lost.Name} is plugged in again");
        CheckRejoin(reporter, site, () => LabNetwork.SetCable(lost.Name, plugged: true));
        reporter.CheckSpeed(
            !File.ReadAllText(lost.Log).Contains("out of the cluster", StringComparison.Ordinal), $"{lost.Name} has stayed a member");
    }

    /// <summary>Just after a start, the backups have not tested the relay yet.</summary>
    private static void AwaitFastTakeover(ScenarioReporter reporter, LabSite site, LabNode owner)
    {
        if (!site.HasRelay)
            return;

        var vip = $"v{site.Addresses.ToList().FindIndex(site.VipsOn(owner).Contains) + 1}";
        reporter.Await(
            StartTimeout,
            $"the backups have tested the relay to {owner.Name}",
            () => !owner.Pbm("vip", "explain", "-vip", vip).Output.Contains("not returned a relayed segment", StringComparison.Ordinal));
    }

    private static bool Succeeds(LabNode node, LabNode owner) =>
        node.ShowTable("vip").Count(row => row["ranking"].Split(' ').Take(2).SequenceEqual([owner.Name, node.Name])) == 1;

    private static void CheckRequests(ScenarioReporter reporter, LabSite site)
    {
        reporter.Step("A request through every address");
        AwaitServers(reporter, site);
        var servers = new HashSet<string>();
        foreach (var address in site.Addresses)
        {
            var responses = Enumerable.Range(0, 6).Select(_ => LabSite.Fetch(address) ?? "no answer").ToList();
            servers.UnionWith(responses);
            reporter.Log($"{address}: {string.Join(' ', responses)}");
        }

        reporter.Check(!servers.Contains("no answer"), "every request was answered");
        reporter.Check(
            servers.Count == ServersPerNode * site.Nodes.Count, $"round robin used all {ServersPerNode * site.Nodes.Count} servers");
    }

    private static void AwaitServers(ScenarioReporter reporter, LabSite site) => reporter.Await(
        StartTimeout,
        "every node has checked every server",
        () => site.Nodes.All(node => node.ShowTable("lb").Count(row => row["state"] == "up") == ServersPerNode * site.Nodes.Count));

    private static void PauseMachine(ScenarioReporter reporter, LabSite site, LabNode paused)
    {
        const int connections = 20;
        reporter.Step($"The machine of {paused.Name} pauses for half a second");
        AwaitServers(reporter, site);
        AwaitFastTakeover(reporter, site, paused);
        List<string> addresses = [.. site.VipsOn(paused)];
        var before = LabSite.StartLoad(addresses, connections, lifetime: null);
        reporter.Await(StartTimeout, $"{connections} connections are open", () => before.Opened >= connections);
        List<ConnectionLoad> loads = [before];
        var taken = 0;
        paused.PauseMachine(() =>
        {
            Thread.Sleep(250);
            loads.Add(LabSite.StartLoad(addresses, connections, lifetime: null));
            Thread.Sleep(250);
            taken = site.Nodes.Where(node => node != paused).SelectMany(site.VipsOn).Intersect(addresses).Count();
        });
        reporter.CheckSpeed(taken == addresses.Count, $"the other nodes took {taken} of its {addresses.Count} addresses meanwhile");
        reporter.Await(RejoinTimeout, "the addresses are evenly distributed again", () => site.IsBalanced(site.Nodes) && OwnersAgree(site));
        var results = loads.ConvertAll(load => load.Stop());
        var errors = results.SelectMany(result => result.Errors).ToList();
        var text = $"{errors.Count} of {results.Sum(result => result.Opened + result.ShortConnections)} connections failed";
        reporter.RecordMeasurement(text);
        reporter.Check(errors.Count == 0, string.Join("; ", errors.Take(3).Prepend(text)));
    }

    private static void KillProcess(ScenarioReporter reporter, LabSite site, LabNode lost)
    {
        var others = site.Nodes.Where(node => node != lost).ToList();
        reporter.Step($"The process of {lost.Name} is killed with SIGKILL");
        CheckFailover(reporter, site, others, lost, () =>
        {
            lost.Kill();
            reporter.Await(
                AddressRemovalTimeout, $"{lost.Name}'s interface has none of the addresses any more", () => site.VipsOn(lost).Count == 0);
        });

        reporter.Step($"{lost.Name} is started again");
        Restart(reporter, site, lost);
    }

    private static void StopGracefully(ScenarioReporter reporter, LabSite site, LabNode lost)
    {
        var others = site.Nodes.Where(node => node != lost).ToList();
        reporter.Step($"{lost.Name} is stopped with SIGTERM");
        CheckFailover(reporter, site, others, lost, () =>
        {
            var status = lost.Stop();
            reporter.Check(status == 0, $"{lost.Name} ended with exit status {status}");
        });

        reporter.Step($"{lost.Name} is started again");
        Restart(reporter, site, lost);
    }

    private static void CheckFailover(ScenarioReporter reporter, LabSite site, List<LabNode> others, LabNode lost, Action loss)
    {
        // On a busy machine, a node can miss enough heartbeats at its start to count as flapping. It is then nobody's successor for a time.
        reporter.Await(
            RejoinTimeout, $"each other node is ready to take one address of {lost.Name}", () => others.All(node => Succeeds(node, lost)));
        var before = site.ReadHolders();
        var observation = site.Observe(() =>
        {
            loss();
            reporter.Await(TimeSpan.FromSeconds(10), "the remaining nodes hold every address", () => site.IsBalanced(others));
        });
        var moved = before.Where(pair => pair.Value != lost.Name && site.ReadHolders().GetValueOrDefault(pair.Key) != pair.Value).ToList();
        reporter.Check(moved.Count == 0, "no address moved away from the remaining nodes");
        reporter.Log($"spread {site.DescribeDistribution(others)} on {string.Join(" and ", others.Select(node => node.Name))}");
        ReportGaps(reporter, observation);
        CheckPingGap(reporter, observation);
    }

    private static void Restart(ScenarioReporter reporter, LabSite site, LabNode node)
    {
        var start = new TimedStart();
        var even = CheckRejoin(reporter, site, () => start.Run([node]));
        start.Check(reporter, even, TimedStart.Rejoin);
    }

    /// <returns>The time from the node's return until the addresses were evenly distributed.</returns>
    private static TimeSpan CheckRejoin(ScenarioReporter reporter, LabSite site, Action rejoin)
    {
        var before = site.ReadHolders();
        var even = TimeSpan.Zero;
        var observation = site.Observe(() =>
        {
            rejoin();
            even = reporter.Require(RejoinTimeout, "the addresses are evenly distributed again", () => site.IsBalanced(site.Nodes));
            reporter.Await(RejoinTimeout, "every node names the same owners", () => OwnersAgree(site));
        });
        var after = site.ReadHolders();
        var moved = after.Count(pair => before.GetValueOrDefault(pair.Key) != pair.Value);
        reporter.Check(moved == 2, $"exactly two addresses moved: {moved}");
        ReportGaps(reporter, observation);
        reporter.Check(observation.Connects.Sum(gap => gap.Lost) == 0, "every connection was accepted");
        CheckPingGap(reporter, observation);
        return even;
    }

    private static void ReportGaps(ScenarioReporter reporter, Observation seen)
    {
        reporter.RecordMeasurement(
            $"longest gap {seen.WorstPing.Longest.TotalMilliseconds,4:0} ms, "
            + $"{FormatLossCount(seen.Connects)} connections and {FormatLossCount(seen.Requests)} requests failed");
        reporter.Log(
            $"longest gap: ping {FormatWorstGap(seen.Pings)}, TCP connect {FormatWorstGap(seen.Connects)}, "
            + $"request {FormatWorstGap(seen.Requests)}");
        reporter.Log(
            $"lost: {FormatLossCount(seen.Pings)} pings, {FormatLossCount(seen.Connects)} connections, "
            + $"{FormatLossCount(seen.Requests)} requests");
        reporter.CheckDuration(seen.LongestArpConflict.Longest, MaxGap, "two machines answered ARP for one address");
    }

    private static void CheckPingGap(ScenarioReporter reporter, Observation seen)
    {
        reporter.Check(!seen.Pings.Any(gap => gap.IsOngoing), "every address responds to the client");
        reporter.CheckDuration(seen.WorstPing.Longest, MaxGap, "longest ping gap");
    }

    private static string FormatWorstGap(IReadOnlyList<Gap> gaps)
    {
        var worst = gaps.MaxBy(gap => gap.Longest);
        return worst.Longest == TimeSpan.Zero ? "none" : $"{worst.Longest.TotalMilliseconds:0.0} ms ({worst.Address})";
    }

    private static string FormatLossCount(IReadOnlyList<Gap> gaps) => $"{gaps.Sum(gap => gap.Lost)} of {gaps.Sum(gap => gap.Sent)}";

    private static bool OwnersAgree(LabSite site)
    {
        var held = site.ReadHolders();
        foreach (var node in site.Nodes)
        {
            var rows = node.ShowTable("vip");
            if (rows.Count != site.Addresses.Count
                || rows.Any(row => held.GetValueOrDefault(row["addresses"].Split('/')[0]) != row["owner"]))
            {
                return false;
            }
        }

        return true;
    }
}
