using HaActors.Net.Link;
using HaActors.Net.Redundancy.Runtime;

namespace HaActors.Net.Tests.Redundancy.Runtime;

public sealed class PrivilegesTests
{
    [Fact]
    public void Capability_check_passes_with_CAP_NET_ADMIN_and_CAP_NET_RAW() =>
        Privileges.EnsureCapabilities(["Name:\tx", "CapEff:\t0000000000003000"]);

    [Theory]
    [InlineData("0000000000000000", "CAP_NET_ADMIN")]
    [InlineData("0000000000002000", "CAP_NET_ADMIN")]
    [InlineData("0000000000001000", "CAP_NET_RAW")]
    public void Error_for_a_missing_capability_is_a_single_line_that_names_the_capability(string held, string name)
    {
        var failure = Assert.Throws<LinkException>(() => Privileges.EnsureCapabilities([$"CapEff:\t{held}"]));
        Assert.Contains(name, failure.Message, StringComparison.Ordinal);
        Assert.EndsWith(".", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', failure.Message);
    }
}
