using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Starts clusters from any subset of the nodes, in any order.</summary>
public sealed class ColdStartTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData("h2 h3")]
    [InlineData("h3")]
    [InlineData("h3 h2 h1")]
    public void Any_started_subset_of_the_nodes_serves_all_vips_and_forms_one_cluster(string order)
    {
        using var site = new SiteUnderTest(nodes: 3, addresses: 3, slowTimers: false);
        var nodes = site.Nodes(order.Split(' '));
        foreach (var node in nodes)
        {
            node.Start();
            if (node == nodes[0])
            {
                output.WriteLine(
                    $"owned {site.Await("every address is owned", () => site.Lab.ReadHolders().Count == 3).TotalSeconds:0.0} s after the "
                    + "first start");
            }
        }

        output.WriteLine(
            $"one cluster {site.Await("one cluster", () => LabSite.IsOneCluster(nodes)).TotalSeconds:0.0} s after the last start");
        site.Await("even", () => site.Lab.IsBalanced(nodes));
    }

    [Fact]
    public void Clusters_started_in_separate_partitions_merge_when_reconnected()
    {
        using var site = new SiteUnderTest(nodes: 3, addresses: 3, slowTimers: false);
        List<LabNode> first = site.Nodes("h1"), others = site.Nodes("h2", "h3"), all = site.Nodes("h1", "h2", "h3");
        LabSite.BlockClusterPort(first, others);
        all.ForEach(node => node.Start());
        site.Await("two clusters", () => LabSite.IsOneCluster(first) && LabSite.IsOneCluster(others));
        site.Await("one owner each", () => site.Lab.ReadHolders().Count == 3);

        LabSite.UnblockClusterPort(first);

        output.WriteLine(
            $"one cluster {site.Await("one cluster", () => LabSite.IsOneCluster(all)).TotalSeconds:0.0} s after they could reach "
            + "each other");
        site.Await("even", () => site.Lab.IsBalanced(all));
    }
}
