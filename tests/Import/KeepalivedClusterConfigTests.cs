using System.Net;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>
/// keepalived files that describe several machines or use its parser features (keepalived.conf(5), "Advanced configuration").
/// </summary>
public sealed class KeepalivedClusterConfigTests
{
    [Fact]
    public void Imported_unicast_peer_list_contains_unicast_src_ip_followed_by_the_peers()
    {
        var import = ImportRun.Of(
            keepalived: Instance("unicast_src_ip 10.0.10.11\n unicast_peer {\n 10.0.10.12 min_ttl 250\n 10.0.10.13 min_ttl 254\n }"));
        var vip = Assert.Single(import.AssertValid().Vips);

        Assert.Equal(["10.0.10.11", "10.0.10.12", "10.0.10.13"], vip.UnicastPeers.Select(peer => peer.ToString()));
        Assert.Equal(250, vip.UnicastMinTtl);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("weight -20", -50, false)]
    [InlineData("weight 2", 50, false)]
    [InlineData("weight -60", -60, false)]
    [InlineData("weight 0", 0, false)]
    [InlineData("weight -20 reverse", -50, true)]
    public void Script_weight_is_mapped_so_that_a_failure_moves_the_vip(string weight, int ours, bool reverse)
    {
        var import = ImportRun.Of(
            keepalived: $"vrrp_script app {{\n script /usr/local/bin/check-app\n {weight}\n}}\n" + Instance("track_script {\n app\n }"));
        var track = Assert.Single(import.AssertValid().Tracks);

        Assert.Equal((ours, reverse), (track.Weight, track.Reverse));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("app", 1, false)]
    [InlineData("app weight -3 reverse", -3, true)]
    public void Track_file_weight_defaults_to_1(string use, int weight, bool reverse)
    {
        var track = Assert.Single(
            ImportRun.Of(keepalived: "track_file app {\n file /run/app\n}\n" + Instance($"track_file {{\n {use}\n }}"))
                .AssertValid().Tracks);

        Assert.Equal((weight, reverse), (track.Weight, track.Reverse));
    }

    [Theory]
    [InlineData("killall -0 haproxy", false)]
    [InlineData("/usr/bin/pgrep -x haproxy", false)]
    [InlineData("systemctl is-active --quiet haproxy.service", false)]
    [InlineData("/bin/kill -0 `cat /var/run/haproxy.pid`", false)]
    [InlineData("/usr/local/bin/check_haproxy.sh", false)]
    [InlineData("/etc/haproxy/check-database.sh", true)]
    [InlineData("/etc/keepalived/check_app.sh haproxy-vip", true)]
    [InlineData("curl -sf http://127.0.0.1/haproxy", true)]
    [InlineData("pgrep haproxy-exporter", true)]
    [InlineData("/container/service/keepalived/assets/check.sh", true)]
    [InlineData("/usr/sbin/service haproxy status", false)]
    public void Track_script_is_omitted_only_if_it_checks_the_haproxy_process(string script, bool stays)
    {
        var import = ImportRun.Of(keepalived: $"vrrp_script look {{\n script \"{script}\"\n}}\n" + Instance("track_script {\n look\n }"));

        Assert.Equal(stays ? 1 : 0, import.AssertValid().Tracks.Length);
        Assert.Equal(!stays, import.Warnings.Any(warning => warning.Contains("it checks haproxy", StringComparison.Ordinal)));
    }

    [Fact]
    public void Script_is_recognized_as_a_haproxy_process_check_by_its_content_and_not_its_file_name()
    {
        using var files = new TempFiles();
        var (haproxy, other) = (files.Write("look.sh", "#!/bin/sh\n# asks nginx\npidof haproxy\n"),
            files.Write("chk_haproxy.sh", "#!/bin/sh\ncurl -sf http://127.0.0.1/\n"));
        var import = ImportRun.Of(
            keepalived: $"vrrp_script a {{\n script {haproxy}\n}}\nvrrp_script b {{\n script {other}\n}}\n"
                + Instance("track_script {\n a\n b\n }"));

        Assert.Equal("b", Assert.Single(import.AssertValid().Tracks).Name);
    }

    [Fact]
    public void File_with_per_host_conditionals_becomes_one_shared_configuration()
    {
        var import = ImportRun.Of(keepalived: Instance("""
            @main priority 110
            @spare priority 100
            @main unicast_src_ip 10.0.10.11
            @spare unicast_src_ip 10.0.10.12
            unicast_peer {
                @^main 10.0.10.11
                @^spare 10.0.10.12
            }
            """));
        var vip = Assert.Single(import.AssertValid().Vips);

        Assert.Equal("main", vip.Home);
        Assert.Equal(["10.0.10.11", "10.0.10.12"], vip.UnicastPeers.Select(peer => peer.ToString()));
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Include_skips_hidden_and_executable_files()
    {
        using var files = new TempFiles();
        var folder = Path.GetDirectoryName(files.Write("conf.d/plain.conf", WithId(1)));
        files.Write("conf.d/.hidden.conf", WithId(2));
        File.SetUnixFileMode(files.Write("conf.d/program.conf", WithId(3)), UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var import = ImportRun.Of($"include {folder}/*.conf");

        Assert.Equal("v1", Assert.Single(import.AssertValid().Vips).Name);
        Assert.Single(import.Warnings, warning => warning.Contains("program.conf: not imported", StringComparison.Ordinal));

        static string WithId(int id) =>
            $"vrrp_instance v{id} {{\ninterface eth0\nvirtual_router_id {id}\nvirtual_ipaddress {{ 10.0.10.10{id}/16 }}\n}}\n";
    }

    [Fact]
    public void Definitions_sequences_and_includes_are_expanded()
    {
        using var files = new TempFiles();
        var included = files.Write("conf.d/one.conf", "$NET=10.0.10\n");
        var import = ImportRun.Of(keepalived: $$"""
            include {{Path.GetDirectoryName(included)}}/*.conf
            $VIP= \
            vrrp_instance vip-${ID} { \
                interface eth0 \
                virtual_router_id $ID \
                virtual_ipaddress { \
                    ${NET}.${ID}/16 \
                } \
            }
            ~SEQ(ID, 21, 23) $VIP
            """);

        Assert.Equal(
            [("vip-21", "10.0.10.21"), ("vip-22", "10.0.10.22"), ("vip-23", "10.0.10.23")],
            import.AssertValid().Vips.Select(vip => (vip.Name, vip.Addresses[0].Address.ToString())));
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Sync_group_is_imported_and_its_track_scripts_apply_to_every_instance()
    {
        var import = ImportRun.Of(keepalived: "vrrp_script app {\n script /usr/local/bin/check-app\n}\n"
            + "vrrp_sync_group both {\n group {\n a\n b\n }\n track_script {\n app\n }\n notify_master /usr/local/bin/up\n}\n"
            + Instance("") + Instance("").Replace(" a {", " b {").Replace("id 7", "id 8").Replace("10.5", "10.6"));
        var vips = import.AssertValid().Vips;

        Assert.All(vips, vip => Assert.Equal(["app"], vip.Track.AsEnumerable()));
        Assert.Equal([1, 0], vips.Select(vip => vip.Notify.Master.Length));
        Assert.All(vips, vip => Assert.Equal("both", vip.Together));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("", "leastconn", 900)]
    [InlineData("lb_algo rr\nlb_kind TUN", "roundrobin", 900)]
    [InlineData("lvs_sched fo", "first", 900)]
    [InlineData("lvs_timeouts", "leastconn", 7200)]
    public void Imported_virtual_server_uses_the_ipvs_defaults_for_scheduler_and_idle_timeout(string line, string balance, int idle)
    {
        var global = line == "lvs_timeouts" ? "global_defs {\n lvs_timeouts tcp 7200 udp 10\n}\n" : "";
        var import = ImportRun.Of(
            keepalived: $"{global}virtual_server 10.0.10.50 80 {{\n {(global.Length > 0 ? "" : line)}\n real_server 10.0.10.3 80 {{\n"
                + $" weight 1\n }}\n real_server 10.0.10.4 80 {{\n weight 5\n }}\n}}\n");
        var settings = import.AssertValid();

        Assert.Contains($"balance = {balance}", import.Text);
        Assert.Equal(TimeSpan.FromSeconds(idle), settings.Frontends[0].Timeouts.Client);
        Assert.Equal(balance == "first" ? "s2" : "s1", settings.Backends[0].Servers[0].Name);
    }

    [Fact]
    public void Virtual_server_group_becomes_one_frontend_that_binds_every_address_of_the_group()
    {
        var import = ImportRun.Of(
            keepalived: "virtual_server_group web {\n 10.0.10.50 80\n 10.0.10.60-61 8080\n}\nvirtual_server group web {\n"
                + " real_server 10.0.10.3 80 {\n }\n}\n");

        Assert.Equal(
            [IPEndPoint.Parse("10.0.10.50:80"), IPEndPoint.Parse("10.0.10.60:8080"), IPEndPoint.Parse("10.0.10.61:8080")],
            Assert.Single(import.AssertValid().Frontends).Binds.AsEnumerable());
    }

    private static string Instance(string lines) =>
        $"vrrp_instance a {{\n interface eth0\n virtual_router_id 7\n {lines}\n virtual_ipaddress {{\n 10.0.10.5/16 scope global\n"
        + $" }}\n}}\n";
}
