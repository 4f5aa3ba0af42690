using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Loopback;

/// <summary>Shows what a cluster does without VIPs: it balances, hides a failing server, shares a drain and outlasts a node.</summary>
internal sealed class LoopbackScenario(ScenarioReporter reporter, LoopbackSite site)
{
    private const int Requests = 90;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private List<LoopbackNode> _running = [.. site.Nodes];

    public void Run()
    {
        var (lost, drained) = (site.Nodes[0], site.Servers[2]);
        Start();
        Balance();
        KillServer(site.Servers[1]);
        Drain(lost, drained);
        KillNode(lost, drained);
        RestartNode(lost, drained);
    }

    private void Start()
    {
        reporter.Step($"{site.Nodes.Length} nodes and {site.Servers.Length} web servers start on loopback ports");
        foreach (var server in site.Servers)
            server.Process.Start();
        reporter.Require(
            Timeout, "the web servers respond", () => site.Servers.All(server => PageReader.ReadLocal(server.Port, "/") is not null));
        foreach (var node in site.Nodes)
        {
            node.Process.Start();
            reporter.Log($"{node.Name}: http://127.0.0.1:{node.ServicePort}/");
        }

        AwaitMembers("the nodes form one cluster");
        AwaitAllServers();
    }

    private void Balance()
    {
        reporter.Step("Requests are balanced");
        CheckRequests(site.Servers);
    }

    private void KillServer(LoopbackServer server)
    {
        reporter.Step($"The server {server.Name} is killed");
        server.Process.Kill();
        CheckRequests(site.Servers.Except([server]));
        reporter.Await(Timeout, $"every node shows {server.Name} as down", () => AllShow(server, "state", "down"));

        reporter.Step($"{server.Name} is started again");
        server.Process.Start();
        AwaitAllServers();
    }

    private void Drain(LoopbackNode node, LoopbackServer server)
    {
        reporter.Step($"The server {server.Name} is drained");
        RunCommand(node, "server", "drain", server.Address);
        reporter.Check(AllShow(server, "admin", "drain"), "every node shows the drain");
        CheckRequests(site.Servers.Except([server]));
    }

    private void KillNode(LoopbackNode lost, LoopbackServer drained)
    {
        reporter.Step($"The node {lost.Name} is killed");
        lost.Process.Kill();
        _running.Remove(lost);
        reporter.Log($"without a VIP, its port stays closed; the client uses {string.Join(" and ", _running.Select(node => node.Name))}");
        CheckRequests(site.Servers.Except([drained]));
        AwaitMembers($"the others notice that {lost.Name} is gone");
        reporter.Check(AllShow(drained, "admin", "drain"), $"they keep the drain that was ordered on {lost.Name}");
        RunCommand(_running[0], "server", "undrain", drained.Address);
    }

    private void RestartNode(LoopbackNode node, LoopbackServer undrained)
    {
        reporter.Step($"{node.Name} is started again");
        node.Process.Start();
        _running = [.. site.Nodes];
        AwaitMembers("it rejoins the cluster");
        reporter.Await(Timeout, "it learns that the drain has ended", () => AllShow(undrained, "admin", "ready"));
        AwaitAllServers();
        CheckRequests(site.Servers);
    }

    private void RunCommand(LoopbackNode node, params string[] arguments)
    {
        reporter.Log($"{node.Name}$ haactors {string.Join(' ', arguments)}");
        node.RunCommand(arguments);
    }

    private void AwaitMembers(string description) => reporter.Require(Timeout, description, () => _running.All(ListsRunningNodes));

    private bool ListsRunningNodes(LoopbackNode node)
    {
        if (node.Process.Id is null)
            throw new LabException($"{node.Name} has ended: {File.ReadLines(node.Process.Log).LastOrDefault()}");

        var members = node.ShowTable("node").Where(row => row["status"] == "up").Select(row => row["name"]).ToHashSet();
        return members.SetEquals(_running.Select(member => member.Name));
    }

    private void AwaitAllServers()
    {
        var used = _running.ToDictionary(node => node, _ => new HashSet<string?>());
        reporter.Require(Timeout, "every node uses every server", () =>
        {
            foreach (var (node, servers) in used)
                servers.Add(node.Fetch());
            return site.Servers.All(server => used.Values.All(servers => servers.Contains(server.Name)) && AllShow(server, "state", "up"));
        });
    }

    private bool AllShow(LoopbackServer server, string column, string value) =>
        _running.All(node => node.ShowTable("lb").Any(row => row["server"] == server.Name && row[column] == value));

    /// <summary>Sends requests through the running nodes in turn. Exactly the expected servers must respond to them.</summary>
    private void CheckRequests(IEnumerable<LoopbackServer> expected)
    {
        var responses = Enumerable.Range(0, Requests).Select(i => _running[i % _running.Count].Fetch()).ToLookup(name => name);
        var failures = $"{responses[null].Count()} of {Requests} requests failed";
        var shares = string.Join(", ", site.Servers.Select(server => $"{responses[server.Name].Count()} to {server.Name}"));
        reporter.Check(!responses.Contains(null), failures);
        reporter.Check(site.Servers.Where(server => responses.Contains(server.Name)).SequenceEqual(expected), shares);
        reporter.RecordMeasurement($"{failures}; {shares}");
    }
}
