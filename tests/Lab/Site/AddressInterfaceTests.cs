using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Site;

/// <summary>The nodes have no address of their own on eth1, where the only public address and its gateway r are.</summary>
public sealed class AddressInterfaceTests
{
    private const string Public = "192.0.2.100", Private = "10.77.0.100";

    private const string Instance = $$"""
        virtual_router_id 51
        virtual_ipaddress {
            {{Private}}/24
            {{Public}}/24 dev eth1 label eth1:1
        }
        virtual_routes {
            default via 192.0.2.1 dev eth1
        }
        """;

    [Fact]
    public void Imported_address_moves_between_keepalived_and_nodes_and_leaves_a_node_without_its_link()
    {
        Assert.SkipUnless(LabKeepalived.IsInstalled, "needs keepalived: Debian package keepalived");
        using var cluster = LabCluster.Named(Programs.Folder, "a", "b");
        using var hosts = LabFixture.Hosts(cluster, ("k", "10.77.0.13/24"), ("r", "10.77.0.1/24"));
        string[] routers = ["a", "b", "k"];
        LabNetwork.AddSecondNetwork(routers.Append("r").ToDictionary(host => host, _ => "192.0.2.1/24"));
        Array.ForEach(routers, host => Ip(host, "-4 address flush dev eth1"));
        Array.ForEach(routers, host => Programs.Serve(host, host, "0.0.0.0:8080"));
        Ip("r", "address add 198.51.100.9/32 dev lo");
        using var keepalived = LabKeepalived.Start("k", 3, $"priority 1\n{Instance}");
        AwaitOwner("k");
        var file = Path.Combine(LabNetwork.StateFolder, "k-keepalived.conf");
        var (status, imported, warnings) = Programs.RunIn("a", Programs.Find("haactors"), "import", "--home", "a", "--keepalived", file);
        Assert.True(status == 0, warnings);

        cluster.Start($"{imported}\nha.cluster.seeds = {cluster.Seeds}");
        AwaitOwner("a");
        Assert.Contains("eth1:1", Ip("a", "address show dev eth1"));
        Ip("a", "link set eth1 down");
        AwaitOwner("b");
        Poll.Until(() => cluster.Nodes[0].ShowTable("vip")[0]["cause"].Contains("eth1 has no carrier"), "the cause is shown");
        Ip("a", "link set eth1 up");
        Poll.Until(() => cluster.Nodes[0].Pbm("vip", "move", "k", "a").Status == 0, "a can own the VIP again");
        AwaitOwner("a");
        cluster.Nodes[0].Kill();
        AwaitOwner("b");
        Assert.Equal(0, cluster.Nodes[1].Stop());
        AwaitOwner("k");
        Assert.DoesNotContain("eth1", Ip("a", "-4 route") + Ip("b", "-4 route"));

        // The gateway has the previous owner in its cache, and must learn of the new one from an announcement.
        void AwaitOwner(string owner)
        {
            Poll.Until(() => Holders("eth1", Public) == owner && Holders("eth0", Private) == owner, $"only {owner} has the addresses");
            var mac = Programs.RunIn(owner, "cat", "/sys/class/net/eth1/address").Output.Trim();
            Poll.Until(() => Ip("r", $"neighbour show {Public}").Split("lladdr").Skip(1).All(known => known.Contains(mac)), "the new MAC");
            string[] request = ["curl", "-sm2", "--noproxy", "*", "--interface", "198.51.100.9", $"{Public}:8080"];
            Poll.Until(() => Programs.RunIn("r", request).Output.StartsWith(owner, StringComparison.Ordinal), "a far client is served");
        }

        string Holders(string link, string address) =>
            string.Concat(routers.Where(host => Ip(host, $"-4 address show dev {link}").Contains($" {address}/")));
    }

    private static string Ip(string host, string words) =>
        Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(host), .. words.Split(' ')]).Trim();
}
