using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Site;

/// <summary>A machine boots without one of its interfaces, for example because of a dead NIC, a late VLAN or slow DHCP.</summary>
public sealed class MissingInterfaceTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";

    [Fact]
    public void Missing_interface_disables_only_its_own_vips_until_it_appears()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"));
        using var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              vips { web { id = 51, addresses = ["10.77.0.101/24"] }, lan { id = 52, interface = eth1, addresses = ["10.78.0.101/24"] } }
            }

            """, node);
        var (status, _, notes) = Programs.RunIn(Host, Programs.Find("haactors"), "check", "--config", node.Config);
        Assert.Equal(0, status);
        Assert.Contains("stay down until it appears", notes);

        Poll.Until(() => Row("web")["state"] == "master", "the other VIP is served");
        Poll.Until(() => Row("lan")["cause"].Contains("there is no interface eth1", StringComparison.Ordinal), "its cause is shown");
        Ip("link", "add", "eth1", "type", "veth", "peer", "name", "eth2");
        Ip("link", "set", "eth1", "up");
        Ip("link", "set", "eth2", "up");
        Thread.Sleep(500);
        Assert.NotEqual("master", Row("lan")["state"]);
        Ip("addr", "add", "10.78.0.11/24", "dev", "eth1");
        Poll.Until(() => Row("lan")["state"] == "master", "it is served when its interface has an address");
        Assert.Contains("10.78.0.101", LabNetwork.ReadAddresses(Host, networkInterface: "eth1"));
        Assert.Equal(0, node.Stop());

        IReadOnlyDictionary<string, string> Row(string vip) =>
            node.ShowTable("vip").SingleOrDefault(row => row["name"] == vip)
            ?? new Dictionary<string, string> { ["state"] = "", ["cause"] = "" };
    }

    private static void Ip(params string[] arguments) => Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(Host), .. arguments]);
}
