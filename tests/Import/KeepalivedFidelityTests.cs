using System.Diagnostics;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

public sealed class KeepalivedFidelityTests
{
    [Theory]
    [InlineData("lb_algo rr", "weight 9", "s1 { address = \"10.0.10.4:80\" }")]
    [InlineData("lb_algo rr", "weight 0", "weight = 0")]
    [InlineData("lb_algo wrr", "weight 9", "weight = 9")]
    [InlineData("lb_algo rr\npersistence_timeout 0", "", "mode = kernel")]
    [InlineData("lb_algo rr", "HTTP_GET {\nnb_get_retry 5\n}", "fall = 6")]
    [InlineData("lb_algo rr\nalpha", "TCP_CHECK {\n}", "init-state = down")]
    public void Virtual_server_is_translated_without_a_warning(string service, string server, string output)
    {
        var import = ImportRun.Of(keepalived: $"virtual_server 10.0.10.9 80 {{\n{service}\nreal_server 10.0.10.4 {{\n{server}\n}}\n}}");

        import.AssertValid();
        Assert.Contains(output, import.Text);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("MASTER", true)]
    [InlineData("BACKUP", false)]
    [InlineData("master", false)]
    [InlineData("MASTER\nstate BACKUP", true)]
    public void Nopreempt_takes_effect_only_with_state_BACKUP(string state, bool preempts) =>
        Assert.Equal(preempts, Assert.Single(ImportRun.Of(Instance($"state {state}\nnopreempt")).AssertValid().Vips).Preempt);

    [Theory]
    [InlineData("notify_master /bin/true\nnotify_master /bin/false", "/bin/true", "/bin/false")]
    [InlineData("track_process { p }", "first", "second", "vrrp_track_process p {\nprocess first\nprocess second\n}\n")]
    public void First_value_of_a_repeated_keyword_is_used_if_keepalived_ignores_the_second(
        string lines, string kept, string ignored, string definitions = "")
    {
        var import = ImportRun.Of(definitions + Instance(lines));

        Assert.Contains(kept, import.Text);
        Assert.DoesNotContain(ignored, import.Text);
        Assert.Single(import.Warnings, warning => warning.Contains("only the first", StringComparison.Ordinal));
    }

    [Fact]
    public void Preempt_overrides_an_earlier_nopreempt() =>
        Assert.True(Assert.Single(ImportRun.Of(Instance("nopreempt\npreempt")).AssertValid().Vips).Preempt);

    [Theory]
    [InlineData("MASTER", 0)]
    [InlineData("BACKUP", 9)]
    public void Preempt_delay_takes_effect_only_with_state_BACKUP(string state, int seconds) => Assert.Equal(
        seconds, Assert.Single(ImportRun.Of(Instance($"state {state}\npreempt_delay 9")).AssertValid().Vips).PreemptDelay.TotalSeconds);

    [Theory]
    [InlineData("", "", "if-eth1-60 -60, s -60")]
    [InlineData("", "priority 255", "if-eth1 0")]
    [InlineData("", "state MASTER", "if-eth1 0")]
    [InlineData("", "state MASTER\npriority 300", "if-eth1-60 -60, s -60")]
    [InlineData("vrrp_sync_group g { group { a } }", "", "if-eth1 0")]
    [InlineData("vrrp_sync_group g {\ngroup { a }\nsync_group_tracking_weight\n}", "", "if-eth1-60 -60, s -60")]
    [InlineData("vrrp_sync_group g {\ngroup { a }\ntrack_script { s }\n}", "", "if-eth1 0, s -60")]
    public void Track_weights_are_imported_only_if_keepalived_would_apply_them(string group, string line, string expected)
    {
        var import = ImportRun.Of($"vrrp_script s {{\nscript /bin/true\nweight -60\n}}\n{group}\n"
            + Instance($"{line}\ntrack_script {{ s }}\ntrack_interface {{ eth1 weight -60 }}"));

        Assert.Equal(expected, string.Join(", ", import.AssertValid().Tracks.Select(track => $"{track.Name} {track.Weight}").Order()));
    }

    [Theory]
    [InlineData("vrrp_script s { script /bin/true }", "track_script { s }")]
    [InlineData("", "notify_master /bin/true")]
    [InlineData("virtual_server 10.0.10.9 80 { real_server 10.0.10.4 80 { MISC_CHECK { misc_path /bin/true } } }", "")]
    [InlineData("virtual_server 10.0.10.9 80 { real_server 10.0.10.4 80 { notify_up /bin/true } }", "")]
    public void Script_without_a_user_runs_as_the_default_keepalived_script_user(string block, string line) =>
        Assert.Matches("script-user = \"(root|keepalived_script)\"", ImportRun.Of($"{block}\n{Instance(line)}").Text);

    [Theory]
    [InlineData("'/bin/echo a b'", "/bin/echo|a|b")]
    [InlineData("\"/bin/echo 'a b'\"", "/bin/sh|-c|/bin/echo 'a b'")]
    [InlineData("\"/bin/echo \\\"a b\\\"\"", "/bin/sh|-c|/bin/echo \"a b\"")]
    public void Script_command_can_use_single_or_double_quotes(string command, string expected) => Assert.Equal(
        expected, string.Join('|', Assert.Single(ImportRun.Of(Instance($"notify_master {command}")).AssertValid().Vips).Notify.Master));

    [Fact]
    public void Script_with_haproxy_only_in_its_name_is_imported_with_a_warning()
    {
        var import = ImportRun.Of("vrrp_script chk_haproxy { script /bin/true }\n" + Instance("track_script { chk_haproxy }"));

        Assert.Single(import.AssertValid().Tracks);
        Assert.Contains("remove the track", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("priority 300", "must be 1-255")]
    [InlineData("priority 0", "must be 1-255")]
    [InlineData("priority high", "must be 1-255")]
    [InlineData("state SLAVE", "must be MASTER or BACKUP")]
    [InlineData("version 4", "version 4: not imported")]
    [InlineData("authentication {\nauth_type pass\nauth_pass a\n}", "not authenticated")]
    [InlineData("priority 255\npreempt_delay 9", "keepalived ignores this setting")]
    public void Value_that_keepalived_ignores_is_reported_once(string lines, string text) =>
        Assert.Single(ImportRun.Of(Instance(lines)).Warnings, warning => warning.Contains(text, StringComparison.Ordinal));

    [Fact]
    public void Track_that_is_defined_after_its_instance_is_ignored_as_in_keepalived()
    {
        var import = ImportRun.Of(Instance("track_script { s }") + "vrrp_script s { script /bin/true }");

        Assert.Empty(import.AssertValid().Tracks);
        Assert.Contains("its definition comes later", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("\"/nowhere/keepalived_check.sh\"", "may control keepalived")]
    [InlineData("\"pidof named || systemctl stop keepalived\"", "may control keepalived")]
    [InlineData("\"pidof named || killall keepalived\"", "may control keepalived")]
    [InlineData("\"/usr/bin/killall -0 nginx\"", "If HaActors replaces nginx")]
    [InlineData("\"systemctl is-active caddy.service\"", "If HaActors replaces caddy")]
    [InlineData("/nowhere/check_nginx.sh", "If HaActors replaces nginx")]
    [InlineData("/bin/test -e /run/a", "unquoted arguments")]
    public void Script_that_does_not_check_a_replaced_program_is_kept_with_a_warning(string script, string text)
    {
        var import = ImportRun.Of($"vrrp_script s {{\nscript {script}\n}}\n" + Instance("track_script { s }"));

        Assert.Single(import.AssertValid().Tracks);
        Assert.Contains(text, Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("[ $(ps -C nginx --no-header | wc -l) -gt 0 ]", 2)]
    [InlineData("# nginx needs it\npidof named", 1)]
    public void Track_of_another_proxy_is_recognized_by_its_process_or_the_commands_of_its_script(string commands, int count)
    {
        using var files = new TempFiles();
        var script = files.Write("nginx/check.sh", $"#!/bin/sh\n{commands}\n");
        var import = ImportRun.Of($"vrrp_script s {{ script {script} }}\nvrrp_track_process p {{ process nginx }}\n"
            + Instance("track_script { s }\ntrack_process { p }"));

        Assert.Equal(2, import.AssertValid().Tracks.Length);
        Assert.Equal(count, import.Warnings.Count(warning => warning.Contains("replaces nginx", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("pidof haproxy", false)]
    [InlineData("pidof haproxy && test -e /run/up", true)]
    [InlineData("/nowhere/check_haproxy.sh", true)]
    public void Replaced_script_asks_for_a_track_if_it_may_check_more(string script, bool isUncertain)
    {
        var import = ImportRun.Of(
            keepalived: $"vrrp_script s {{ script \"{script}\" }}\n" + Instance("track_script { s }"),
            haproxy: "listen web\nbind *:80\nserver a 10.0.10.4:80");

        var warning = Assert.Single(import.Warnings);
        Assert.Contains(isUncertain ? "[needs action]" : "[cosmetic]", warning);
        Assert.Equal(isUncertain, warning.Contains("Add a track", StringComparison.Ordinal));
    }

    [Fact]
    public void Second_vrrp_instance_with_the_same_name_does_not_overwrite_the_first()
    {
        var import = ImportRun.Of(Instance("") + Instance("virtual_router_id 8"));

        Assert.Equal(7, Assert.Single(import.AssertValid().Vips).Id);
        Assert.Contains("already defined", Assert.Single(import.Warnings));
    }

    [Fact]
    public void Notify_command_that_starts_haproxy_produces_a_warning() =>
        Assert.Contains("control haproxy", Assert.Single(ImportRun.Of(Instance("notify_master \"systemctl start haproxy\"")).Warnings));

    [Theory]
    [InlineData("", "eth0:1", true)]
    [InlineData("", "web", false)]
    [InlineData("", "eth0:longer-than-15", false)]
    [InlineData("use_vmac", "eth0:1", false)]
    [InlineData("use_vmac front", "front:1", true)]
    public void Address_label_is_imported_if_it_matches_the_interface_name_and_otherwise_produces_a_warning(
        string line, string label, bool isImported)
    {
        var import = ImportRun.Of(Instance($"{line}\nvirtual_ipaddress {{ 10.0.10.8 label {label} }}"));

        Assert.Equal(isImported ? [$"(10.0.10.8, {label})"] : [], Assert.Single(import.AssertValid().Vips).Labels.Select(one => $"{one}"));
        Assert.Equal(!isImported, import.Warnings.Any(warning => warning.Contains($"label {label}", StringComparison.Ordinal)));
    }

    [Fact]
    public void Address_on_another_interface_becomes_a_separate_vip_in_the_same_sync_group()
    {
        var vips = ImportRun.Of(Instance("virtual_ipaddress { 192.0.2.9/24 dev eth1 }")).AssertValid().Vips;

        Assert.Equal(
            ["eth0 10.0.10.9/16 a", "eth1 192.0.2.9/24 a"], vips.Select(vip => $"{vip.Interface} {vip.Addresses.Single()} {vip.Together}"));
    }

    [Fact]
    public void Vip_uses_the_dev_interface_if_all_its_addresses_specify_it() =>
        Assert.Equal("eth1", Assert.Single(ImportRun.Of(Instance("").Replace("/16", "/16 dev eth1")).AssertValid().Vips).Interface);

    [Fact]
    public void Notify_programs_of_sync_group_and_instance_both_run_with_keepalived_style_arguments()
    {
        var import = ImportRun.Of("vrrp_sync_group gate {\ngroup { a }\nnotify /bin/echo\n}\n" + Instance("notify \"/bin/echo own\""));
        var command = Assert.Single(import.AssertValid().Vips).Notify.Any;

        using var process = Process.Start(new ProcessStartInfo(command[0], [.. command.Skip(1), "INSTANCE", "a", "MASTER", "254"])
        {
            RedirectStandardOutput = true,
            Environment = { ["HA_STATE"] = "MASTER" },
        })!;

        Assert.Equal("GROUP gate MASTER 0\nown INSTANCE a MASTER 254\n", process.StandardOutput.ReadToEnd());
    }

    [Fact]
    public void Virtual_routes_and_rules_become_keys_and_need_no_program()
    {
        var import = ImportRun.Of(
            Instance("virtual_routes { 192.0.2.0/24 gw 10.0.0.1 no_track }\nvirtual_rules { from 10.0.10.9 table isp }"));

        var vip = Assert.Single(import.AssertValid().Vips);
        Assert.Equal("192.0.2.0/24 via 10.0.0.1", Assert.Single(vip.Routes).Text);
        Assert.Equal("from 10.0.10.9/32 priority 16384 table isp", Assert.Single(vip.Rules).Text);
        Assert.DoesNotContain("notify", import.Text);
    }

    [Fact]
    public void Routes_and_rules_with_other_words_are_added_on_becoming_master_and_removed_in_other_states()
    {
        var import = ImportRun.Of(Instance("virtual_routes { 192.0.2.0/24 gw 10.0.0.1 rtt 9 }\nvirtual_rules { tos 4 table 7 }"));

        var notify = Assert.Single(import.AssertValid().Vips).Notify;
        Assert.Matches("ip route prepend 192.0.2.0/24 via 10.0.0.1 rtt 9;.*ip rule add tos 4 table 7", notify.Master[2]);
        Assert.All(
            [notify.Backup[2], notify.Fault[2], notify.Stop[2]], line => Assert.Matches("^ip route del [^;]*; ip rule del [^;]*$", line));
    }

    [Fact]
    public void Restored_address_repeats_the_virtual_routes_but_neither_rules_nor_programs()
    {
        var import = ImportRun.Of(Instance(
            "virtual_routes { default gw 10.0.0.1 rtt 9 }\nvirtual_rules { tos 4 table 7 }\nnotify_master /bin/true root"));

        Assert.Equal(
            ["/bin/sh", "-c", "ip route del default via 10.0.0.1 rtt 9 2>/dev/null || true; ip route prepend default via 10.0.0.1 rtt 9"],
            Assert.Single(import.AssertValid().Vips).Notify.Restore.ToArray());
    }

    [Fact]
    public void Virtual_routes_do_not_make_an_unprivileged_notify_program_run_as_root() =>
        Assert.DoesNotContain("root", ImportRun.Of(Instance("notify /bin/true nobody\nvirtual_routes { default dev eth0 rtt 9 }")).Text);

    [Fact]
    public void Haproxy_process_check_does_not_make_the_vip_depend_on_a_backend()
    {
        var import = ImportRun.Of(
            keepalived: "vrrp_script s { script \"pidof haproxy\" }\n" + Instance("track_script { s }"),
            haproxy: "listen web\nbind 10.0.10.9:80\nserver a 10.0.10.4:80\nlisten other\nbind 10.0.10.8:80\nserver a 10.0.10.5:80");

        Assert.True(import.AssertValid().Vips is [{ Requires: [], Track: [] }]);
        Assert.Contains("[cosmetic] vrrp_script s: not imported", Assert.Single(import.Warnings));
    }

    private static string Instance(string lines) =>
        $"vrrp_instance a {{\ninterface eth0\nvirtual_router_id 7\nvirtual_ipaddress {{ 10.0.10.9/16 }}\n{lines}\n}}\n";
}
