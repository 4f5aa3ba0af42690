using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Tests.Import;

/// <summary>Import of <c>virtual_server</c> blocks. The defaults are those of keepalived.conf(5).</summary>
public sealed class KeepalivedServersTests
{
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
        Assert.Equal(("/health", "www.example.com"), (probe.Uri, probe.Host));
        Assert.Equal(
            (8080, 1, 3, TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(1)),
            (http.Port, http.Rise, http.Fall, http.Timeout, http.FastInter));
        Assert.IsType<TcpProbeSettings>(tcp.Probe);
        Assert.Equal((0, 1, 2, TimeSpan.FromSeconds(2)), (tcp.Port, tcp.Rise, tcp.Fall, tcp.Timeout));
        Assert.Null(none);
        Assert.Equal(
            ["lb_kind NAT", "notify_down /usr/bin/logger down", "PING_CHECK", "bindto 10.0.10.1"],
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
    [InlineData("lb_algo rr\nlb_kind DR", BalanceAlgorithm.RoundRobin, false)]
    [InlineData("lb_algo rr\nlb_kind NAT\npersistence_timeout 50", BalanceAlgorithm.RoundRobin, false)]
    [InlineData("lb_algo lc\nlb_kind NAT", BalanceAlgorithm.LeastConnections, false)]
    public void Nat_becomes_kernel_mode_if_all_other_settings_allow_it(string settings, BalanceAlgorithm balance, bool isKernel)
    {
        var import = ImportRun.Of(keepalived: Service($"{settings}\nreal_server 10.0.10.3 80 {{\nTCP_CHECK {{\n}}\n}}"));
        var services = import.AssertValid();

        Assert.Equal(isKernel, Assert.Single(services.Frontends).Kernel is not null);
        var backend = Assert.Single(services.Backends);
        Assert.Equal((balance, isKernel), (backend.Balance, backend.Balancing.SourceClient));
        Assert.Equal(
            !isKernel, import.Warnings.Any(warning => warning.Contains("connections go through the proxy", StringComparison.Ordinal)));
    }

    [Fact]
    public void Udp_becomes_kernel_mode_with_warnings_for_unsupported_settings()
    {
        var import = ImportRun.Of(keepalived: Service("protocol UDP\nlb_algo lc\nreal_server 10.0.10.3 53 {\nuthreshold 10\n}")
            + Service("lb_kind DR\nlb_algo rr\nprotocol UDP\npersistence_timeout 50\nreal_server 10.0.10.3 53 {\n}")
                .Replace("10.50 80", "10.51 53", StringComparison.Ordinal)
            + Service("real_server 10.0.10.3 80 {\n}"));
        var services = import.AssertValid();

        Assert.Equal(
            ["10.0.10.50:80", "udp 10.0.10.50:80", "udp 10.0.10.51:53"],
            services.Frontends.SelectMany(frontend => frontend.Endpoints).Order());
        Assert.Equal(
            [(BalanceAlgorithm.LeastConnections, false), (BalanceAlgorithm.RoundRobin, true), (BalanceAlgorithm.Source, false)],
            services.Backends.OrderBy(backend => backend.Name).Select(backend => (backend.Balance, backend.Balancing.SourceClient)));
        Assert.Equal(5, import.Warnings.Count());
    }

    private static CheckSettings? Check(BackendSettings backend, string server) =>
        backend.CheckOf(backend.Servers.Single(each => each.Name == server));

    private static string Service(string inner) => "virtual_server 10.0.10.50 80 {\n" + inner + "\n}\n";
}
