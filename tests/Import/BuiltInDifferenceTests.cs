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
    [InlineData("no server is available", "mode tcp", "")]
    [InlineData("only access logs", "log global\nglobal\nlog 127.0.0.1 local0", "log global")]
    [InlineData("first log target", "log 127.0.0.2 local1\nglobal\nlog 127.0.0.1 local0", "log 127.0.0.2 local1")]
    [InlineData("not MAINT", "server-template b 3 b.test:80", "")]
    [InlineData(":scheme", "default-server proto h2", "server h2 10.0.10.5:80")]
    [InlineData("negotiated by ALPN", Tls + "\ndefault-server send-proxy-v2", "default-server send-proxy-v2")]
    [InlineData("no syslog prefix", "log 127.0.0.1 local0", "")]
    [InlineData("even after a match", Checked + "option httpchk\nhttp-check expect string a", Checked + "option httpchk")]
    [InlineData("..; counts", "http-request deny if { path /a }", "")]
    [InlineData("keeps :80", "", "mode tcp")]
    [InlineData("always DOWN", "listen b\nbind *:81", "mode tcp")]
    [InlineData("all resumption", Tls + " no-tls-tickets", Tls)]
    [InlineData("DHE ciphers are not", Tls + " ciphers AES256+EECDH:AES256+EDH", Tls + " ciphers AES256+EECDH:!EDH:AES128-SHA")]
    [InlineData("DHE ciphers are not", Tls + " ciphers AESGCM", Tls + " ciphers RSA+AESGCM:ECDHE-RSA-AES128-SHA")]
    [InlineData("normalized path", "stats uri /stats", "listen b\nmode http\nbind *:81\nstats uri /stats")]
    [InlineData("normalized path", "redirect scheme https", "redirect location /a")]
    [InlineData("normalized path", "http-request set-header A %[path]", "http-request set-header A %[src]")]
    [InlineData("logged as a.b.c.d", "mode tcp\noption forwardfor\nbind :::81", "option forwardfor\nbind :::81")]
    [InlineData("AES-128", Tls, "")]
    [InlineData("must arrive", "mode tcp\nbind *:81 accept-proxy", "mode tcp")]
    [InlineData("whole request head", "timeout client 9s", "timeout client 9s\ntimeout http-request 5s")]
    [InlineData("a shorter timeout client", "timeout client 9s\ntimeout http-keep-alive 1m", "timeout http-keep-alive 1m")]
    [InlineData("half of maxconn", "", "mode tcp")]
    [InlineData("stalled upload", "", "mode tcp")]
    [InlineData("is sent again", "", "option http-server-close")]
    [InlineData("new server connection", "http-reuse never", "")]
    [InlineData("running requests", "option abortonclose", "")]
    [InlineData("not status 502", "server b 10.0.10.5:80 check on-marked-down shutdown-sessions", Checked)]
    [InlineData("weight 100", "global\nstats socket /run/a", "server b 10.0.10.5:80 weight 5\nglobal\nstats socket /run/a")]
    [InlineData("map-based", "balance source\noption redispatch", "balance source")]
    [InlineData("queued clients", "cookie a insert\nserver b 10.0.10.5:80 maxconn 5", "cookie a insert")]
    [InlineData("before the first response", "stick on src", "stick on src\nmode tcp")]
    [InlineData("less often", Checked, "")]
    [InlineData("skips 1xx", Checked + "option httpchk", Checked)]
    [InlineData("only HELO", Checked + "option smtpchk EHLO a", Checked)]
    [InlineData("unbind", Checked + "option ldap-check", Checked)]
    [InlineData("same SNI", "server b 10.0.10.5:80 check ssl sni str(a)", "server b 10.0.10.5:80 ssl sni str(a)")]
    [InlineData("matches one line",
        Checked + "option tcp-check\ntcp-check expect rstring a", Checked + "option tcp-check\ntcp-check expect string a")]
    [InlineData("previous match",
        Checked + "option tcp-check\ntcp-check expect string a\ntcp-check expect string b",
        Checked + "option tcp-check\ntcp-check expect string a")]
    [InlineData("64 kB", Checked + "option httpchk\nhttp-check expect ! string a", Checked + "option httpchk")]
    [InlineData("lacks some commands", "global\nstats socket /run/a", "")]
    [InlineData("default port", Tls, Tls + " alpn http/1.1")]
    [InlineData("an invalid Host", "", "mode tcp")]
    [InlineData("Mozilla/4", "compression algo gzip", "")]
    [InlineData("normalized path", "http-request deny if { path_beg /a }", "http-request deny if { url_param(a) 1 }")]
    [InlineData("normalized path", "http-request replace-path /a(.*) /b", "acl path src 10.0.0.1")]
    [InlineData("at least TLS 1.2", Tls, Tls + " ssl-min-ver TLSv1.2")]
    [InlineData("only ECDHE", Tls, Tls + " ciphers ECDHE+AESGCM")]
    [InlineData("DHE ciphers are not", Tls + " ciphers ECDHE+AESGCM:DHE+AESGCM", Tls + " ciphers ECDHE+AESGCM:!DHE")]
    [InlineData("HTTP/2 is offered", Tls, Tls + " alpn h2")]
    [InlineData("round robin", "server b 10.0.10.5:80", Checked)]
    [InlineData("hashes select", "balance source", "balance leastconn")]
    [InlineData("start empty", "stick-table type ip size 1k\nstick on src", "")]
    [InlineData("as a limit", Tracked + "tarpit if { sc0_conn_cur gt 9 }", Tracked + "deny if { sc0_conn_cur gt 9 }")]
    [InlineData("forward proxies", "use_backend a if { method CONNECT }", "use_backend a if { method PUT }")]
    [InlineData("forward proxies", "server b 10.0.10.5:3128", "server b 10.0.10.5:3128\nmode tcp")]
    [InlineData("forward proxies", "server squid1 10.0.10.5:80", "server monitor1 10.0.10.5:80")]
    [InlineData("forward proxies", "backend tor_pool\nmode http\nserver b 10.0.10.5:80", "backend tor_pool\nserver b 10.0.10.5:80")]
    [InlineData("forward proxies", "http-request set-header Proxy-Authorization a", "http-request del-header Proxy")]
    [InlineData("forward proxies", Checked + "option httpchk GET http://a.test/", Checked + "option httpchk GET /")]
    [InlineData("as SNI", "backend b\nserver b b.test:443 ssl verify none", "backend b\nserver b 10.0.10.5:443 ssl verify none")]
    [InlineData("no PROXY header", "backend b\nserver b 10.0.10.5:80 check send-proxy", Checked)]
    [InlineData("10000 connections", "", "maxconn 5")]
    [InlineData("sum of all frontends", "frontend b\nbind *:81\nglobal\nmaxconn 5", "global\nmaxconn 5")]
    [InlineData("as Host", Checked + "option httpchk", Checked + "option httpchk\nhttp-check send hdr Host a")]
    [InlineData("rejects the user", Checked + "option mysql-check user a", Checked + "option mysql-check")]
    [InlineData("ServerHello", Checked + "option ssl-hello-chk", Checked)]
    [InlineData("not serving", Checked + "option httpchk POST /grpc.health.v1.Health/Check", Checked)]
    [InlineData("HAPROXY_PROXY_NAME", Checked + "option external-check\nexternal-check command /bin/true", Checked)]
    [InlineData("covers connecting", Checked + "option httpchk\ntimeout check 9s", Checked + "timeout check 9s")]
    [InlineData("covers connecting", Checked + "option httpchk\ntimeout check 1s", Checked + "option httpchk")]
    [InlineData("no PROXY header", "server b 10.0.10.5:80 check check-send-proxy", "server b 10.0.10.5:80 check send-proxy port 81")]
    [InlineData("round robin applies", "server-template b 3 b.test:80\nbalance", "")]
    [InlineData("without the hashed header", "balance hdr(host)", "balance uri")]
    [InlineData("new clients also", Checked + "option redispatch\ncookie a insert", Checked + "option redispatch")]
    [InlineData("server-sent events", "timeout tunnel 1h", "timeout tunnel 1h\nmode tcp")]
    [InlineData("case-sensitive", @"reqirep ^Host:\ a Host:\ b", @"reqrep ^Host:\ a Host:\ b")]
    [InlineData("only with gzip", "compression algo gzip deflate", "compression algo gzip")]
    [InlineData("does not wait", Routed, Routed + "tcp-request inspect-delay 5s\ntcp-request content accept if { req.ssl_hello_type 1 }")]
    [InlineData("at most 61439 bytes", "global\ntune.bufsize 65536", "global\ntune.bufsize 32768")]
    [InlineData("every 30 seconds", "server b b.test:80", "server b localhost:80")]
    [InlineData("if a lookup fails", "server b b.test:80", "server b 10.0.10.5:80")]
    [InlineData("become dashes", "server b.c 10.0.10.5:80", "server b_c 10.0.10.5:80")]
    [InlineData("not negotiated", "backend b\nserver b 10.0.10.5:80 ssl alpn h2,http/1.1", "backend b\nserver b 10.0.10.5:80 ssl alpn h2")]
    [InlineData("all status pages", "listen b\nmode http\nbind *:81\nstats uri /lb", "")]
    [InlineData("[cosmetic] built-in difference: responses without a Date", "", "mode tcp")]
    [InlineData("without Host", "", "mode tcp")]
    [InlineData("HTTP/1.0 requests with Host reach servers as HTTP/1.1", "", "mode tcp")]
    [InlineData("in mode tcp resets both", "mode tcp", "")]
    [InlineData("tunnel resets both", "", "mode tcp")]
    [InlineData("every %2F", "http-request deny if { path_beg /a }", "")]
    [InlineData("without a body", "monitor-uri /up", "")]
    [InlineData("temporary redirects", "redirect scheme https", "redirect scheme https code 301")]
    [InlineData("Cache-Control: private", "cookie a insert nocache", "cookie a insert")]
    [InlineData("sends both", "unique-id-header X-Id", "")]
    [InlineData("https://HOST", Tls + "\nhttp-request deny if { url_beg /a }", "http-request deny if { url_beg /a }")]
    [InlineData("no question mark", "http-request redirect location /a?%[query]", "http-request redirect location /a")]
    [InlineData("last comma", "http-request set-header A %[hdr(user-agent)]", "http-request set-header A %[req.fhdr(user-agent)]")]
    [InlineData("across commas", "http-request deny if { hdr_sub(a) b,c }", "http-request deny if { hdr_sub(a) b }")]
    [InlineData("status 500", @"http-request replace-path /a(.*) \1", @"http-request replace-path /a/(.*) /\1")]
    [InlineData("logged as a.b.c.d", "bind :::81", "bind ::1:81")]
    [InlineData("on each node", Rated + "tcp-request connection reject if { sc0_conn_rate gt 9 }", Rated)]
    [InlineData("TLS 1.2 offers", Tls, Tls + " ssl-min-ver TLSv1.3")]
    [InlineData("invalid escapes", "http-request deny if { urlp(a),url_dec b }", "http-request deny if { urlp(a) b }")]
    [InlineData("url and query", "http-request deny if { query a }", "http-request deny if { urlp(a) b }")]
    [InlineData("same order", Checked, "")]
    [InlineData("always use HTTP/1.1", Checked + "option httpchk\nhttp-check send hdr Host a", Checked)]
    [InlineData("EHLO first", Checked + "option smtpchk", Checked + "option smtpchk EHLO a.test")]
    [InlineData("QUIT after PING", Checked + "option redis-check", Checked)]
    [InlineData("log in as haactors", Checked + "option mysql-check", Checked + "option mysql-check user a")]
    [InlineData("still receive", "server b 10.0.10.5:80 check disabled", "server b 10.0.10.5:80 disabled")]
    [InlineData("before its first check", "server b 10.0.10.5:80 check on-marked-down shutdown-sessions", Checked)]
    [InlineData("without a login", "stats enable", "stats auth a:b")]
    [InlineData("with a login of stats auth", "stats auth a:b", "listen b\nmode http\nbind *:81\nstats auth a:b")]
    [InlineData("the frontends a, a-tls", Tls, "bind *:81")]
    [InlineData("BACKEND-SERVER", "use-server a if { path /a }", "")]
    [InlineData("admin form", "listen b\nmode http\nbind *:81\nstats auth a:b\nstats admin if TRUE", "stats auth a:b")]
    [InlineData("another layout", "stats enable", "")]
    [InlineData("only some of", "http-request use-service prometheus-exporter", "stats enable")]
    [InlineData("DNS rebinding", "listen b\nmode http\nbind *:81\nstats enable", "listen b\nmode http\nbind *:81\nstats auth a:b")]
    public void Behaviour_difference_from_haproxy_is_reported_once_and_only_for_affected_configurations(
        string text, string affected, string unaffected)
    {
        Assert.Single(Import(affected), warning => warning.Contains(text, StringComparison.Ordinal));
        Assert.DoesNotContain(Import(unaffected), warning => warning.Contains(text, StringComparison.Ordinal));

        static string[] Import(string lines) =>
            [.. ImportRun.Of(haproxy: $"listen a\nmode http\nbind *:80\nserver a 10.0.10.4:80\n{lines}\n").BuiltInDifferences];
    }

    [Theory]
    [InlineData("cluster has one node", "track_interface { eth1 weight -50 }", "track_interface { eth1 }")]
    [InlineData("one announcement", "", "garp_lower_prio_repeat 5")]
    [InlineData("raised to 50", "track_interface { eth1 weight -5 }", "track_interface { eth1 weight -50 }")]
    [InlineData("cluster assigns", "notify /bin/true", "notify_master /bin/true")]
    [InlineData("notify-timeout", "notify_master /bin/true", "")]
    [InlineData("default account", "notify_master /bin/true", "notify_master /bin/true nobody")]
    [InlineData("shell syntax", "notify_master \"/bin/echo a > /run/a\"", "notify_master \"/bin/echo 'a b'\"")]
    [InlineData("without a url", Real + "HTTP_GET { } }", Real + "HTTP_GET { url { path / } } }")]
    [InlineData("no smtp_server", Mailed, Mailed + "smtp_server 127.0.0.1")]
    [InlineData("each step", "}\nvirtual_server 10.0.10.9 80 {\nreal_server 10.0.10.4 80 { HTTP_GET { } }", "")]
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
