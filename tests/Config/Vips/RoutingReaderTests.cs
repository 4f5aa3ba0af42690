using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Vips;

public sealed class RoutingReaderTests
{
    private const string Vip = $"{TestConfig.Node}ha.vips.web.addresses = [\"10.77.0.101/24\"]\n";

    [Fact]
    public void Routes_and_rules_are_read_and_every_rule_has_a_priority()
    {
        var text = $"{Vip}ha.vips.web {{ routes = [\"default via 10.77.0.1\"], rules = [\"table 7\"] }}";

        var vip = Assert.Single(TestConfig.ReadValid(text).Services.Vips);

        Assert.Equal(("default via 10.77.0.1", 16_384u), (Assert.Single(vip.Routes).Text, Assert.Single(vip.Rules).Priority!.Value));
    }

    [Theory]
    [InlineData("default via 10.77.0.1 dev vrrp.101", true)]
    [InlineData("default via 10.78.0.1 dev vrrp.101", false)]
    [InlineData("default via 10.77.0.1 dev eth0", false)]
    public void Gateway_in_the_subnet_of_a_virtual_mac_is_on_its_link(string route, bool isOnLink)
    {
        var vip = TestConfig.ReadValid($"{Vip}ha.vips.web {{ virtual-mac = on, routes = [\"{route}\"] }}").Services.Vips[0];

        Assert.Equal(isOnLink, Assert.Single(vip.Routes).IsOnLink);
    }

    [Fact]
    public void Address_on_another_interface_gets_a_route_to_its_subnet_first()
    {
        var vip = TestConfig.ReadValid($$"""
            {{Vip}}ha.vips.web {
              addresses = ["10.77.0.101/24", "192.0.2.100/24"], address-interfaces = ["192.0.2.100 eth7"], drain-timeout = 0s
              labels = ["192.0.2.100 eth7:1"], routes = ["default via 192.0.2.1"]
            }
            """).Services.Vips[0];

        Assert.Equal(["192.0.2.0/24 dev eth7 metric 4096", "default via 192.0.2.1"], vip.Routes.Select(route => route.Text));
        Assert.Equal(["eth0", "eth7"], vip.Addresses.Select(prefix => vip.LinkOf(prefix.Address)));
    }

    [Theory]
    [InlineData("eth7", "", "an address and its interface")]
    [InlineData("10.77.0.9 eth7", "", "one of the VIP's addresses")]
    [InlineData("10.77.0.101 eth0", "", "another interface")]
    [InlineData("10.77.0.101 eth7\", \"10.77.0.101 eth8", "drain-timeout = 0s", "each address once")]
    [InlineData("10.77.0.101 eth7", "", "needs drain-timeout = 0s")]
    [InlineData("10.77.0.101 eth7", "virtual-mac = on", "with virtual-mac")]
    [InlineData("10.77.0.101 eth7", "spread = clients", "with spread")]
    public void Invalid_address_interface_is_rejected(string item, string other, string rule) => Assert.Contains(
        rule, $"{TestConfig.ReadSingleError($"{Vip}ha.vips.web {{ address-interfaces = [\"{item}\"]\n{other} }}")}");

    [Theory]
    [InlineData("routes")]
    [InlineData("rules")]
    public void Invalid_line_is_rejected_with_its_path_value_and_rule(string key)
    {
        var error = TestConfig.ReadSingleError($"{Vip}ha.vips.web.{key} = [\"tos 4\"]");

        Assert.Matches($@"ha\.vips\.web\.{key}.*tos 4.*unknown word", $"{error}");
    }
}
