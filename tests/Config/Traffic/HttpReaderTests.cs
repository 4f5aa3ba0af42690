using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;

namespace HaActors.Config.Tests.Traffic;

public sealed class HttpReaderTests
{
    [Fact]
    public void Tcp_frontend_has_no_http_settings() => Assert.Null(Read("mode = tcp"));

    [Fact]
    public void Http_defaults_in_the_configuration_match_the_defaults_in_code()
    {
        var http = Read("mode = http")!;
        var expected = new HttpSettings { Rules = http.Rules, ResponseRules = http.ResponseRules, ErrorFiles = http.ErrorFiles };
        Assert.Equal(expected with { LoginHeaders = http.LoginHeaders }, http);
        Assert.Empty(http.LoginHeaders);
        Assert.Empty(http.Rules);
        var pool = TestConfig.ReadValid(TestConfig.Node + TestConfig.App).Services.Backends[0].Http;
        Assert.Equal(new HttpPoolSettings { Rules = pool.Rules, ResponseRules = pool.ResponseRules, ErrorFiles = pool.ErrorFiles }, pool);
    }

    [Fact]
    public void Backend_can_have_its_own_rules_timeouts_and_error_pages()
    {
        using var files = new TempFiles();
        var page = files.Write("503", "sorry");
        var backend = TestConfig.ReadValid(
            Frontend("mode = http") + "\nha.backends.app { acls { api = \"path /a\" }, rules = [\"set-path /b if api\"]\n"
                + $"response-rules = [\"del-header Server\"], forwarded-for = true, error-files {{ 503 = \"{page}\" }}, "
                + $"timeout-server = 5m }}").Services.Backends[0];

        Assert.Equal(new SetPathAction("/b"), Assert.Single(backend.Http.Rules).Action);
        Assert.NotNull(backend.Http.Rules[0].When);
        Assert.Equal(new DeleteHeaderAction("Server"), Assert.Single(backend.Http.ResponseRules).Action);
        Assert.Equal((true, 503), (backend.Http.ForwardedFor, Assert.Single(backend.Http.ErrorFiles).Key));
        Assert.Equal(new ServerTimeouts(default, TimeSpan.FromMinutes(5), default), backend.Timeouts);
    }

    [Fact]
    public void Backend_without_servers_requires_a_rule_that_generates_a_response()
    {
        Assert.Empty(
            TestConfig.ReadValid(Frontend("mode = http") + "\nha.backends.gone.rules = [\"deny 404\"]").Services.Backends.Single(backend =>
                backend.Name == "gone").Servers);
        Assert.Equal("ha.backends.gone.servers", TestConfig.ReadSingleError(Frontend("mode = http") + "\nha.backends.gone { }").Path);
    }

    [Fact]
    public void Frontend_in_mode_http_needs_no_backend()
    {
        Assert.Equal(
            "",
            TestConfig.ReadValid(
                TestConfig.Node
                    + "ha.frontends.www { bind = \"*:80\", mode = http, rules = [\"deny 404\"] }").Services.Frontends[0].Backend);
        Assert.Equal("ha.frontends.www.backend", TestConfig.ReadSingleError(TestConfig.Node + "ha.frontends.www { bind = \"*:80\" }").Path);
    }

    [Theory]
    [InlineData("http", "rules = [\"use-backend app\"]")]
    [InlineData("http", "rules = [\"deny if nobody\"]")]
    [InlineData("tcp", "rules = [deny]")]
    public void Invalid_backend_rule_is_rejected_with_its_path(string mode, string keys) =>
        Assert.StartsWith(
            "ha.backends.app.rules", TestConfig.ReadSingleError(Frontend($"mode = {mode}") + $"\nha.backends.app {{ {keys} }}").Path);

    [Fact]
    public void Header_capture_length_is_configurable_and_defaults_to_64()
    {
        var http =
            Read("mode = http, capture-request-headers = [Host, \"User-Agent 100\"], capture-response-headers = [\"Location 256\"]")!;
        Assert.Equal<HeaderCapture>([new HeaderCapture("Host", 64), new HeaderCapture("User-Agent", 100)], http.RequestCaptures);
        Assert.Equal<HeaderCapture>([new HeaderCapture("Location", 256)], http.ResponseCaptures);
    }

    [Theory]
    [InlineData("\"Host 0\"")]
    [InlineData("\"Host 257\"")]
    [InlineData("\"Host many\"")]
    [InlineData("\"Host 1 2\"")]
    [InlineData("\"Ho:st\"")]
    [InlineData("a, b, c, d, e, f, g, h, i")]
    public void Invalid_header_capture_is_rejected(string headers)
    {
        Assert.StartsWith("ha.frontends.www.capture-request-headers", Bad($"mode = http, capture-request-headers = [{headers}]").Path);
    }

    [Theory]
    [InlineData("use-backend app", "UseBackendAction { Backend = app }")]
    [InlineData("deny", "DenyAction { Status = 403, IsAlwaysError = False }")]
    [InlineData("deny 429", "DenyAction { Status = 429, IsAlwaysError = False }")]
    [InlineData("deny 429 as-error", "DenyAction { Status = 429, IsAlwaysError = True }")]
    [InlineData(
        "return 200 text/plain 'a b'", "ReturnAction { Status = 200, ContentType = text/plain, Body = a b, Fields = , Template =  }")]
    [InlineData(
        "return 200 text/plain '%[src] 100%' hdr X %[x]",
        "ReturnAction { Status = 200, ContentType = text/plain, Body = %[src] 100%, Fields = X: %[x]\r\n, Template =  }")]
    [InlineData("redirect scheme https code 301", "RedirectAction { Code = 301, Location = https://%[host]%[uri], KeepsQuery = False }")]
    [InlineData("redirect prefix https://x", "RedirectAction { Code = 302, Location = https://x%[uri], KeepsQuery = False }")]
    [InlineData("redirect location /x%[query]", "RedirectAction { Code = 302, Location = /x%[query], KeepsQuery = False }")]
    [InlineData("set-header X-A %[src]", "SetHeaderAction { Name = X-A, Value = %[src] }")]
    [InlineData("add-header X-A ''", "AddHeaderAction { Name = X-A, Value =  }")]
    [InlineData("del-header X-A", "DeleteHeaderAction { Name = X-A }")]
    [InlineData("replace-header X ^a(.) b\\\\1", "ReplaceHeaderAction { Name = X, Regex = ^a(.), With = b\\1 }")]
    [InlineData("set-path %[path,regsub(^/a/?,/)]", "SetPathAction { Path = %[path,regsub(^/a/?,/)] }")]
    [InlineData(
        "track-src all 10s",
        "TrackSourceAction { Table = all, Period = 00:00:10, CountsAsConnection = False, Size =  }")]
    [InlineData(
        "track-src all 10s active",
        "TrackSourceAction { Table = all, Period = 00:00:10, CountsAsConnection = True, Size =  }")]
    [InlineData("allow", "AllowAction { }")]
    [InlineData("set-header X %[hdr(host),field(1,:),lower]", "SetHeaderAction { Name = X, Value = %[hdr(host),field(1,:),lower] }")]
    [InlineData("set-path /x%[path]", "SetPathAction { Path = /x%[path] }")]
    [InlineData("replace-path ^/a/(.*) /\\\\1", "ReplacePathAction { Regex = ^/a/(.*), With = /\\1 }")]
    public void Rule_is_parsed_into_its_action(string rule, string action)
    {
        var read = Assert.Single(Read($"mode = http, rules = [\"{rule}\"]")!.Rules);
        Assert.Equal(action, $"{read.Action}".Replace($", Content = {ImmutableArray<byte>.Empty}", ""));
        Assert.Null(read.When);
    }

    [Theory]
    [InlineData("fly away")]
    [InlineData("deny 299")]
    [InlineData("return 204 text/plain x")]
    [InlineData("return 200 text/plain 'a")]
    [InlineData("redirect scheme ftp")]
    [InlineData("redirect location /x code 305")]
    [InlineData("set-header 'X A' 1")]
    [InlineData("set-header X-A %[nonsense]")]
    [InlineData("set-header X-A %[src,nonsense]")]
    [InlineData("set-header X-A '%[path,regsub((?=a),b)]'")]
    [InlineData("track-src all 10")]
    [InlineData("set-var x 1")]
    [InlineData("set-header Content-Length 5")]
    [InlineData("del-header transfer-encoding")]
    [InlineData("add-header Host b")]
    [InlineData("set-path x")]
    [InlineData("set-path /x?y#z")]
    [InlineData("replace-path '(a' /")]
    [InlineData("replace-path '(?=a)' /")]
    [InlineData("replace-path '(?<name>a)' /")]
    [InlineData("replace-path /a \\\\1?x#y")]
    [InlineData("deny if")]
    [InlineData("deny if nobody")]
    [InlineData("deny if ( api")]
    [InlineData("deny if api or")]
    [InlineData("deny if api and and inner")]
    [InlineData("deny if bad-status")]
    [InlineData("use-backend nowhere")]
    public void Invalid_rule_is_rejected_with_its_path(string rule)
    {
        var error = Bad(
            $"mode = http, rules = [\"{rule}\"], acls {{ api = \"path /a\", inner = \"src 10.0.0.0/8\", bad-status = \"status 500\" }}");
        Assert.StartsWith("ha.frontends.www.rules", error.Path);
    }

    [Theory]
    [InlineData("redirect location /a")]
    [InlineData("set-path /b if api")]
    public void Response_rule_rejects_request_only_actions(string rule) =>
        Assert.StartsWith(
            "ha.frontends.www.response-rules", Bad($"mode = http, response-rules = [\"{rule}\"], acls {{ api = \"path /a\" }}").Path);

    [Theory]
    [InlineData("path /a", "path", "", "Exact", false)]
    [InlineData("path-beg -i /a /b", "path", "", "Begin", true)]
    [InlineData("path-end .png", "path", "", "End", false)]
    [InlineData("path-reg ^/[ab]", "path", "", "Regex", false)]
    [InlineData("hdr(X-A)", "header", "X-A", "Present", false)]
    [InlineData("hdr-sub(X-A) -i bot", "header", "X-A", "Contains", true)]
    [InlineData("fhdr-beg(X-A) bot", "fullheader", "X-A", "Begin", false)]
    [InlineData("var-end(txn.a) x", "variable", "txn.a", "End", false)]
    [InlineData("method GET PUT", "method", "", "Exact", false)]
    public void Acl_is_parsed_into_subject_and_match_type(string acl, string subject, string name, string match, bool ignoreCase)
    {
        var text = Assert.IsType<HttpCondition.Text>(Condition(acl, "a"));
        Assert.Equal(subject, text.Subject.ToString(), ignoreCase: true);
        Assert.Equal((name, match, ignoreCase), (text.Name, text.Match.ToString(), text.IgnoreCase));
    }

    [Theory]
    [InlineData("path")]
    [InlineData("path-beg")]
    [InlineData("path-mid /a")]
    [InlineData("hdr X-A")]
    [InlineData("hdr(X A) 1")]
    [InlineData("hdr-beg(X)")]
    [InlineData("path-reg (")]
    [InlineData("path-reg \\\\1(a)")]
    [InlineData("src 10.0.0.1/8")]
    [InlineData("src everywhere")]
    [InlineData("nbsrv(app) gt 1")]
    [InlineData("stopping soon")]
    [InlineData("src-rate(all) gt 1")]
    [InlineData("src-rate(all,0s) gt 1")]
    [InlineData("ssl-fc 1")]
    [InlineData("dst-port 0")]
    [InlineData("status 99")]
    [InlineData("status 1-2-3")]
    [InlineData("method")]
    [InlineData("")]
    public void Invalid_acl_is_rejected_with_its_path(string acl) =>
        Assert.Equal("ha.frontends.www.acls.a", Bad($"mode = http, acls {{ a = \"{acl}\" }}").Path);

    [Fact]
    public void Acl_values_can_come_from_a_file()
    {
        using var files = new TempFiles();
        var file = files.Write("office.lst", "# the office\n10.1.0.0/16\n\n 10.2.0.1 \n");

        Assert.Equal(2, Assert.IsType<HttpCondition.Source>(Condition($"src -f {file}", "a")).Networks.Length);
        Assert.Equal(
            "10.2.0.1",
            Assert.Single(
                Assert.IsType<HttpCondition.Text>(Condition($"path -M -f {files.Write("a.map", "10.2.0.1 x y\n")}", "a")).Values));
        Assert.Empty(Assert.IsType<HttpCondition.Any>(Condition($"path-beg -f {files.Write("empty.lst", "# nobody\n")}", "a")).Parts);
        Assert.Equal("ha.frontends.www.acls.a", Bad("mode = http, acls { a = \"src -f /nowhere\" }").Path);
    }

    [Fact]
    public void Operator_precedence_in_conditions_is_NOT_then_AND_then_OR()
    {
        var any = Assert.IsType<HttpCondition.Any>(Condition("path /a", "a or not a and a"));
        var all = Assert.IsType<HttpCondition.All>(any.Parts[1]);
        Assert.IsType<HttpCondition.Not>(all.Parts[0]);
        Assert.IsType<HttpCondition.All>(Condition("path /a", "(a or !a) and a"));
    }

    [Theory]
    [InlineData("rules", "[deny]")]
    [InlineData("forwarded-for", "true")]
    [InlineData("monitor-uri", "\"/a\"")]
    public void Http_only_settings_are_rejected_in_mode_tcp(string key, string value)
    {
        var error = Bad($"mode = tcp, {key} = {value}");
        Assert.Equal(($"ha.frontends.www.{key}", "needs mode = http"), (error.Path, error.Rule));
    }

    [Fact]
    public void Server_names_setting_is_rejected_in_mode_http()
    {
        var error = Bad("mode = http, server-names = [\"a.example app\"]");
        Assert.Equal("ha.frontends.www.server-names", error.Path);
        Assert.Contains("mode = tcp", error.Rule);
    }

    [Fact]
    public void Monitor_uri_and_monitor_fail_are_parsed()
    {
        var http = Read("mode = http, monitor-uri = \"/alive\", monitor-fail = dead, acls { dead = \"nbsrv(app) lt 2\" }")!;
        Assert.Equal("/alive", http.MonitorUri);
        Assert.Equal(new HttpCondition.ServersBelow("app", 2), http.MonitorFail);
        Assert.Equal(
            new HttpCondition.Stopping(),
            Read("mode = http, monitor-uri = \"/alive\", monitor-fail = out, acls { out = stopping }")!.MonitorFail);
        Assert.Equal("ha.frontends.www.monitor-fail", Bad("mode = http, monitor-fail = dead, acls { dead = \"nbsrv(ap) lt 2\" }").Path);
    }

    [Theory]
    [InlineData("<h1>sorry</h1>", "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 14\r\n")]
    [InlineData(
        "HTTP/1.0 503 Sorry\nConnection: close\nX: 1\n\n<h1>sorry</h1>",
        "HTTP/1.1 503 Sorry\r\nX: 1\r\nContent-Length: 14\r\nConnection: close\r\n\r\n")]
    public void Error_file_can_contain_a_body_or_a_complete_http_response(string file, string reply)
    {
        using var files = new TempFiles();
        var path = files.Write("503.http", file);
        var page = Read($"mode = http, error-files {{ 503 = \"{path}\" }}")!.ErrorFiles[503];
        var text = System.Text.Encoding.ASCII.GetString([.. page]);
        Assert.StartsWith(reply, text);
        Assert.EndsWith("\r\n\r\n<h1>sorry</h1>", text);
    }

    [Theory]
    [InlineData("503", "/nowhere")]
    [InlineData("200", "/etc/hosts")]
    public void Bad_error_file_is_refused(string status, string file) =>
        Assert.Equal($"ha.frontends.www.error-files.{status}", Bad($"mode = http, error-files {{ {status} = \"{file}\" }}").Path);

    [Fact]
    public void Two_servers_cannot_share_a_cookie_value() => Assert.Equal(
        "ha.backends.app.servers.s2.cookie",
        TestConfig.ReadSingleError(
            TestConfig.Node + TestConfig.App
                + "ha.backends.app { cookie.name = S, servers.s2 { address = \"10.77.0.13:80\", cookie = s1 } }").Path);

    private static HttpCondition? Condition(string acl, string condition) =>
        Read($"mode = http, acls {{ a = \"{acl}\" }}, rules = [\"deny if {condition}\"]")!.Rules[0].When;

    private static string Frontend(string keys) =>
        TestConfig.Node + TestConfig.App + $"ha.frontends.www {{ bind = \"*:80\", backend = app, {keys} }}";

    private static HttpSettings? Read(string keys) => TestConfig.ReadValid(Frontend(keys)).Services.Frontends[0].Http;

    private static ConfigError Bad(string keys) => TestConfig.ReadSingleError(Frontend(keys));
}
