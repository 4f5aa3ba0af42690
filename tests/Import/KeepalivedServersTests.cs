using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Import.Tests;

/// <summary>Import of <c>virtual_server</c> blocks. The defaults are those of keepalived.conf(5).</summary>
public sealed class KeepalivedServersTests
{
    [Theory]
    [InlineData("", null)]
    [InlineData("enable_sni", "www.example.com")]
    [InlineData("sni_name", "www.example.com")]
    [InlineData("sni_name tls.example.com", "tls.example.com")]
    public void Https_check_sends_the_server_name_that_keepalived_sends(string line, string? name)
    {
        var import = ImportRun.Of(keepalived: $$"""
            virtual_server 10.0.10.50 443 {
                virtualhost www.example.com
                real_server 10.0.10.3 443 {
                    SSL_GET {
                        url { path /up }
                        {{line}}
                    }
                }
            }
            """);

        var backend = Assert.Single(import.AssertValid().Backends);
        Assert.Equal(name, Assert.IsType<HttpProbeSettings>(Check(backend, "s1")!.Probe).Tls!.Sni);
        Assert.DoesNotContain("unknown or unsupported", import.ErrorText);
    }

    [Fact]
    public void Virtual_server_becomes_a_frontend_and_a_backend()
    {
        var settings = ImportRun.Of(keepalived: """
            virtual_server 10.0.10.50 80 {
                delay_loop 6
                lb_algo wlc
                lb_kind NAT
                protocol TCP
                sorry_server 10.0.10.9 8080
                real_server 10.0.10.3 80 {
                    weight 3
                    HTTP_GET {
                        url {
                          path /health
                          status_code 200
                        }
                        connect_timeout 3
                    }
                }
            }
            """).AssertValid();

        Assert.Equal("10.0.10.50:80", Assert.Single(Assert.Single(settings.Frontends).Binds).ToString());
        var backend = Assert.Single(settings.Backends);
        Assert.Equal(BalanceAlgorithm.LeastConnections, backend.Balance);
        Assert.Equal(TimeSpan.FromSeconds(6), backend.CheckOf(backend.Servers.Single(server => server.Name == "s1"))!.Inter);
        Assert.Equal(
            [("s1", 3, false), ("sorry", 100, true)],
            backend.Servers.Select(server => (server.Name, server.Weight, server.Backup)).Order());
    }

    [Fact]
    public void Each_real_server_keeps_its_own_checker()
    {
        var import = ImportRun.Of(keepalived: Service("""
            real_server 10.0.10.3 80 {
                inhibit_on_failure
                notify_down "/usr/bin/logger down"
                HTTP_GET {
                    url {
                        path /health
                        virtualhost www.example.com
                    }
                    connect_port 8080
                    retry 2
                    delay_before_retry 1
                }
                PING_CHECK {
                }
            }
            real_server 10.0.10.4 80 {
                connect_timeout 2
                TCP_CHECK {
                    bindto 10.0.10.1
                }
            }
            real_server 10.0.10.5 80 {
            }
            """));
        var backend = Assert.Single(import.AssertValid().Backends);

        Assert.Null(backend.Check);
        var (http, tcp, none) = (Check(backend, "s1")!, Check(backend, "s2")!, Check(backend, "s3"));
        var probe = Assert.IsType<HttpProbeSettings>(http.Probe);
        Assert.Equal(("/health", "www.example.com"), (probe.Uri.Text, probe.Host));
        Assert.Equal(
            (8080, 1, 3, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(1)),
            (http.Port, http.Rise, http.Fall, http.Timeout, http.FastInter));
        Assert.IsType<TcpProbeSettings>(tcp.Probe);
        Assert.Equal((0, 1, 2, TimeSpan.FromSeconds(2)), (tcp.Port, tcp.Rise, tcp.Fall, tcp.Timeout));
        Assert.Null(none);
        Assert.Equal("case $HA_SERVER in s1) exec /usr/bin/logger down;; esac", backend.Notify.Down[2]);
        Assert.Equal(
            ["lb_kind NAT", "PING_CHECK", "bindto 10.0.10.1"],
            import.Warnings.Select(warning => warning.Split("] ")[1].Split(": ")[0]));
    }

    [Fact]
    public void Checker_shared_by_all_real_servers_becomes_the_backend_check()
    {
        var import = ImportRun.Of(keepalived: Service("""
            real_server 10.0.10.3 80 {
                TCP_CHECK {
                }
            }
            real_server 10.0.10.4 80 {
                TCP_CHECK {
                }
            }
            """));
        var backend = Assert.Single(import.AssertValid().Backends);

        Assert.Contains("mode kernel does not support lb_algo wlc", Assert.Single(import.Warnings));
        Assert.Equal(
            (TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(1), 1, 2),
            (backend.Check!.Inter, backend.Check.Timeout, backend.Check.FastInter, backend.Check.Rise, backend.Check.Fall));
        Assert.All(backend.Servers, server => Assert.Null(server.Health.Check));
    }

    [Fact]
    public void Misc_check_times_out_after_delay_loop_and_is_not_retried()
    {
        var backend = Assert.Single(ImportRun.Of(keepalived: Service("""
            delay_loop 20
            real_server 10.0.10.3 80 {
                MISC_CHECK {
                    misc_path "/usr/local/bin/look 10.0.10.3"
                }
            }
            """)).AssertValid().Backends);

        Assert.Equal((TimeSpan.FromSeconds(20), 1), (backend.Check!.EffectiveTimeout, backend.Check.Fall));
    }

    [Fact]
    public void Real_server_weight_defaults_to_1()
    {
        var backend = Assert.Single(ImportRun.Of(keepalived: Service("""
            real_server 10.0.10.3 80 {
                weight 3
            }
            real_server 10.0.10.4 80 {
            }
            """)).AssertValid().Backends);

        Assert.Equal([3, 1], backend.Servers.Select(server => server.Weight));
    }

    [Theory]
    [InlineData("lb_algo rr\nlb_kind NAT", BalanceAlgorithm.RoundRobin, true)]
    [InlineData("lb_algo sh\nlb_kind NAT\nprotocol TCP", BalanceAlgorithm.Source, true)]
    [InlineData("lb_algo rr", BalanceAlgorithm.RoundRobin, true)]
    [InlineData("lb_algo rr\nlb_kind TUN", BalanceAlgorithm.RoundRobin, false)]
    [InlineData("lb_algo rr\nlb_kind NAT\npersistence_timeout 50", BalanceAlgorithm.RoundRobin, true)]
    [InlineData("lb_algo lc\nlb_kind NAT", BalanceAlgorithm.LeastConnections, false)]
    public void Lb_kind_NAT_is_imported_as_kernel_mode_if_all_other_settings_allow_it(
        string settings, BalanceAlgorithm balance, bool isKernel)
    {
        var import = ImportRun.Of(keepalived: Service($"{settings}\nreal_server 10.0.10.3 80 {{\nTCP_CHECK {{\n}}\n}}"));
        var services = import.AssertValid();

        Assert.Equal(isKernel, Assert.Single(services.Frontends).Kernel is not null);
        var backend = Assert.Single(services.Backends);
        Assert.Equal((balance, isKernel), (backend.Balance, backend.Balancing.SourceClient));
        Assert.Equal(
            !isKernel, import.Warnings.Any(warning => warning.Contains("connections go through the proxy", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("persistence_timeout 50", 50)]
    [InlineData("persistence_timeout\nprotocol UDP", 360)]
    public void Persistence_timeout_is_imported_as_a_stick_table_in_kernel_mode(string settings, int seconds)
    {
        var import = ImportRun.Of(keepalived: Service($"lb_algo rr\n{settings}\nreal_server 10.0.10.3 80 {{\n}}"));
        var services = import.AssertValid();

        Assert.NotNull(Assert.Single(services.Frontends).Kernel);
        Assert.Equal(TimeSpan.FromSeconds(seconds), Assert.Single(services.Backends).Balancing.Stick?.Expire);
        Assert.Contains("[changes behaviour] persistence_timeout", Assert.Single(import.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lb_algo sh", BalanceAlgorithm.Source, "")]
    [InlineData("lb_algo mh\nprotocol UDP", BalanceAlgorithm.Source, "")]
    [InlineData("lb_algo wrr", BalanceAlgorithm.Random, "lb_algo wrr")]
    [InlineData("", BalanceAlgorithm.Random, "lb_algo wlc")]
    [InlineData("lb_algo rr\npersistence_timeout 50", BalanceAlgorithm.Source, "lb_algo rr, persistence_timeout 50")]
    public void Direct_routing_is_imported_as_kernel_mode_with_hash_balancing(string settings, BalanceAlgorithm balance, string warnings)
    {
        var import = ImportRun.Of(keepalived: Service($"lb_kind DR\n{settings}\nreal_server 10.0.10.3 8080 {{\n}}"));
        var services = import.AssertValid();

        Assert.True(Assert.Single(services.Frontends).Kernel is { IsDirect: true });
        var backend = Assert.Single(services.Backends);
        Assert.Equal((balance, "10.0.10.3:80"), (backend.Balance, Assert.Single(backend.Servers).Address));
        Assert.Equal(warnings, string.Join(", ", import.Warnings.Select(warning => warning.Split("] ")[1].Split(": ")[0])));
    }

    [Theory]
    [InlineData("lb_algo fo", "", "lb_algo fo")]
    [InlineData("sorry_server 127.0.0.1 80", "", "a server on a node")]
    [InlineData("", "unicast_src_ip 10.0.10.1\nunicast_peer { 10.0.10.3 }", "a server on a node")]
    public void Direct_routing_falls_back_to_the_proxy_if_kernel_mode_cannot_support_the_settings(
        string settings, string instance, string reason)
    {
        var import = ImportRun.Of(keepalived: Service($"lb_kind DR\n{settings}\nreal_server 10.0.10.3 80 {{\n}}")
            + $"vrrp_instance a {{\ninterface eth0\nvirtual_router_id 5\nvirtual_ipaddress {{ 10.0.10.50 }}\n{instance}\n}}");

        Assert.Null(Assert.Single(import.AssertValid().Frontends).Kernel);
        Assert.Contains(import.Warnings, warning => warning.Contains(reason, StringComparison.Ordinal));
    }

    [Fact]
    public void Real_servers_of_a_direct_routing_group_are_imported_with_one_of_the_group_ports()
    {
        var services = ImportRun.Of(keepalived: "virtual_server_group g {\n10.0.10.50 80\n10.0.10.50 443\n}\n"
            + "virtual_server group g {\nlb_kind DR\nreal_server 10.0.10.3 0 {\n}\nreal_server 10.0.10.4 443 {\n}\n}").AssertValid();

        Assert.Equal([80, 443], Assert.Single(services.Backends).Servers.Select(server => server.Port));
    }

    [Fact]
    public void Udp_virtual_server_is_imported_as_kernel_mode_with_warnings_for_unsupported_settings()
    {
        var import = ImportRun.Of(keepalived: Service("protocol UDP\nlb_algo lc\nreal_server 10.0.10.3 53 {\nuthreshold 10\n}")
            + Service("lb_kind TUN\nlb_algo rr\nprotocol UDP\npersistence_timeout 50\nreal_server 10.0.10.3 53 {\n}")
                .Replace("10.50 80", "10.51 53", StringComparison.Ordinal)
            + Service("real_server 10.0.10.3 80 {\n}"));
        var services = import.AssertValid();

        Assert.Equal(
            ["10.0.10.50:80", "udp 10.0.10.50:80", "udp 10.0.10.51:53"],
            services.Frontends.SelectMany(frontend => frontend.Endpoints).Order());
        Assert.Equal(
            [(BalanceAlgorithm.LeastConnections, false), (BalanceAlgorithm.RoundRobin, true), (BalanceAlgorithm.RoundRobin, false)],
            services.Backends.OrderBy(backend => backend.Name).Select(backend => (backend.Balance, backend.Balancing.SourceClient)));
        Assert.Equal(5, import.Warnings.Count());
    }

    private static CheckSettings? Check(BackendSettings backend, string server) =>
        backend.CheckOf(backend.Servers.Single(each => each.Name == server));

    private static string Service(string inner) => "virtual_server 10.0.10.50 80 {\n" + inner + "\n}\n";
}
