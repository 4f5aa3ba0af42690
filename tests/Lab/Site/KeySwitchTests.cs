using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Scenarios;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Adds a key to a running cluster that has none, node by node, as described in docs/operations/upgrade.md.</summary>
[Trait("Tier", "Timed")]
public sealed class KeySwitchTests
{
    [Fact]
    public void Cluster_key_can_be_added_by_a_rolling_restart_without_a_vip_outage()
    {
        using var site = new SiteUnderTest(nodes: 3, addresses: 3);
        var key = File.ReadAllText(LabSite.ClusterKey);
        File.Delete(LabSite.ClusterKey);
        site.StartAndPickPair();
        Assert.All(site.Lab.Nodes, node => Assert.Contains("can join this cluster and take its addresses", File.ReadAllText(node.Log)));

        File.WriteAllText(LabSite.ClusterKey, key);
        var pings = PingProbe.Start(LabSite.Client, site.Lab.Addresses, realTime: true);
        foreach (var node in site.Lab.Nodes)
        {
            // The last node is alone in its cluster, so it has no peer to drain to.
            if (LabSite.ReadLiveMembers(node).Count > 1)
                RunNodeCommand(node, "drain", "-node", node.Name, "-wait", "yes", "-timeout", "50s");
            Assert.Equal(0, node.Stop());
            node.Start();
            site.Await(
                $"{node.Name} is up", () => LabSite.ReadLiveMembers(node).Any(row => row["name"] == node.Name && row["status"] == "up"));
            RunNodeCommand(node, "undrain", "-node", node.Name);
        }

        site.Await("one even cluster", () => LabSite.IsOneCluster([.. site.Lab.Nodes]) && site.Lab.IsBalanced([.. site.Lab.Nodes]));
        Assert.All(
            pings.Stop(),
            gap => TimeLimits.Check(gap.Longest, ThreeNodes.MaxGap.TotalMilliseconds));
    }

    private static void RunNodeCommand(LabNode target, params string[] command)
    {
        var (status, output, error) = target.Pbm(["node", .. command]);
        Assert.True(status == 0, $"{string.Join(' ', command)}: {output} {error}");
    }
}
