using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// One address that all nodes serve. A node failure may lose only that node's connections, and planned operations may lose none.
/// </summary>
internal static class Pool
{
    public const int Nodes = 3;
    public const int Addresses = 1;

    private const int Connections = 300;

    // Enough clients that every node almost certainly serves at least one.
    private const int Clients = 12;
    private const int FirstPort = 20001;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan ConnectPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    // A stopping node waits ten seconds for its connections with the default shutdown-timeout. This lifetime is well below that, so that
    // even slow clients close in time.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(2);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        // Each node uses only its local servers. Otherwise cutting one node's cable would also break the connections of other nodes.
        site.Configure($"ha.vip-defaults.spread = connections, ha.backends.app.prefer-local = true\n{LabSite.AddTls()}");
        LabSite.ShortenDownAfter();
        ThreeNodes.Start(reporter, site);
        AwaitAllServing(reporter, site);
        FailAndRecover(
            reporter,
            site,
            "The process of a node that does not own the address is killed",
            site.Nodes.First(node => node != FindOwner(site)),
            node => node.Kill(),
            node => node.Start());
        FailAndRecover(reporter, site, "The process of the owner is killed", FindOwner(site), node => node.Kill(), node => node.Start());
        FailAndRecover(
            reporter,
            site,
            "The owner's cable is cut",
            FindOwner(site),
            node => LabNetwork.SetCable(node.Name, plugged: false),
            node => LabNetwork.SetCable(node.Name, plugged: true));

        reporter.Step("Every node is drained, stopped, started and undrained, and reloads its configuration");
        var load = LabSite.StartTlsLoad(site.Addresses, Connections, ConnectionLifetime);
        foreach (var node in site.Nodes)
        {
            var commandNode = site.Nodes.First(other => other != node);
            reporter.Check(
                commandNode.Pbm("node", "drain", "-node", node.Name, "-wait", "yes", "-timeout", "50s").Status == 0,
                $"{node.Name} is empty");
            reporter.Check(node.Stop() == 0, $"{node.Name} ended with exit status 0");
            node.Start();
            reporter.Require(
                WaitTimeout,
                $"{node.Name} is up",
                () => commandNode.ShowTable("node").Any(row => row["name"] == node.Name && row["status"] == "up"));
            reporter.Check(commandNode.Pbm("node", "undrain", "-node", node.Name).Status == 0, $"{node.Name} is undrained");
            AwaitAllServing(reporter, site);
            reporter.Check(node.Pbm("config", "reload").Status == 0, $"{node.Name} has reloaded its configuration");
        }

        var result = load.Stop();
        reporter.RecordMeasurement($"{result.Opened + result.ShortConnections} connections, {result.Errors.Count} errors");
        reporter.Check(
            result.Errors.Count == 0, $"no connection was lost{string.Concat(result.Errors.Take(3).Select(error => $"; {error}"))}");
    }

    private static void FailAndRecover(
        ScenarioReporter reporter, LabSite site, string title, LabNode node, Action<LabNode> fail, Action<LabNode> recover)
    {
        reporter.Step(title);
        var load = LabSite.StartTlsLoad(site.Addresses, Connections, lifetime: null);
        reporter.Require(WaitTimeout, $"{Connections} connections are open", () => load.Opened >= Connections);
        var (own, before) = (LabSite.CountConnections(node), load.Errors.Count);
        // Each client always uses the same source port, and so reaches the same node.
        var clients = Enumerable.Range(FirstPort, Clients)
            .Select(port => ConnectProbe.Start(LabSite.Client, site.Addresses[0], 80, ConnectTimeout, ConnectPause, port))
            .ToList();
        Thread.Sleep(500);
        fail(node);
        var responses = load.Responses;
        reporter.Await(WaitTimeout, "all connections continue", () => load.Responses > responses + (5 * Connections));
        clients.ForEach(client => client.RequestStop());
        var wait = clients.Max(client => client.Stop().Connects.Longest);
        // A client that reconnects immediately may be refused by the dead node's kernel for a few milliseconds.
        var lost = load.Stop().Errors.Skip(before)
            .Count(error => error.Contains("long", StringComparison.Ordinal) && !error.Contains("new", StringComparison.Ordinal));
        reporter.RecordMeasurement(
            $"{lost} of {Connections} connections lost, {node.Name} had {own}; "
            + $"new clients waited for {wait.TotalMilliseconds:0} ms at most");
        reporter.Check(lost <= own, $"{lost} connections were lost; {own} were open on {node.Name}");
        recover(node);
        AwaitAllServing(reporter, site);
    }

    private static LabNode FindOwner(LabSite site) => site.GetNode(site.ReadHolders()[site.Addresses[0]]);

    private static void AwaitAllServing(ScenarioReporter reporter, LabSite site) =>
        reporter.Require(WaitTimeout, "every node serves its part of the address", () =>
            site.ReadHolders().Count == 1
            && LabSite.IsOneCluster(site.Nodes)
            && site.Nodes.All(node => node.ShowTable("vip") is [var row] && row["slots"].Split(' ').Length == site.Nodes.Count));
}
