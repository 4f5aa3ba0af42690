using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>A two-node gateway with its inside and outside VIPs on different networks.</summary>
public sealed class TogetherTests
{
    [Fact]
    public void Outside_vip_fails_over_together_with_the_inside_vip()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2, ownClusterNetwork: true);
        site.Lab.Configure("""
            ha.vips.v1.together = gateway
            ha.vips.v2 { together = gateway, interface = eth1, addresses = ["10.78.0.102/24"] }
            """);
        site.Lab.Nodes[0].Start();
        site.Await("h1 has both", () => Held("h1") == (true, true));
        site.Lab.Nodes[1].Start();
        site.Await("one cluster", () => LabSite.IsOneCluster(site.Lab.Nodes));

        LabNetwork.SetCable("h1", plugged: false);
        site.Await("h2 has both", () => Held("h2") == (true, true) && Held("h1") == (false, false));
    }

    [Fact]
    public void Split_sync_group_is_reunited_on_one_node_even_with_preempt_off()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        site.StartAndPickPair();
        Reload("ha.vip-defaults.preempt = false");

        Reload("ha.vip-defaults.preempt = false\nha.vips { v1.together = gateway, v2.together = gateway }");

        site.Await("one node has both", () => site.Lab.Nodes.Select(node => site.Lab.VipsOn(node).Count).Order().SequenceEqual([0, 2]));

        void Reload(string lines)
        {
            site.Lab.Configure(lines);
            foreach (var node in site.Lab.Nodes)
                site.Await($"{node.Name} reloads", () => node.Pbm("config", "reload").Status == 0);
        }
    }

    private static (bool Inside, bool Outside) Held(string host) =>
        (LabNetwork.ReadAddresses(host).Contains("10.77.0.101"),
            LabNetwork.ReadAddresses(host, networkInterface: "eth1").Contains("10.78.0.102"));
}
