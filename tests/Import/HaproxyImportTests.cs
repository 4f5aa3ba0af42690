using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Import.Tests;

public sealed class HaproxyImportTests
{
    private const string Mail = """
        global
            daemon
            maxconn 4000
            log 172.31.0.254 local2
        defaults
            mode tcp
            log global
            option tcplog
            option redispatch
            retries 2
            timeout queue 1m
            timeout connect 10s
            timeout client 60000
            timeout server 1m
            maxconn 3000
        listen stats
            bind *:9000
            mode http
            stats enable
            stats uri /
            stats auth admin:secret
            stats admin if TRUE
        frontend smtp.in
            bind 10.0.10.3:25
            use_backend mail
        backend mail
            balance roundrobin
            option smtpchk HELO proxy
            server m1 10.0.10.1:25 check inter 5s
            server m2 10.0.10.2:25 check inter 5s backup
        """;

    [Fact]
    public void Mail_relay_configuration_is_imported()
    {
        var import = ImportRun.Of(haproxy: Mail);
        var settings = import.AssertValid();

        var frontend = Assert.Single(settings.Frontends);
        Assert.Equal(("smtp-in", "mail", 3000), (frontend.Name, frontend.Backend, frontend.MaxConnections));
        var backend = Assert.Single(settings.Backends);
        Assert.Equal(
            (TimeSpan.FromSeconds(10), TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(1)),
            (backend.Timeouts.Connect, frontend.Timeouts.Client, backend.Timeouts.Server));
        Assert.Equal(
            (2, Redispatch.Last, TimeSpan.FromMinutes(1)),
            (backend.Balancing.Retries, backend.Balancing.Redispatch, backend.Balancing.QueueTimeout));
        Assert.Equal(TimeSpan.FromSeconds(5), backend.Check!.Inter);
        Assert.Contains("type = smtp", import.Text);
        Assert.Contains("helo = \"proxy\"", import.Text);
        Assert.Equal([false, true], backend.Servers.Select(server => server.Backup));
        Assert.Contains("http { bind = \"*:9000\", auth = [\"admin:secret\"], aliases = [\"/\"] }", import.Text);
        Assert.Contains("sessions { to = \"syslog:172.31.0.254:514\", facility = local2, tag = \"haproxy\" }", import.Text);
    }

    [Fact]
    public void Mail_relay_configuration_is_imported_without_warnings() => Assert.Empty(ImportRun.Of(haproxy: Mail).Warnings);

    [Fact]
    public void Stats_logins_are_imported_as_read_only_if_stats_admin_is_absent() =>
        Assert.Contains(
            "viewers = [\"admin:secret\"]", ImportRun.Of(haproxy: Mail.Replace("stats admin if TRUE", "", StringComparison.Ordinal)).Text);

    [Fact]
    public void Disabled_sections_are_imported_as_disabled()
    {
        var import = ImportRun.Of(haproxy: """
            defaults
                disabled
            listen stats
                bind *:9000
                stats auth a:b
                mode http
            frontend www
                enabled
                bind *:80
                default_backend app
            frontend old
                bind *:80
                default_backend spare
            backend app
                enabled
                server s1 10.0.10.4:80
            backend spare
                server s1 10.0.10.5:80
            """);
        var settings = import.AssertValid();

        Assert.Equal("www", Assert.Single(settings.Frontends).Name);
        Assert.Matches(@"(?s)old \{.*disabled = true.*backends \{", import.Text);
        Assert.Equal([("app", false), ("spare", true)], settings.Backends.Select(backend => (backend.Name, backend.Servers[0].Disabled)));
        Assert.Null(import.Settings!.Admin.Http);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData(
        "http-request deny deny_status 429 if { sc_http_err_rate(0) gt 10 }",
        "http-err-rate { over = \"src/32/128 http-err-rate 10/30s\", then = \"deny 429\" }")]
    [InlineData("http-request tarpit if many", "http-req-rate { over = \"src/32/128 http-req-rate 99/10s\", then = \"tarpit 20s\" }")]
    [InlineData("http-request allow if { src 10.0.0.0/8 }\nhttp-request tarpit if many", "20s\", if = \"not src-10-0-0-0-8\"")]
    [InlineData(
        "http-request reject if { sc0_bytes_out_rate gt 5000000 }",
        "bytes-out-rate { over = \"src/32/128 bytes-out-rate 5000000/1m\", then = reject }")]
    public void Deny_rules_with_stick_table_rate_conditions_are_imported_as_rate_limits(string line, string limit)
    {
        var import = ImportRun.Of(haproxy: $"""
            defaults
                mode http
                timeout client 30s
                timeout server 30s
                timeout tarpit 20s
            frontend www
                bind :80
                stick-table type ip size 100k expire 1m store http_req_rate(10s),http_err_rate(30s),bytes_out_rate(1m)
                http-request track-sc0 src
                acl many sc_http_req_rate(0) ge 100
                {line}
                default_backend app
            backend app
                server s1 10.0.10.4:80
            """);
        import.AssertValid();

        Assert.Empty(import.Warnings);
        Assert.Contains(limit, import.Text);
    }

    [Fact]
    public void Import_preserves_rule_order_and_acl_semantics()
    {
        var import = ImportRun.Of(haproxy: """
            defaults
                mode http
                option forwardfor
                option http-server-close
                option http-buffer-request
            frontend www
                bind :80
                rspadd X-Served-By:\ proxy
                acl app path_beg -i /app/
                acl app hdr(host) -i app.example.com
                acl few nbsrv(app) ge 2
                http-request deny deny_status 405 if METH_TRACE
                use_backend app if app few or { path_end .php }
                redirect location /new code 301 if { path /old } !app
                default_backend rest
            backend app
                server s1 10.0.10.4:80
            backend rest
                server s1 10.0.10.5:80
            """);
        import.AssertValid();

        Assert.Empty(import.Warnings);
        Assert.Contains("response-rules = [\"add-header X-Served-By proxy\"]", import.Text);
        Assert.Contains("app = [\"path-beg -i /app/\", \"hdr(host) -i app.example.com\"]", import.Text);
        Assert.Contains("few = \"nbsrv(app) lt 2\"", import.Text);
        var rules = import.Text[import.Text.IndexOf("rules = [", StringComparison.Ordinal)..];
        Assert.Matches(
            "deny 405 if METH_TRACE.*redirect location /new code 301 if path-old and not app.*use-backend app if app and not few or "
            + "path-end-php", rules.ReplaceLineEndings(" "));
        Assert.Contains("forwarded-for = true", import.Text);
        Assert.Contains("http-server-close = true", import.Text);
        Assert.Contains("buffer-requests = true", import.Text);
    }

    [Fact]
    public void Servers_keep_their_check_intervals_and_targets()
    {
        var import = ImportRun.Of(haproxy: """
            backend app
                mode http
                option httpchk GET /health
                default-server inter 10s fall 5
                server s1 10.0.10.4:80 check send-proxy check-send-proxy
                server s2 10.0.10.5:80 check inter 60s backup
                server s3 10.0.10.6:80 check port 8080 addr 10.0.10.7
            """);

        var backend = Assert.Single(import.AssertValid().Backends);
        Assert.Empty(import.Warnings);
        var checks = backend.Servers.Select(server => backend.CheckOf(server)!).ToArray();
        Assert.Equal([10, 60, 10], checks.Select(check => (int)check.Inter.TotalSeconds));
        Assert.Equal([10, 60, 10], checks.Select(check => (int)check.EffectiveTimeout.TotalSeconds));
        Assert.All(checks, check => Assert.Equal(5, check.Fall));
        Assert.Equal(
            ["10.0.10.4:80", "10.0.10.5:80", "10.0.10.7:8080"],
            backend.Servers.Zip(checks, (server, check) => $"{check.TargetOf(server).Host}:{check.TargetOf(server).Port}"));
        Assert.Equal(ProxyHeader.Version1, checks[0].TargetOf(backend.Servers[0]).SendProxy);
    }

    [Fact]
    public void Frontend_with_plain_and_tls_binds_is_split_in_two_that_share_their_rules()
    {
        var import = ImportRun.Of(haproxy: """
            frontend www
                mode http
                bind *:80
                bind *:443 ssl crt /nowhere/site.pem alpn h2,http/1.1
                http-request redirect scheme https code 301 unless { ssl_fc }
                http-request set-header X-Forwarded-Proto https if { ssl_fc }
                default_backend app
            backend app
                mode http
                server s1 10.0.10.4:80 check
                option httpchk GET /health
                http-check expect status 200
            """);

        var plain =
            import.Text[import.Text.IndexOf("www {", StringComparison.Ordinal)..import.Text.IndexOf("www-tls =", StringComparison.Ordinal)];
        var tls = import.Text[import.Text.IndexOf("www-tls =", StringComparison.Ordinal)..];
        Assert.Contains("[\"redirect scheme https code 301 if not ssl-fc\", \"set-header X-Forwarded-Proto https if ssl-fc\"]", plain);
        Assert.DoesNotContain("rules", tls);
        Assert.Contains("certificates = [\"/nowhere/site.pem\"], alpn = [\"h2\", \"http/1.1\"]", tls);
        Assert.Contains("type = http, method = GET, uri = \"/health\", request-form = \"bare-1.0\", expect-status = \"200\"", import.Text);
        Assert.Empty(import.Warnings);
        // The certificate is the only thing that is missing here.
        Assert.All(import.Errors, error => Assert.Contains("/nowhere/site.pem", error.ToString()));
    }

    [Fact]
    public void Monitor_frontend_without_a_backend_is_imported()
    {
        var import = ImportRun.Of(haproxy: """
            defaults
                mode http
            frontend service
                bind *:8081
                monitor-uri /alive
                monitor fail if { nbsrv(app) lt 1 }
            backend app
                server s1 10.0.10.4:80 check
            """);
        Assert.Equal("", Assert.Single(import.AssertValid().Frontends).Backend);

        Assert.Empty(import.Warnings);
        Assert.Contains("monitor-uri = \"/alive\"", import.Text);
        Assert.Contains("monitor-fail = \"nbsrv-app-lt-1\"", import.Text);
    }

    [Fact]
    public void Sni_routing_in_mode_tcp_is_imported_as_the_server_names_setting()
    {
        var import = ImportRun.Of(haproxy: """
            frontend tls
                bind *:443
                tcp-request inspect-delay 3s
                tcp-request content accept if { req_ssl_hello_type 1 }
                use_backend shop if { req_ssl_sni -i shop.example.com }
                default_backend rest
            backend shop
                server s1 10.0.10.4:443 send-proxy-v2
            backend rest
                server s1 10.0.10.5:443
            """);
        import.AssertValid();

        Assert.Empty(import.Warnings);
        Assert.Contains("server-names = [\"shop.example.com shop\"]", import.Text);
        Assert.Contains("send-proxy = v2", import.Text);
    }

    [Fact]
    public void First_log_line_sets_the_destination_and_facility()
    {
        var import =
            ImportRun.Of(haproxy: "global\n log /dev/log local0\n log /dev/log local1 notice\nbackend app\n server s1 10.0.10.4:80\n");
        import.AssertValid();

        Assert.Contains("sessions { to = \"syslog:/dev/log\", facility = local0, tag = \"haproxy\" }", import.Text);
    }

    [Fact]
    public void Sni_acls_become_use_backend_rules()
    {
        var import = ImportRun.Of(haproxy: """
            frontend tls
                bind *:443
                acl shop req_ssl_sni -i shop.example.com
                acl shop req.ssl_sni -m end .shop.example.com
                acl office src 10.0.0.0/8
                use_backend shop if shop or { req.ssl_sni cart.example.com }
                use_backend shop if shop office
                use_backend none if { req.ssl_sni none.example.com }
                default_backend rest
            backend shop
                server s1 10.0.10.4:443
            backend rest
                server s1 10.0.10.5:443
            """);
        import.AssertValid();

        Assert.Contains("use-backend shop if shop or sni-cart-example-com", import.Text);
        Assert.Contains("use-backend shop if shop and office", import.Text);
        Assert.Equal(["haproxy.cfg:8"], import.Warnings.Select(warning => string.Join(':', warning.Split(':')[..2])));
    }

    [Fact]
    public void Unknown_variables_are_dropped_from_an_imported_log_format()
    {
        var import = ImportRun.Of(haproxy: """
            defaults
                mode http
                option httplog
                log-format "%ci [%tr] %[ssl_fc_sni] %sslv %{+Q}r"
            listen www
                bind *:80
                server s1 10.0.10.4:80
            listen usual
                bind *:81
                option httplog
                server s1 10.0.10.4:80
            """);

        Assert.Equal(["%ci [%tr] - - %{+Q}r", ""], import.AssertValid().Frontends.Select(frontend => frontend.LogFormat));
        Assert.Contains(
            import.Warnings,
            warning => warning.EndsWith("log-format %[ssl_fc_sni] %sslv: not supported, logged as a dash.", StringComparison.Ordinal));
    }

    [Fact]
    public void Server_template_expands_to_one_server_per_address()
    {
        var import = ImportRun.Of(
            haproxy: "global\n tune.bufsize 65536\nlisten www\n bind *:80\n server-template web 1-3 tasks.web:8080 check\n"
                + " server extra 10.0.10.4:80\n");

        Assert.Equal(
            ["web1 tasks.web/1/3", "web2 tasks.web/2/3", "web3 tasks.web/3/3", "extra 10.0.10.4"],
            import.AssertValid().Backends.Single().Servers.Select(server => $"{server.Name} {server.Lookup}"));
        Assert.DoesNotContain(
            import.Warnings,
            warning => warning.Contains("template", StringComparison.Ordinal) || warning.Contains("bufsize", StringComparison.Ordinal));
    }

    [Fact]
    public void Header_captures_are_imported()
    {
        var import = ImportRun.Of(haproxy: """
            listen www
                mode http
                bind *:80
                capture request header Host len 64
                capture request header User-Agent len 128
                capture response header Location len 20
                server s1 10.0.10.4:80
            """);
        var http = Assert.Single(import.AssertValid().Frontends).Http!;

        Assert.Empty(import.Warnings);
        Assert.Equal([("Host", 64), ("User-Agent", 128)], http.RequestCaptures.Select(capture => (capture.Name, capture.Length)));
        Assert.Equal([("Location", 20)], http.ResponseCaptures.Select(capture => (capture.Name, capture.Length)));
    }

    [Fact]
    public void Stick_table_and_hashing_are_imported()
    {
        var import = ImportRun.Of(haproxy: """
            listen imap
                bind *:143
                balance source
                hash-type consistent
                stick-table type ip size 200k expire 30m peers mates
                stick on src
                server s1 10.0.10.4:143
            """);
        import.AssertValid();

        Assert.Empty(import.Warnings);
        Assert.Contains("stick = \"on src\"", import.Text);
        Assert.Contains("stick-table { type = ip, size = 204800, expire = 30m }", import.Text);
    }

    [Fact]
    public void Http_check_option_disable_on_404_is_imported()
    {
        var import = ImportRun.Of(
            haproxy: "backend b\n    option httpchk GET /alive\n    http-check disable-on-404\n    server s1 10.0.10.4:80 check\n");

        Assert.True(Assert.IsType<HttpProbeSettings>(Assert.Single(import.AssertValid().Backends).Check!.Probe).DrainsOn404);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("stick on dst", "    stick on dst")]
    [InlineData("ha.backends.b.servers.s2.address = 10.0.10.6", "    server s2 10.0.10.6 check\n")]
    [InlineData("without ha.backends.b.servers.s2.address", "    server s2 10.0.10.6 check\n")]
    [InlineData("balance rdp-cookie", "    balance rdp-cookie")]
    [InlineData("http-check expect hdr name x", "    option httpchk\n    http-check expect hdr name x")]
    public void Unsupported_backend_setting_produces_a_warning(string about, string line) =>
        Assert.Contains(
            ImportRun.Of(haproxy: $"backend b\n    server s1 10.0.10.4:80 check\n{line}\n").Warnings,
            warning => warning.Contains("] " + about, StringComparison.Ordinal));

    [Theory]
    [InlineData("nonsense here")]
    [InlineData("frontend")]
    [InlineData("frontend f\n bind\n acl\n acl a\n use_backend\n http-request\n default_backend\n")]
    [InlineData(
        "backend b\n server\n server s\n balance\n option\n timeout\n cookie\n http-check\n tcp-check\n option httpchk\n option tcp-check\n"
        + " server s x check\n")]
    [InlineData(
        "listen l\n mode http\n bind *:80\n http-request deny if { path\n acl x path_beg /a\n redirect location /x if !\n"
        + " server s 10.0.0.1:1\n")]
    [InlineData("listen l\n mode http\n bind *:80\n cookie\n server s 10.0.0.1:1\n")]
    [InlineData("frontend f\n bind 'open\n")]
    public void Broken_files_are_read_without_a_crash(string text) =>
        Assert.Equal(0, ImportRun.Of(haproxy: text).Status);
}
