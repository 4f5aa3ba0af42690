using System.Net;
using HaActors.Net.Model;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Tests.Cache;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Cache.CacheFixture;
using static HaActors.Proxy.Tests.Waiting.SimulatedClient;

namespace HaActors.Proxy.Tests.Waiting;

/// <summary>Who gets the waiting page, and how it is counted. Crawlers that accept anything keep the queue full.</summary>
[Collection(Exclusive.Name)]
public sealed class WaitingPageTests : IDisposable
{
    private const string BrowserAccept = "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";

    private readonly SimulatedSite _site = new(workers: 1, pageTime: 200, cache: new CacheSettings());

    public void Dispose() => _site.Dispose();

    [Fact]
    public void Page_sets_a_pass_with_which_the_browser_overtakes_the_queue()
    {
        var page = Overload();
        var pass = page["Set-Cookie"]!.Split(';')[0];
        var began = _site.Now;
        var served = _site.Fetch(Request("/mine", $"{Html}|Cookie: a=1; {pass}; b=2"));

        Assert.Equal((503, "1", "1", "no-store"), (page.Status, page["Refresh"], page["Retry-After"], page["Cache-Control"]));
        Assert.Matches(@"^ha-pass-\w{8}=[\w-]{43}; Max-Age=3600; Path=/; HttpOnly; SameSite=Lax$", page["Set-Cookie"]);
        Assert.Contains("Please wait", page.Body);
        Assert.Equal((200, null), (served.Status, served["Set-Cookie"]));
        Assert.InRange(_site.Now - began, 0, 1000);
        Assert.Contains("\r\nCookie: a=1; b=2\r\n", _site.Received.Single(head => head.Contains("/mine")));
    }

    [Theory]
    [InlineData("POST", Html)]
    [InlineData("HEAD", Html)]
    [InlineData("GET", Any)]
    [InlineData("GET", "Accept: text/html, application/rss+xml")]
    [InlineData("GET", "Accept: text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2")]
    [InlineData("GET", $"{Html}|Authorization: Bearer x")]
    [InlineData("GET", $"{Html}|Connection: upgrade|Upgrade: websocket")]
    [InlineData("GET", $"{Html}|Sec-Fetch-Mode: cors")]
    [InlineData("GET", $"{Html}|Sec-Fetch-Mode: navigate|Sec-Fetch-Dest: iframe")]
    [InlineData("GET", $"{Html}|Sec-Fetch-Mode: same-origin|Sec-Fetch-Dest: empty")]
    [InlineData("GET", $"{BrowserAccept}|Sec-Fetch-Mode: cors|Sec-Fetch-Dest: empty")]
    [InlineData("GET", $"{Html}|X-Requested-With: XMLHttpRequest")]
    public void Only_a_navigation_gets_the_page(string method, string headers)
    {
        Overload();
        var response = _site.Fetch(Request("/other", headers, method));

        AssertNoPage(response);
        Assert.True(response.Status is 200 or 503, response.Head);
    }

    [Theory]
    [InlineData("navigate")]
    [InlineData("same-origin")]
    public void Navigation_through_a_service_worker_gets_the_page(string mode)
    {
        Overload();
        Assert.Contains("Please wait", _site.Fetch(Request("/", $"{BrowserAccept}|Sec-Fetch-Mode: {mode}|Sec-Fetch-Dest: empty")).Body);
    }

    [Fact]
    public void Error_of_a_stall_has_a_refresh_only_for_a_navigation_with_a_pass()
    {
        var pass = Overload()["Set-Cookie"]!.Split(';')[0];
        _site.Hangs = true;
        _site.Run(20_000);
        var before = _site.Counters.Exchanges.FailedVisits;

        var response = _site.Fetch(Request("/", $"{Html}|Cookie: {pass}"));

        Assert.Equal((503, "5"), (response.Status, response["Refresh"]));
        Assert.DoesNotContain("Please wait", response.Body);
        AssertNoPage(_site.Fetch(Request("/", $"{Any}|Cookie: {pass}")));
        Assert.InRange(_site.Counters.Exchanges.FailedVisits - before, 2, long.MaxValue);
    }

    [Fact]
    public void Allowed_client_never_gets_the_page()
    {
        Overload();
        var guard = _site.Proxy.Plane.Guard;
        guard.ApplyLists(guard.Lists with { Allowed = [new(IPAddress.Loopback, 32)] });
        AssertNoPage(Navigate());
    }

    [Fact]
    public void Cache_hit_does_not_wait_and_ignores_the_pass()
    {
        _site.Fetch(Request("/cached", Html));
        var pass = Overload()["Set-Cookie"]!.Split(';')[0];

        Assert.Equal("hit", _site.Fetch(Request("/cached", Html)).CacheStatus);
        Assert.Equal("hit", _site.Fetch(Request("/cached", $"{Html}|Cookie: {pass}")).CacheStatus);
    }

    [Fact]
    public void Pass_does_not_wait_for_the_queued_fetch_of_a_crawler_but_shares_its_own()
    {
        var pass = Overload()["Set-Cookie"]!.Split(';')[0];
        var request = Request("/cached", $"{Html}|Cookie: {pass}");
        _site.Send(Request("/cached", Any), timeout: 60_000, _ => { });
        _site.Run(100);
        var began = _site.Now;

        _site.Send(request, timeout: 60_000, _ => { });
        var served = _site.Fetch(request);

        Assert.Equal(200, served.Status);
        Assert.InRange(_site.Now - began, 0, 1000);
        Assert.Single(_site.Received, head => head.Contains("/cached"));
    }

    [Fact]
    public void Page_reloads_a_url_with_a_fragment_by_script() => Assert.Matches("onload=.*'#'.*location.reload", Overload().Body);

    [Fact]
    public void Browser_without_cookies_backs_off()
    {
        Overload();
        Assert.Equal("3", _site.Fetch(Request("/x?y", $"{Html}|Referer: http://a/x?y"))["Refresh"]);
        Assert.Equal("1", _site.Fetch(Request("/x?y", $"{Html}|Referer: http://a/x"))["Refresh"]);
    }

    [Fact]
    public void Page_is_counted_but_is_no_failure()
    {
        _site.Repeat(3 * _site.Capacity, 10_000, () => new SimulatedClient(_site) { KeepsCookies = false }.Visit());
        _site.Run(10_000);

        var counters = _site.Counters;
        Assert.InRange(counters.WaitingRoom!.Pages, 50, 150);
        Assert.InRange(counters.WaitingRoom.Clients, 3, 30);
        Assert.Equal(1, counters.WaitingRoom.WaitSeconds);
        Assert.Equal((0, 0, 0), (counters.Exchanges.FailedVisits, counters.Exchanges.QueueTimeouts, counters.Exchanges.Answers[4]));
        Assert.Equal((0, counters.WaitingRoom.Pages), (_site.Proxy.Www.Answers[4], _site.Proxy.Www.Answers[5]));
        Assert.Equal(0, _site.Proxy.Www.Regressions);
        Assert.True(_site.Proxy.Plane.Loops[0].Frontends.Failures.IsEmpty);
        _site.Run(3000);
        Assert.Equal(_site.CookiesSet, _site.Counters.WaitingRoom!.Passes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Servers_that_hang_or_fail_cause_errors_in_place_of_the_page(bool hangs)
    {
        Overload();
        _site.Hangs = hangs;
        _site.ServerStatus = 500;
        _site.Run(2000);
        var before = _site.Counters;

        AssertNoPage(Navigate());
        _site.Run((long)_site.Pool.Balancing.QueueTimeout.TotalMilliseconds);

        Assert.Equal(before.WaitingRoom!.Pages, _site.Counters.WaitingRoom!.Pages);
        Assert.True(_site.Counters.Exchanges.FailedVisits > before.Exchanges.FailedVisits);
        Assert.True(_site.Counters.Exchanges.QueueTimeouts > before.Exchanges.QueueTimeouts);
    }

    [Fact]
    public void Stale_response_is_served_while_the_servers_hang()
    {
        _site.Fetch(Request("/cached", Html));
        _site.Run(31_000);
        Overload();
        _site.Hangs = true;
        _site.Run(2000);

        Assert.Equal("the page", _site.Fetch(Request("/cached", Html)).Body);
    }

    [Fact]
    public void Own_page_and_earlier_pass_apply_after_a_reload()
    {
        var pass = Overload()["Set-Cookie"]!.Split(';')[0];
        var http = _site.Pool.Http;
        var route = http.Route! with { WaitingRoom = new([.. "<p>Soon"u8]) };
        _site.Proxy.Plane.ReplacePool(_site.Pool with { Http = http with { Route = route } });

        Assert.Equal("<p>Soon", Navigate().Body);
        Assert.Equal(200, _site.Fetch(Request("/", $"{Html}|Cookie: {pass}")).Status);
    }

    private static void AssertNoPage(Message response)
    {
        Assert.Null(response["Refresh"]);
        Assert.Null(response["Set-Cookie"]);
    }

    private Message Navigate() => _site.Fetch(Request("/", Html));

    /// <summary>Opens the room, and returns its first page.</summary>
    private Message Overload()
    {
        _site.Repeat(3 * _site.Capacity, 20_000, () => new SimulatedClient(_site) { Headers = Any }.Visit());
        _site.Run(4000);
        return Navigate();
    }
}
