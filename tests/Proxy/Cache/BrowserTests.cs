using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>Clients with cookies, media ranges and slow connections, and servers that fail or hang.</summary>
public sealed class BrowserTests
{
    private static readonly CacheSettings Lenient =
        new() { DefaultMaxAge = TimeSpan.FromMinutes(10), IgnoredCookies = ["_ga*", "consent"] };

    [Theory]
    [InlineData("", "ha-0123abcd=s1", true)]
    [InlineData("Vary: Cookie", "srv=s1; _ga_X=1; consent=eQ==", true)]
    [InlineData("", "_ga=1; session=2", false)]
    [InlineData("Vary: Cookie", "consent2=1", false)]
    [InlineData("", "ha-sessions=1", false)]
    [InlineData("", "_ga=1, session=2", false)]
    public void Only_own_and_listed_cookies_are_ignored(string headers, string cookies, bool isIgnored)
    {
        using var site = new CacheFixture(Lenient);
        site.Use(site.Pool with { Http = site.Pool.Http with { Cookie = new CookieSettings("srv") } });
        site.Forward(Request(), Response(headers));

        Assert.StartsWith(isIgnored ? "hit" : "miss", site.Trace(Request("/", $"Cookie: {cookies}")));
    }

    [Fact]
    public void Prefixed_cookie_holds_a_session_and_is_not_ignored()
    {
        using var site = new CacheFixture(Lenient);
        site.Use(site.Pool with { Http = site.Pool.Http with { Cookie = new CookieSettings("srv") { Prefix = true } } });
        site.Forward(Request(), Response(""));

        Assert.StartsWith("hit", site.Trace(Request()));
        Assert.StartsWith("miss", site.Trace(Request("/", "Cookie: srv=s1~alice")));
    }

    [Theory]
    [InlineData("", 200, "Cookie: session=1", true)]
    [InlineData(Expired + "|Vary: Cookie", 200, "Cookie: session=1", true)]
    [InlineData(Expired + ", must-revalidate", 200, "Cookie: session=1", false)]
    [InlineData("", 301, "Cookie: session=1", false)]
    [InlineData("", 200, "Cookie: session=1|Authorization: Basic eDp5", false)]
    public void Client_with_cookies_gets_the_anonymous_page_in_an_outage(string headers, int status, string client, bool isServed)
    {
        using var site = new CacheFixture(Lenient);
        site.Forward(Request(), Response(headers, status: status));

        site.Listener.Close();
        var refused = site.Get("/", client);
        site.Use(site.Pool with { Servers = [] });

        Assert.All([refused, site.Get("/", client)], response => Assert.Equal(isServed ? 200 : 503, response.Status));
    }

    [Fact]
    public void Personal_page_never_reaches_another_client_in_an_outage()
    {
        using var site = new CacheFixture(Lenient);
        site.Forward(Request("/", "Cookie: session=ann"), Response($"{Fresh}|Vary: Cookie", "ann"));
        site.Forward(Request("/plain", "Cookie: session=ann"), Response("", "ann"));
        site.Use(site.Pool with { Servers = [] });

        Assert.Equal("ann", site.Get("/", "Cookie: session=ann; _ga=2").Body);
        Assert.All(
            [site.Get("/", "Cookie: session=bob"), site.Get(), site.Get("/plain", "Cookie: session=bob"), site.Get("/plain")],
            response => Assert.Equal(503, response.Status));
    }

    [Theory]
    [InlineData(502, 60, "one")]
    [InlineData(502, 0, "own")]
    [InlineData(500, 60, "own")]
    [InlineData(200, 60, "own")]
    public void Anonymous_page_replaces_the_error_of_a_gateway_only_with_stale_if_error(int status, int seconds, string body)
    {
        using var site = new CacheFixture(Lenient with { StaleIfError = TimeSpan.FromSeconds(seconds) });
        site.Forward(Request(), Response(""));

        Assert.Equal(body, site.Forward(Request("/", "Cookie: session=1"), Response("", "own", status)).Body);
    }

    [Fact]
    public void Slow_personal_page_is_not_replaced_during_a_long_poll()
    {
        using var site = new CacheFixture(Lenient with { LockTimeout = TimeSpan.FromMilliseconds(10) });
        var clock = new LoopClock(site.Proxy);
        site.Forward(Request(), Response(""));
        var first = site.Send(Request("/", "Cookie: session=1"));
        var (server, _) = site.Accept();
        clock.Advance(1200);

        var second = site.Send(Request("/", "Cookie: session=2"));
        clock.Advance(100);
        var (other, _) = site.Accept();

        clock.Advance(1300);
        Assert.False(second.Poll(0, SelectMode.SelectRead));
        other.SendText(Response("", "second"));
        Assert.Equal("second", Message.Read(second).Body);
        server.SendText(Response("", "own"));
        Assert.Equal("own", Message.Read(first).Body);
    }

    [Fact]
    public void Hung_server_delays_only_the_first_client_and_the_refresh_continues_in_the_background()
    {
        using var site = new CacheFixture(new() { LockTimeout = TimeSpan.FromMilliseconds(10) });
        site.Forward(Request(), Response(Expired));

        Assert.Equal("hit; detail=stale-if-down", site.Get().CacheStatus);
        var (background, request) = site.Accept();
        site.AssertNoRequest();
        Assert.Equal("\"1\"", request["If-None-Match"]);
        Assert.Equal("one", site.Get().Body);

        background.SendText(Response(Fresh, "two"));
        ProxyFixture.WaitUntil(() => site.Trace(Request()).StartsWith("hit", StringComparison.Ordinal), "the refresh");
        Assert.Equal("two", site.Get().Body);
    }

    [Theory]
    [InlineData("bytes 0-2/3", true)]
    [InlineData("bytes 0-2/4", false)]
    [InlineData("bytes 0-2/*", false)]
    public void Range_from_the_first_byte_fills_the_cache_if_the_response_is_whole(string range, bool isStored)
    {
        using var site = new CacheFixture();

        var first = site.Forward(Request("/", "Range: bytes=0-"), Response($"{Fresh}|Content-Range: {range}", status: 206));

        Assert.Equal((206, range), (first.Status, first["Content-Range"]));
        Assert.StartsWith(isStored ? "hit" : "miss", site.Trace(Request()));
        if (!isStored)
            return;
        var whole = site.Get();
        Assert.Equal((200, "one", null), (whole.Status, whole.Body, whole["Content-Range"]));
        Assert.Equal("bytes 1-2/3", site.Get("/", "Range: bytes=1-")["Content-Range"]);
    }

    [Theory]
    [InlineData(false, 32)]
    [InlineData(true, 32)]
    [InlineData(true, 12)]
    [Trait("Tier", "Full")]
    public async Task Client_that_does_not_read_holds_up_no_fill_and_still_gets_the_whole_body(bool isChunked, int maxMegabytes)
    {
        using var site = new CacheFixture(new() { MaxObjectSize = maxMegabytes << 20, LockTimeout = TimeSpan.FromHours(1) });
        var body = string.Join(' ', Enumerable.Range(0, 2_500_000));
        var slow = site.Send("GET / HTTP/1.0\r\nHost: a\r\n\r\n");
        var (server, _) = site.Accept();

        var response = isChunked
            ? $"HTTP/1.1 200 X\r\n{Fresh}\r\nTransfer-Encoding: chunked\r\n\r\n{body.Length:x}\r\n{body}\r\n0\r\n\r\n"
            : Response(Fresh, body);
        var sending = Task.Run(() => new NetworkStream(server).Write(Encoding.ASCII.GetBytes(response)));

        if (body.Length < maxMegabytes << 20)
            Assert.True(body == site.Get().Body);
        else
            ProxyFixture.WaitUntil(() => site.Trace(Request()).EndsWith("too-large", StringComparison.Ordinal), "the limit");
        Assert.EndsWith($"\r\n\r\n{body}", slow.ReceiveToEnd(), StringComparison.Ordinal);
        await sending;
        site.AssertNoRequest();
    }
}
