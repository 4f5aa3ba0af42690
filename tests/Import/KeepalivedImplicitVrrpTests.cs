namespace HaActors.Import.Tests;

/// <summary>What keepalived derives or ignores in a <c>vrrp_instance</c> without a keyword that says so.</summary>
public sealed class KeepalivedImplicitVrrpTests
{
    private const string Unicast = "unicast_src_ip 10.0.10.1\nunicast_peer { 10.0.10.2 }\n";
    private const string Process = "vrrp_track_process p { process cron }\n";

    [Theory]
    [InlineData("", "10.0.10.9\n2001:db8::9", "10.0.10.9/32", "other address family")]
    [InlineData("", "2001:db8::9\n10.0.10.9", "2001:db8::9/128", "other address family")]
    [InlineData("native_ipv6", "10.0.10.9\n2001:db8::9", "2001:db8::9/128", "other address family")]
    [InlineData(Unicast, "2001:db8::9\n10.0.10.9", "10.0.10.9/32", "other address family")]
    [InlineData("", "10.0.10.9\n10.0.10", "10.0.10.9/32", "not an IP address")]
    [InlineData("", "10.0.10.9\n10.0.10.010", "10.0.10.9/32", "not an IP address")]
    public void Address_that_keepalived_ignores_is_not_imported(string lines, string addresses, string kept, string warning)
    {
        var import = ImportRun.Of(Instance(lines, addresses));

        Assert.Equal(kept, Assert.Single(Assert.Single(import.AssertValid().Vips).Addresses).ToString());
        Assert.Contains(warning, Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("", "10.0.10.9 dev eth2", "if-eth1")]
    [InlineData("track_interface { eth1 }", "10.0.10.9 dev eth2", "if-eth1")]
    [InlineData("dont_track_primary", "10.0.10.9 dev eth2", "")]
    [InlineData("", "10.0.10.9 dev eth1", "")]
    [InlineData("virtual_routes { 192.0.2.0/24 dev eth3 }", "10.0.10.9", "if-eth3")]
    [InlineData("virtual_routes { 192.0.2.0/24 dev eth3 no_track }", "10.0.10.9", "")]
    [InlineData("virtual_rules { iif eth3 oif eth4 table 7 }", "10.0.10.9", "if-eth3 if-eth4")]
    [InlineData("virtual_rules {\niif eth3 table 7 no_track\niif lo table 8\ndev eth1 table 9\n}", "10.0.10.9", "")]
    [InlineData("use_vmac\nvirtual_routes { 192.0.2.0/24 dev vrrp.7 }", "10.0.10.9", "")]
    public void Interfaces_of_the_instance_and_its_routes_are_tracked(string lines, string address, string tracks) =>
        Assert.Equal(tracks, string.Join(' ', Assert.Single(ImportRun.Of(Instance(lines, address)).AssertValid().Vips).Track));

    [Theory]
    [InlineData("", "strict_mode\nstate MASTER\npriority 100\nnopreempt", "preempt = false")]
    [InlineData("", "strict_mode", "garp-lower-prio-repeat = 0")]
    [InlineData("", Unicast + "use_vmac", "virtual-mac-xmit-base = true")]
    [InlineData("vrrp_track_process p {\nprocess cron\nquorum_max 0\n}\n", "track_process { p }", "quorum = 0")]
    [InlineData(Process + "vrrp_script p { script /bin/true }\n", "track_process { p }\ntrack_script { p }", "\"p-process\", \"p-script\"")]
    [InlineData("vrrp_sync_group g {\ngroup { missing a7 }\nnotify_master /bin/true\n}\n", "", "notify-master")]
    public void Implied_setting_is_written(string before, string lines, string expected)
    {
        var import = ImportRun.Of(before + Instance(lines));

        Assert.Single(import.AssertValid().Vips);
        Assert.Contains(expected, import.Text);
    }

    [Theory]
    [InlineData("track_script { p }", "track")]
    [InlineData("no_accept\naccept", "accept")]
    [InlineData("no_accept\npriority 255", "accept")]
    [InlineData("notify_master /bin/echo MASTER", "script-user")]
    [InlineData("notify /bin/echo -n", "notify")]
    public void Setting_that_keepalived_ignores_is_not_written(string lines, string key)
    {
        var import = ImportRun.Of(Process + Instance(lines));

        Assert.Single(import.AssertValid().Vips);
        Assert.DoesNotContain(key, import.Text);
    }

    [Theory]
    [InlineData("advert_int 2s", "does not support units")]
    [InlineData(Unicast + "strict_mode", "rejects them in strict mode")]
    [InlineData("}\nglobal_defs {\nvrrp_garp_master_repeat 2", "blocks before it")]
    public void Setting_that_keepalived_reads_differently_is_reported(string lines, string text) =>
        Assert.Contains(ImportRun.Of(Instance(lines)).Warnings, warning => warning.Contains(text, StringComparison.Ordinal));

    [Theory]
    [InlineData("", true)]
    [InlineData("vrrp_sync_group g { group { a7 a8 } }\n", false)]
    public void Instances_with_the_same_home_are_reported_unless_they_stay_together(string group, bool isReported)
    {
        var import = ImportRun.Of(group + Instance("state MASTER") + Instance("state MASTER", "10.0.10.8", 8));

        Assert.Equal(isReported, import.Warnings.Any(warning => warning.Contains("prefer one node", StringComparison.Ordinal)));
    }

    [Fact]
    public void Instance_without_addresses_runs_its_programs_with_a_placeholder()
    {
        var import = ImportRun.Of(Instance("notify_master /bin/true", ""));

        Assert.Equal("/bin/true", Assert.Single(Assert.Single(import.AssertValid().Vips).Notify.Master));
        Assert.Contains("placeholder 203.0.113.7/32", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("10.0.10.7", "10.0.10.8\n10.0.10.9", 2, false)]
    [InlineData("2001:db8::7", "10.0.10.9", 255, false)]
    [InlineData("10.0.10.7", "", 255, true)]
    public void Excluded_addresses_are_advertised_only_if_there_are_no_others(string excluded, string addresses, int count, bool isReported)
    {
        var import = ImportRun.Of(Instance($"virtual_ipaddress_excluded {{ {excluded} }}", addresses));

        Assert.Equal(count, Assert.Single(import.AssertValid().Vips).AdvertisedAddresses);
        Assert.Equal(isReported, import.BuiltInDifferences.Any(text => text.Contains("list excluded", StringComparison.Ordinal)));
    }

    [Fact]
    public void Invalid_instance_does_not_remove_the_others() =>
        Assert.Single(ImportRun.Of(Instance("") + Instance("", "ADDRESS", 300)).AssertValid().Vips);

    private static string Instance(string lines, string addresses = "10.0.10.9", int id = 7) =>
        $"vrrp_instance a{id} {{\ninterface eth1\nvirtual_router_id {id}\n{lines}\nvirtual_ipaddress {{\n{addresses}\n}}\n}}\n";
}
