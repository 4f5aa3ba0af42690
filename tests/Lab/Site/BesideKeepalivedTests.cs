using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Tests docs/migrate/switch-over.md halfway: one machine is a node and the other seed still runs keepalived.</summary>
public sealed class BesideKeepalivedTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Single_node_takes_the_vip_and_returns_it_to_keepalived_when_it_is_drained_or_has_no_servers(int version)
    {
        Assert.SkipUnless(LabKeepalived.IsInstalled, "needs keepalived: Debian package keepalived");
        using var site = new SiteUnderTest(nodes: 2, addresses: 1, slowTimers: false);
        var (router, node, address) = (site.Lab.GetNode("h1"), site.Lab.GetNode("h2"), site.Lab.Addresses[0]);
        LabSite.AppendSharedConfig(
            $"ha.vip-defaults {{ protocol = vrrp{version}, advert-interval = 1s, requires = [app] }}, ha.placement.flap-threshold = 0");
        using var keepalived = LabKeepalived.Start(
            router.Name, version, $"virtual_router_id 51\npriority 150\nadvert_int 1\nvirtual_ipaddress {{\n{address}/24\n}}");
        AwaitOwner(router);

        node.Start();
        AwaitOwner(node);

        RunCommand("node drain -node h2");
        AwaitOwner(router);
        site.Await("vip show names keepalived's machine", () => node.ShowTable("vip") is [var row] && row["owner"] == router.Address);
        RunCommand("node undrain -node h2");
        AwaitOwner(node);

        RunCommand("lb set-server -backend app -state maint");
        AwaitOwner(router);

        void AwaitOwner(LabNode owner) =>
            site.Await($"{owner.Name} alone has the address", () => site.Lab.ReadHolders().GetValueOrDefault(address) == owner.Name);

        void RunCommand(string command)
        {
            var (status, output, error) = node.Pbm(command.Split(' '));
            Assert.True(status == 0, $"{command}: {output}{error}");
        }
    }
}
