using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Routed;

/// <summary>
/// Nodes with /32 addresses that reach the client and each other only through a router, as at a hosting provider. During a VIP move, the
/// nodes forward traffic to each other over a VXLAN. The router also runs the backend server.
/// </summary>
internal sealed class RoutedSite : IDisposable
{
    public const string Router = "router";
    public const string RouterAddress = "10.77.0.254";
    public const string Vip = "203.0.113.7";

    /// <summary>A generous timeout for events that must happen eventually. Separate checks test how fast they happen.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(120);

    private const string ClientAddress = "10.77.0.1";

    private readonly LabCluster _cluster;
    private readonly PageServer _server;

    public RoutedSite(string programs, int nodes)
    {
        _cluster = LabCluster.Numbered(programs, nodes);
        _cluster.CreateNetwork(32, (LabSite.Client, $"{ClientAddress}/32"), (Router, $"{RouterAddress}/24"));
        LabNetwork.RunSwitchNft("add table bridge isolation; add chain bridge isolation frames { type filter hook forward priority 0; };"
            + $"add rule bridge isolation frames iifname != {Router} oifname != {Router} drop");
        RunScript(Router, "cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 | tee conf/*/send_redirects conf/*/rp_filter");
        foreach (var (host, address) in Nodes.Select(node => (node.Name, node.Address)).Append((LabSite.Client, ClientAddress)))
        {
            RunScript(host, $"ip -4 addr flush dev eth0; ip addr add {address} peer {RouterAddress} dev eth0");
            RunScript(host, $"ip route add default via {RouterAddress}");
        }

        foreach (var node in Nodes)
            AddHandoverLink(node);
        _cluster.CreateKey();
        _server = PageServer.Start(Router, 8080);
    }

    public IReadOnlyList<LabNode> Nodes => _cluster.Nodes;

    /// <summary>The node that has the VIP on its interface; null unless there is exactly one.</summary>
    public LabNode? Owner => Nodes.Where(HoldsVip).ToArray() is [var only] ? only : null;

    /// <summary>The node to which the router currently forwards packets for the VIP.</summary>
    public LabNode? NextHop
    {
        get
        {
            var route = Shell.Run("ip", "-n", LabNetwork.NamespaceOf(Router), "route", "show", Vip);
            return Nodes.FirstOrDefault(node => route.Contains($"via {node.Address} ", StringComparison.Ordinal));
        }
    }

    public static bool HoldsVip(LabNode node) => LabSite.InterfaceAddresses(node).Contains(Vip);

    public static bool IsDraining(LabNode node) => MoveLeftovers.Dump(node).Contains($"local {Vip} ", StringComparison.Ordinal);

    public static string RunScript(string host, string script) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "sh", "-ec", script);

    /// <summary>Writes the configuration of all nodes, with additional settings.</summary>
    public void Configure(string settings) =>
        _cluster.Configure($$"""
            ha {
              node.shutdown-timeout = 25s
              cluster { seeds = {{_cluster.Seeds}}, down-after = 3s }
              vips.web {
                id = 51
                addresses = ["{{Vip}}/32"]
                unicast-peers = [{{string.Join(", ", Nodes.Select(node => node.Address))}}]
                handover-interface = peer0
              }
              frontends.www { bind = ["*:80"], backend = app }
              backends.app.servers.s1.address = "{{RouterAddress}}:8080"
            }
            {{settings}}
            """);

    public LabNode NextNodeAfter(LabNode node) => Nodes.Concat(Nodes).SkipWhile(other => other != node).ElementAt(1);

    /// <summary>Drops the packets between a node and its peers. All nodes still reach the router and the client.</summary>
    public void Partition(LabNode node)
    {
        var peers = $"{{ {string.Join(", ", Nodes.Select(peer => peer.Address))} }}";
        RunScript(Router, "nft 'add table ip cut; add chain ip cut peers { type filter hook forward priority 0; };"
            + $"add rule ip cut peers ip saddr {node.Address} ip daddr {peers} drop;"
            + $"add rule ip cut peers ip daddr {node.Address} ip saddr {peers} drop'");
    }

    public static void Heal() => RunScript(Router, "nft delete table ip cut");

    /// <summary>Waits for a complete cluster that serves the client, and returns the owner.</summary>
    public LabNode AwaitService(ScenarioReporter reporter)
    {
        LabNode? owner = null;
        reporter.Require(MaxWait, "the cluster is complete and the owner serves the client", () =>
            LabSite.IsOneCluster(Nodes) && (owner = Owner) is not null && NextHop == owner
            && Nodes.All(node => node.ShowTable("vip") is [var vip] && vip["route"] != "unconfirmed"
                && vip["ranking"].Split(' ') is var ranking && ranking.Length == Nodes.Count && ranking[0] == owner.Name)
            && LabSite.Fetch(Vip) is not null);
        return owner!;
    }

    /// <summary>Pins the VIP to a node and waits until that node holds it. The route may not have followed yet.</summary>
    public void MoveVip(ScenarioReporter reporter, LabNode to)
    {
        reporter.Require(MaxWait, $"vip move to {to.Name}", () => to.Pbm("vip", "move", "-vip", "web", "-node", to.Name).Status == 0);
        reporter.Require(MaxWait, $"{to.Name} is the owner", () => Owner == to);
    }

    /// <summary>Checks that no request on long or short connections fails during an action.</summary>
    /// <param name="lifetime">The lifetime of the long connections; null to keep them open.</param>
    public static void CheckNoLoss(ScenarioReporter reporter, TimeSpan? lifetime, Action action)
    {
        var load = LabSite.StartLoad([Vip], connections: 2, lifetime);
        try
        {
            reporter.Require(MaxWait, "clients are connected", () => load.Opened >= 2 && load.Responses >= 2);
            action();
            var before = load.Responses;
            reporter.Require(MaxWait, "the clients continue", () => load.Responses > before + 20);
        }
        finally
        {
            var result = load.Stop();
            var count = $"{result.Errors.Count} of {result.Exchanges + result.ShortConnections + result.Errors.Count} requests failed";
            reporter.Check(result.Errors.Count == 0, string.Join("; ", result.Errors.Take(3).Prepend(count)));
            reporter.RecordMeasurement($"{count}, {result.SlowThreshold.Count} took over 1 s");
        }
    }

    public void Dispose()
    {
        _server.Dispose();
        _cluster.Dispose();
    }

    private void AddHandoverLink(LabNode node)
    {
        RunScript(node.Name, $"""
            ip link add peer0 mtu 1500 type vxlan id 1 local {node.Address} dstport 4789
            ip addr add 192.168.255.{node.Name[1..]}/24 dev peer0
            echo 2 >/proc/sys/net/ipv4/conf/peer0/rp_filter
            ip link set peer0 up
            """);
        foreach (var peer in Nodes.Where(peer => peer != node))
            RunScript(node.Name, $"bridge fdb append 00:00:00:00:00:00 dev peer0 dst {peer.Address}");
    }
}
