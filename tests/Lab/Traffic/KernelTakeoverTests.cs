using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Traffic;

/// <summary>
/// Two nodes between clients and servers, which see the clients' own addresses and have a VIP as their gateway. Each client has its server by hash, so that its
/// connections need no memory of a node.
/// </summary>
[Collection(LabCollection.Name)]
public sealed class KernelTakeoverTests
{
    private const string Address = "10.77.0.101";
    private const string Gateway = "10.78.0.1";
    private const string Client = "c";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [SkippableFact]
    public void Connections_outlive_the_node_that_they_went_through() => KeepsAllThrough((owner, other, _) =>
    {
        owner.Kill();
        Until(() => Holds(other), $"{other.Name} takes it");
    });

    /// <summary>So it is for a moment at each takeover, as one of the two addresses moves first.</summary>
    [SkippableFact]
    public void Connections_go_on_while_each_direction_has_another_node() => KeepsAllThrough((owner, other, goOn) =>
    {
        foreach (var node in new[] { other, owner })
        {
            LeadServersTo(node);
            goOn();
        }
    });

    [SkippableFact]
    public void Connections_go_on_through_a_node_that_had_them_before() => KeepsAllThrough((owner, other, goOn) =>
    {
        foreach (var (from, to) in new[] { (owner, other), (other, owner) })
        {
            Assert.Equal(0, from.Pbm("vip", "move", "-vip", "outside", "-node", to.Name).Status);
            Until(() => Holds(to) && !Holds(from), $"{to.Name} takes it");
            goOn();
        }
    });

    /// <param name="happening">Gets the owner, the other node, and what waits until all connections have carried more.</param>
    private static void KeepsAllThrough(Action<LabNode, LabNode, Action> happening)
    {
        Skip.IfNot(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), (Client, "10.77.0.3/24"), ("s1", "10.79.0.1/24"), ("s2", "10.79.0.2/24"));
        LabNetwork.AddSecondNetwork(new Dictionary<string, string> { ["a"] = "10.78.0.11/24", ["b"] = "10.78.0.12/24", ["s1"] = "10.78.0.21/24", ["s2"] = "10.78.0.22/24" });
        foreach (var (host, address) in new[] { ("s1", "10.78.0.21"), ("s2", "10.78.0.22") })
        {
            Shell.Run("ip", "-n", LabNetwork.Namespace(host), "route", "add", "default", "via", Gateway);
            Programs.Serve(host, host, $"{address}:80");
        }

        using var first = DatagramTalk.Serve("s1", "10.78.0.21", 80);
        using var second = DatagramTalk.Serve("s2", "10.78.0.22", 80);
        using var third = Feed.Serve("s1", "10.78.0.21", 81);
        using var a = new LabNode("a", "10.77.0.11", Programs.Folder);
        using var b = new LabNode("b", "10.77.0.12", Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["10.77.0.11:4053", "10.77.0.12:4053"] }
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

            """, a, b);
        Until(() => new[] { a, b }.All(node => node.Show("lb").Count(row => row["state"] == "up") == 3), "all see the servers");
        Until(() => ConnectProbe.Fetch(Client, Address, 80) is not null, "it is served");
        var server = ConnectProbe.Fetch(Client, Address, 80, LabFixture.AnswerLimit)!.Split(':')[0];
        using var talk = DatagramTalk.Begin(Client, Address, 80);
        Assert.Equal($"{server} 10.77.0.3", talk.Ask());

        var crowd = ConnectionCrowd.Start(Client, [Address], 80, 8, life: null);
        Until(() => crowd.Opened == 8, "connections are open");
        using var news = Feed.Listen(Client, Address, 81);
        Assert.NotEqual(0, news.Receive(new byte[100]));
        var (owner, other) = Holds(a) ? (a, b) : (b, a);
        CrowdResult result;
        try
        {
            happening(owner, other, GoOn);
            GoOn();
        }
        finally
        {
            result = crowd.Stop();
        }

        Assert.True(!result.Errors.Any(error => error.Contains(" long ", StringComparison.Ordinal)), string.Join('\n', result.Errors));
        Assert.Equal(8, result.Opened);
        Assert.Equal($"{server} 10.77.0.3", talk.Ask());

        void GoOn()
        {
            var after = crowd.Answers;
            Until(() => crowd.Answers > after + 80, "all go on");
            // More than was on its way: the server alone speaks, so that its packets are the first that a new owner sees.
            for (var left = news.Available + 200; left > 0;)
            {
                var more = news.Receive(new byte[100]);
                Assert.NotEqual(0, more);
                left -= more;
            }
        }
    }

    /// <summary>Whoever has their gateway's address.</summary>
    private static void LeadServersTo(LabNode node)
    {
        var mac = Programs.RunIn(node.Name, "cat", "/sys/class/net/eth1/address").Output.Trim();
        foreach (var server in new[] { "s1", "s2" })
            Shell.Run("ip", "-n", LabNetwork.Namespace(server), "neigh", "replace", Gateway, "lladdr", mac, "dev", "eth1", "nud", "permanent");
    }

    private static bool Holds(LabNode node) => LabNetwork.Addresses(node.Name).Contains(Address);

    private static void Until(Func<bool> condition, string what) => LabFixture.Until(condition, Patience, what);
}
