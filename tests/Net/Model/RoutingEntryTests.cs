using HaActors.Net.Model.Vips;

namespace HaActors.Net.Tests.Model;

public sealed class RoutingEntryTests
{
    [Theory]
    [InlineData("route src 10.0.0.100 to 0.0.0.0/0 gw 10.0.0.1 dev eth0", "route default via 10.0.0.1 dev eth0 src 10.0.0.100")]
    [InlineData("route default via fd00::1 preference 1 table 254", "route ::/0 via fd00::1 metric 1")]
    [InlineData("route default6 dev eth0 mtu 1400 table isp", "route ::/0 dev eth0 table isp mtu 1400")]
    [InlineData("route blackhole 192.0.2.7", "route blackhole 192.0.2.7/32")]
    [InlineData("route local default dev lo table 0x64", "route local default dev lo table 100")]
    [InlineData("rule pref 9 from 10.0.0.100 lookup 7", "rule from 10.0.0.100/32 priority 9 table 7")]
    [InlineData("rule not fwmark 16/0xff to fd00::/8 prohibit", "rule not from ::/0 to fd00::/8 fwmark 0x10/0xff prohibit")]
    [InlineData("rule table main suppress_prefixlength 0", "rule from all table main suppress_prefixlength 0")]
    public void Words_of_ip_and_keepalived_have_one_form_that_reads_back(string text, string expected)
    {
        var entry = RoutingEntry.Parse(text);

        Assert.Equal(expected, $"{entry}");
        Assert.Equal(entry, RoutingEntry.Parse(expected));
    }

    [Theory]
    [InlineData("route via 10.0.0.1", "needs a destination")]
    [InlineData("route default", "needs via or dev")]
    [InlineData("route default via", "needs a value after via")]
    [InlineData("route default via 10.1", "10.1 in place of an IP address")]
    [InlineData("route 10.0.0.0/24 via fd00::1", "must not mix")]
    [InlineData("route 10.0.0.5/24 dev eth0", "such as 10.0.0.0/24")]
    [InlineData("route 10.0.0.0/33 dev eth0", "prefix length of 0-32")]
    [InlineData("route default dev eth0 dev eth1", "has dev twice")]
    [InlineData("route default dev a,b", "must have an interface")]
    [InlineData("route default dev eth0 metric 010", "must have a number")]
    [InlineData("route default dev eth0 table 255", "cannot use table 255")]
    [InlineData("route default dev eth0 table *", "rt_tables")]
    [InlineData("route default nexthop via 10.0.0.1", "unknown word nexthop")]
    [InlineData("route blackhole default dev eth0", "cannot have dev")]
    [InlineData("route local 10.0.0.9 dev lo", "needs dev and table")]
    [InlineData("rule from 10.0.0.1", "needs a table")]
    [InlineData("rule table 7 prohibit", "has an action twice")]
    [InlineData("rule fwmark 1/ table 7", "NUMBER/MASK")]
    [InlineData("rule table 7 priority 0", "number of 1-")]
    public void Invalid_line_is_rejected_with_its_rule(string text, string rule) =>
        Assert.Contains(rule, Assert.Throws<FormatException>(() => RoutingEntry.Parse(text)).Message);

    [Fact]
    public void Rules_without_a_priority_count_down_in_each_family()
    {
        string[] rules = ["table 1", "table 2 priority 5", "from ::/0 table 3", "table 4"];

        var numbered = VipRule.AssignPriorities(rules.Select(VipRule.ParseWords));

        Assert.Equal([16_384u, 5u, 16_384u, 16_383u], numbered.Select(rule => rule.Priority!.Value));
    }
}
