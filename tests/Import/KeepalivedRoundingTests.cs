using HaActors.Net.Model.Vips;

namespace HaActors.Import.Tests;

/// <summary>How keepalived adjusts values that it cannot use as written. Compared with version 2.2.7 (<c>keepalived -t</c>).</summary>
public sealed class KeepalivedRoundingTests
{
    [Fact]
    public void Sample_configuration_shipped_with_keepalived_imports_as_a_valid_configuration()
    {
        var import = ImportRun.Of(keepalived: """
            global_defs {
               vrrp_skip_check_adv_addr
               vrrp_strict
               vrrp_garp_interval 0
               vrrp_gna_interval 0
            }
            vrrp_instance VI_1 {
                state MASTER
                interface eth0
                virtual_router_id 51
                priority 100
                advert_int 1
                authentication {
                    auth_type PASS
                    auth_pass 1111
                }
                virtual_ipaddress {
                    10.0.10.16
                    10.0.10.17
                }
            }
            virtual_server 10.10.10.2 1358 {
                delay_loop 6
                lb_algo rr
                lb_kind NAT
                persistence_timeout 50
                protocol TCP
                sorry_server 192.168.200.200 1358
                real_server 192.168.200.2 1358 {
                    weight 1
                    HTTP_GET {
                        url {
                          path /testurl/test.jsp
                          digest 640205b7b0fc66c1ea91c463fac6334d
                        }
                        connect_timeout 3
                        retry 3
                        delay_before_retry 3
                    }
                }
            }
            """);

        var settings = import.AssertValid();
        Assert.Null(Assert.Single(settings.Vips).Password);
        Assert.True(Assert.Single(settings.Backends).Balancing.Stick is { NeedsHttp: false });
        Assert.Contains("stick-table { expire = 50s }", import.Text);
        Assert.DoesNotContain("garp-interval", import.Text);
    }

    [Theory]
    [InlineData("advert_int 0.5", "10.0.10.5", RedundancyProtocol.Vrrp2, 1000)]
    [InlineData("advert_int 0.3", "10.0.10.5", RedundancyProtocol.Vrrp2, 1000)]
    [InlineData("advert_int 2.5", "10.0.10.5", RedundancyProtocol.Vrrp2, 3000)]
    [InlineData("version 3\n advert_int 0.015", "10.0.10.5", RedundancyProtocol.Vrrp3, 20)]
    [InlineData("version 3\n advert_int 60", "10.0.10.5", RedundancyProtocol.Vrrp3, 40950)]
    public void Advert_interval_is_rounded_to_what_the_protocol_can_encode(
        string lines, string address, RedundancyProtocol protocol, int milliseconds)
    {
        var import = ImportRun.Of(keepalived: Instance(lines, address));

        var vip = Assert.Single(import.AssertValid().Vips);
        Assert.Equal((protocol, TimeSpan.FromMilliseconds(milliseconds)), (vip.Protocol, vip.AdvertInterval));
        Assert.Contains("as keepalived does", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("authentication {\n auth_type PASS\n auth_pass 1111\n }", "")]
    [InlineData(
        "version 2", "keepalived.conf:4: [changes behaviour] version 2: VRRP version 2 does not support IPv6. Imported as version 3.")]
    public void Ipv6_instance_uses_vrrp_version_3(string lines, string warning)
    {
        // The reader in these tests knows no addresses for eth6.
        var import = ImportRun.Of(keepalived: Instance(lines, "2001:db8::10/64").Replace("eth0", "eth6"));

        Assert.Equal(RedundancyProtocol.Vrrp3, Assert.Single(import.AssertValid().Vips).Protocol);
        Assert.Equal(warning, string.Join('\n', import.Warnings));
    }

    [Theory]
    [InlineData("garp_master_repeat 0", 1)]
    [InlineData("garp_master_repeat 7", 7)]
    public void Garp_master_repeat_is_imported_with_a_minimum_of_1(string line, int times) =>
        Assert.Equal(times, Assert.Single(ImportRun.Of(keepalived: Instance(line, "10.0.10.5")).AssertValid().Vips).Garp.Repeat);

    [Fact]
    public void Each_address_beyond_the_vip_limit_produces_a_warning()
    {
        var import = ImportRun.Of(keepalived: Instance(
            "virtual_ipaddress_excluded {\n 10.0.10.99\n 10.0.10.100\n }",
            string.Join('\n', Enumerable.Range(1, 254).Select(host => $"10.0.11.{host}"))));

        Assert.Equal(255, Assert.Single(import.AssertValid().Vips).Addresses.Length);
        Assert.Equal(
            "keepalived.conf:6: [changes behaviour] 10.0.10.100: not imported: a VIP has at most 255 addresses. "
            + "Add this one to another VIP.", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("Pa!ss12", "Pa", true)]
    [InlineData("Pa#ss12", "Pa", true)]
    [InlineData("\"Pa!ss12\"", "Pa!ss12", false)]
    [InlineData("Pa\\!ss12", "Pa!ss12", false)]
    [InlineData("Pass12 ! of the site", "Pass12", false)]
    public void Password_is_truncated_at_a_comment_character_as_in_keepalived(string written, string password, bool hasWarning)
    {
        var import = ImportRun.Of(keepalived: Instance($"authentication {{\n auth_type PASS\n auth_pass {written}\n }}", "10.0.10.5"));

        Assert.Equal(password, Assert.Single(import.AssertValid().Vips).Password?.Text);
        Assert.Equal(
            hasWarning,
            import.Warnings.Any(warning => warning.StartsWith("keepalived.conf:6: [needs action] auth_pass: ", StringComparison.Ordinal)));
        Assert.DoesNotContain(import.Warnings, warning => warning.Contains("Pa", StringComparison.Ordinal));
    }

    private static string Instance(string lines, string addresses) =>
        $"vrrp_instance a {{\n interface eth0\n virtual_router_id 7\n {lines}\n virtual_ipaddress {{\n {addresses}\n }}\n}}\n";
}
