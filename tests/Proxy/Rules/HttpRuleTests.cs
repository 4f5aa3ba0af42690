using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Rules;

public sealed class HttpRuleTests
{
    private static readonly HttpAction Hit = new ReturnAction(200, "text/plain", "hit");

    public static TheoryData<HttpCondition, string, bool> Conditions => new()
    {
        { Path(HttpMatch.Exact, "/a"), "GET /a?q HTTP/1.1\r\nHost: h\r\n\r\n", true },
        { Path(HttpMatch.Exact, "/a"), "GET /a/ HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Path(HttpMatch.Exact, "/a"), "GET /A HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Path(HttpMatch.Exact, "/a") with { IgnoreCase = true }, "GET /A HTTP/1.1\r\nHost: h\r\n\r\n", true },
        { new HttpCondition.Text(HttpSubject.Url, "", HttpMatch.End, ["/a?q"], false), "GET /a?q HTTP/1.1\r\nHost: h\r\n\r\n", true },
        { new HttpCondition.Text(HttpSubject.Url, "", HttpMatch.Exact, ["/a"], false), "GET /a?q HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Path(HttpMatch.Begin, "/x", "/api/"), "GET /api/1 HTTP/1.1\r\nHost: h\r\n\r\n", true },
        { Path(HttpMatch.Begin, "/api/"), "GET http://h/api/1 HTTP/1.1\r\nHost: h\r\n\r\n", true },
        { Path(HttpMatch.Begin, "/api/"), "GET /ap HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Path(HttpMatch.End, ".png"), "GET /x.png?y HTTP/1.1\r\nHost: h\r\n\r\n", true },
        { Path(HttpMatch.End, ".png"), "GET /x.png/ HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Path(HttpMatch.Regex, "^/(a|b)+$"), "GET /abba HTTP/1.1\r\nHost: h\r\n\r\n", true },
        { Path(HttpMatch.Regex, "^/(a|b)+$"), "GET /abbc HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Path(HttpMatch.Regex, "^/AB") with { IgnoreCase = true }, "GET /abbc HTTP/1.1\r\nHost: h\r\n\r\n", true },
        {
            new HttpCondition.Text(HttpSubject.Method, "", HttpMatch.Exact, ["PUT", "GET"], false),
            "GET / HTTP/1.1\r\nHost: h\r\n\r\n",
            true
        },
        { new HttpCondition.Text(HttpSubject.Method, "", HttpMatch.Exact, ["PUT"], false), "GET / HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Header(HttpMatch.Present), "GET / HTTP/1.1\r\nHost: h\r\nx-t:\r\n\r\n", true },
        { Header(HttpMatch.Present), "GET / HTTP/1.1\r\nHost: h\r\n\r\n", false },
        { Header(HttpMatch.Contains, "bot"), "GET / HTTP/1.1\r\nHost: h\r\nX-T: no\r\nX-T: a bot b\r\n\r\n", true },
        { Header(HttpMatch.Contains, "bot") with { IgnoreCase = true }, "GET / HTTP/1.1\r\nHost: h\r\nX-T: Googlebot BOt\r\n\r\n", true },
        { Header(HttpMatch.Contains, "bot") with { IgnoreCase = true }, "GET / HTTP/1.1\r\nHost: h\r\nX-T: bBOT\r\n\r\n", true },
        { Header(HttpMatch.Contains, "Bot") with { IgnoreCase = true }, "GET / HTTP/1.1\r\nHost: h\r\nX-T: a bot\r\n\r\n", true },
        { Header(HttpMatch.Contains, "bot") with { IgnoreCase = true }, "GET / HTTP/1.1\r\nHost: h\r\nX-T: boa bo\r\n\r\n", false },
        { Header(HttpMatch.Contains, "[a") with { IgnoreCase = true }, "GET / HTTP/1.1\r\nHost: h\r\nX-T: {a\r\n\r\n", false },
        { Header(HttpMatch.Exact, "\u00e9"), "GET / HTTP/1.1\r\nHost: h\r\nX-T: \u00e9\r\n\r\n", true },
        { Header(HttpMatch.Regex, "^[0-9]+$"), "GET / HTTP/1.1\r\nHost: h\r\nX-T: 123\r\n\r\n", true },
        {
            Header(HttpMatch.Exact, "upgrade") with { IgnoreCase = true },
            "GET / HTTP/1.1\r\nHost: h\r\nX-T: keep-alive , Upgrade\r\n\r\n",
            true
        },
        { Header(HttpMatch.Exact, "no-cache"), "GET / HTTP/1.1\r\nHost: h\r\nX-T: x\r\nX-T: no-cache, no-store\r\n\r\n", true },
        { Header(HttpMatch.Exact, "a, b"), "GET / HTTP/1.1\r\nHost: h\r\nX-T: a, b\r\n\r\n", true },
        { Header(HttpMatch.Exact, "a, b"), "GET / HTTP/1.1\r\nHost: h\r\nX-T: a, b, c\r\n\r\n", false },
        { Header(HttpMatch.Exact, "\"a,\\\",b\""), "GET / HTTP/1.1\r\nHost: h\r\nX-T: c, \"a,\\\",b\", d\r\n\r\n", true },
        { Header(HttpMatch.Regex, "^10[.]"), "GET / HTTP/1.1\r\nHost: h\r\nX-T: 1.2.3.4, 10.0.0.1\r\n\r\n", true },
        {
            Header(HttpMatch.Exact, "a, b") with { Subject = HttpSubject.FullHeader },
            "GET / HTTP/1.1\r\nHost: h\r\nX-T: a, b\r\n\r\n",
            true
        },
        { Header(HttpMatch.Exact, "b") with { Subject = HttpSubject.FullHeader }, "GET / HTTP/1.1\r\nHost: h\r\nX-T: a, b\r\n\r\n", false },
        { Host("admin"), "GET http://admin/ HTTP/1.1\r\nHost: www\r\n\r\n", true },
        { Host("www"), "GET http://admin/ HTTP/1.1\r\nHost: www\r\n\r\n", false },
        { new HttpCondition.Not(Host("admin")), "GET http://admin/ HTTP/1.0\r\n\r\n", false },
        { Host("www"), Get.Replace(": a", ": www"), true },
        { new HttpCondition.Source([IPNetwork.Parse("10.0.0.0/8"), IPNetwork.Parse("127.0.0.0/9")]), Get, true },
        { new HttpCondition.Source([IPNetwork.Parse("127.128.0.0/9")]), Get, false },
        { new HttpCondition.Not(Path(HttpMatch.Exact, "/")), Get, false },
        { new HttpCondition.All([Path(HttpMatch.Exact, "/"), Header(HttpMatch.Present)]), Get, false },
        { new HttpCondition.Any([Path(HttpMatch.Exact, "/"), Header(HttpMatch.Present)]), Get, true },
        { new HttpCondition.Tls(), Get, false },
        { new HttpCondition.Port(1, 65535), Get, true },
        { new HttpCondition.Port(1, 1), Get, false },
        { new HttpCondition.ServersBelow("app", 2), Get, true },
        { new HttpCondition.ServersBelow("app", 1), Get, false },
        { new HttpCondition.ServersBelow("other", 1), Get, true },
    };

    [Theory]
    [MemberData(nameof(Conditions), DisableDiscoveryEnumeration = true)]
    public void Condition_matches_the_expected_requests(HttpCondition condition, string request, bool holds)
    {
        using var plane = new HttpProxyFixture(With(new HttpRule(condition, Hit)));
        using var client = plane.Connect();
        client.SendText(request);
        if (holds)
        {
            client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 3\r\nContent-Type: text/plain\r\n\r\nhit");
        }
        else
        {
            using var server = plane.Accept();
        }
    }

    [Fact]
    public void Return_rule_sends_its_headers()
    {
        using var plane =
            new HttpProxyFixture(With(new HttpRule(null, new ReturnAction(204, "text/plain", "") { Fields = "Allow: GET\r\n" })));
        using var client = plane.Connect();
        client.SendText(Get);
        client.Expect("HTTP/1.1 204 No Content\r\nAllow: GET\r\n\r\n");
        client.SendText(Get);
        client.Expect("HTTP/1.1 204 No Content\r\n");
    }

    [Fact]
    public void Empty_error_page_closes_the_connection_without_a_response()
    {
        using var plane = new HttpProxyFixture(
            With(new HttpRule(null, new DenyAction(403))) with
            {
                ErrorFiles = ImmutableDictionary<int, ImmutableArray<byte>>.Empty.Add(403, []),
            });
        using var client = plane.Connect();
        client.SendText(Get);
        Assert.Equal(0, client.Receive(new byte[1]));
    }

    [Fact]
    public void First_matching_use_backend_rule_wins()
    {
        using var plane = new HttpProxyFixture(With(
            new HttpRule(Path(HttpMatch.Begin, "/api"), new UseBackendAction("api")),
            new HttpRule(null, new UseBackendAction("rest"))));
        using var api = new Socket(SocketType.Stream, ProtocolType.Tcp);
        api.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        api.Listen();
        plane.Plane.ReplacePool(
            new ServerPool("api", BalanceAlgorithm.RoundRobin, [new PoolServer("s", (IPEndPoint)api.LocalEndPoint!, 1)]));
        using var client = plane.Connect();
        client.SendText("GET /api HTTP/1.1\r\nHost: a\r\n\r\n");
        using var server = ProxyFixture.Accept(api);
        server.Expect("GET /api HTTP/1.1\r\nHost: a\r\n\r\n");
        server.SendText(Ok);
        client.Expect(Ok);

        client.SendText(Get);
        Assert.StartsWith("HTTP/1.1 503 ", client.ReceiveToEnd());
    }

    [Theory]
    [InlineData("GET /x?y HTTP/1.1\r\nHost: h:81\r\n\r\n", "https://%[host]%[uri]", "https://h:81/x?y")]
    [InlineData(
        "GET /x?y HTTP/1.1\r\nHost: h\r\nX: 1\r\n\r\n",
        "/%[method]%[path]%[query]-%[hdr(X)]-%[hdr(none)]-%[src]-100%%",
        "/GET/x?y-1--127.0.0.1-100%")]
    [InlineData(
        "GET / HTTP/1.1\r\nHost: h\r\nX: 6.6.6.6\r\nX: 7.7.7.7, 1.2.3.4\r\n\r\n", "/%[hdr(X)]/%[fhdr(X)]", "/1.2.3.4/7.7.7.7, 1.2.3.4")]
    [InlineData("GET / HTTP/1.1\r\nHost: h\r\nX: a,\r\n\r\n", "/%[hdr(X)]/%[fhdr(X)]", "//a,")]
    [InlineData("GET / HTTP/1.1\r\nHost: h\r\nUser-Agent: A (B, like C)\r\n\r\n", "/%[hdr(User-Agent)]", "/A (B, like C)")]
    [InlineData("OPTIONS * HTTP/1.1\r\nHost: h\r\n\r\n", "https://%[host]%[uri]", "https://h")]
    [InlineData("GET http://b/x HTTP/1.1\r\nHost: h\r\n\r\n", "//%[host]", "//b")]
    [InlineData("GET http://b/x HTTP/1.1\r\nHost: h\r\n\r\n", "//%[hdr(host)]", "//b")]
    public void Redirect_rule_builds_the_expected_Location_header(string request, string format, string location)
    {
        using var plane = new HttpProxyFixture(With(new HttpRule(null, new RedirectAction(301, format))));
        using var client = plane.Connect();
        for (var i = 0; i < 2; i++)
        {
            client.SendText(request);
            client.Expect($"HTTP/1.1 301 Moved Permanently\r\nContent-Length: 0\r\nLocation: {location}\r\n\r\n");
        }
    }

    [Fact]
    public void Denied_request_gets_the_error_page()
    {
        using var plane = new HttpProxyFixture(With(new HttpRule(null, new DenyAction(403))) with
        {
            ErrorFiles =
                ImmutableDictionary<int, ImmutableArray<byte>>.Empty.Add(403, [.. "HTTP/1.1 403 Go away\r\nContent-Length: 0\r\n\r\n"u8]),
        });
        using var client = plane.Connect();
        client.SendText(Get);
        Assert.Equal("HTTP/1.1 403 Go away\r\nContent-Length: 0\r\n\r\n", client.ReceiveToEnd());
        client.Dispose();
        plane.AssertOutcome(SessionOutcome.BadRequest);
    }

    [Fact]
    public void Local_responses_skip_the_bodies_of_pipelined_requests()
    {
        using var plane = new HttpProxyFixture(With(new HttpRule(Path(HttpMatch.Exact, "/own"), Hit)));
        using var client = plane.Connect();
        client.SendText(
            "POST /own HTTP/1.1\r\nHost: a\r\nContent-Length: 14\r\n\r\nGET /x HTTP/1." + "HEAD /own HTTP/1.1\r\nHost: a\r\n\r\n" + Get);
        client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 3\r\nContent-Type: text/plain\r\n\r\nhit");
        client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 3\r\nContent-Type: text/plain\r\n\r\n");
        using var server = plane.Accept();
        server.Expect(Get);
    }

    [Fact]
    public void Set_path_rule_replaces_the_path_and_keeps_the_query_string()
    {
        using var plane = new HttpProxyFixture(With(new HttpRule(null, new SetPathAction("/new%[path]"))));
        using var client = plane.Connect();
        client.SendText("GET /set?q HTTP/1.1\r\nHost: a\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET /new/set?q HTTP/1.1\r\nHost: a\r\n\r\n");
    }

    // The expected values come from HAProxy 2.6, with the same rule and request.
    [Theory]
    [InlineData("/api/(.*)", @"/\1", "/api/1/2?q=/api/", "/1/2?q=/api/")]
    [InlineData("/api/(.*)", @"/\1", "/x/api/3", "/3")]
    [InlineData("/api/(.*)", @"/\1", "/none", "/none")]
    [InlineData("/old", "/new", "/old/1/old", "/new")]
    [InlineData("/b(a|b)?(c)?", @"/\0-\1-\2-\3-\.", "/bac", "//bac-a-c--.")]
    [InlineData("/b(a|b)?(c)?", @"/\0-\1-\2-\3-\.", "/b", "//b----.")]
    [InlineData("^/([^/]*)/(.*)$", @"/%[method]/\2/\1", "/a/b/c", "/GET/b/c/a")]
    public void Replace_path_replaces_the_whole_path_when_the_regex_matches(string regex, string with, string target, string server)
    {
        using var plane = new HttpProxyFixture(With(new HttpRule(null, new ReplacePathAction(regex, with))));
        using var client = plane.Connect();
        client.SendText($"GET {target} HTTP/1.1\r\nHost: a\r\n\r\n");
        using var accepted = plane.Accept();
        accepted.Expect($"GET {server} HTTP/1.1\r\nHost: a\r\n\r\n");
    }

    [Fact]
    public void Set_path_rule_gives_500_if_a_header_value_would_inject_spaces_into_the_request_line()
    {
        using var plane = new HttpProxyFixture(With(new HttpRule(null, new SetPathAction("/%[hdr(X)]"))));
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nX: a HTTP/1.1 b\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 500 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Monitor_uri_fails_without_servers()
    {
        using var plane =
            new HttpProxyFixture(new HttpSettings { MonitorUri = "/alive", MonitorFail = new HttpCondition.ServersBelow("app", 1) });
        using var client = plane.Connect();
        client.SendText("GET /alive HTTP/1.1\r\nHost: a\r\n\r\n");
        client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nCache-Control: no-cache\r\n\r\n");
        plane.Plane.ReplacePool(new ServerPool("app", BalanceAlgorithm.RoundRobin, []));
        plane.Plane.RunOnEveryLoop((_, _) => { });
        client.SendText("GET /alive HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 503 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Monitor_uri_fails_while_the_node_is_stopping()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { MonitorUri = "/alive", MonitorFail = new HttpCondition.Stopping() });
        using var client = plane.Connect();
        plane.SetStopping(true);
        plane.SetStopping(false);
        client.SendText("GET /alive HTTP/1.1\r\nHost: a\r\n\r\n");
        client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nCache-Control: no-cache\r\n\r\n");
        plane.SetStopping(true);
        client.SendText("GET /alive HTTP/1.1\r\nHost: a\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 503 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Persistence_cookie_routes_the_client_to_the_same_server()
    {
        var pool = new HttpPoolSettings
        {
            Cookie = new CookieSettings("SRV") { Indirect = true, NoCache = true, HttpOnly = true, SameSite = CookieSameSite.Lax },
        };
        using var plane = new HttpProxyFixture(pool: pool, servers: 2);
        using var client = plane.Connect();
        client.SendText(Get);
        using var first = AcceptAny(plane, out var name);
        first.Expect(Get);
        first.SendText("HTTP/1.1 200 OK\r\nSet-Cookie: SRV=mine\r\nContent-Length: 0\r\n\r\n");
        client.Expect(
            $"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nSet-Cookie: SRV={name}; path=/; HttpOnly; SameSite=Lax\r\nCache-Control: "
            + "private\r\n\r\n");

        for (var i = 0; i < 4; i++)
        {
            client.SendText($"GET / HTTP/1.1\r\nHost: a\r\nCookie: a=b; SRV={name};c=d\r\nX: 1\r\n\r\n");
            first.Expect("GET / HTTP/1.1\r\nCookie: a=b; c=d\r\nHost: a\r\nX: 1\r\n\r\n");
            first.SendText(Ok);
            client.Expect(Ok);
        }
    }

    [Fact]
    public void Persistence_cookie_that_names_an_unknown_server_is_replaced()
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { Cookie = new CookieSettings("SRV") });
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nCookie: SRV=s9\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\nHost: a\r\nCookie: SRV=s9\r\n\r\n");
        server.SendText("HTTP/1.1 204 No\r\n\r\n");
        client.Expect("HTTP/1.1 204 No\r\nSet-Cookie: SRV=s1; path=/\r\n\r\n");
    }

    [Theory]
    [InlineData(StickKey.Source, "", "X: 1", "X: 2", true, 1)]
    [InlineData(StickKey.Header, "X-User", "x-user: ann", "X-User: ann", true, 1)]
    [InlineData(StickKey.Header, "X-User", "X-User: ann", "X-User: bob", false, 2)]
    [InlineData(StickKey.Header, "X-User", "X-Other: ann", "X-Other: ann", false, 0)]
    [InlineData(StickKey.Header, "X-Forwarded-For", "X-Forwarded-For: 1, 9", "X-Forwarded-For: 2\r\nX-Forwarded-For: 9", true, 1)]
    [InlineData(StickKey.Header, "User-Agent", "User-Agent: a, b", "User-Agent: c, b", false, 2)]
    [InlineData(StickKey.Cookie, "SID", "Cookie: a=b; SID=7", "Cookie: SID=7;a=c", true, 1)]
    [InlineData(StickKey.Cookie, "SID", "Cookie: SID=7", "Cookie: SID=8", false, 2)]
    [InlineData(StickKey.Cookie, "SID", "Cookie: SID=7", "Cookie: sid=7", false, 1)]
    public void Requests_with_the_same_stick_key_go_to_the_same_server(
        StickKey on, string name, string first, string second, bool same, int entries)
    {
        using var plane = new HttpProxyFixture(
            pool: new HttpPoolSettings { ServerClose = true }, servers: 2, stick: new StickSettings(on, name, 1000, TimeSpan.FromHours(1)));
        string ServerFor(string field)
        {
            using var client = plane.Connect();
            client.SendText($"GET / HTTP/1.1\r\nHost: a\r\n{field}\r\n\r\n");
            using var server = AcceptAny(plane, out var at);
            server.Expect($"GET / HTTP/1.1\r\nHost: a\r\n{field}\r\nConnection: close\r\n\r\n");
            server.SendText(Ok);
            client.Expect(Ok);
            return at;
        }

        Assert.Equal(same, ServerFor(first) == ServerFor(second));
        Assert.Equal(entries, plane.Plane.ReadStickEntries("app", StickCursor.Start, 100).Entries.Count);
    }

    [Fact]
    public void Stick_table_keyed_on_Host_uses_the_host_of_an_absolute_request_URL()
    {
        using var plane = new HttpProxyFixture(stick: new StickSettings(StickKey.Header, "Host", 1000, TimeSpan.FromHours(1)));
        using var client = plane.Connect();
        client.SendText("GET http://admin/ HTTP/1.1\r\nHost: www\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\nHost: admin\r\n\r\n");
        server.SendText(Ok);
        client.Expect(Ok);
        Assert.Equal("admin", Assert.Single(plane.Plane.ReadStickEntries("app", StickCursor.Start, 100).Entries).Key);
    }

    [Theory]
    [InlineData(BalanceAlgorithm.Uri, "GET /{0}?q={1} HTTP/1.1\r\nHost: a\r\nX-User: {1}\r\n\r\n")]
    [InlineData(BalanceAlgorithm.Header, "GET /{1} HTTP/1.1\r\nHost: a\r\nX-User: {0}\r\n\r\n")]
    public void Requests_are_hashed_to_the_same_servers_on_every_node(BalanceAlgorithm balance, string request)
    {
        var pool = new HttpPoolSettings { HashHeader = "X-User" };
        using var node = new HttpProxyFixture(pool: pool, servers: 3, balance: balance);
        using var other = new HttpProxyFixture(pool: pool, servers: 3, balance: balance);
        static string ServerFor(HttpProxyFixture plane, string request)
        {
            using var client = plane.Connect();
            client.SendText(request);
            using var server = AcceptAny(plane, out var at);
            server.Expect(request);
            return at;
        }

        string[] keys = [.. Enumerable.Range(0, 12).Select(i => $"key{i}")];
        string[] first = [.. keys.Select(key => ServerFor(node, string.Format(request, key, "one")))];
        string[] second = [.. keys.Select(key => ServerFor(other, string.Format(request, key, "two")))];

        Assert.Equal(first, second);
        Assert.Equal(3, first.Distinct().Count());
    }

    private static Socket AcceptAny(HttpProxyFixture plane, out string name)
    {
        ProxyFixture.WaitUntil(() => plane.Listeners.Any(each => each.Poll(0, SelectMode.SelectRead)), "a connection");
        var index = Array.FindIndex(plane.Listeners, each => each.Poll(0, SelectMode.SelectRead));
        name = $"s{index + 1}";
        return ProxyFixture.Accept(plane.Listeners[index]);
    }

    private static HttpSettings With(params HttpRule[] rules) => new() { Rules = [.. rules] };

    private static HttpCondition.Text Path(HttpMatch match, params string[] values) => new(HttpSubject.Path, "", match, [.. values], false);

    private static HttpCondition.Text Host(string value) => new(HttpSubject.Header, "Host", HttpMatch.Exact, [value], false);

    private static HttpCondition.Text Header(HttpMatch match, params string[] values) =>
        new(HttpSubject.Header, "X-T", match, [.. values], false);
}
