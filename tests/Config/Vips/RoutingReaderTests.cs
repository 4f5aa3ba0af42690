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
    [InlineData("routes")]
    [InlineData("rules")]
    public void Invalid_line_is_rejected_with_its_path_value_and_rule(string key)
    {
        var error = TestConfig.ReadSingleError($"{Vip}ha.vips.web.{key} = [\"tos 4\"]");

        Assert.Matches($@"ha\.vips\.web\.{key}.*tos 4.*unknown word", $"{error}");
    }
}
