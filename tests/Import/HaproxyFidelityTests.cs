using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>A setting is translated exactly or reported, and a guard that cannot be translated closes its route.</summary>
public sealed class HaproxyFidelityTests
{
    [Theory]
    [InlineData("log global", "global\nlog /dev/log local0\nlog-tag edge", "tag = \"edge\"")]
    [InlineData("bind *:79-81", "", "bind = [\"*:79-81\"]")]
    [InlineData("", "server b 10.0.10.5:80 agent-port 99", "b { address = \"10.0.10.5:80\" }")]
    [InlineData("", "server b 10.0.10.5:80 agent-check agent-port 99", "agent-port = 99")]
    [InlineData("", "server b 10.0.10.5:80 check init-state down", "init-state = down")]
    [InlineData("", @"option httpchk GET / HTTP/1.1\r\nHost:\ a\r\nX-A:\ b", "headers = [\"X-A: b\"]")]
    [InlineData("", "option httpchk\nhttp-check expect string a\nhttp-check expect ! rstring b", "[\"string a\", \"! rstring b\"]")]
    [InlineData("", "option httpchk\nhttp-check expect rstatus ^2\nhttp-check expect ! status 204", "\"200-203,205-299\"")]
    [InlineData("", "option tcp-check\ntcp-check connect port 81", "port = 81")]
    [InlineData("", "option external-check\nexternal-check command /bin/true", "HAPROXY_SERVER_ADDR=")]
    [InlineData("", "stick-table type ip size 1k\nstick on src", "expire = 8760h")]
    [InlineData("", "server b unix@/app.sock\nglobal\nchroot /jail", "unix:/jail/app.sock")]
    [InlineData("", "option httpchk\nhttp-check expect status 200\noption ssl-hello-chk", "type = tls")]
    [InlineData("", "option redispatch 0", "redispatch = never")]
    [InlineData("", "retry-on conn-failure 0rtt-rejected", "redispatch = never")]
    [InlineData("", "balance source\nhash-type consistent\nhash-balance-factor 150", "hash-balance-factor = 150")]
    [InlineData("", "option httpchk\nserver b 10.0.10.5:80 check check-send-proxy", "check { send-proxy = v1 }")]
    [InlineData("", "backend b\nserver b 10.0.10.5:80 check check-ssl verify none port 81 send-proxy-v2-ssl check-send-proxy",
        "check { send-proxy = v2 }")]
    [InlineData("http-response set-header X-A 1 if { res.hdr(x-b) 1 }", "", "set-header X-A 1 if")]
    [InlineData("", "option redispatch\nserver b 10.0.10.5:80", "redispatch = each")]
    [InlineData("", "option redispatch\nserver b 10.0.10.5:80 backup", "redispatch = last")]
    [InlineData("", "option redispatch\nserver b 10.0.10.5:80\nbalance source", "redispatch = last")]
    [InlineData("", "option redispatch\nserver b 10.0.10.5:80\nstick-table type ip size 1k\nstick on src", "redispatch = last")]
    [InlineData("", "option httpchk\ntimeout check 2s\nserver b 10.0.10.5:80 check inter 1s", "timeout = 2s, outlast-inter = true")]
    [InlineData("http-request deny if { path_reg ^/[[:digit:]_]+ }", "", "path-reg ^/[0-9_]+")]
    [InlineData("http-request replace-path ^/[[:lower:]]+ /a", "", "replace-path ^/[a-z]+ /a")]
    [InlineData(@"http-request replace-path /a '/\x62\x25'", "", "replace-path /a /b%%")]
    [InlineData(@"http-request set-path '%[path,regsub(a,\x62\.)]'", "", "regsub(a,b.)")]
    [InlineData("", "listen b\nmode tcp\nbind *:81\nuse_backend b if { req.ssl_alpn h2 }\nserver b 10.0.10.5:80", "\"alpn h2\"")]
    [InlineData("", "option httpchk\nhttp-check expect rstring [^[:upper:]]", "expect-regex = \"[^A-Z]\"")]
    [InlineData("", "defaults\nmode http\ntimeout client 5s\nlisten stats\nbind *:81\nstats auth a:b",
        "{ bind = \"*:81\", viewers = [\"a:b\"], aliases = [\"/haproxy?stats\"] }")]
    [InlineData("http-request use-service prometheus-exporter", "", "pages { address = \"127.0.0.1:27099\", maxconn = 8 }")]
    [InlineData("http-request use-service prometheus-exporter if { path /metrics }", "", "set-header Host 127.0.0.1:27099")]
    [InlineData("http-request return status 404 if { path /a }", "", "return 404 if")]
    [InlineData("http-request return status 404 default-errorfiles if { path /a }", "", "deny 404 if")]
    [InlineData("http-request deny unless { path_dir / }", "", "rules = [\"deny\"]")]
    [InlineData("bind :::81 v6only\noption forwardfor", "", "[::]:81")]
    [InlineData("bind :::81 v4v6\nhttp-request deny if { src 10.0.0.1 }", "", "[::]:81")]
    [InlineData("stick-table type ip size 1k store http_req_rate(9s)\ntcp-request connection track-sc0 src\nhttp-request track-sc0 src", "",
        "rules = [\"track-src in 9s\"]")]
    [InlineData("mode tcp", "option forwardfor", "mode = http")]
    [InlineData("mode tcp\nmonitor-uri /alive", "", "monitor-uri = \"/alive\"")]
    [InlineData("mode tcp\ntimeout http-request 3s", "", "timeout-http-request = 3s")]
    [InlineData("reqadd X-A:\\ 1\nreqidel ^X-A:.*", "", "[\"del-header X-A\", \"add-header X-A 1\"]")]
    [InlineData(@"reqirep ^Host:\ www\.(.*) Host:\ \1", "", "replace-header Host ^www")]
    [InlineData(
        "", "global\nstats socket /run/haactors/a mode 660 level admin", "{ bind = \"/run/haactors/a\", mode = 660, level = admin }")]
    [InlineData("", "listen stats\nbind *:81\nstats uri /lb\nstats auth a:b", "aliases = [\"/lb\"]")]
    public void Fully_supported_setting_is_imported_without_a_warning(string frontend, string backend, string output)
    {
        var import = Import(frontend, backend);

        import.AssertValid();
        Assert.Contains(output, import.Text);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("unique-id-format %ci\nunique-id-header X-Id", "", "request-id-header = \"X-Id\"")]
    [InlineData("", "retry-on conn-failure 503", "retry-on = [\"503\"]")]
    [InlineData("mode tcp\nhttp-request deny if { path /a }", "", "deny if path-a")]
    [InlineData("", "server b 10.0.10.5:80/", "b { address = \"10.0.10.5:80\" }")]
    [InlineData("", "stick on dst", "balance = first")]
    [InlineData("", "resolvers r\nnameserver a 10.0.0.2:8600\nbackend b\nserver-template s 5 _a._tcp.test resolvers r check maxconn 9",
        "{ srv = \"_a._tcp.test\", name-servers = [\"10.0.0.2:8600\"] }")]
    [InlineData("", "server b b.test:80 resolvers r\nresolvers r\nparse-resolv-conf", "resolve-interval = 1s")]
    [InlineData("", "server b b.test:80 resolvers r\nresolvers r\ntimeout resolve 5000", "resolve-interval = 5s")]
    [InlineData("", "server b 0.0.0.0:81", "127.0.0.1:81")]
    [InlineData("", "server a 10.0.10.5:80", "a-9 {")]
    [InlineData("", "server b :81", "127.0.0.1:81")]
    [InlineData("bind LOCALHOST:81", "", "127.0.0.1:81")]
    [InlineData("bind *:81", "server b 10.0.10.5", "10.0.10.5:80")]
    [InlineData("bind *:81", "server b 10.0.10.5:+8000", "10.0.10.5:8081")]
    [InlineData("", "listen b\nmode tcp\nbind *:81-82\nserver b 10.0.10.5", "use-backend b-82 if")]
    public void Partly_supported_setting_is_imported_with_one_warning(string frontend, string backend, string output)
    {
        var import = Import(frontend, backend);

        import.AssertValid();
        Assert.Contains(output, import.Text);
        Assert.Single(import.Warnings);
    }

    [Theory]
    [InlineData("server b 10.0.10.5:80 check\noption tcp-check\ntcp-check send \\xff", "send-binary")]
    [InlineData("server b b.test:80 resolvers inner", "resolvers inner")]
    [InlineData("server b b.test:80 resolvers r\nresolvers r\nparse-resolv-conf", "keeps its last address")]
    [InlineData("option forwardfor\nfrontend b\nbind :::81 v4v6\ndefault_backend web", "::ffff:")]
    [InlineData("listen b\nbind [::]:81\nserver b 10.0.10.5:80 send-proxy", "::ffff:")]
    [InlineData("listen b\nbind *:82,ipv6@:81\nhttp-request set-header X-A %[src]\nserver b 10.0.10.5:80", "::ffff:")]
    [InlineData("option httpclose", "client connections stay open")]
    [InlineData("frontend b\nmode tcp\nbind *:81\nuse_backend web if { path /a }", "before the request arrives")]
    [InlineData("option nolinger", "not reset")]
    [InlineData("option http-pretend-keepalive", "Connection: close")]
    [InlineData("http-request set-path /a\nhttp-request set-header X-A %HU", "rewritten URI")]
    [InlineData("http-request set-header X-A %[hdr(x-b,1)]", "another position")]
    [InlineData("http-request track-sc0 src\nfrontend b\nbind *:81\nhttp-request track-sc0 src\ndefault_backend web", "already tracks")]
    [InlineData("server b 10.0.10.5:80 ws h1", "ws h1")]
    [InlineData("server b 10.0.10.5:80 proto h2", "proto h2")]
    [InlineData("stick on src table other", "table other")]
    [InlineData("stick on src if { queue gt 1 }", "if { queue gt 1 }")]
    [InlineData("http-request deny if { hdr_ip(X-Forwarded-For,-1) 10.0.0.1 }", "requests that repeat the header")]
    [InlineData("tcp-request content accept if WAIT_END", "clients are not held")]
    [InlineData(@"http-request replace-header X-A a '\x0d'", "its value is not supported")]
    [InlineData(@"http-request replace-header X-A a '\x4'", "its value is not supported")]
    [InlineData(@"http-request set-path '%[path,regsub(a,\x2cg)]'", "its value is not supported")]
    [InlineData("http-request add-header X-A café", "sent as Latin-1")]
    [InlineData("balance uri depth 2", "depth 2")]
    [InlineData("balance random\nhash-balance-factor 150", "no load bound")]
    [InlineData("retry-on 0rtt-rejected", "conn-failure is not listed")]
    [InlineData("http-response set-header X-A 1 if { hdr(host) a }", "reads the request")]
    [InlineData("http-response set-header X-A 1 if { hdr_beg(location) a }", "reads the request")]
    [InlineData("http-response set-header X-A 1 unless { cook(a) -m found }", "reads the request")]
    [InlineData("http-request set-path /a if { res.hdr(x-a) 1 }", "reads the response")]
    [InlineData("backend b\noption httpchk\nserver b 10.0.10.5:80 check proto h2", "the check uses HTTP/1. Use type = tcp")]
    [InlineData("stick-table type ip size 1k\nstick on src\nuse-server a if { path /a }", "persistence by cookie or stick")]
    [InlineData("http-request redirect location /a if { nbsrv(misspelt) lt 1 }", "the backend is not defined")]
    [InlineData("timeout tunnel 7d", "imported as 24h")]
    [InlineData("http-request normalize-uri path-merge-slashes", "servers receive the original")]
    [InlineData("option tcp-check\ntcp-check connect\ntcp-check connect port 81", "connect port 81")]
    public void Setting_that_behaves_differently_from_haproxy_produces_a_behaviour_change_warning(string backend, string subject)
    {
        var warning = Assert.Single(Import("", backend).Warnings);

        Assert.Contains("[changes behaviour]", warning);
        Assert.Contains(subject, warning);
    }

    [Theory]
    [InlineData("http-request lua.gate\nhttp-request deny if { var(txn.blocked) -m bool }")]
    [InlineData("filter spoe engine waf config /nowhere\nhttp-request deny if { var(txn.waf.verdict) -m str block }")]
    [InlineData("http-request set-src hdr(x-real-ip)\nhttp-request deny if { src 192.0.2.9 }")]
    [InlineData("http-request set-path /a\nhttp-request deny if { capture.req.uri -m beg /admin }")]
    [InlineData("http-request set-method PUT\nhttp-request deny if METH_PUT")]
    [InlineData("http-request deny if { cook_cnt(a) gt 2 }")]
    [InlineData("http-request deny if { env(IMPORT_TEST_NONE) -m str on }")]
    [InlineData("mode tcp\ndefault_backend none\ntcp-request content reject if { ssl_fc_alpn h2 }")]
    [InlineData("http-response deny if { status 500 }")]
    [InlineData("tcp-response content lua.inspect")]
    [InlineData("ssl-f-use crt a.pem verify required")]
    [InlineData("tcp-request connection reject if { path /invalid-here }")]
    public void Frontend_with_an_untranslatable_access_rule_binds_to_loopback_and_rejects_connections(string rules)
    {
        var import = Import(rules, "");

        var frontend = Assert.Single(import.AssertValid().Frontends);
        Assert.Equal("127.0.0.1:80", $"{Assert.Single(frontend.Binds)}");
        Assert.True(frontend.ConnectionRules is [{ When: null, Action: RejectAction }, ..]);
        Assert.Contains(import.Warnings, warning => warning.Contains(ClosedFrontend.Notice, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("http-request lua.gate if { path /a }", "", "/a", "HTTP/1.1 503")]
    [InlineData("http-request lua.gate if { path /a }", "", "/b", "web: GET /b")]
    [InlineData("", "http-request deny deny_status 9999 if { path /a }", "/a", "HTTP/1.1 503")]
    [InlineData("stats uri /lb", "", "/lb", "stats-in: GET /tables")]
    [InlineData("stats uri /lb", "", "/lb;csv", "stats-in: GET /;csv")]
    [InlineData("stats uri /lb", "", "/", "web: GET /")]
    [InlineData("stats uri /lb\nstats scope .", "", "/lb", "stats-in: GET /proxies/in ")]
    [InlineData("stats uri /lb\nstats scope web", "", "/lb,in;csv", "stats-in: GET /proxies/web;csv ")]
    [InlineData("stats uri /lb\nstats scope misspelt", "", "/lb", "HTTP/1.1 403")]
    [InlineData("stats uri /lb\nstats scope a.b", "backend a.b\nbackend a:b", "/lb", "HTTP/1.1 403")]
    [InlineData("stats uri /lb\nstats scope .\nstats scope web", "", "/lb", "stats-in: GET /tables")]
    [InlineData("stats uri /\nstats auth a:b\nmonitor-uri /health", "", "/health", "HTTP/1.1 200")]
    [InlineData("", "stats uri /lb", "/lb", "stats-backend-web: GET /tables")]
    [InlineData("http-request use-service prometheus-exporter if { path /m }\nhttp-request deny", "", "/m", "status-metrics: GET /metrics")]
    public void Imported_configuration_routes_requests_as_expected(string frontend, string backend, string path, string outcome)
    {
        using var proxy = new ImportedProxy(Import(frontend, backend).AssertValid());

        Assert.StartsWith(outcome, proxy.SendRequest(path));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("option httpchk /own", false)]
    public void Http_check_rules_from_defaults_are_not_inherited_by_a_backend_with_its_own_httpchk(string line, bool isInherited)
    {
        var import = Import("", $"defaults\noption httpchk\nhttp-check expect status 204\nbackend b\nserver b 10.0.10.5:80 check\n{line}");

        Assert.Equal((isInherited, isInherited), (import.Text.Contains("\"204\"", StringComparison.Ordinal), import.Warnings.IsEmpty));
    }

    [Theory]
    [InlineData("http-request deny if { path /a }", true)]
    [InlineData("http-response deny if { status 500 }", true)]
    [InlineData("redirect location /login unless { cook(id) -m found }", true)]
    [InlineData("http-request set-header X-A 1", false)]
    public void Http_rule_in_a_tcp_frontend_produces_a_warning_and_blocks_all_connections_if_it_is_an_access_rule(
        string rule, bool isClosed)
    {
        var import = Import($"mode tcp\nuse_backend raw if {{ src 10.0.0.1 }}\n{rule}", "backend raw\nmode tcp\nserver b 10.0.10.5:22");

        Assert.Equal(isClosed, import.AssertValid().Frontends.Single().ConnectionRules is [{ When: null, Action: RejectAction }, ..]);
        Assert.Contains($"[changes behaviour] {rule}: not imported", string.Join('\n', import.Warnings));
    }

    [Theory]
    [InlineData("use_backend other if { path_beg /a }", "use-backend nobody if not ssl-hello")]
    [InlineData("use_backend other if { hdr_cnt(x-a) eq 0 }", "use-backend nobody if not ssl-hello")]
    [InlineData("use_backend other unless { hdr(host) a }", "\"use-backend other if ssl-hello\"")]
    [InlineData("tcp-request content reject if { method POST }", "reject if not ssl-hello")]
    public void Http_condition_in_mode_tcp_fails_closed_for_plain_text_clients(string rule, string output)
    {
        var import = Import($"mode tcp\n{rule}", "mode tcp\nbackend other\nmode tcp\nserver b 10.0.10.5:80");

        import.AssertValid();
        Assert.Contains(output, import.Text);
        Assert.Contains("needs mode http. The route is closed", Assert.Single(import.Warnings));
    }

    [Theory]
    [InlineData("", "each")]
    [InlineData("roundrobin", "each")]
    [InlineData("static-rr", "each")]
    [InlineData("leastconn", "each")]
    [InlineData("first", "each")]
    [InlineData("random", "each")]
    [InlineData("random(3)", "each")]
    [InlineData("sticky", "each")]
    [InlineData("source", "last")]
    [InlineData("uri", "last")]
    [InlineData("url_param id", "last")]
    [InlineData("hdr(host)", "last")]
    [InlineData("rdp-cookie(a)", "last")]
    [InlineData("hash src", "last")]
    public void Redispatch_waits_for_the_last_retry_only_with_a_hash(string balance, string expected) =>
        Assert.Contains($"redispatch = {expected}", Import("", $"option redispatch\nserver b 10.0.10.5:80\nbalance {balance}").Text);

    [Fact]
    public void All_retryable_errors_reports_the_member_that_is_not_imported() =>
        Assert.Single(
            Import("", "retry-on all-retryable-errors").Warnings, warning => warning.Contains("junk-response", StringComparison.Ordinal));

    [Theory]
    [InlineData("option clitcpka", true, true)]
    [InlineData("no option clitcpka", false, true)]
    [InlineData("no option srvtcpka", true, false)]
    public void Each_side_of_option_tcpka_can_be_cancelled(string line, bool toClients, bool toServers)
    {
        var import = ImportRun.Of(haproxy: $"defaults\noption tcpka\nlisten a\nbind *:80\nserver a 10.0.10.4:80\n{line}");

        Assert.Equal([toClients, toServers], import.Text.Split("backends").Select(part => part.Contains("tcpka = true")));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("bind *:8000-8010")]
    [InlineData("bind *:81 accept-proxy")]
    [InlineData("frontend other\nbind *:81\nuse_backend %[req.hdr(host)]")]
    public void Server_without_a_port_produces_a_warning_if_clients_may_use_several_ports(string lines) =>
        Assert.Contains("depends on the client's port", string.Join('\n', Import(lines, "server b 10.0.10.5").Warnings));

    [Fact]
    public void Tls_condition_is_not_reported_for_the_plain_binds_of_a_frontend_with_tls()
    {
        var import = Import(
            "mode tcp\nbind *:443 ssl crt /a.pem alpn h2\nuse_backend b if { ssl_fc_alpn h2 }",
            "mode tcp\nbackend b\nmode tcp\nserver b 10.0.10.5:80");

        Assert.Equal(2, import.Text.Split("use-backend b").Length);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("mworker-max-reloads 3")]
    [InlineData("set-dumpable")]
    [InlineData("no strict-limits")]
    public void Option_for_the_haproxy_process_is_cosmetic(string line) =>
        Assert.Contains("[cosmetic]", Assert.Single(Import("", $"global\n{line}").Warnings));

    [Fact]
    public void Reject_rule_of_a_tcp_backend_is_imported_when_backend_and_frontend_have_the_same_name()
    {
        var import = ImportRun.Of(haproxy: """
            frontend db
                bind *:5432
                default_backend db
            backend db
                tcp-request content reject unless { src 10.0.0.1 }
                server a 10.0.10.4:5432
            """);

        Assert.True(import.AssertValid().Frontends.Single().ConnectionRules is [{ When: not null, Action: RejectAction }]);
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Server_without_a_port_does_not_inherit_the_port_of_an_unrelated_frontend_named_like_its_backend() =>
        Assert.Contains("\"10.0.10.5:80\"", Import("", "server b 10.0.10.5\nfrontend web\nbind *:81").Text);

    [Fact]
    public void Import_warns_that_silent_drop_becomes_a_connection_reset() =>
        Assert.Contains("is reset", Assert.Single(Import("tcp-request connection silent-drop if { src 10.0.0.1 }", "").Warnings));

    [Fact]
    public void Compression_offload_in_defaults_is_ignored() =>
        Assert.DoesNotContain("Accept-Encoding", Import("", "defaults\nmode http\ncompression offload\nfrontend b\nbind *:81").Text);

    [Fact]
    public void Each_bind_keeps_its_certificates_and_protocols()
    {
        using var files = new TempFiles();
        var (pem, crt, _) = (files.Write("certs/a.pem", ""), files.Write("certs/b.crt", ""), files.Write("certs/b.crt.key", ""));

        var import =
            Import($"bind *:443 ssl crt {Path.GetDirectoryName(pem)}\nbind *:444 ssl crt /c.pem no-alpn\nbind *:445 ssl crt /d.pem", "");

        Assert.Matches($"certificates = \\[\\s*\"{pem}\",?\\s*\"{crt}\"\\s*\\]", import.Text);
        Assert.Contains("{ certificates = [\"/c.pem\"], alpn = [] }", import.Text);
        Assert.Contains("{ certificates = [\"/d.pem\"] }", import.Text);
    }

    [Fact]
    public void Retries_above_the_maximum_become_the_maximum()
    {
        var import = Import("", "retries 999");

        Assert.Contains("retries = 100", import.Text);
        Assert.Contains("retries 999: imported as the maximum", Assert.Single(import.Warnings));
    }

    [Fact]
    public void Long_resolve_interval_is_capped_with_a_warning()
    {
        var import = Import("", "server b b.test:80 resolvers r\nresolvers r\ntimeout resolve 5m");

        Assert.Equal(TimeSpan.FromSeconds(30), import.AssertValid().Backends.Single().ResolveInterval);
        Assert.Single(import.Warnings, warning => warning.Contains("whole seconds up to 30", StringComparison.Ordinal));
    }

    private static ImportRun Import(string frontend, string backend) => ImportRun.Of(haproxy: $"""
        defaults
            mode http
        frontend in
            bind *:80
            default_backend web
            {frontend}
        backend web
            server a 10.0.10.4:80 check
            {backend}
        """);
}
