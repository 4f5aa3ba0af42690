using HaActors.Net.Model;
using HaActors.Net.Passwords;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Core;
using HaActors.Proxy.Folders;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Stages;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Pipeline;

public sealed class RequestPipelineTests
{
    private const string Granted = "HTTP/1.1 204 OK\r\n\r\n";
    private const string Login = "GET /verify HTTP/1.1\r\nX-Login-Service: app\r\n"
        + "Host: a\r\nX-Forwarded-Host: a\r\nX-Forwarded-Method: GET\r\n"
        + "X-Forwarded-Proto: http\r\nX-Forwarded-For: 127.0.0.1\r\nX-Real-IP: 127.0.0.1\r\nX-Forwarded-Uri: /\r\n\r\n";

    private static readonly HttpRule ForwardAuth = new(null, new ForwardAuthAction("app", "/verify", []));

    [Fact]
    public void Suspended_request_is_not_tested_again_by_a_rule_that_it_has_passed()
    {
        var period = TimeSpan.FromHours(1);
        HttpRule track = new(null, new TrackSourceAction("t", period));
        HttpRule deny = new(new HttpCondition.Rate("t", period, 1), new DenyAction(429));
        using var proxy = new HttpProxyFixture(new() { Rules = [track, deny, ForwardAuth] });
        proxy.Connect().SendText(Get);
        var server = proxy.Accept();
        server.Expect(Login);

        var second = proxy.Connect();
        second.SendText(Post);
        Assert.StartsWith("HTTP/1.1 429 ", second.ReceiveToEnd());

        server.SendText(Granted);
        server.Expect(Get);
    }

    [Fact]
    public void Suspended_request_keeps_its_changes_and_the_rules_of_its_backend_across_a_reload()
    {
        using var proxy = new HttpProxyFixture(pool: new()
        {
            Rules = [new(null, new SetPathAction("/new")), ForwardAuth, new(null, new SetHeaderAction("X", "%[path]"))],
        });
        proxy.Connect().SendText(Get);
        var server = proxy.Accept();
        server.Expect(Login);

        proxy.Plane.ReplacePool(proxy.Pool with { Http = new() });
        proxy.StartRequest(Post);

        server.SendText(Granted);
        proxy.Accept().Expect("GET /new HTTP/1.1\r\nHost: a\r\nX: /new\r\n\r\n");
    }

    [Fact]
    public void Requests_with_rules_and_a_subrequest_allocate_nothing()
    {
        using var proxy = new HttpProxyFixture(new()
        {
            Rules = [ForwardAuth, new(null, new SetHeaderAction("Host", "a")), new(null, new SetPathAction("/"))],
            ResponseRules = [new(null, new DeleteHeaderAction("Server"))],
        });
        var client = proxy.Connect();
        client.SendText(Get);
        var server = proxy.Accept();
        var totals = new long[6];
        for (var round = 0; round < totals.Length; round++)
        {
            for (var i = 0; i < 20; i++)
            {
                server.Expect(Login);
                server.SendText(Granted);
                server.Expect(Get);
                server.SendText(Ok);
                client.Expect(Ok);
                client.SendText(Get);
            }

            proxy.Plane.RunOnEveryLoop((_, _) => totals[round] = GC.GetAllocatedBytesForCurrentThread());
        }

        // A garbage collection caused by another test counts as an allocation, so one clean round is enough.
        Assert.Contains(totals.Zip(totals.Skip(1)), pair => pair.First == pair.Second);
    }

    [Fact]
    public void Simultaneous_requests_with_one_password_share_its_verification()
    {
        const int Count = PasswordVerifier.MaxWaitingPerClient + 1;
        var users = new UserList(new Dictionary<string, string> { ["a"] = PasswordHash.Create("b") });
        using var proxy = new HttpProxyFixture(new()
        {
            Rules = [new(null, new BasicAuthAction(Users: users, Realm: "r")), new(null, new ReturnAction(204, "", ""))],
        });
        var proceed = new ManualResetEventSlim();
        PasswordVerifier.Shared.TryAdd(new PasswordCheck(users, [.. "x:y"u8], 0, (_, _) => proceed.Wait(ProxyFixture.TestTimeout)));
        var clients = Enumerable.Range(0, 3).Select(_ => new Http2TestPeer(proxy.Connect())).ToList();
        string[] get = [":method=GET", ":scheme=http", ":authority=a", ":path=/"];
        for (var i = 0; i < Count; i++)
            clients[i % 3].SendRequest(1 + (2 * i), isEnd: true, [.. get, "authorization=Basic YTpi"]);
        clients[0].SendRequest(999, isEnd: true, [.. get, "authorization=Basic YTpj"]);
        clients.ForEach(client => client.Ping());

        proceed.Set();

        for (var i = 0; i < Count; i++)
            Assert.Contains(":status=204", clients[i % 3].Next());
        Assert.StartsWith("HEADERS 999 :status=401", clients[0].Next());
    }

    [Theory]
    [InlineData("1.1", Ok, "Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n6\r\nok/p/p\r\n0\r\n\r\n")]
    [InlineData("1.0", Ok, "Connection: close\r\n\r\nok/p/p")]
    [InlineData("1.1", "HTTP/1.1 200 OK\r\n\r\nok", "Connection: close\r\n\r\nok/p/p")]
    [InlineData(
        "1.1",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nT: 1\r\n\r\n",
        "Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n6\r\nok/p/p\r\n0\r\nT: 1\r\n\r\n")]
    public void Filters_of_added_stages_rewrite_the_content_in_any_framing(string version, string response, string expected)
    {
        using var proxy = new HttpProxyFixture();
        proxy.Plane.RunOnEveryLoop((loop, _) =>
            loop.Layers.Add(new RequestPipeline(loop, [.. CreateStages(loop), new FooterStage(), new FooterStage()])));
        var client = proxy.Connect();
        client.SendText($"GET /p HTTP/{version}\r\nHost: a\r\nConnection: close\r\n\r\n");
        var server = proxy.Accept();
        server.Expect("GET /p HTTP/1.1\r\nHost: a\r\n\r\n");
        server.SendText(response);
        server.Close();

        Assert.Equal("HTTP/1.1 200 OK\r\n" + expected, SocketExtensions.WithoutDate(client.ReceiveToEnd()));
    }

    [Fact]
    public void Content_of_a_stage_passes_response_rules_and_filters()
    {
        using var proxy = new HttpProxyFixture(new() { ResponseRules = [new(null, new SetHeaderAction("X", "1"))] });
        proxy.Plane.RunOnEveryLoop((loop, _) =>
            loop.Layers.Add(new RequestPipeline(loop, [.. CreateStages(loop), new FooterStage(), new ContentStage()])));
        var client = new Http2TestPeer(proxy.Connect());

        client.SendRequest(1, isEnd: true, ":method=GET", ":scheme=http", ":authority=a", ":path=/p");

        client.Expect("HEADERS 1 :status=200 x=1", "DATA 1 end ok/p");
    }

    private static IEnumerable<RequestStage> CreateStages(EventLoop loop) =>
        StageList.Create(loop, new(), new FileLoader(new FileCache(loop.Layers.Get<CacheRegistry>()), broker: null));

    private sealed class ContentStage() : RequestStage("content")
    {
        public override StageResult OnRequest(RequestContext request) =>
            request.Respond("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n"u8, "ok"u8.ToArray(), kind: LocalResponseKind.AsServer);
    }

    /// <summary>Appends the path of the request to the response body.</summary>
    private sealed class FooterStage() : RequestStage("footer")
    {
        public override void OnResponse(RequestContext request, ref ResponseEditor response) =>
            request.ResponseFilters.Add(new Footer(request));
    }

    private sealed class Footer(RequestContext request) : IBodyFilter
    {
        public bool ChangesLength => true;

        public ReadOnlySpan<byte> Transform(ReadOnlySpan<byte> data, bool isEnd) =>
            isEnd ? (byte[])[.. data, .. request.Head.Path(request.Bytes)] : data;

        public void Release()
        {
        }
    }
}
