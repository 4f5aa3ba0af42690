using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>HAProxy's implicit defaults and semantics, according to its configuration manual.</summary>
public sealed class HaproxySemanticsTests
{
    [Theory]
    [InlineData("global\nssl-default-bind-ciphers NO-SUCH-CIPHER", "bind *:443 ssl crt /a.pem", "NO-SUCH-CIPHER")]
    [InlineData("global\nssl-default-server-ciphers NO-SUCH-CIPHER", "default-server ssl verify none", "NO-SUCH-CIPHER")]
    [InlineData("resolvers r\nnameserver a 10.0.10.9:53\nhold valid 1s", "server b b.test:80 resolvers r", "section's name servers")]
    [InlineData("defaults\nmode http\nerrorfile 425 /a.http\nbackend table\nstick-table type ip size 1k", "mode http", "errorfile")]
    public void Unsupported_setting_is_reported_only_if_it_is_used(string setting, string use, string text)
    {
        Assert.Empty(Import("").Warnings);
        Assert.Contains(Import(use).Warnings, warning => warning.Contains(text, StringComparison.Ordinal));

        ImportRun Import(string line) =>
            ImportRun.Of(haproxy: $"{setting}\nlisten a\nmode tcp\nbind *:80\n{line}\nserver a 10.0.10.4:80\n");
    }

    [Theory]
    [InlineData("", "algo gzip", "type text/css", false)]
    [InlineData("", "algo gzip", "type text/html", true)]
    [InlineData("", "type text/css", "algo gzip", false)]
    [InlineData("compression type text/css", "type text/html", "algo gzip", false)]
    [InlineData("compression algo gzip", "type text/css", "type text/html", true)]
    public void Compression_combines_frontend_and_backend(string defaults, string frontend, string backend, bool compressesHtml)
    {
        var import = ImportRun.Of(haproxy: $"defaults\nmode http\n{defaults}\nfrontend a\nbind *:80\ncompression {frontend}\n"
            + $"default_backend b\nbackend b\ncompression {backend}\nserver b 10.0.10.4:80\n");
        using var proxy = new ImportedProxy(import.AssertValid());

        proxy.SendRequest(
            "/", "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 1\r\n\r\na", out var response, "Accept-Encoding: gzip\r\n");

        Assert.Equal(compressesHtml, response.Contains("gzip", StringComparison.Ordinal));
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("compression offload", "", "del-header Accept-Encoding", false)]
    [InlineData("compression offload", "compression algo gzip", "del-header Accept-Encoding", true)]
    [InlineData("compression algo gzip", "compression algo identity", "Check both compression blocks", true)]
    [InlineData("option forwardfor header X-Client", "", "add-header X-Client", true)]
    [InlineData("option forwardfor header X-Client", "option forwardfor", "add-header X-Forwarded-For", true)]
    public void Frontend_option_depends_on_the_backend(string frontend, string backend, string text, bool isExpected)
    {
        var import = ImportRun.Of(haproxy:
            $"defaults\nmode http\nfrontend a\nbind *:80\n{frontend}\ndefault_backend b\nbackend b\n{backend}\nserver b 10.0.10.4:80\n");

        Assert.Equal(isExpected, import.Warnings.Add(import.Text).Any(each => each.Contains(text, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(201, "Created")]
    [InlineData(202, "Accepted")]
    [InlineData(451, "Unavailable For Legal Reasons")]
    public void Returned_status_has_its_standard_reason_phrase(int status, string reason)
    {
        var import = ImportRun.Of(haproxy: $"frontend a\nmode http\nbind *:80\nhttp-request return status {status}\n");
        using var proxy = new ImportedProxy(import.AssertValid());

        Assert.Equal($"HTTP/1.1 {status} {reason}", proxy.SendRequest("/"));
    }

    [Theory]
    [InlineData("server s1 10.0.10.4:80 weight 10\nserver s2 10.0.10.5:80", 10, 1)]
    [InlineData("default-server weight 5\nserver s1 10.0.10.4:80\nserver s2 10.0.10.5:80 weight 6", 5, 6)]
    [InlineData("server s1 10.0.10.4:80\nserver s2 10.0.10.5:80", 100, 100)]
    public void Server_without_a_weight_counts_as_weight_1_relative_to_the_other_servers(string servers, int first, int second)
    {
        var backend = Assert.Single(ImportRun.Of(haproxy: $"backend app\n{servers}\n").AssertValid().Backends);

        Assert.Equal([first, second], backend.Servers.Select(server => server.Weight));
    }

    [Theory]
    [InlineData("option httpchk", "OPTIONS", "/")]
    [InlineData("option httpchk /alive", "OPTIONS", "/alive")]
    [InlineData("option httpchk HEAD /alive", "HEAD", "/alive")]
    [InlineData("option httpchk\nhttp-check send meth GET uri /alive", "GET", "/alive")]
    [InlineData("option httpchk GET /alive\nhttp-check send hdr X-Probe 1", "GET", "/alive")]
    public void Http_check_method_defaults_to_OPTIONS(string option, string method, string uri)
    {
        var backend = Assert.Single(ImportRun.Of(haproxy: $"backend app\nserver s1 10.0.10.4:80 check\n{option}\n").AssertValid().Backends);

        var probe = Assert.IsType<HttpProbeSettings>(backend.Check!.Probe);
        Assert.Equal((method, uri), (probe.Method, probe.Uri.Text));
    }

    [Theory]
    [InlineData("option httpchk POST /grpc.health.v1.Health/Check")]
    [InlineData(
        "option httpchk\nhttp-check connect proto h2\nhttp-check send meth POST uri /grpc.health.v1.Health/Check hdr content-type "
        + "application/grpc\nhttp-check expect status 200")]
    public void Httpchk_to_the_grpc_health_path_is_imported_as_a_grpc_check(string option)
    {
        var import = ImportRun.Of(haproxy: $"backend app\nserver s1 10.0.10.4:80 check\n{option}\n");

        Assert.Equal(new GrpcProbeSettings("", null), Assert.Single(import.AssertValid().Backends).Check!.Probe);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("timeout check 10s\noption httpchk", 10)]
    [InlineData("timeout check 1s\noption httpchk", 1)]
    [InlineData("timeout check 10s\noption tcp-check\ntcp-check expect string a", 10)]
    [InlineData("timeout check 10s", 2)]
    [InlineData("timeout check 10s\noption tcp-check\ntimeout connect 1s", 1)]
    [InlineData("", 2)]
    public void Check_timeout_is_imported_and_defaults_to_the_interval(string line, int seconds)
    {
        var check =
            Assert.Single(ImportRun.Of(haproxy: $"backend app\nserver s1 10.0.10.4:80 check\n{line}\n").AssertValid().Backends).Check!;

        Assert.Equal((TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(2)), (check.EffectiveTimeout, check.Inter));
    }

    [Theory]
    [InlineData("timeout connect 7s", 7)]
    [InlineData("timeout connect 7s\ntimeout queue 3s", 3)]
    public void Queue_timeout_defaults_to_the_connect_timeout(string timeouts, int seconds)
    {
        var backend = Assert.Single(ImportRun.Of(haproxy: $"backend app\nserver s1 10.0.10.4:80\n{timeouts}\n").AssertValid().Backends);

        Assert.Equal(TimeSpan.FromSeconds(seconds), backend.Balancing.QueueTimeout);
    }

    [Fact]
    public void Backends_keep_their_own_rules_and_timeouts()
    {
        var import = ImportRun.Of(haproxy: """
            defaults
                mode http
                timeout connect 5s
                timeout client 60s
                timeout server 60s
            frontend www
                bind *:80
                use_backend api if { path_beg /api }
                use_backend gone if { path_beg /gone }
                default_backend app
            backend app
                option forwardfor
                timeout tunnel 1h
                http-response del-header Server
                server s1 10.0.10.4:80
            backend api
                timeout server 10m
                option forwardfor header X-Client
                http-request deny if { src 10.0.0.9 }
                http-request set-header X-Proto %[ssl_fc,iif(https,http)]
                http-request set-path /v2%[path] if { ssl_fc } { dst_port 443 }
                server s1 10.0.10.5:80
            backend gone
                http-request redirect location / code 301
            """);
        var services = import.AssertValid();

        Assert.Empty(import.Warnings);
        var (app, api, gone) = (services.Backends[0], services.Backends[1], services.Backends[2]);
        Assert.Equal(
            (TimeSpan.FromMinutes(1), TimeSpan.FromHours(1), TimeSpan.FromMinutes(10)),
            (app.Timeouts.Server, app.Timeouts.Tunnel, api.Timeouts.Server));
        Assert.Equal((true, false), (app.Http.ForwardedFor, api.Http.ForwardedFor));
        Assert.Single(app.Http.ResponseRules);
        Assert.Equal(
            [
                new DenyAction(403),
                new SetHeaderAction("X-Proto", "%[ssl_fc,iif(https,http)]"),
                new SetPathAction("/v2%[path]"),
                new AddHeaderAction("X-Client", "%[src]"),
            ],
            api.Http.Rules.Select(rule => rule.Action));
        Assert.Empty(gone.Servers);
        Assert.Equal(2, Assert.Single(services.Frontends).Http!.Rules.Length);
    }

    [Fact]
    public void Backend_deny_rule_with_an_unsupported_condition_denies_all_requests()
    {
        var import = ImportRun.Of(haproxy: """
            frontend www
                mode http
                bind *:80
                default_backend app
            backend app
                mode http
                http-request set-var(txn.bad) src,map_ip(/nowhere/bad.map)
                http-request deny if { var(txn.bad) -m found }
                server s1 10.0.10.4:80
            """);

        var rule = Assert.Single(Assert.Single(import.AssertValid().Backends).Http.Rules);
        Assert.Equal(new HttpRule(null, new DenyAction(403)), rule);
        Assert.Contains(
            import.Warnings,
            warning =>
                warning.StartsWith("haproxy.cfg:8:", StringComparison.Ordinal)
                && warning.EndsWith("it denies all requests. After a switch, backend app refuses every client.", StringComparison.Ordinal));
    }

    [Fact]
    public void Binds_that_differ_in_accept_proxy_or_client_verification_become_separate_frontends()
    {
        var import = ImportRun.Of(haproxy: """
            frontend www
                mode http
                bind *:80
                bind *:8080 accept-proxy
                bind *:443 ssl crt /nowhere/site.pem
                bind *:8443 ssl crt /nowhere/site.pem ca-file /nowhere/ca.pem verify required
                default_backend app
            backend app
                mode http
                server s1 10.0.10.4:80
            """);

        Assert.Empty(import.Warnings);
        var frontends = import.Text[
            import.Text.IndexOf("www {", StringComparison.Ordinal)..import.Text.IndexOf("backends {", StringComparison.Ordinal)];
        var starts = new[] { "www {", "www-proxy =", "www-tls =", "www-tls-client-ca =" }.Select(name =>
            frontends.IndexOf(name, StringComparison.Ordinal))
            .Append(frontends.Length)
            .ToArray();
        Assert.Equal(starts.Order(), starts);
        var (plain, proxied, tls, withClientCa) =
            (frontends[..starts[1]], frontends[starts[1]..starts[2]], frontends[starts[2]..starts[3]], frontends[starts[3]..]);
        Assert.All([plain, tls, withClientCa], text => Assert.DoesNotContain("accept-proxy", text));
        Assert.All([plain, proxied, tls], text => Assert.DoesNotContain("client-ca =", text));
        Assert.Matches("bind = .\"\\*:8080\".[^]]*accept-proxy = true", proxied);
        Assert.Contains("client-ca = \"/nowhere/ca.pem\", client-verify = required", withClientCa);
    }

    [Fact]
    public void Imported_rules_operate_on_the_request_as_modified_by_earlier_rules()
    {
        var import = ImportRun.Of(haproxy: """
            frontend www
                mode http
                bind *:80
                use_backend api if { path_beg /api/ }
                http-request deny if { hdr(X-Secret) 1 }
                http-request set-header X-Secret 1
                http-request set-header X-Real-IP %[src]
                http-request set-header X-Client %[hdr(X-Real-IP)]
                http-request replace-path /v1/(.*) /api/\\1
                http-request deny if { hdr_sub(x-secret) 2 }
                http-request deny unless { hdr(x-real-ip) 10.0.10.9 }
                http-response del-header Server
                http-response set-header X-Seen 1 if { res.hdr(server) nginx }
                default_backend app
            backend app
                mode http
                server s1 10.0.10.4:80
            backend api
                mode http
                server s1 10.0.10.4:80
            """);
        import.AssertValid();

        Assert.Empty(import.Warnings);
        var rules = import.Text[
            import.Text.IndexOf(" rules = [", StringComparison.Ordinal)..].Split('\n')[1..10].Select(line => line.Trim())
            .ToArray();
        Assert.Equal(
            [
                "\"deny if x-secret\"",
                "\"set-header X-Secret 1\"",
                "\"set-header X-Real-IP %[src]\"",
                "\"set-header X-Client %[hdr(X-Real-IP)]\"",
                "\"replace-path /v1/(.*) /api/\\\\1\"",
                "\"deny if sub-x-secret\"",
                "\"deny if not x-real-ip-10-0-10-9\"",
                "\"use-backend api if path-beg-api\"",
                "]",
            ],
            rules);
        Assert.Contains("response-rules = [\"del-header Server\", \"set-header X-Seen 1 if server-nginx\"]", import.Text);
        Assert.Contains("rules-see-changes = true", import.Text);
    }

    [Theory]
    [InlineData("notice", "127.0.0.2")]
    [InlineData("info notice", "127.0.0.1")]
    public void Access_log_goes_to_the_first_target_whose_level_includes_requests(string levels, string target) => Assert.Contains(
        $"syslog:{target}:514",
        ImportRun.Of(haproxy: $"global\nlog 127.0.0.1 local0 {levels}\nlog 127.0.0.2 local0\nbackend a\nserver a 10.0.10.4:80\n").Text);

    [Fact]
    public void Disabled_server_is_imported_as_disabled()
    {
        var backend = Assert.Single(
            ImportRun.Of(haproxy: "backend app\n server s1 10.0.10.4:80 check\n server s2 10.0.10.5:80 check disabled\n")
                .AssertValid().Backends);

        Assert.Equal([false, true], backend.Servers.Select(server => server.Disabled));
    }

    [Theory]
    [InlineData("deny if { hdr(Connection) -i upgrade }", "\"hdr(connection) -i upgrade\"")]
    [InlineData("deny if { req.hdr(User-Agent) -m found }", "\"hdr(user-agent)\"")]
    [InlineData("deny if { req.fhdr(User-Agent) -m beg a,b }", "\"fhdr-beg(user-agent) a,b\"")]
    [InlineData("deny if { req.cook(a) b }", "\"cookie-raw(a) b\"")]
    [InlineData("set-header X-A %[req.hdr(X-Forwarded-For)]", "\"set-header X-A %[hdr(X-Forwarded-For)]\"")]
    [InlineData("set-header X-A %[req.hdr(X-Forwarded-For,-1)]", "\"set-header X-A %[hdr(X-Forwarded-For)]\"")]
    [InlineData("set-header X-A %[req.fhdr(X-Forwarded-For)]", "\"set-header X-A %[fhdr(X-Forwarded-For)]\"")]
    public void Header_values_are_split_at_commas_as_in_haproxy(string rule, string written)
    {
        var import = ImportRun.Of(haproxy: $"listen www\n mode http\n bind *:80\n server s1 10.0.10.4:80\n http-request {rule}\n");
        import.AssertValid();

        Assert.Contains(written, import.Text);
        Assert.Empty(import.Warnings);
    }

    [Theory]
    [InlineData("10.0.0.0/255.0.0.0", "10.0.0.0/8")]
    [InlineData("10.1.2.3/8", "10.0.0.0/8")]
    [InlineData("2001:db8::1/32", "2001:db8::/32")]
    [InlineData("10.1.2.3", "10.1.2.3")]
    public void Networks_are_normalized_to_cidr_without_host_bits(string written, string network)
    {
        var import = ImportRun.Of(
            haproxy: $"listen www\n mode http\n bind *:80\n server s1 10.0.10.4:80\n http-request deny if {{ src {written} }}\n");
        import.AssertValid();

        Assert.Contains($"\"src {network}\"", import.Text);
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Acl_pattern_file_is_imported_as_a_file_reference()
    {
        using var files = new TempFiles();
        var file = files.Write("blocked.lst", "10.0.0.0/8\n192.0.2.1\n");
        var import = ImportRun.Of(
            haproxy: $"listen www\n mode http\n bind *:80\n server s1 10.0.10.4:80\n http-request deny if {{ src -f {file} }}\n"
                + $" http-request deny if {{ src -f {file} 192.0.2.2 }}\n");
        import.AssertValid();

        Assert.Contains($"\"src -f {file}\"", import.Text);
        Assert.Contains($"[\"src -f {file}\", \"src 192.0.2.2\"]", import.Text);
    }

    [Fact]
    public void Server_without_a_port_uses_the_bind_port()
    {
        var import = ImportRun.Of(haproxy: "listen rdp\n bind :3389\n server t1 10.0.10.4 check port 3390\n");

        Assert.Equal(3389, Assert.Single(Assert.Single(import.AssertValid().Backends).Servers).Port);
        Assert.Empty(import.Warnings);
    }

    [Fact]
    public void Single_and_double_quotes_within_one_value_are_preserved()
    {
        var import = ImportRun.Of(haproxy: """
            listen www
                mode http
                bind *:80
                server s1 10.0.10.4:80
                http-response set-header X-Y "a 'b' \"c\""
            """);

        Assert.Equal(
            new SetHeaderAction("X-Y", "a 'b' \"c\""),
            Assert.Single(Assert.Single(import.AssertValid().Frontends).Http!.ResponseRules).Action);
    }

    [Theory]
    [InlineData("http-request reject if { path /a }", "403")]
    [InlineData("http-request tarpit if { path /a }", "at once")]
    [InlineData("http-request replace-value X-List ^a$ b", "as a whole")]
    public void Partly_supported_rule_produces_a_warning(string line, string about)
    {
        var import = WithLine(line);

        Assert.Contains(about, Assert.Single(import.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http-request")]
    [InlineData("http-request if { path /a }")]
    [InlineData("http-request replace-value")]
    [InlineData("http-request replace-uri")]
    public void Truncated_rule_produces_a_warning(string line)
    {
        var import = WithLine(line);

        Assert.Contains(import.Warnings, warning => warning.StartsWith("haproxy.cfg:4:", StringComparison.Ordinal));
    }

    /// <summary>An HTTP frontend with one extra line, which is line 4 of the file.</summary>
    private static ImportRun WithLine(string line) =>
        ImportRun.Of(
            haproxy: $"frontend f\nmode http\nbind :80\n{line}\ndefault_backend b\nbackend b\nmode http\nserver s1 10.0.10.4:80\n");
}
