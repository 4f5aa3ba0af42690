using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests.Site;

/// <summary>
/// Tests an address outside the nodes' subnets, which a router or hosting provider delivers to the node that replies for it.
/// </summary>
[RunsInPairs]
public sealed class RoutedAddressTests
{
    private const string Address = "203.0.113.7";

    [Fact]
    public void Routed_vip_keeps_its_connections_when_it_moves()
    {
        using var site = new SiteUnderTest(nodes: 2, addresses: 2);
        site.Lab.Configure($"ha.vips.v1.addresses = [\"{Address}/32\"]");
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf(LabSite.Client), "route", "add", $"{Address}/32", "dev", "eth0");
        foreach (var node in site.Lab.Nodes)
            node.Start();
        site.Await("one cluster", () => LabSite.IsOneCluster(site.Lab.Nodes));
        site.Await("it is served", () => LabSite.Fetch(Address) is not null);
        var crowd = LabSite.StartLoad([Address], 4, lifetime: null);
        site.Await("connections are open", () => crowd.Opened == 4);

        // Both may have it for a moment while they start.
        LabNode[] others = [];
        site.Await("one node has it", () => (others = [.. site.Lab.Nodes.Where(node => !Holds(node))]).Length == 1);
        var to = others[0];
        Assert.Equal(0, to.Pbm("vip", "move", "-vip", "v1", "-node", to.Name).Status);
        site.Await("it has moved", () => site.Lab.Nodes.Where(Holds).SequenceEqual([to]));
        var after = crowd.Responses;
        site.Await("all go on", () => crowd.Responses > after + 40);

        Assert.Empty(crowd.Stop().Errors);
    }

    private static bool Holds(LabNode node) => LabNetwork.ReadAddresses(node.Name).Contains(Address);
}
