namespace HaActors.Import.Tests;

/// <summary>Each built-in difference is reported if it affects the input, and only then.</summary>
public sealed class BuiltInDifferenceTests
{
    private const string Real = "}\nvirtual_server 10.0.10.9 80 {\nreal_server 10.0.10.4 80 { ";
    private const string Mailed = "smtp_alert\n}\nglobal_defs {\nnotification_email { root@example.org }\n";
    private const string Tls = "bind *:443 ssl crt /a.pem";
    private const string Tracked = "stick-table type ip size 1k store conn_cur\nhttp-request track-sc0 src\nhttp-request ";
    private const string Rated = "stick-table type ip size 1k store conn_rate(9s)\ntcp-request connection track-sc0 src\n";
    private const string Routed = "mode tcp\nuse_backend a if { req.ssl_sni a.test }\n";
    private const string Checked = "server b 10.0.10.5:80 check\nbalance roundrobin\n";

    [Theory]
    [InlineData("first log target", "log 127.0.0.2 local1\nglobal\nlog 127.0.0.1 local0", "log 127.0.0.2 local1")]
    [InlineData("running requests", "option abortonclose", "")]
    [InlineData("same SNI", "server b 10.0.10.5:80 check ssl sni str(a)", "server b 10.0.10.5:80 ssl sni str(a)")]
    [InlineData("matches one line",
        Checked + "option tcp-check\ntcp-check expect rstring a", Checked + "option tcp-check\ntcp-check expect string a")]
    [InlineData("previous match",
        Checked + "option tcp-check\ntcp-check expect string a\ntcp-check expect string b",
        Checked + "option tcp-check\ntcp-check expect string a")]
    [InlineData(
        "as a limit",
        Tracked + "tarpit if { sc0_conn_cur gt 9 }",
        Tracked + "allow if { src 10.0.0.0/8 }\nhttp-request tarpit if { sc0_conn_cur gt 9 }")]
    [InlineData("as a limit", Tracked + "tarpit if { sc0_conn_cur gt 9 }", Tracked + "deny if { sc0_conn_cur gt 9 }")]
    [InlineData("forward proxies", "use_backend a if { method CONNECT }", "use_backend a if { method PUT }")]
    [InlineData("forward proxies", "server b 10.0.10.5:3128", "server b 10.0.10.5:3128\nmode tcp")]
    [InlineData("forward proxies", "server squid1 10.0.10.5:80", "server monitor1 10.0.10.5:80")]
    [InlineData("forward proxies", "backend tor_pool\nmode http\nserver b 10.0.10.5:80", "backend tor_pool\nserver b 10.0.10.5:80")]
    [InlineData("forward proxies", "http-request set-header Proxy-Authorization a", "http-request del-header Proxy")]
    [InlineData("forward proxies", Checked + "option httpchk GET http://a.test/", Checked + "option httpchk GET /")]
    [InlineData("as SNI", "backend b\nserver b b.test:443 ssl verify none", "backend b\nserver b 10.0.10.5:443 ssl verify none")]
    [InlineData("no PROXY header", "backend b\nserver b 10.0.10.5:80 check send-proxy", Checked)]
    [InlineData("rejects the user", Checked + "option mysql-check user a", Checked + "option mysql-check")]
    [InlineData("ServerHello", Checked + "option ssl-hello-chk\nserver b 10.0.10.5:443 check check-ssl",
        Checked + "option ssl-hello-chk")]
    [InlineData("not serving", Checked + "option httpchk POST /grpc.health.v1.Health/Check", Checked)]
    [InlineData("HAPROXY_PROXY_NAME", Checked + "option external-check\nexternal-check command /bin/true", Checked)]
    [InlineData("covers connecting", Checked + "option httpchk\ntimeout check 1s", Checked + "option httpchk\ntimeout check 9s")]
    [InlineData("covers connecting", Checked + "option httpchk\ntimeout check 1s", Checked + "option httpchk")]
    [InlineData("no PROXY header", "server b 10.0.10.5:80 check check-send-proxy", "server b 10.0.10.5:80 check send-proxy port 81")]
    [InlineData("without the hashed header", "balance hdr(host)", "balance uri")]
    [InlineData("case-sensitive", @"reqirep ^Host:\ a Host:\ b", @"reqrep ^Host:\ a Host:\ b")]
    [InlineData("only with gzip", "compression algo gzip deflate", "compression algo gzip")]
    [InlineData("does not wait", Routed, Routed + "tcp-request inspect-delay 5s\ntcp-request content accept if { req.ssl_hello_type 1 }")]
    [InlineData("at most 61439 bytes", "global\ntune.bufsize 65536", "global\ntune.bufsize 32768")]
    [InlineData("become dashes", "server b.c 10.0.10.5:80", "server b_c 10.0.10.5:80")]
    [InlineData("not negotiated", "backend b\nserver b 10.0.10.5:80 ssl alpn h2,http/1.1", "backend b\nserver b 10.0.10.5:80 ssl alpn h2")]
    [InlineData("all status pages", "listen b\nmode http\nbind *:81\nstats uri /lb", "")]
    [InlineData("sends both", "unique-id-header X-Id", "")]
    [InlineData("https://HOST", Tls + "\nhttp-request deny if { url_beg /a }", "http-request deny if { url_beg /a }")]
    [InlineData("no question mark", "http-request redirect location /a?%[query]", "http-request redirect location /a")]
    [InlineData("last comma", "http-request set-header A %[hdr(user-agent)]", "http-request set-header A %[req.fhdr(user-agent)]")]
    [InlineData("across commas", "http-request deny if { hdr_sub(a) b,c }", "http-request deny if { hdr_sub(a) b }")]
    [InlineData("status 500", @"http-request replace-path /a(.*) \1", @"http-request replace-path /a/(.*) /\1")]
    [InlineData("on each node", Rated + "tcp-request connection reject if { sc0_conn_rate gt 9 }", Rated)]
    [InlineData("invalid escapes", "http-request deny if { urlp(a),url_dec b }", "http-request deny if { urlp(a) b }")]
    [InlineData("log in as haactors", Checked + "option mysql-check", Checked + "option mysql-check user a")]
    [InlineData("without a login", "stats enable", "stats auth a:b")]
    [InlineData("BACKEND-SERVER", "use-server a if { path /a }", "")]
    [InlineData("only some of", "http-request use-service prometheus-exporter", "stats enable")]
    [InlineData("local users", "listen b\nmode http\nbind *:81\nstats enable", "listen b\nmode http\nbind *:81\nstats auth a:b")]
    public void Behaviour_difference_from_haproxy_is_reported_once_and_only_for_affected_configurations(
        string text, string affected, string unaffected)
    {
        Assert.Single(Import(affected), warning => warning.Contains(text, StringComparison.Ordinal));
        Assert.DoesNotContain(Import(unaffected), warning => warning.Contains(text, StringComparison.Ordinal));

        static string[] Import(string lines) =>
            [.. ImportRun.Of(haproxy: $"listen a\nmode http\nbind *:80\nserver a 10.0.10.4:80\n{lines}\n").BuiltInDifferences];
    }

    [Theory]
    [InlineData("raised to 50", "track_interface { eth1 weight -5 }", "track_interface { eth1 weight -50 }")]
    [InlineData("shell syntax", "notify_master \"/bin/echo a > /run/a\"", "notify_master \"/bin/echo 'a b'\"")]
    [InlineData("without a url", Real + "HTTP_GET { } }", Real + "HTTP_GET { url { path / } } }")]
    [InlineData("no smtp_server", Mailed, Mailed + "smtp_server 127.0.0.1")]
    public void Behaviour_difference_from_keepalived_is_reported_once_and_only_for_affected_configurations(
        string text, string affected, string unaffected)
    {
        Assert.Single(Import(affected), warning => warning.Contains(text, StringComparison.Ordinal));
        Assert.DoesNotContain(Import(unaffected), warning => warning.Contains(text, StringComparison.Ordinal));

        static string[] Import(string lines) =>
        [
            .. ImportRun.Of($"vrrp_instance a {{\ninterface eth0\nvirtual_router_id 7\nvirtual_ipaddress {{ 10.0.10.9/16 }}\n{lines}\n}}")
                .BuiltInDifferences,
        ];
    }
}
