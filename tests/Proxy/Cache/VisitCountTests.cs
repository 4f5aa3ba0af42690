using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>Each request counts once, with the result that its client saw.</summary>
public sealed class VisitCountTests
{
    [Theory]
    [InlineData("/ /a", "/x /y /z /?id=' /x", 0)]
    [InlineData("/ /a", "/a /a /x /a /a", 1)]
    [InlineData("/a /b", "/a /b /a /b /a", 5)]
    [InlineData("/a /b", "/ / / / /", 0)]
    public void Scanner_and_one_broken_url_are_errors_but_no_outage(string working, string failing, int outages)
    {
        using var site = new CacheFixture();

        foreach (var target in working.Split(' '))
            Visit(site, target, status: 200);
        foreach (var target in failing.Split(' '))
            Visit(site, target, status: 500);

        var counts = Read(site, requests: 7);
        Assert.Equal((7, 2, 5, outages), (counts.Visits, counts.GoodVisits, counts.FailedVisits, counts.OutageVisits));
    }

    [Fact]
    public void Path_has_worked_whatever_its_query()
    {
        using var site = new CacheFixture();

        Visit(site, "/a?q=1", status: 200);
        foreach (var target in "/a?q=2 /a /a?q=3 /x?t=1 /x?t=2".Split(' '))
            Visit(site, target, status: 500);

        var counts = Read(site, requests: 6);
        Assert.Equal((3, 1, 2), (counts.LostVisits, counts.BrokenPaths, counts.NewFailures));
    }

    [Theory]
    [InlineData("/users/17/cart", "/users/18/cart", 1)]
    [InlineData("/users/0f8fad5b-d9cb-469f-a165-70867728950e", "/users/7c9e6679-7425-40de-944b-e07fc1f90ae7", 1)]
    [InlineData("/users/17", "/orders/17", 0)]
    [InlineData("/v1", "/v2", 0)]
    [InlineData("/", "/17", 0)]
    public void Path_has_worked_whatever_its_ids(string working, string failing, int lost)
    {
        using var site = new CacheFixture();

        Visit(site, working, status: 200);
        Visit(site, failing, status: 500);
        Visit(site, "/missing", status: 404);

        var counts = Read(site, requests: 3);
        Assert.Equal((lost, 1), (counts.LostVisits, counts.NotFoundVisits));
    }

    [Fact]
    public void Assets_and_redirects_are_no_pages()
    {
        using var site = new CacheFixture();

        foreach (var (target, status) in new[] { ("/", 302), ("/a.css?v=1", 200), ("/a.woff2", 200), ("/a.json", 200), ("/a.", 200) })
            Visit(site, target, status);

        Assert.True(Read(site, requests: 5) is { GoodVisits: 5, GoodPages: 2, HomeResponses: 1, WaitingVisits: 0 });
    }

    [Fact]
    public void Only_a_url_that_has_worked_counts_against_a_change()
    {
        using var site = new CacheFixture();

        foreach (var (target, status) in new[] { ("/a", 200), ("/a", 403), ("/x", 404), ("/y", 500) })
            Visit(site, target, status);

        Assert.Equal(1, site.Proxy.Www.Regressions);
    }

    [Fact]
    public void Failure_that_the_cache_hides_is_no_error()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired));
        site.Listener.Close();

        site.Get();

        Assert.True(Read(site, requests: 2) is { Visits: 2, StaleVisits: 1, FailedVisits: 0 });
    }

    [Theory]
    [InlineData(5, 2)] // a limit or a login service has ended three
    [InlineData(0, 5)] // the backend of a login service
    public void Rate_counts_each_request_once(int visits, int requests)
    {
        var backend = new SharedBackend("app", loops: [null!]);
        var counters = backend.CreatePlan(ProxyFixture.Pool(0), stick: null).Cells[0];
        counters.Add(ExchangeCounter.Visits, visits);
        counters.Add(ExchangeCounter.Requests, requests);

        backend.SampleRates();
        Assert.Equal(5, backend.ReadCounters().RequestRate);
        backend.SampleRates();
        Assert.Equal(0, backend.ReadCounters().RequestRate);
    }

    /// <summary>A loop counts a request after its response. Without the wait, another loop could count the next request first.</summary>
    private static void Visit(CacheFixture site, string target, int status)
    {
        var before = site.Backend.Exchanges.Requests;
        site.Forward(Request(target), Response("Cache-Control: no-store", status: status));
        Read(site, before + 1);
    }

    private static ExchangeCounters Read(CacheFixture site, long requests)
    {
        ProxyFixture.WaitUntil(() => site.Backend.Exchanges.Requests == requests, "the requests are counted");
        return site.Backend.Exchanges;
    }
}
