namespace HaActors.Import.Tests.Keepalived;

public sealed class VrrpDifferenceTests
{
    // The script is a text file without a #! line.
    private const string Script = "vrrp_script s {\nscript /etc/passwd\nweight -60\n}\n";
    private const string HaproxyCheck = "vrrp_script h { script \"killall -0 haproxy\" }\n";

    [Theory]
    [InlineData("#! line", "track_script { s }", "")]
    [InlineData("#! line", "track_script { s }", "track_script { h }")]
    [InlineData("#! line", "track_script { s }", "track_script { s }\npriority 255")]
    [InlineData("#! line", "notify /etc/passwd", "notify /bin/true")]
    [InlineData("above 40", "track_script { s }", "")]
    [InlineData("keepalived at 254", "priority 255", "priority 254")]
    [InlineData("keepalived at 254", "state MASTER", "state MASTER\npriority 100")]
    [InlineData("BACKUP before MASTER", "state MASTER\nnotify /bin/true", "state MASTER\npriority 100\nnotify /bin/true")]
    public void Difference_is_reported_only_if_it_affects_the_output(string text, string affected, string unaffected)
    {
        Assert.Contains(text, Differences(Instance(affected)));
        Assert.DoesNotContain(text, Differences(Instance(unaffected)));
    }

    [Fact]
    public void Weight_of_the_own_interface_is_ignored_without_a_warning() =>
        Assert.Empty(ImportRun.Of(Instance("track_interface { eth1 weight -10 }")).Warnings);

    [Fact]
    public void Script_is_reported_if_only_one_of_its_instances_skips_it() =>
        Assert.Contains("#! line", Differences(Instance("track_script { s }") + Instance("track_script { s }\npriority 255", 8)));

    [Theory]
    [InlineData("", 30)]
    [InlineData("nopreempt", 0)]
    public void Preempt_delay_applies_to_the_addresses_on_all_interfaces_unless_preemption_is_off(string line, int seconds)
    {
        var vips = ImportRun.Of(Instance($"preempt_delay 30\n{line}\nvirtual_ipaddress {{ 10.1.0.9 dev eth2 }}")).AssertValid().Vips;

        Assert.Equal([seconds, seconds], vips.Select(vip => vip.PreemptDelay.TotalSeconds));
    }

    [Theory]
    [InlineData("vrrp_garp_master_repeat 3\nvrrp_garp_master_delay 9", 3, 9)]
    [InlineData("vrrp_garp_master_repeat 3\nvrrp_garp_lower_prio_repeat 0", 0, 5)]
    [InlineData("vrrp_min_garp", 1, 0)]
    public void Announcements_after_a_lower_priority_advert_default_to_the_global_master_settings(string lines, int repeat, int delay)
    {
        var garp = Assert.Single(ImportRun.Of($"global_defs {{\n{lines}\n}}\n{Instance("")}").AssertValid().Vips).Garp;

        Assert.Equal((repeat, TimeSpan.FromSeconds(delay)), (garp.LowerPrioRepeat, garp.LowerPrioDelay));
    }

    [Theory]
    [InlineData("£6nj7^5", "£6nj7^5", "needs action")]
    [InlineData("£6nj7^5x", "£6nj7^5", "needs action")]
    [InlineData("6nj7^5x£", null, "changes behaviour")]
    public void Non_ascii_password_is_cut_after_eight_bytes_and_reported_at_its_line(string given, string? expected, string grade)
    {
        var import = ImportRun.Of(Instance($"authentication {{\nauth_type PASS\nauth_pass {given}\n}}"));

        Assert.Equal(expected, Assert.Single(import.AssertValid().Vips).Password?.Text);
        Assert.StartsWith($"keepalived.conf:6: [{grade}] auth_pass: ", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("timeout 4\nfall 2", true)]
    [InlineData("timeout 4", false)]
    [InlineData("timeout 4\nfall 2\ninterval 4", false)]
    public void Late_detection_of_a_hung_script_is_reported_if_it_takes_several_long_timeouts(string lines, bool isReported)
    {
        var differences = Differences($"vrrp_script t {{\nscript /bin/true\n{lines}\n}}\n{Instance("track_script { t }")}");

        Assert.Equal(isReported, differences.Contains("hung script", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Script, "s", "[cosmetic] vrrp_script s")]
    [InlineData("vrrp_script s { script /bin/false }\n", "s", "[changes behaviour] vrrp_script s")]
    [InlineData(HaproxyCheck, "s\nh", "[changes behaviour] vrrp_script h")]
    [InlineData("vrrp_script k { script \"pidof keepalived\" }\n", "s\nk", "[needs action] vrrp_script k")]
    public void Dropped_script_changes_behaviour_only_if_a_check_is_lost(string script, string tracks, string warning) =>
        Assert.Contains(warning, Assert.Single(ImportRun.Of(Script + script + Instance($"track_script {{\n{tracks}\n}}")).Warnings));

    [Theory]
    [InlineData("MASTER", 1)]
    [InlineData("BACKUP", 0)]
    public void Nopreempt_is_reported_if_keepalived_ignores_it(string state, int count)
    {
        var warnings = ImportRun.Of(Instance($"state {state}\npriority 100\nnopreempt")).Warnings;

        Assert.Equal(count, warnings.Count(warning => warning.Contains("nopreempt: not imported", StringComparison.Ordinal)));
    }

    private static string Differences(string instances) => string.Join(
        '\n', ImportRun.Of(Script + HaproxyCheck + instances, "listen a\nbind *:80\nserver a 10.0.10.4:80\n").BuiltInDifferences);

    private static string Instance(string lines, int id = 7) =>
        $"vrrp_instance a{id} {{\ninterface eth1\nvirtual_router_id {id}\n{lines}\nvirtual_ipaddress {{ 10.0.10.{id} }}\n}}\n";
}
