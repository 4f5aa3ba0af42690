using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>Tests which nodes serve during a network partition, and that no state is left after it heals.</summary>
[Collection(LabCollection.Name)]
public sealed class PartitionTests
{
    [Fact]
    public void Both_sides_of_a_partition_serve_their_clients_and_merge_when_it_heals()
    {
        using var site = new SiteUnderTest(nodes: 5, addresses: 5, slowTimers: false);
        Start(site);
        List<LabNode> minority = site.Nodes("h4", "h5"), majority = site.Nodes("h1", "h2", "h3");

        LabNetwork.SetPartitioned(["h4", "h5", "watcher"], apart: true);
        site.Await("each side holds every address", () => site.Lab.HoldAllVips(minority) && site.Lab.HoldAllVips(majority));
        site.Await("the majority's client is served", () => site.Lab.Addresses.All(address => LabSite.Fetch(address) is not null));
        site.Await(
            "the minority's client is served",
            () => site.Lab.Addresses.All(address => LabSite.Fetch(address, LabSite.Watcher) is not null));

        LabNetwork.SetPartitioned(["h4", "h5", "watcher"], apart: false);
        AwaitHealed(site);
    }

    [Fact]
    public void Each_vip_keeps_one_owner_while_the_cluster_port_is_blocked_and_the_cluster_recovers_afterwards()
    {
        using var site = new SiteUnderTest(nodes: 5, addresses: 5, slowTimers: false);
        Start(site);
        List<LabNode> minority = site.Nodes("h4", "h5"), majority = site.Nodes("h1", "h2", "h3");

        LabSite.BlockClusterPort(minority, majority);
        site.Await("the majority is a cluster of its own", () => LabSite.IsOneCluster(majority));
        site.Await("one owner each", () => site.Lab.ReadHolders().Count == site.Lab.Addresses.Count);

        LabSite.UnblockClusterPort(minority);
        AwaitHealed(site);
        // Nodes are polled one by one, so a poll misses an address that moves to a node that was already polled.
        site.Await("each address has its owner", () => site.Lab.ReadHolders().Count == site.Lab.Addresses.Count);
    }

    [Fact]
    public void Cluster_stays_intact_when_only_the_vip_network_is_partitioned_and_the_vips_recover_afterwards()
    {
        using var site = new SiteUnderTest(nodes: 3, addresses: 3, ownClusterNetwork: true, slowTimers: false);
        Start(site);
        List<LabNode> minority = site.Nodes("h3"), majority = site.Nodes("h1", "h2");

        LabNetwork.SetPartitioned(["h3", "watcher"], apart: true);
        site.Await("each side holds every address", () => site.Lab.HoldAllVips(minority) && site.Lab.HoldAllVips(majority));
        site.Await(
            "the minority's client is served",
            () => site.Lab.Addresses.All(address => LabSite.Fetch(address, LabSite.Watcher) is not null));
        Assert.True(LabSite.IsOneCluster([.. site.Lab.Nodes]));

        LabNetwork.SetPartitioned(["h3", "watcher"], apart: false);
        AwaitHealed(site);
    }

    private static void Start(SiteUnderTest site)
    {
        LabSite.ShortenDownAfter();
        foreach (var node in site.Lab.Nodes)
            node.Start();
        site.Await("one even cluster", () => LabSite.IsOneCluster([.. site.Lab.Nodes]) && site.Lab.IsBalanced([.. site.Lab.Nodes]));
    }

    private static void AwaitHealed(SiteUnderTest site)
    {
        site.Await("one cluster", () => LabSite.IsOneCluster([.. site.Lab.Nodes]));
        site.Await("one owner each, even", () => site.Lab.IsBalanced([.. site.Lab.Nodes]));
        site.AwaitKernelStateRestored();
    }
}
