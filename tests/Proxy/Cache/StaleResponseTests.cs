using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>Revalidation, and expired responses during failures.</summary>
public sealed class StaleResponseTests
{
    private const string Updating = Expired + ", stale-while-revalidate=600";

    [Fact]
    public void Confirmed_response_gets_the_new_headers_and_leaves_both_connections_usable()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired + "|X-Old: 1|X-Both: 1"));
        site.Use(site.Pool with { Http = site.Pool.Http with { ServerClose = false } });

        var client = site.Send(Request("/", "If-None-Match: \"other\""));
        var (server, request) = site.Accept();
        server.SendText(Response(Fresh + "|X-Both: 2", status: 304));
        var response = Message.Read(client);

        Assert.Equal("\"1\"", request["If-None-Match"]);
        Assert.Equal((200, "one", "1", "2"), (response.Status, response.Body, response["X-Old"], response["X-Both"]));
        Assert.Equal("fwd=stale; fwd-status=304; stored", response.CacheStatus);
        Assert.Equal("hit", site.Get().CacheStatus);
        client.SendText(Request("/next"));
        Assert.StartsWith("GET /next ", Message.Read(server).Head);
        Assert.Equal(1, site.Counters.Revalidated);
    }

    [Fact]
    public void Cookie_in_a_confirmation_reaches_only_its_own_client()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired));

        var own = site.Forward(Request(), Response(Fresh + "|Set-Cookie: a=b", status: 304));

        Assert.Equal(("one", "a=b"), (own.Body, own["Set-Cookie"]));
        Assert.Null(site.Forward(Request(), Response("", "two"))["Set-Cookie"]);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(", s-maxage=60, stale-if-error=600", true)]
    [InlineData(", stale-if-error=5", false)]
    [InlineData(", must-revalidate", false)]
    [InlineData(", proxy-revalidate", false)]
    [InlineData(", s-maxage=60", false)]
    [InlineData(", no-cache", false)]
    public void Expired_response_is_served_while_no_server_is_usable_unless_it_forbids_that(string directives, bool isServed)
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired + directives));
        site.Use(site.Pool with { Servers = [] });

        var response = site.Get();

        Assert.Equal(isServed ? (200, "hit; detail=stale-if-down") : (503, ""), (response.Status, response.CacheStatus));
    }

    [Fact]
    public void Response_that_expired_before_the_configured_time_is_not_served()
    {
        using var site = new CacheFixture(new() { StaleIfDown = TimeSpan.FromSeconds(5) });
        site.Forward(Request(), Response(Expired));
        site.Listener.Close();
        Assert.Equal(503, site.Get().Status);
    }

    [Fact]
    public void Refused_connection_is_hidden_from_the_client_but_not_from_the_operator()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired));
        site.Listener.Close();

        var client = site.Send(Request() + Request());

        Assert.Equal(("one", "one"), (Message.Read(client).Body, Message.Read(client).Body));
        ProxyFixture.WaitUntil(() => site.Backend is { Exchanges.Answers: [0, 1, 0, 0, 2, 0], Cache.Stale: 2 }, "the backend's failures");
        Assert.Equal(3, site.Proxy.Www.Answers[1]);
        Assert.NotEmpty(site.Plane.TakeFailures());
    }

    [Theory]
    [InlineData("")]
    [InlineData("HTTP/1.1 200 OK\r\nCache-")]
    [InlineData("nonsense\r\n\r\n")]
    public void Broken_response_is_replaced_also_for_an_http2_client(string text)
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired));
        var client = new Http2TestPeer(site.Send(""));

        client.SendRequest(1, isEnd: true, ":method=GET", ":scheme=http", ":authority=a", ":path=/");
        var (server, _) = site.Accept();
        server.SendText(text);
        server.Close();

        Assert.StartsWith("HEADERS 1 :status=200", client.Next());
        client.Expect("DATA 1 end one");
    }

    [Theory]
    [InlineData(", stale-if-error=600", 0, 503, "one")]
    [InlineData("", 600, 500, "one")]
    [InlineData("", 0, 503, "error")]
    [InlineData(", stale-if-error=600", 0, 404, "error")]
    public void Server_error_is_replaced_only_with_stale_if_error(string directives, int configured, int status, string body)
    {
        using var site = new CacheFixture(new() { StaleIfError = TimeSpan.FromSeconds(configured) });
        site.Forward(Request(), Response(Expired + directives));
        Assert.Equal(body, site.Forward(Request(), Response("", "error", status)).Body);
    }

    [Fact]
    public void Withdrawn_page_does_not_return_in_an_outage()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired));
        site.Forward(Request(), Response("", "gone", 404));
        site.Listener.Close();
        Assert.Equal(503, site.Get().Status);
    }

    [Fact]
    public void Requests_stop_waiting_for_a_hanging_server_after_the_lock_timeout()
    {
        using var site = new CacheFixture(new() { LockTimeout = TimeSpan.FromMilliseconds(200) });
        site.Forward(Request(), Response(Expired));

        // A request that arrives after the timeout asks the server itself, and then makes the next one wait.
        var clients = Enumerable.Range(0, 20).Select(_ => site.Send(Request())).ToList();

        ProxyFixture.WaitUntil(() => clients.Exists(client => client.Available > 0), "a response");
        Assert.Equal("hit; detail=stale-if-down", Message.Read(clients.First(client => client.Available > 0)).CacheStatus);
    }

    [Theory]
    [InlineData("HTTP/1.1 304 X\r\n" + Fresh + "\r\n\r\n", "one")]
    [InlineData("HTTP/1.1 200 X\r\n" + Fresh + "\r\nContent-Length: 3\r\n\r\ntwo", "two")]
    [InlineData("HTTP/1.1 103 X\r\n\r\nHTTP/1.1 200 X\r\n" + Fresh + "\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n", "a")]
    public void No_client_waits_for_a_revalidation_in_the_background(string response, string body)
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Updating));

        Assert.Equal("hit; detail=stale-while-revalidate", site.Get().CacheStatus);
        var (server, request) = site.Accept();
        Assert.Equal("one", site.Get().Body);
        site.AssertNoRequest();
        Assert.Equal("\"1\"", request["If-None-Match"]);
        server.NoDelay = true;
        foreach (var character in response)
            server.SendText($"{character}");

        ProxyFixture.WaitUntil(() => site.Trace(Request()).StartsWith("hit", StringComparison.Ordinal), "the refresh");
        Assert.Equal(body, site.Get().Body);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Background_response_from_an_http2_server_is_stored_only_if_it_is_complete(bool isComplete)
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Updating));
        site.Use(site.Pool with { Http = site.Pool.Http with { UsesHttp2 = true, ServerClose = false } });
        site.Get();
        using var socket = ProxyFixture.Accept(site.Listener);
        var server = Http2TestPeer.ForServer(socket);
        Assert.StartsWith("HEADERS 1 ", server.Next());

        server.SendHeaders(1, isEnd: false, ":status=200", "cache-control=max-age=600");
        server.SendData(1, "two");
        server.Ping();
        if (isComplete)
            server.SendData(1, "", isEnd: true);
        else
            socket.Close();

        ProxyFixture.WaitUntil(() => site.Proxy.Server("s1").Sessions == 0, "the end of the refresh");
        ProxyFixture.WaitUntil(() => site.Get().Body == (isComplete ? "two" : "one"), "the response");
    }

    [Fact]
    public void Failed_revalidation_in_the_background_keeps_the_response_and_is_repeated()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Updating));
        site.Get();
        var (server, _) = site.Accept();
        server.SendText(Response(Fresh, "two")[..^1]);
        server.Close();
        ProxyFixture.WaitUntil(() => site.Counters.NotStored.Sum() == 1, "the end of the refresh");
        site.Plane.RunOnEveryLoop((_, _) => { });

        Assert.Equal("one", site.Get().Body);
        site.Accept();
    }
}
