using HaActors.Import.Tests.Review;
using HaActors.Tests.Shared;

namespace HaActors.Import.Tests;

/// <summary>Tests the import of learned sessions, of keys other than addresses, of <c>ipmask</c> and of replaced responses.</summary>
public sealed class HaproxyKeyTests
{
    private const string Web = "listen web\nmode http\nbind *:80\nserver a 10.0.10.4:80\n";
    private const string Table = "stick-table type string len 64 size 1k expire 1m";
    private const string Rates = $"{Table} store http_req_rate(1m)\n";
    private const string Deny = "\nhttp-request deny deny_status 429 if { sc_http_req_rate(0) gt 1 }";

    [Theory]
    [InlineData("stick store-response res.cook(S)\nstick match req.cook(S)", "learn cook(S)")]
    [InlineData("stick on req.cook(S)\nstick store-response res.cook(S)", "on cook(S) learn")]
    [InlineData("stick match req.hdr(X-S)\nstick store-response res.hdr(x-s)", "learn hdr(x-s)")]
    [InlineData("stick on url_param(room)", "on raw %[url_param(room)]")]
    [InlineData("stick on src,ipmask(24)", "on raw %[src,ipmask(24)]")]
    [InlineData("acl meet path_beg /m\nstick on hdr(X-S) if meet", "on hdr(X-S) if meet")]
    [InlineData($"backend b\nmode http\n{Table}\nserver a 10.0.10.4:80\nacl m path /m\nstick on path unless m", "on raw %[path] if not m")]
    public void Stick_rules_are_translated(string lines, string expected) =>
        Assert.Contains($"stick = \"{expected}\"", ImportWithoutWarnings(lines.Contains(Table) ? lines : $"{Table}\n{lines}").Text);

    [Theory]
    [InlineData("base32+src", "/a /a?x /b /%61", "200 429 200 200")]
    [InlineData("url32", "/a /a?x /a?x", "200 200 429")]
    [InlineData("path", "/a /a;b /a", "200 200 429")]
    [InlineData("url_param(k)", "/?k=1 /?k=2&k=1 /?x;k=1 / /", "200 200 429 200 200")]
    [InlineData("path if { path_beg /a }", "/a /a /b /b", "200 429 200 200")]
    [InlineData("url_param(k)\nhttp-request track-sc0 path", "/?k=1 /?k=2 / /", "200 200 200 429")]
    public void Tracked_key_matches_as_in_haproxy(string track, string paths, string statuses)
    {
        var import = ImportWithoutWarnings($"{Rates}http-request track-sc0 {track}{Deny}");
        using var proxy = new ImportedProxy(import.AssertValid());

        Assert.Equal(statuses, string.Join(' ', paths.Split(' ').Select(path => proxy.SendRequest(path).Contains(" 429 ") ? 429 : 200)));
    }

    [Theory]
    [InlineData("", "deny 429 if")]
    [InlineData(",http_err_rate(1m)", "deny 429 as-error if")]
    public void Refusal_of_a_quota_stays_an_error_where_errors_are_counted(string counter, string rule) => Assert.Contains(
        rule, ImportWithoutWarnings($"{Table} store http_req_rate(1m){counter}\nhttp-request track-sc0 path{Deny}").Text);

    [Theory]
    [InlineData($"{Rates}http-request track-sc0 path,sha1{Deny}")]
    [InlineData($"{Rates}http-request track-sc0 path if {{ lua.x }}{Deny}")]
    [InlineData($"{Rates}http-request set-header K %[lua.x]\nhttp-request track-sc0 hdr(K){Deny}")]
    [InlineData($"{Rates}http-request track-sc0 path\nhttp-request deny if {{ src_http_req_rate gt 1 }}")]
    [InlineData("http-response return status 403 if { lua.x }")]
    public void Guard_that_cannot_be_exact_closes_the_frontend(string lines) =>
        Assert.Contains(Review(Web + lines), blocker => blocker.Contains("refuses every client", StringComparison.Ordinal));

    [Fact]
    public void Counter_that_no_rule_reads_does_not_prevent_the_switch() =>
        Assert.Empty(Review($"{Web}{Rates}http-request track-sc1 path if {{ req.body_size gt 1000 }}"));

    [Theory]
    [InlineData("track-sc0 url_param(k) table web if { req.body_size lt 9 }", Deny, true)]
    [InlineData("track-sc0 path,sha1 table web", Deny, true)]
    [InlineData("track-sc1 url_param(k) table web", Deny, true)]
    [InlineData("track-sc0 url_param(k) table web", Deny, false)]
    [InlineData("track-sc1 url_param(k) table web", "", false)]
    [InlineData("track-sc0 url_param(k) table web if { req.body_size lt 9 }", "", false)]
    public void Count_that_the_rule_of_another_frontend_misses_prevents_the_switch(string track, string reader, bool isMissed)
    {
        var other = $"frontend other\nmode http\nbind *:81\ndefault_backend web\nhttp-request {track}\n";
        var own = $"{Web}{Rates}http-request track-sc0 url_param(k){reader}\n";

        Assert.All(
            [Review(other + own), Review(own + other)],
            blockers => Assert.Equal(isMissed, blockers.Any(text => text.Contains("miss these requests", StringComparison.Ordinal))));
    }

    [Theory]
    [InlineData("status 410 content-type text/plain string gone hdr A b", "(?s)^HTTP/1.1 410 .*A: b.*gone$")]
    [InlineData("status 404 default-errorfiles", "(?s)^HTTP/1.1 404 .*<h1>404")]
    [InlineData("status 404 errorfile PAGE", "(?s)^HTTP/1.1 404 .*text/x.*Cache-Control: no-cache.*\r\n\r\n<p>own\n$")]
    public void Response_is_replaced(string arguments, string expected)
    {
        using var files = new TempFiles();
        var page = files.Write("404.http", "HTTP/1.0 404 Not Found\nCache-Control: no-cache\nContent-Type: text/x\n\n<p>own\n");
        var import = ImportWithoutWarnings($"http-response return {arguments.Replace("PAGE", page)} if {{ status 404 }}");
        using var proxy = new ImportedProxy(import.AssertValid());

        proxy.SendRequest("/", "HTTP/1.1 404 Not Found\r\nSecret: 1\r\nContent-Length: 0\r\n\r\n", out var response);

        Assert.Matches(expected, response);
        Assert.DoesNotContain("Secret", response);
    }

    [Theory]
    [InlineData("log-format %[src,ipmask(24,48)]", "\"%[src,ipmask(24,48)]\"")]
    [InlineData("capture request header X-Real-IP len 50\nlog-format %[capture.req.hdr(0),ipmask(24)]", "%[fhdr(X-Real-IP),ipmask(24)]")]
    [InlineData("http-request set-header X-Net %[src,ipmask(255.255.0.0)]", "X-Net %[src,ipmask(255.255.0.0)]")]
    [InlineData("http-request set-header X %[req.cook(k),lower]", "X %[cookie(k),lower]")]
    public void Sample_is_translated(string lines, string expected) => Assert.Contains(expected, ImportWithoutWarnings(lines).Text);

    [Theory]
    [InlineData("use_backend b if { path /b }\nlisten b\nmode http\nmaxconn 9\nserver a 10.0.10.5:80", "imported as a backend")]
    [InlineData("listen unused\nmode tcp\nserver a 10.0.10.5:80", "imported as a backend")]
    [InlineData("http-request del-header ^X-Forwarded-(Proto|Ssl).*", "[needs action] http-request del-header")]
    [InlineData("http-response del-header X-Debug-.*", "deletes nothing today")]
    [InlineData("http-request deny if !{ path_beg / } !{ method CONNECT }", "")]
    [InlineData("server b 10.0.10.5:80 check fall 1800", "imported as 100.")]
    [InlineData("maxconn 2000000", "imported as 1000000.")]
    [InlineData("log 127.0.0.1 local2", "no syslog daemon")]
    [InlineData("use_backend %[hdr(host),map(/dev/null)]\nlisten router\nmode http\nbind *:81\nuse_backend %[hdr(host)]", "")]
    public void Line_that_loses_nothing_does_not_block(string lines, string warning)
    {
        Assert.Empty(Review(Web + lines));
        Assert.Contains(warning, ImportRun.Of(haproxy: Web + lines).ErrorText);
    }

    [Theory]
    [InlineData("bind :443 ssl\nssl-f-use crt /a.pem\nssl-f-use crt /b.pem", "may present the last one")]
    [InlineData("bind :443 ssl\nssl-f-use crt /a.pem alpn h2", "have the protocols of the bind")]
    [InlineData("bind :443 ssl crt /a.pem\nbind quic4@10.0.10.9:443 ssl crt /a.pem", "on the addresses of the TCP binds")]
    [InlineData("bind :443 ssl crt /a.pem\nbind quic4@:443 ssl crt /b.pem alpn h3", "crt /b.pem: not imported")]
    [InlineData("bind :443 ssl crt /a.pem\nbind quic4@:443 ssl crt /a.pem quic-force-retry", "quic-force-retry: not imported")]
    [InlineData("http-request do-resolve(txn.ip,dns) hdr(host)\nhttp-request deny if { var(txn.ip) -m found }", "do-resolve sets txn.ip")]
    public void Difference_is_reported(string lines, string warning) =>
        Assert.Contains(warning, ImportRun.Of(haproxy: Web + lines, machine: new(HasHttp3: true)).ErrorText);

    private static ImportRun ImportWithoutWarnings(string lines)
    {
        var import = ImportRun.Of(haproxy: Web + lines);
        import.AssertValid();
        Assert.All(import.Warnings, warning => Assert.Contains("[needs action] stick-table … len 64", warning));
        return import;
    }

    private static string[] Review(string text)
    {
        using var files = new TempFiles();
        return ReviewedFile.Of(files.Write("haproxy.cfg", text)).Blockers;
    }
}
