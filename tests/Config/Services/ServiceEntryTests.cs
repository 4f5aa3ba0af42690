using HaActors.Config.Syntax;
using HaActors.Config.Tests.Schema;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Services;

public sealed class ServiceEntryTests
{
    [Theory]
    [InlineData("tcp, listen = 22", 22, "Tcp", false, 480)]
    [InlineData("smtp", 25, "Mail", false, 15)]
    [InlineData("submission", 587, "Mail", false, 15)]
    [InlineData("submissions", 465, "Mail", true, 15)]
    [InlineData("imap", 143, "Mail", false, 35)]
    [InlineData("imaps", 993, "Mail", true, 35)]
    [InlineData("pop3", 110, "Mail", false, 15)]
    [InlineData("pop3s", 995, "Mail", true, 15)]
    [InlineData("ldap", 389, "Ldap", false, 480)]
    [InlineData("ldaps", 636, "Ldap", true, 480)]
    [InlineData("postgresql", 5432, "Postgresql", false, 480)]
    [InlineData("mysql", 3306, "Mysql", false, 480)]
    [InlineData("redis", 6379, "Redis", false, 480)]
    [InlineData("rediss", 6379, "Redis", true, 480)]
    [InlineData("valkey", 6379, "Redis", false, 480)]
    [InlineData("valkeys", 6379, "Redis", true, 480)]
    public void Protocol_selects_port_check_and_idle_time(string protocol, int port, string check, bool usesTls, int minutes)
    {
        var (frontend, backend) = Read($"protocol = {protocol}, to = a");

        Assert.Equal(("x", "x", $"a:{port}"), (frontend.Name, backend.Name, backend.Servers.Single().Address));
        Assert.Equal([$"0.0.0.0:{port}", $"[::]:{port}"], frontend.Endpoints);
        Assert.Equal(($"{check}ProbeSettings", usesTls), (backend.Check!.Probe.GetType().Name, backend.Check.Probe.UsesTls));
        Assert.Equal(minutes, frontend.Timeouts.Tunnel.TotalMinutes);
        Assert.NotNull(backend.Balancing.Failover);
    }

    [Theory]
    [InlineData("dns", "0.0.0.0:53, udp 0.0.0.0:53", typeof(DnsProbeSettings))]
    [InlineData("udp, listen = 514", "udp 0.0.0.0:514", typeof(UdpProbeSettings))]
    [InlineData("udp, listen = 514, check.addr = 10.0.0.9", "udp 0.0.0.0:514", typeof(IcmpProbeSettings))]
    public void Protocol_with_udp_is_forwarded_by_the_kernel_and_has_a_check(string protocol, string endpoints, Type probe)
    {
        var (frontend, backend) = Read($"protocol = {protocol}, to = 10.77.0.21", "ha.backend-defaults.balance = leastconn");

        Assert.NotNull(frontend.Kernel);
        Assert.Equal(endpoints, string.Join(", ", frontend.Endpoints));
        Assert.IsType(probe, backend.Check!.Probe);
    }

    [Theory]
    [InlineData("protocol = postgresql", "", true)]
    [InlineData("protocol = postgresql", "ha.frontend-defaults.tcpka = off", false)]
    [InlineData("protocol = imap", "", false)]
    public void Database_service_probes_its_idle_clients(string protocol, string more, bool probes)
    {
        var frontend = Read($"{protocol}, to = a", more).Frontend;

        Assert.Equal(probes, frontend is { TcpKeepAlive: true, TcpKeepAliveIdle.TotalMinutes: 1 });
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("check { type = https, verify = none }", false)]
    public void Health_path_detects_tls_unless_the_check_names_its_type(string keys, bool detects) => Assert.Equal(
        detects,
        Assert.IsType<HttpProbeSettings>(Read($"listen = 6443, to = a, health = \"/readyz\"\n{keys}").Backend.Check!.Probe).DetectsTls);

    [Fact]
    public void Role_single_writer_is_a_primary() => Assert.Equal(
        new RoleSettings(DatabaseRole.Primary, default) { IsSingleWriter = true },
        Read("protocol = mysql, to = [a, b], role = single-writer").Backend.Check!.Probe.Role);

    [Theory]
    [InlineData("protocol = postgresql, to = [a, b]", "primary")]
    [InlineData("protocol = redis, to-nodes = 1", "primary")]
    [InlineData("protocol = mysql, to = a, backup = b", "single-writer")]
    [InlineData("protocol = postgresql, to = [a, b], check.max-lag = 5s", "primary")]
    public void Database_with_several_servers_needs_a_role(string keys, string advice)
    {
        var error = Assert.Single(TestConfig.Text($"ha.services.x {{ {keys} }}").Errors);

        Assert.Contains($"Write ha.services.x.role = {advice}", $"{error}");
    }

    [Theory]
    [InlineData("protocol = postgresql", "primary and ha.services.x.check { user = NAME, password = SECRET }")]
    [InlineData("protocol = mysql, check.user = monitor", "primary and ha.services.x.check { user = NAME, password = SECRET }")]
    [InlineData("protocol = redis", "primary and ha.services.x.check.password if Redis has one, or choose")]
    [InlineData("protocol = mysql, check { user = monitor, password = p }", "primary, or choose")]
    [InlineData("protocol = redis, check.password = p", "primary, or choose")]
    public void Advice_for_a_role_names_the_account_that_the_check_lacks(string keys, string advice)
    {
        var error = Assert.Single(TestConfig.Text($"ha.services.x {{ to = [a, b], {keys} }}").Errors);

        Assert.Contains($"Write ha.services.x.role = {advice}", $"{error}");
    }

    [Theory]
    [InlineData("role = any", "")]
    [InlineData("role = any, check.type = tcp", "")]
    [InlineData("health = \"/primary\"", "")]
    [InlineData("", "ha.check-defaults.role = any")]
    [InlineData("", "ha.backends.x.check.role = any")]
    public void Role_any_keeps_the_plain_check_and_its_interval(string keys, string more)
    {
        var check = Read($"protocol = postgresql, to = [a, b], {keys}", more).Backend.Check!;

        Assert.Equal((null, 2), (check.Probe.Role, check.Inter.Seconds));
    }

    [Theory]
    [InlineData("role = replica", 30, true)]
    [InlineData("role = prefer-replica", 30, true)]
    [InlineData("role = replica, check.max-lag = 30s", 30, false)]
    [InlineData("role = replica, check.max-lag = 0s", 0, false)]
    [InlineData("role = primary", 0, false)]
    public void Read_roles_have_a_default_lag_that_fails_no_check(string keys, int seconds, bool isAdvisory)
    {
        var role = Read($"protocol = redis, to = [a, b], {keys}").Backend.Check!.Probe.Role!;

        Assert.Equal((seconds, isAdvisory), (role.MaxLag.Seconds, role.IsLagAdvisory));
    }

    [Fact]
    public void Servers_have_weights_backups_and_the_port_of_the_protocol() => Assert.Equal(
        ["a:6379 5 False", "[2001:db8::1]:6379 100 False", "[2001:db8::2]:7 100 False", "b:6379 100 True"],
        Read("""protocol = redis, role = any, listen = 1, to = ["a weight=5", "2001:db8::1", "[2001:db8::2]:7"], backup = b""")
            .Backend.Servers.Select(server => $"{server.Address} {server.Weight} {server.Backup}"));

    [Theory]
    [InlineData("patroni = on", DatabaseRole.Primary, 8008)]
    [InlineData("patroni = 8009, role = replica", DatabaseRole.Replica, 8009)]
    public void Patroni_supplies_the_role(string keys, DatabaseRole expected, int port)
    {
        var role = Read($"protocol = postgresql, to = a, {keys}").Backend.Check!.Probe.Role!;

        Assert.Equal((expected, port), (role.Required, Assert.IsType<PatroniSettings>(role.Manager).Port));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("sni = a.test", true)]
    [InlineData("user = u, password = p", true)]
    public void Check_of_a_tls_port_verifies_if_it_has_a_name_or_sends_a_password(string keys, bool verifies) => Assert.Equal(
        verifies, Assert.IsType<MailProbeSettings>(Read($"protocol = imaps, to = a, check {{ {keys} }}").Backend.Check!.Probe).Tls!.Verify);

    [Fact]
    public void Only_its_own_certificate_makes_a_service_end_tls()
    {
        using var ca = new TestCa();
        var issued = ca.Issue("a.test");
        var files = $"\"{issued.Certificate}\", key = \"{issued.Key}\"";

        var (frontend, backend) = Read($"protocol = imap, to = a, proxy-protocol = on, certificate = {files}");

        Assert.Equal((993, 1), (frontend.Binds[0].Port, frontend.Tls!.Certificates.Length));
        Assert.Equal((143, ProxyHeader.Version2Tls), (backend.Servers[0].Port, backend.Servers[0].SendProxy));
        Assert.False(backend.Check!.Probe.UsesTls);
        Assert.Null(Read("protocol = imap, to = a", $"ha.frontend-defaults.tls {{ certificates = {files} }}").Frontend.Tls);
    }

    [Fact]
    public void General_defaults_change_the_tuning_but_not_the_protocol()
    {
        var (frontend, backend) = Read("protocol = imap, to = a", """
            ha.frontend-defaults { mode = http, timeout-tunnel = 1h }
            ha.backend-defaults.server-failover = off
            ha.check-defaults { type = http, inter = 3s }
            """);

        Assert.Equal((null, null), (frontend.Http, backend.Balancing.Failover));
        Assert.Equal((1, 3), (frontend.Timeouts.Tunnel.Hours, backend.Check!.Inter.Seconds));
        Assert.IsType<MailProbeSettings>(backend.Check.Probe);
    }

    [Fact]
    public void Access_lists_precede_the_written_rules_and_equal_their_expansion()
    {
        var result = TestConfig.Text("""
            ha.service-defaults.allow = 10.0.0.0/8
            ha.services.x { listen = 22, to = a, allow += 192.0.2.0/24, deny = 10.1.0.0/16 }
            ha.frontends.x.connection-rules += accept
            """);
        string[] rules = ["reject if { src 10.1.0.0/16 }", "reject unless { src 10.0.0.0/8 192.0.2.0/24 }", "accept"];
        var written = Read("listen = 22, to = a", $"ha.frontends.x.connection-rules = [\"{string.Join("\", \"", rules)}\"]").Frontend;

        var expanded = (ConfigList)result.Expanded!.Value.Find(["ha", "frontends", "x", "connection-rules"])!;
        Assert.Equal(rules, expanded.Items.Cast<ConfigScalar>().Select(rule => rule.Text));
        Assert.Equal(written.ConnectionRules.Select(Describe), result.Settings!.Services.Frontends[0].ConnectionRules.Select(Describe));

        static string Describe(HttpRule rule) => rule.When switch
        {
            HttpCondition.Source source => $"{rule.Action} if {string.Join(' ', source.Networks)}",
            HttpCondition.Not negated => $"not {Describe(rule with { When = negated.Part })}",
            _ => $"{rule.Action}",
        };
    }

    [Fact]
    public void Services_sites_and_their_paths_can_use_the_nodes()
    {
        var backends = TestConfig.ReadValid("""
            ha.services.x { protocol = imap, to-nodes = 81, backup = b }
            ha.sites."a.test" { to-nodes = 81, sticky = on, paths { "/same".timeout = 1m, "/other".to = "b:80" } }
            ha.sites."b.test" { to = "b:80", paths."/mail".to-nodes = 81 }
            """).Services.Backends.Where(backend => backend is { Discovery: NodeDiscovery { Port: 81 }, PreferLocal: true });

        Assert.Equal(
            ["a.test 0 ", "a.test/same 0 site-a_test", "b.test/mail 0 ", "x 1 "],
            backends.Select(each => $"{each.Title} {each.Servers.Length} {each.SharesServersOf}").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("to = a", "", "needs listen")]
    [InlineData("listen = 22", "", "needs to")]
    [InlineData("listen = 70000, to = \"a:1\"", ".listen", "1-65535")]
    [InlineData("listen = 22, to-nodes = 0", ".to-nodes", "1-65535")]
    [InlineData("listen = 22, to = a, to-nodes = 23", ".to", "cannot be combined")]
    [InlineData("listen = 22, to = a, role = primary", ".role", "applies only to")]
    [InlineData("protocol = mysql, to = a, patroni = on", ".patroni", "applies only to postgresql")]
    [InlineData("protocol = mysql, to = a, certificate = /a.pem", ".certificate", "negotiate TLS with the server")]
    [InlineData("protocol = postgresql, to = a, certificate = /a.pem", ".certificate", "tls.alpn = [postgresql]")]
    [InlineData("protocol = udp, to = a", "", "needs listen")]
    [InlineData("protocol = mqtt, to = a", ".protocol", "needs only its port")]
    [InlineData("protocol = https, to = a", ".protocol", "/readyz")]
    [InlineData("protocol = dns, to = a, allow = 10.0.0.0/8", ".allow", "without inspection")]
    [InlineData("protocol = dns, to = a, proxy-protocol = on", ".proxy-protocol", "without inspection")]
    [InlineData("protocol = dns, to = a, timeout = 1m", ".timeout", "without inspection")]
    [InlineData("protocol = dns, to = a, certificate = /a.pem", ".certificate", "without inspection")]
    [InlineData("protocol = dns, to = a, backend.retries = 1", ".backend.retries", "mode kernel")]
    [InlineData("protocol = dns, to-nodes = 53", ".to-nodes", "connect to itself")]
    [InlineData("protocol = http, to = a", ".protocol", "ha.sites")]
    [InlineData("protocol = imap, to-nodes = 143", ".to-nodes", "connect to itself")]
    [InlineData("listen = \"10.77.0.11:25\", to-nodes = 25", ".to-nodes", "connect to itself")]
    [InlineData("protocol = imap, to = localhost", ".to", "connect to itself")]
    [InlineData("protocol = imap, to = \"::1\"", ".to", "connect to itself")]
    [InlineData("protocol = imap, to = 10.77.0.11", ".to", "connect to itself")]
    public void Error_names_the_key_of_the_service(string keys, string key, string rule)
    {
        var error = TestConfig.ReadSingleError($"ha.services.x {{ {keys} }}");

        Assert.Equal($"ha.services.x{key}", error.Path);
        Assert.Contains(rule, error.Rule);
    }

    [Fact]
    public void Service_on_a_vip_may_use_its_own_port_on_the_nodes() => Assert.Equal(
        ["10.77.0.100:25"],
        Read("listen = \"10.77.0.100:25\", to-nodes = 25", "ha.vips.v.addresses = 10.77.0.100/24").Frontend.Endpoints);

    [Theory]
    [InlineData("sites.\"tcp://:22\".to = \"a:22\"", "ha.services.ssh")]
    [InlineData("sites.\":22\".to = \"tcp://a:22\"", "ha.services.ssh")]
    [InlineData("sites.\":53\".to = \"udp://a:53\"", "protocol = dns")]
    [InlineData("sites.\":1\".to = \"postgres://u:hunter2@a/db\"", "protocol = postgresql")]
    [InlineData("services.x.to = \"postgres://u:hunter2@a/db\"", "without a scheme; for postgresql")]
    [InlineData("tcp.x.listen = 22", "ha.services.ssh")]
    [InlineData("sites.\"*\".to-nodes = 80", "connect to itself")]
    [InlineData("services.www { listen = 1, to = a }", "the name of another frontend")]
    [InlineData("services.x { listen = 1, to = a, allow = 10.0.0.1 }, frontends.x.mode = kernel", "without inspection")]
    [InlineData("sites { \":1\" { respond = a, frontend-name = x }, \":2\" { respond = b, frontend-name = x } }", "same port")]
    public void Other_form_is_rejected_with_advice(string text, string advice)
    {
        var errors = string.Join('\n', TestConfig.Text($"{SampleBlocks.Base}ha {{ {text} }}").Errors);

        Assert.Contains(advice, errors);
        Assert.DoesNotContain("hunter2", errors);
    }

    [Theory]
    [InlineData("protocol = smtp, to-nodes = 26")]
    [InlineData("protocol = submission, to = \"127.0.0.1:26\"")]
    public void Mail_server_on_the_node_needs_a_decision_about_the_PROXY_header(string keys)
    {
        var text = $"{SampleBlocks.Base}ha.services.x {{ {keys} }}\n";

        TestConfig.ReadValid($"{text}ha.services.x.proxy-protocol = off");
        TestConfig.ReadValid($"{text}ha.service-defaults.proxy-protocol = on");
        Assert.Contains("expect the PROXY header, and then write ha.services.x.proxy-protocol = on", TestConfig.ReadSingleError(text).Rule);
    }

    [Theory]
    [InlineData("sites.\":5432\".to = \"a:80\"", "protocol = postgresql")]
    [InlineData("sites.\":81\".to = \"a:993\"", "protocol = imaps")]
    [InlineData("services.x { listen = 53, to = a }", "protocol = dns")]
    [InlineData("services.x { protocol = imap, listen = [143, 993], to = a }", "protocol = imaps")]
    [InlineData("services.x { protocol = udp, listen = 69, to = a }", "tftp-single-port")]
    [InlineData("services.x { listen = 3306, to = a }", "protocol = mysql")]
    [InlineData("services.x { listen = 1, to = a }, backends.x.servers = \"b:1\"", "replaces the addresses of ha.services.x")]
    public void Likely_mistake_gets_a_warning(string text, string advice) =>
        Assert.Contains(advice, Assert.Single(TestConfig.Text($"ha {{ {text} }}").Warnings));

    [Theory]
    [InlineData(8, false)]
    [InlineData(9, true)]
    public void Host_with_many_checked_udp_ports_gets_a_warning(int ports, bool warns)
    {
        var services = Enumerable.Range(1, ports).Select(port => $"ha.services.x{port} {{ protocol = udp, listen = {port}, to = a }}");

        Assert.Equal(warns, TestConfig.Text(string.Join('\n', services)).Warnings.Any(text => text.Contains("icmp_ratelimit = 0")));
    }

    [Fact]
    public void File_with_only_a_backend_needs_no_interface() =>
        Assert.Equal("lo", TestConfig.ReadValid(TestConfig.App).Services.Node.Interface);

    private static (FrontendSettings Frontend, BackendSettings Backend) Read(string keys, string more = "")
    {
        var result = TestConfig.Text($"ha.services.x {{ {keys} }}\n{more}");
        Assert.Empty(result.Errors);
        Assert.Empty(result.Warnings);
        return (result.Settings!.Services.Frontends.Single(), result.Settings.Services.Backends.Single());
    }
}
