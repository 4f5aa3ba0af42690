using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Nodes;

public sealed class Ipv6NodeTests
{
    private const string Node = "ha.node { interface = eth0, address = \"2001:db8:77::11\" }\n";

    [Fact]
    public void Ipv6_seed_address_is_normalized_to_canonical_form()
    {
        var settings = TestConfig.ReadValid(Node + "ha.cluster.seeds = [\"[2001:DB8:77:0::12]:4053\"]");
        Assert.Equal("[2001:db8:77::12]:4053", Assert.Single(settings.Services.Seeds));
        Assert.Equal(settings.Cluster.Seeds[0], HostPort.Parse(settings.Services.Seeds[0]));
    }

    [Theory]
    [InlineData("ha.node.address = \"fe80::11\"", "ha.node.address")]
    [InlineData("ha.node.address = \"2001:db8:77::99\"", "ha.node.address")]
    [InlineData("ha.cluster.seeds = [\"[fe80::12]:4053\"]", "ha.cluster.seeds[0]")]
    [InlineData("ha.cluster.seeds = [\"10.77.0.12:4053\"]", "ha.cluster.seeds")]
    public void Address_that_peers_cannot_use_is_rejected(string line, string path) =>
        Assert.Equal(path, TestConfig.ReadSingleError(Node + line).Path);
}
