namespace HaActors.Import.Tests.Keepalived;

public sealed class RoutingImportTests
{
    private const string Proxy = "listen web\nbind :80\nserver a 10.0.10.4:80";

    [Fact]
    public void Rules_are_numbered_across_instances_and_static_rules_in_each_family()
    {
        var import = ImportRun.Of(
            Instance(9, "virtual_rules {\nto 192.0.2.0/24 table 1\ntable 2 pref 7\ntos 4 table 3\nto 2001:db8::/32 table 4\n}")
            + "static_rules { table 5 }\n"
            + Instance(8, "virtual_rules {\ntable 6 preference 70\ntable 7\n}"));

        var vips = import.AssertValid().Vips;
        Assert.Equal(
            ["6 70", "7 16381", "1 16384", "4 16384"], vips.SelectMany(vip => vip.Rules).Select(rule => $"{rule.Table} {rule.Priority}"));
        Assert.Contains("ip rule add tos 4 table 3 priority 16383", vips[1].Notify.Master[2]);
    }

    [Theory]
    [InlineData("virtual_routes { 192.0.2.0/24 dev eth3 proto static }", "proto")]
    [InlineData("virtual_routes { 192.0.2.0/24 via 10.0.0.1 dev eth0 onlink proto static }", "proto")]
    [InlineData("virtual_rules { iif eth3 table isp pref 9 }", "pref")]
    public void Line_that_keepalived_skips_is_reported_and_has_no_effect(string lines, string word)
    {
        var import = ImportRun.Of(Instance(9, lines));

        Assert.True(import.AssertValid().Vips is [{ Routes: [], Rules: [], Track: [], Notify.Master: [] }]);
        Assert.Contains($"does not know the word {word}", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("192.0.2.0/24 dev lan protocol static scope link")]
    [InlineData("default via 10.0.0.1 mtu lock 1400 congctl cubic")]
    [InlineData("blackhole 192.0.2.0/24 table isp")]
    public void Route_that_keepalived_accepts_is_imported(string route) =>
        Assert.Contains(route, ImportRun.Of(Instance(9, $"virtual_routes {{ {route} }}")).Text);

    [Theory]
    [InlineData("from 10.0.10.9 table 1", Proxy, true)]
    [InlineData("from 10.0.10.9 table 1", null, false)]
    [InlineData("from 10.9.0.0/16 table 1", Proxy, false)]
    public void Rule_for_the_replies_of_a_vip_that_keeps_its_connections_is_reported(string rule, string? haproxy, bool warns)
    {
        var import = ImportRun.Of(Instance(9, $"virtual_rules {{ {rule} }}"), haproxy);

        Assert.Equal(warns, import.ErrorText.Contains("Set drain-timeout = 0s, or add the rule", StringComparison.Ordinal));
    }

    private static string Instance(int id, string lines) =>
        $"vrrp_instance a{id} {{\ninterface eth0\nvirtual_router_id {id}\nvirtual_ipaddress {{ 10.0.10.{id}/16 }}\n{lines}\n}}\n";
}
