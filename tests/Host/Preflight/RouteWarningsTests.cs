using HaActors.Host.Preflight;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class RouteWarningsTests
{
    [Theory]
    [InlineData("", 1)]
    [InlineData("ha.vips.a.eligible = [other]", 0)]
    public void Missing_name_of_a_table_is_reported_where_the_vip_may_run(string keys, int count)
    {
        var settings = Read($"ha.vips.a {{ routes = [\"default dev eth0 table nameless\"], rules = [\"table nameless\"] }}\n{keys}");

        Assert.Equal(count, RouteWarnings.Find(settings).Count(text => text.Contains("no table nameless", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("from 10.1.0.0/16 table 1", "to 192.0.2.0/24 table 2", true)]
    [InlineData("from 10.1.0.0/16 table 1", "from 10.1.2.3 prohibit", true)]
    [InlineData("fwmark 1/1 table 1", "fwmark 2/2 table 2", true)]
    [InlineData("not from 10.1.0.0/16 table 1", "from 10.2.0.1 table 2", true)]
    [InlineData("not from 10.1.0.0/16 table 1", "from 10.1.0.1 table 2", false)]
    [InlineData("from 10.1.0.0/16 table 1", "from 10.2.0.0/16 table 2", false)]
    [InlineData("from 10.1.0.0/16 table 1", "to 192.0.2.0/24 table 1", false)]
    [InlineData("iif eth0 table 1", "iif eth1 table 2", false)]
    [InlineData("fwmark 1 table 1", "fwmark 2 table 2", false)]
    [InlineData("table 1", "from ::/0 table 2", false)]
    [InlineData("table 1", "table 2 priority 9", false)]
    public void Rules_of_two_vips_are_reported_if_their_order_decides(string first, string second, bool competes)
    {
        var keys = $"ha.vips.a.rules = [\"{first}\"]\nha.vips.b {{ addresses = [\"10.77.0.102/24\"], rules = [\"{second}\"] }}";

        Assert.Equal(competes, RouteWarnings.Find(Read(keys)).Any(text => text.Contains("same priority", StringComparison.Ordinal)));
    }

    private static NodeConfiguration Read(string keys) =>
        TestConfig.ReadValid($"{TestConfig.Node}ha.vips.a {{ id = 1, addresses = [\"10.77.0.101/24\"] }}\n{keys}").Services;
}
