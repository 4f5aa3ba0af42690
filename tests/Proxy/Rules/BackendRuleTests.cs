using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Rules;

/// <summary>Tests backend rules, which run after the frontend's, and which changes later rules can see.</summary>
public sealed class BackendRuleTests
{
    private static readonly HttpCondition Blog = new HttpCondition.Text(HttpSubject.Path, "", HttpMatch.Begin, ["/blog/"], false);

    /// <summary>Frontend rules, backend rules, and what the server receives for a request for /blog/a?q with X: forged.</summary>
    public static TheoryData<HttpRule[], HttpRule[], string, string> Chains => new()
    {
        { [], [new(Blog, new ReplacePathAction("/blog/(.*)", @"/\1"))], "/a?q", "X: forged\r\n" },
        {
            [Do(new SetPathAction("/x%[path]"))],
            [new(Blog, new SetPathAction("/never")), Do(new SetPathAction("%[path]/y"))],
            "/x/blog/a/y?q",
            "X: forged\r\n"
        },
        {
            [Do(new ReplacePathAction("/blog/(.*)", @"/\1")), Do(new ReplacePathAction("^/(.)", @"/1/\1"))],
            [],
            "/1/a?q",
            "X: forged\r\n"
        },
        {
            [Do(new SetHeaderAction("X", "%[src]"))],
            [Do(new SetHeaderAction("Y", "%[hdr(x)]%[uri]"))],
            "/blog/a?q",
            "X: 127.0.0.1\r\nY: 127.0.0.1/blog/a?q\r\n"
        },
        {
            [Do(new SetHeaderAction("X", "%[hdr(X)]2")), Do(new SetHeaderAction("X", "%[hdr(X)]3"))],
            [],
            "/blog/a?q",
            "X: forged23\r\n"
        },
        {
            [Do(new DeleteHeaderAction("X"))],
            [
                new(Has("X"), new AddHeaderAction("Y", "1")),
                new(new HttpCondition.Not(Has("X")), new AddHeaderAction("X", "none")),
            ],
            "/blog/a?q",
            "X: none\r\n"
        },
        {
            [Do(new SetVariableAction("txn.x", "%[hdr(X),upper]")), Do(new SetHeaderAction("X", "%[var(txn.x)]"))],
            [],
            "/blog/a?q",
            "X: FORGED\r\n"
        },
        {
            [Do(new ReplaceHeaderAction("X", "^f(.*)", @"F\1%[src]"))],
            [Do(new ReplaceHeaderAction("x", "(127).0", @"\1")), Do(new ReplaceHeaderAction("x", "none", ""))],
            "/blog/a?q",
            "x: 127\r\n"
        },
        {
            [
                Do(new ReplaceHeaderAction("X", "none", "a")),
                Do(new AddHeaderAction("X", "2")),
                Do(new ReplaceHeaderAction("X", "[0-9]", @"\0\0")),
            ], [], "/blog/a?q", "X: forged\r\nX: 22\r\n"
        },
        { [new(Blog, new AllowAction()), Do(new DenyAction(403))], [], "/blog/a?q", "X: forged\r\n" },
        { [Do(new AddHeaderAction("Y", "1"))], [new(Has("Y"), new DeleteHeaderAction("Y"))], "/blog/a?q", "X: forged\r\n" },
    };

    [Theory]
    [MemberData(nameof(Chains), DisableDiscoveryEnumeration = true)]
    public void Rules_see_changes_made_by_earlier_rules(HttpRule[] frontend, HttpRule[] backend, string target, string fields)
    {
        using var plane = new HttpProxyFixture(
            new HttpSettings { Rules = [.. frontend], RulesSeeChanges = true }, new HttpPoolSettings { Rules = [.. backend] });
        using var client = plane.Connect();
        client.SendText("GET /blog/a?q HTTP/1.1\r\nHost: a\r\nX: forged\r\n\r\n");
        using var server = plane.Accept();
        server.Expect($"GET {target} HTTP/1.1\r\nHost: a\r\n{fields}\r\n");
    }

    [Fact]
    public void Frontend_rules_see_the_original_request_by_default()
    {
        using var plane = new HttpProxyFixture(
            new HttpSettings { Rules = [Do(new SetPathAction("/x")), Do(new SetHeaderAction("X", "%[path]"))] });
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        server.Expect("GET /x HTTP/1.1\r\nHost: a\r\nX: /\r\n\r\n");
    }

    [Fact]
    public void Later_rules_see_the_host_set_by_a_rule()
    {
        HttpRule[] rules = [Do(new SetHeaderAction("Host", "inner")), Do(new SetHeaderAction("X", "%[host]"))];
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { Rules = [.. rules] });
        using var client = plane.Connect();
        client.SendText("GET http://outer/ HTTP/1.1\r\nHost: a\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\nHost: inner\r\nX: inner\r\n\r\n");
    }

    [Fact]
    public void Backend_without_servers_responds_from_its_rules_and_error_pages()
    {
        var pages = ImmutableDictionary<int, ImmutableArray<byte>>.Empty.Add(404, [.. "HTTP/1.1 404 Gone\r\nContent-Length: 0\r\n\r\n"u8]);
        using var plane = new HttpProxyFixture(
            pool: new HttpPoolSettings
            {
                Rules = [new(Blog, new RedirectAction(301, "/new")), Do(new DenyAction(404))],
                ErrorFiles = pages,
            }, servers: 0);
        using var client = plane.Connect();
        client.SendText("GET /blog/ HTTP/1.1\r\nHost: a\r\n\r\n");
        client.Expect("HTTP/1.1 301 Moved Permanently\r\nContent-Length: 0\r\nLocation: /new\r\n\r\n");
        Assert.Contains(" www app/<NOSRV> ", plane.NextLogLine());
        client.SendText(Get);
        Assert.Equal("HTTP/1.1 404 Gone\r\nContent-Length: 0\r\n\r\n", client.ReceiveToEnd());
    }

    [Fact]
    public void Backend_response_rules_run_before_frontend_rules()
    {
        using var plane = new HttpProxyFixture(
            new HttpSettings { ResponseRules = [Do(new SetHeaderAction("X", "%[hdr(X)]2"))], RulesSeeChanges = true },
            new HttpPoolSettings { ResponseRules = [Do(new SetHeaderAction("X", "%[hdr(X)]1"))] });
        (var client, var server) = plane.StartRequest();
        server.SendText("HTTP/1.1 204 No\r\nX: 0\r\n\r\n");
        client.Expect("HTTP/1.1 204 No\r\nX: 012\r\n\r\n");
    }

    [Fact]
    public void Backend_setting_adds_X_Forwarded_headers()
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { ForwardedFor = true });
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Proto: http\r\n\r\n");
    }

    [Fact]
    public void Backend_server_timeout_overrides_the_frontend()
    {
        using var plane = new HttpProxyFixture();
        plane.Plane.ReplacePool(plane.Pool with { Timeouts = new ServerTimeouts(default, TimeSpan.FromMilliseconds(50), default) });
        (var client, _) = plane.StartRequest();
        Assert.StartsWith("HTTP/1.1 504 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Request_gets_503_without_a_matching_use_backend_rule_or_a_default_backend()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { Rules = [new(Blog, new UseBackendAction("app"))] });
        plane.Plane.OpenFrontend(plane.Frontend with { Backend = "" });
        using var client = plane.Connect();
        client.SendText("GET /blog/ HTTP/1.1\r\nHost: a\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET /blog/ HTTP/1.1\r\nHost: a\r\n\r\n");
        server.SendText(Ok);
        client.Expect(Ok);
        plane.NextLogLine();
        client.SendText(Get);
        Assert.StartsWith("HTTP/1.1 503 ", client.ReceiveToEnd());
        Assert.Contains(" www www/<NOSRV> ", plane.NextLogLine());
    }

    [Fact]
    public void Response_rules_see_variables_set_by_request_rules()
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings
        {
            Rules = [Do(new SetVariableAction("txn.origin", "%[hdr(Origin)]"))],
            ResponseRules =
            [
                new(
                    new HttpCondition.Text(HttpSubject.Variable, "txn.origin", HttpMatch.End, [".example"], false),
                    new SetHeaderAction("Access-Control-Allow-Origin", "%[var(txn.origin)]")),
            ],
        });
        (var client, var server) = plane.StartRequest("GET / HTTP/1.1\r\nHost: a\r\nOrigin: https://b.example\r\n\r\n");
        server.SendText(Ok);
        client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nAccess-Control-Allow-Origin: https://b.example\r\n\r\nok");
        client.SendText(Get);
        server.Expect(Get);
        server.SendText(Ok);
        client.Expect(Ok);
    }

    [Theory]
    [InlineData("map", "none")]
    [InlineData("map_beg", "/new/x")]
    public void Map_converter_looks_up_a_file(string map, string location)
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, "# moved\n/x /new/x\n/x//y/z  /far\n");
        try
        {
            using var plane =
                new HttpProxyFixture(new HttpSettings { Rules = [Do(new RedirectAction(302, $"%[path,{map}({file},none)]"))] });
            using var client = plane.Connect();
            client.SendText("GET /x HTTP/1.1\r\nHost: a\r\n\r\n");
            client.Expect("HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: /new/x\r\n\r\n");
            client.SendText("GET /x//y HTTP/1.1\r\nHost: a\r\n\r\n");
            client.Expect($"HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: {location}\r\n\r\n");
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData("%[ssl_fc]%[ssl_fc,iif(https,http)]:%[dst]", "0http:127.0.0.1")]
    [InlineData("%[hdr(host),field(1,:),lower]", "a.b")]
    [InlineData("%[hdr(host),field(-1,.:)]-%[hdr(host),field(3,.:)]-%[hdr(host),field(4,.:)]", "81-81-")]
    [InlineData("%[path,word(1,/)]-%[path,word(2,/)]-%[path,field(1,/)]-%[path,word(-1,/)]", "x-y--y")]
    [InlineData("%[hdr(none),iif(1,2)]", "2")]
    [InlineData(@"%[path,regsub(^/[a-x]/*(.*)$,/\1\1)]", "/yy")]
    [InlineData("%[path,regsub(/,-)] %[path,regsub(/,-,g)] %[path,regsub(none,1)]", "-x//y -x--y /x//y")]
    public void Converters_extract_parts_of_the_request(string text, string location)
    {
        using var plane = new HttpProxyFixture(new HttpSettings { Rules = [Do(new RedirectAction(302, text))] });
        using var client = plane.Connect();
        client.SendText("GET /x//y HTTP/1.1\r\nHost: A.b:81\r\n\r\n");
        client.Expect($"HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: {location}\r\n\r\n");
    }

    private static HttpRule Do(HttpAction action) => new(null, action);

    private static HttpCondition.Text Has(string header) => new(HttpSubject.Header, header, HttpMatch.Present, [], false);
}
