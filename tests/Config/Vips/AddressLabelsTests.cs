using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Vips;

public sealed class AddressLabelsTests
{
    private const string Start =
        TestConfig.Node + "ha.vips.web { id = 51, addresses = [\"10.77.0.101/24\", \"10.77.0.102/24\", \"2001:db8:77::101/64\"] }\n";

    [Theory]
    [InlineData("", "eth0:0123456789")]
    [InlineData("virtual-mac = true", "vrrp.51:a")]
    public void Label_is_applied_only_to_the_specified_address(string other, string label)
    {
        var vip = TestConfig.ReadValid($"{Start}ha.vips.web {{ labels = [\"10.77.0.102 {label}\"]\n{other} }}").Services.Vips[0];

        Assert.Equal([null, label, null], vip.Addresses.Select(prefix => vip.LabelOf(prefix.Address)));
    }

    [Theory]
    [InlineData("\"eth0:1\"", "", "must be an IPv4 address and its label")]
    [InlineData("\"2001:db8:77::101 eth0:1\"", "", "IPv6 has no labels")]
    [InlineData("\"10.77.0.103 eth0:1\"", "", "must name one of the VIP's addresses")]
    [InlineData("\"10.77.0.101 eth0:1\", \"10.77.0.101 eth0:2\"", "", "must name each address once")]
    [InlineData("\"10.77.0.101 eth0:01234567890\"", "", "at most 15 ASCII characters")]
    [InlineData("\"10.77.0.101 web\"", "", "of the form INTERFACE:NAME")]
    [InlineData("\"10.77.0.101 eth1:1\"", "", "starts with \"eth0:\"")]
    [InlineData("\"10.77.0.101 eth0:1\"", "virtual-mac = true", "starts with \"vrrp.51:\"")]
    [InlineData("\"10.77.0.101 eth0:1\"", "address-owner = true, home = h2", "cannot be combined with address-owner")]
    public void Invalid_label_is_rejected(string labels, string other, string rule)
    {
        var errors = TestConfig.Text($"{Start}ha.vips.web {{ labels = [{labels}]\n{other} }}").Errors;

        var error = Assert.Single(errors, error => error.Path.StartsWith("ha.vips.web.labels", StringComparison.Ordinal));
        Assert.Contains(rule, error.Rule, StringComparison.Ordinal);
    }
}
