namespace HaActors.Import.Tests;

/// <summary>Guards whose result depends on other proxies, other requests or the time at which data arrives.</summary>
public sealed class HaproxyGuardTests
{
    private const string Dropped = "http-request add-header X-Mark 1 if { hdr_val(x-size),add(0) gt 5 }";

    [Theory]
    [InlineData(":81", "localhost:81", Dropped, "", true)]
    [InlineData("10.0.10.1:81-82", "10.0.10.1:82", "", Dropped, true)]
    [InlineData("abns@inner", "abns@inner", Dropped, "", true)]
    [InlineData(":81", "127.0.0.1:82", Dropped, "", false)]
    [InlineData(":81", "10.0.10.5:81", Dropped, "", false)]
    [InlineData(":81", "127.0.0.1:81", "http-request add-header X-Mark 1", "", false)]
    public void Guard_fails_closed_after_a_dropped_rule_of_an_earlier_proxy(
        string bind, string server, string frontendRule, string backendRule, bool isClosed)
    {
        var import = ImportRun.Of(haproxy: $"defaults\nmode http\nlisten inner\nbind {bind}\nserver a 10.0.10.4:80\n"
            + "http-request deny if { hdr(x-mark) -m found }\n"
            + $"frontend outer\nbind :80\n{frontendRule}\ndefault_backend hop\nbackend hop\n{backendRule}\nserver a {server}\n");

        Assert.Equal(isClosed, import.Warnings.Any(warning => warning.Contains("The frontend is closed")));
    }

    [Theory]
    [InlineData("tcp-request connection track-sc0 src", "src_conn_rate ge 2", "302 302 302")]
    [InlineData("tcp-request content track-sc0 src", "src_conn_rate ge 2", "302 301 301")]
    [InlineData("http-request track-sc0 src if { path /b }", "src_conn_cur ge 1", "302 301 302")]
    public void Connection_counters_count_requests_if_a_request_rule_tracks_them(string track, string test, string statuses)
    {
        var import = ImportRun.Of(haproxy: "listen in\nmode http\nbind :80\nserver a 10.0.10.4:80\n"
            + $"stick-table type ip size 1k store conn_cur,conn_rate(1h)\n{track}\n"
            + $"http-request redirect location /over code 301 if {{ {test} }}\nhttp-request redirect location /under\n");
        using var proxy = new ImportedProxy(import.AssertValid());

        Assert.Equal(statuses, proxy.SendOnOneConnection("/a", "/b", "/c"));
    }

    [Theory]
    [InlineData("{ req_ssl_hello_type 1 }", "ssl-hello")]
    [InlineData("{ req_ssl_ver 2:3.1 }", "payload(9) 0300 0301")]
    [InlineData("{ req.ssl_ver lt 3.1 }", "payload(2) 010002 010300")]
    [InlineData("{ req.rdp_cookie_cnt gt 0 }", null)]
    [InlineData("{ src 10.0.0.1 } || { req.len gt 0 }", null)]
    public void Wait_of_a_lone_accept_rule_is_imported_or_reported(string condition, string? acl)
    {
        var import = ImportRun.Of(haproxy: "listen in\nbind :80\nserver a 10.0.10.4:80\ntcp-request inspect-delay 3s\n"
            + $"tcp-request content accept if {condition}\n");

        Assert.Equal(acl is null, import.AssertValid().Frontends.Single().ConnectionRules.IsEmpty);
        Assert.Equal(acl is null, import.Warnings.Any(warning => warning.Contains("connected immediately")));
        Assert.True(acl is null || import.Text.Contains($"\"{acl}\""), import.Text);
    }
}
