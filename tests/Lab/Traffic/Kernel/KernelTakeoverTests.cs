using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Kernel;

/// <summary>
/// Two nodes forward between clients and servers. The servers see the clients' addresses and use a VIP as their gateway. Clients are
/// assigned to servers by hash, so connections do not depend on a node's state.
/// </summary>
[RunsInPairs]
public sealed class KernelTakeoverTests
{
    private const string Address = "10.77.0.101";
    private const string Gateway = "10.78.0.1";
    private const string Client = "c";

    [Fact]
    [Trait("Tier", "Gate")]
    public void Connections_survive_the_failure_of_their_node() => AssertConnectionsSurvive((owner, other, _) =>
    {
        owner.Kill();
        Poll.Until(() => Holds(other), $"{other.Name} takes it");
    });

    /// <summary>This happens briefly in every takeover, because one of the two addresses moves first.</summary>
    [Fact]
    public void Connections_survive_asymmetric_routing_through_two_nodes() => AssertConnectionsSurvive((owner, other, awaitTraffic) =>
    {
        foreach (var node in new[] { other, owner })
        {
            RouteServersThrough(node);
            awaitTraffic();
        }
    });

    [Fact]
    public void Connections_survive_a_vip_move_and_the_move_back() => AssertConnectionsSurvive((owner, other, awaitTraffic) =>
    {
        foreach (var (from, to) in new[] { (owner, other), (other, owner) })
        {
            Assert.Equal(0, from.Pbm("vip", "move", "-vip", "outside", "-node", to.Name).Status);
            Poll.Until(() => Holds(to) && !Holds(from), $"{to.Name} takes it");
            awaitTraffic();
        }
    });

    /// <param name="scenario">
    /// Receives the owner, the other node, and an action that waits until all connections have carried more data.
    /// </param>
    private static void AssertConnectionsSurvive(Action<LabNode, LabNode, Action> scenario)
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        using var cluster = LabCluster.Named(Programs.Folder, "a", "b");
        using var hosts = LabFixture.Hosts(cluster, (Client, "10.77.0.3/24"), ("s1", "10.79.0.1/24"), ("s2", "10.79.0.2/24"));
        LabNetwork.AddSecondNetwork(
            new Dictionary<string, string>
            {
                ["a"] = "10.78.0.11/24",
                ["b"] = "10.78.0.12/24",
                ["s1"] = "10.78.0.21/24",
                ["s2"] = "10.78.0.22/24",
            });
        foreach (var (host, address) in new[] { ("s1", "10.78.0.21"), ("s2", "10.78.0.22") })
        {
            Shell.Run("ip", "-n", LabNetwork.NamespaceOf(host), "route", "add", "default", "via", Gateway);
            Programs.Serve(host, host, $"{address}:80");
        }

        using var first = UdpTestClient.Serve("s1", "10.78.0.21", 80);
        using var second = UdpTestClient.Serve("s2", "10.78.0.22", 80);
        using var third = PushFeed.Serve("s1", "10.78.0.21", 81);
        LabNode a = cluster.Nodes[0], b = cluster.Nodes[1];
        cluster.Start($$"""
            ha {
              cluster { name = lab, seeds = {{cluster.Seeds}} }
              vips {
                outside { id = 51, addresses = ["{{Address}}/24"], together = gateway }
                inside { id = 52, addresses = ["{{Gateway}}/24"], interface = eth1, together = gateway }
              }
              frontends {
                www { mode = kernel, bind = ["{{Address}}:80", "udp {{Address}}:80"], backend = app }
                feed { mode = kernel, bind = ["{{Address}}:81"], backend = feed }
              }
              backends.feed { balance = source, source-client = true, servers.s1.address = "10.78.0.21:81" }
              backends.app {
                balance = source, source-client = true
                check { inter = 200ms }
                servers { s1.address = "10.78.0.21:80", s2.address = "10.78.0.22:80" }
              }
            }

            """);
        Poll.Until(() => new[] { a, b }.All(node => node.ShowTable("lb").Count(row => row["state"] == "up") == 3), "all see the servers");
        // One node may serve before the other has joined. A move needs a member that has reported, which shows in its version.
        Poll.Until(
            () => LabSite.IsOneCluster(cluster.Nodes)
                && cluster.Nodes.SelectMany(LabSite.ReadLiveMembers).Count(row => row["version"].Length > 0) == 4,
            "both nodes have joined and reported");
        Poll.Until(() => ConnectProbe.Fetch(Client, Address, 80) is not null, "it is served");
        var server = ConnectProbe.Fetch(Client, Address, 80, LabFixture.ResponseTimeout)!.Split(':')[0];
        using var udpClient = UdpTestClient.Connect(Client, Address, 80);
        Assert.Equal($"{server} 10.77.0.3", udpClient.Query());

        var crowd = ConnectionLoad.Start(Client, [Address], 80, 8, lifetime: null);
        Poll.Until(() => crowd.Opened == 8, "connections are open");
        using var feed = PushFeed.Connect(Client, Address, 81);
        Assert.NotEqual(0, feed.Receive(new byte[100]));
        var (owner, other) = Holds(a) ? (a, b) : (b, a);
        ConnectionLoadResult result;
        try
        {
            scenario(owner, other, AwaitTraffic);
            AwaitTraffic();
        }
        finally
        {
            result = crowd.Stop();
        }

        Assert.True(!result.Errors.Any(error => error.Contains(" long ", StringComparison.Ordinal)), string.Join('\n', result.Errors));
        Assert.Equal(8, result.Opened);
        Assert.Equal($"{server} 10.77.0.3", udpClient.Query());

        void AwaitTraffic()
        {
            var after = crowd.Responses;
            Poll.Until(() => crowd.Responses > after + 80, "all go on");
            // Read more than was already in flight. Only the server sends on this connection, so its packets are the first that a new owner
            // sees.
            for (var left = feed.Available + 200; left > 0;)
            {
                var more = feed.Receive(new byte[100]);
                Assert.NotEqual(0, more);
                left -= more;
            }
        }
    }

    /// <summary>Routes the servers' traffic through the given node, regardless of which node holds the gateway address.</summary>
    private static void RouteServersThrough(LabNode node)
    {
        var mac = Programs.RunIn(node.Name, "cat", "/sys/class/net/eth1/address").Output.Trim();
        foreach (var server in new[] { "s1", "s2" })
        {
            Shell.Run(
                "ip", "-n", LabNetwork.NamespaceOf(server), "neigh", "replace", Gateway, "lladdr", mac, "dev", "eth1", "nud", "permanent");
        }
    }

    private static bool Holds(LabNode node) => LabNetwork.ReadAddresses(node.Name).Contains(Address);
}
