using HaActors.Net.Model.Vips;

namespace HaActors.Import.Tests;

public sealed class KeepalivedImportTests
{
    private const string Instance = """
        ! two machines
        vrrp_script mail {
            script "/usr/local/bin/check-mail -q"
            interval 2
            fall 2
            rise 3
            weight -60
        }
        vrrp_instance VI.1 {
            state MASTER
            interface eth0
            virtual_router_id 51
            priority 101
            advert_int 1
            authentication {
                auth_type PASS
                auth_pass 1111
            }
            virtual_ipaddress {
                10.0.10.30/16 dev eth0
                10.0.10.31
            }
            track_script {
                mail
            }
        }
        """;

    [Fact]
    public void Vrrp_instance_is_imported_as_a_vrrp2_vip()
    {
        var vip = Assert.Single(ImportRun.Of(keepalived: Instance).AssertValid().Vips);

        Assert.Equal("VI-1", vip.Name);
        Assert.Equal(51, vip.Id);
        Assert.Equal(RedundancyProtocol.Vrrp2, vip.Protocol);
        Assert.Equal(TimeSpan.FromSeconds(1), vip.AdvertInterval);
        Assert.Equal("1111", vip.Password?.Text);
        Assert.Equal(["10.0.10.30/16", "10.0.10.31/32"], vip.Addresses.Select(address => address.ToString()));
    }

    /// <summary>Expanding any of these inputs would exhaust memory or time.</summary>
    [Theory]
    [InlineData("$A=$A and $A again\nx $A\n")]
    [InlineData("$A=$A $A\n$A \n")]
    [InlineData("$A=$A \\\n$A \\\n$A\nx $A\n")]
    [InlineData("~SEQ(A,1,200000) ~SEQ(B,1,200000) $X=1\n")]
    [InlineData("~SEQ(A,1,100000) a line that is written anew in each round\n")]
    [InlineData("$N=\n~SEQ(A,1,20000) ~SEQ(B,1,2) $N a line that stands around a short definition\n")]
    [Trait("Tier", "Full")]
    public void Runaway_definition_expansion_is_stopped(string text)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();

        var import = ImportRun.Of(keepalived: $"{text}{Instance}");

        Assert.Contains(import.Warnings, warning => warning.Contains("expand to more than 1,000,000 characters", StringComparison.Ordinal));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 50_000_000);
    }

    [Fact]
    public void Notify_programs_keep_their_arguments()
    {
        var import = ImportRun.Of(keepalived: Instance.Replace("state MASTER", """
            notify_master "/etc/keepalived/start.sh now"
            notify_backup /etc/keepalived/stop.sh nobody
            notify_stop "echo bye > /tmp/gone"
            notify "logger -t vip $HOSTNAME"
            """));
        var notify = Assert.Single(import.AssertValid().Vips).Notify;

        Assert.Equal(["/etc/keepalived/start.sh", "now"], notify.Master.ToArray());
        Assert.Equal(["/etc/keepalived/stop.sh"], notify.Backup.ToArray());
        Assert.Equal(["/bin/sh", "-c", "echo bye > /tmp/gone"], notify.Stop.ToArray());
        Assert.Equal(["/bin/sh", "-c", "logger -t vip $HOSTNAME \"$@\"", "sh"], notify.Any.ToArray());
        Assert.Contains("script-user = \"nobody\"", import.Text);
    }

    [Fact]
    public void Vrrp_script_is_imported_as_a_track_script_that_runs_without_a_shell()
    {
        var import = ImportRun.Of(keepalived: Instance);
        var track = Assert.Single(import.AssertValid().Tracks);

        Assert.Equal(("mail", TimeSpan.FromSeconds(2), 3, 2, -60), (track.Name, track.Interval, track.Rise, track.Fall, track.Weight));
        var program = Assert.IsType<ScriptTarget>(track.Target).Program;
        Assert.Equal("/usr/local/bin/check-mail -q", string.Join(' ', [program.Command, .. program.Arguments]));
        Assert.Contains("track = [\"mail\"]", import.Text);
    }

    [Fact]
    public void State_MASTER_makes_this_machine_the_home_node_of_the_vip_and_enables_failback()
    {
        var import = ImportRun.Of(keepalived: Instance);

        Assert.Empty(import.Warnings);
        Assert.Equal(Environment.MachineName, import.AssertValid().Vips[0].Home);
        Assert.True(import.AssertValid().Placement.ReturnHome);
    }

    [Fact]
    public void Missing_brace_produces_one_warning_and_the_vip_is_imported()
    {
        var import = ImportRun.Of(keepalived: Instance.Replace("vrrp_instance VI.1 {", "vrrp_instance VI.1"));

        Assert.Single(import.AssertValid().Vips);
        Assert.Contains(
            "keepalived.conf:9: [needs action] vrrp_instance VI.1: the opening brace is missing and was assumed.", import.Warnings);
        Assert.Single(import.Warnings);
    }

    [Fact]
    public void Script_that_checks_haproxy_is_omitted_with_a_suggested_replacement()
    {
        var import = ImportRun.Of(keepalived: Instance.Replace("/usr/local/bin/check-mail -q", "systemctl status haproxy"));

        Assert.Empty(import.AssertValid().Tracks);
        Assert.Contains(
            import.Warnings,
            warning =>
                warning.StartsWith(
                    "keepalived.conf:2: [changes behaviour] vrrp_script mail: not imported: it checks haproxy",
                    StringComparison.Ordinal)
                && warning.Contains("--haproxy"));
    }

    [Fact]
    public void Long_password_is_truncated_as_in_keepalived()
    {
        var import = ImportRun.Of(keepalived: Instance.Replace("1111", "SOMEPASSWORD!"));

        Assert.Equal("SOMEPASS", Assert.Single(import.AssertValid().Vips).Password?.Text);
    }

    [Fact]
    public void Vrrp_version_3_with_global_garp_settings_is_imported()
    {
        var import = ImportRun.Of(keepalived: """
            global_defs {
                vrrp_version 3
                vrrp_garp_master_repeat 3
                vrrp_garp_master_refresh 60
            }
            vrrp_instance web {
                interface eth0
                virtual_router_id 7
                advert_int 0.05
                nopreempt
                unicast_peer {
                    10.0.10.2
                }
                track_interface {
                    eth0
                    eth1 weight 20
                }
                virtual_ipaddress {
                    10.0.10.40/16
                }
            }
            """);

        var vip = Assert.Single(import.AssertValid().Vips);
        Assert.Equal(RedundancyProtocol.Vrrp3, vip.Protocol);
        Assert.Equal(TimeSpan.FromMilliseconds(50), vip.AdvertInterval);
        Assert.False(vip.Preempt);
        Assert.Contains("garp-repeat = 3", import.Text);
        Assert.Contains("garp-refresh = 1m", import.Text);
        Assert.Contains("if-eth1-20 { type = interface, interface = \"eth1\", weight = 50 }", import.Text);
        Assert.Equal(
            "keepalived.conf:11: [needs action] unicast_peer: add this node's own address to unicast-peers, "
            + "because all nodes share the list.", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("vrrp_delay_after_boot 15\nvrrp_startup_delay 5")]
    [InlineData("vrrp_startup_delay 5\nvrrp_delay_after_boot 15\nset_supplementary_groups")]
    public void Longer_of_the_two_startup_delays_applies(string lines)
    {
        var import = ImportRun.Of(keepalived: $$"""
            global_defs {
                {{lines}}
            }
            vrrp_instance a {
                interface eth0
                virtual_router_id 7
                virtual_ipaddress { 10.0.10.40/16 }
            }
            """);

        Assert.Equal(TimeSpan.FromSeconds(15), Assert.Single(import.AssertValid().Vips).StartupDelay);
        Assert.DoesNotContain("unknown or unsupported", import.ErrorText);
    }

    [Fact]
    public void Virtual_mac_accept_mode_and_startup_delay_are_imported()
    {
        var import = ImportRun.Of(keepalived: """
            global_defs {
                vrrp_version 3
                vrrp_startup_delay 5.5
                vmac_prefix vm
            }
            vrrp_instance a {
                interface eth0
                virtual_router_id 7
                use_vmac
                no_accept
                virtual_ipaddress {
                    10.0.10.40/16
                }
            }
            vrrp_instance b {
                interface eth0
                virtual_router_id 8
                use_vmac name vrrp8 00:00:5e:00:01 netlink_notify_msg
                vmac_xmit_base
                unicast_peer {
                    10.0.10.2
                }
                virtual_ipaddress {
                    10.0.10.41/16
                }
            }
            """);

        var vips = import.AssertValid().Vips;
        Assert.Equal(
            [new VirtualMacSettings("vm.7", FromOwnMac: false), new VirtualMacSettings("vrrp8", FromOwnMac: true)],
            vips.Select(vip => vip.VirtualMac));
        Assert.Equal([(false, 5.5), (true, 5.5)], vips.Select(vip => (vip.Accept, vip.StartupDelay.TotalSeconds)));
        Assert.Equal(
            "keepalived.conf:20: [needs action] unicast_peer: add this node's own address to unicast-peers, "
            + "because all nodes share the list.", Assert.Single(import.Warnings));
    }

    [Fact]
    public void Priority_255_makes_this_machine_the_home_node_of_the_vip_but_not_the_vrrp_address_owner()
    {
        var owner = Instance.Replace("priority 101", "priority 255").Replace("weight -60", "");

        var import = ImportRun.Of(keepalived: owner.Insert(0, "global_defs {\n router_id mail-1\n}\n"));

        var vip = Assert.Single(import.AssertValid().Vips);
        Assert.Equal((false, Environment.MachineName), (vip.AddressOwner, vip.Home));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("interval 7", 7)]
    [InlineData("interval 7\n timeout 3", 3)]
    [InlineData("", 1)]
    public void Script_timeout_defaults_to_its_interval(string timing, int seconds)
    {
        var import = ImportRun.Of(keepalived: $$"""
            vrrp_script look {
                script "/usr/local/bin/look"
                {{timing}}
            }
            vrrp_instance web {
                interface eth0
                virtual_router_id 7
                track_script {
                    look
                }
                virtual_ipaddress {
                    10.0.10.40/16
                }
            }
            """);

        Assert.Equal(TimeSpan.FromSeconds(seconds), Assert.IsType<ScriptTarget>(Assert.Single(import.AssertValid().Tracks).Target).Timeout);
    }

    [Theory]
    [InlineData("}")]
    [InlineData("{ { {")]
    [InlineData("vrrp_instance")]
    [InlineData("vrrp_instance x {\n virtual_ipaddress {\n nonsense\n")]
    [InlineData("virtual_server x y {\n real_server {\n")]
    [InlineData("\"open")]
    public void Broken_files_are_read_without_a_crash(string text) =>
        Assert.Equal(0, ImportRun.Of(keepalived: text).Status);
}
