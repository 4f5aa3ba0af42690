using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>Purges, invalidation, reloads and the bounds of memory.</summary>
public sealed class RemovalTests
{
    private static readonly string Large = new('x', 20_000);

    [Theory]
    [InlineData("", "", "", false, 5)]
    [InlineData("other", "", "", false, 0)]
    [InlineData("app", "A.test", "", false, 4)]
    [InlineData("", "*.a.test", "", false, 1)]
    [InlineData("", "a.test", "/news", false, 2)]
    [InlineData("", "a.test", "/news?p=2", false, 1)]
    [InlineData("", "", "/news", true, 4)]
    public void Purge_removes_every_spelling_of_the_selected_urls(string backend, string host, string target, bool isPrefix, int count)
    {
        using var site = new CacheFixture();
        foreach (var url in "a.test/ a.test/news A.test.:80/x/../%6eews a.test/news?p=2 b.a.test/news".Split(' '))
            site.Forward(Request(url[url.IndexOf('/')..], host: url[..url.IndexOf('/')]), Response(Fresh));

        Assert.Equal(count, site.Plane.PurgeCache(new() { Backend = backend, Host = host, Target = target, IsPrefix = isPrefix }));
        Assert.Equal(5 - count, site.Counters.StoredObjects);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(304)]
    public void Response_in_flight_during_a_purge_is_not_stored(int status)
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired));
        var client = site.Send(Request());
        var (server, _) = site.Accept();

        site.Plane.PurgeCache(new() { Target = "/" });
        var later = site.Send(Request());
        var (second, request) = site.Accept();
        server.SendText(Response(Fresh, status: status));

        Assert.Equal("one", Message.Read(client).Body);
        Assert.Equal((0, 1), (site.Counters.StoredObjects, site.Counters.GetNotStoredCount(NotStoredReason.Purged)));
        Assert.Null(request["If-None-Match"]);
        second.SendText(Response(Fresh, "two"));
        Assert.Equal(("two", "two"), (Message.Read(later).Body, site.Get().Body));
    }

    [Fact]
    public void Purged_response_does_not_replace_a_failure()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Expired));
        var client = site.Send(Request());
        var (server, _) = site.Accept();

        site.Plane.PurgeCache(new());
        server.Close();

        Assert.Equal(502, Message.Read(client).Status);
    }

    [Theory]
    [InlineData("POST", 200, 0)]
    [InlineData("PATCH", 303, 0)]
    [InlineData("DELETE", 403, 2)]
    [InlineData("OPTIONS", 200, 2)]
    public void Successful_unsafe_request_invalidates_all_variants(string method, int status, int remaining)
    {
        using var site = new CacheFixture();
        site.Forward(Request("/", "X: 1"), Response(Fresh + "|Vary: X"));
        site.Forward(Request("/", "X: 2"), Response(Fresh + "|Vary: X"));

        Assert.Equal("fwd=method", site.Forward(Request(method: method), Response(Fresh, status: status)).CacheStatus);
        Assert.Equal(remaining, site.Counters.StoredObjects);
    }

    [Fact]
    public void Reload_keeps_the_responses_unless_it_removes_the_cache()
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Fresh));

        site.Plane.OpenFrontend(site.Proxy.Frontend with { Http = new() });
        site.Use(site.Pool with { Http = site.Pool.Http with { Cache = new() { MaxSize = 1 << 20 } } });
        Assert.Equal(("hit", 1 << 20), (site.Get().CacheStatus, site.Counters.MaxBytes));

        site.Use(site.Pool with { Http = new() { ServerClose = true } });
        Assert.Equal("", site.Forward(Request(), Response(Fresh)).CacheStatus);
        Assert.Null(site.Backend.Cache);
    }

    [Fact]
    public void Full_cache_evicts_unused_responses_first()
    {
        using var site = new CacheFixture(new() { MaxSize = 100_000 });
        site.Forward(Request("/used"), Response(Fresh, Large));
        for (var i = 0; i < 10; i++)
        {
            site.Get("/used");
            site.Forward(Request($"/{i}"), Response(Fresh, Large));
        }

        Assert.Equal((4, 7), (site.Counters.StoredObjects, site.Counters.Evictions));
        Assert.InRange(site.Counters.StoredBytes, 80_000, 100_000);
    }

    [Fact]
    public void Variants_of_one_url_are_limited()
    {
        using var site = new CacheFixture();
        for (var i = 0; i < 40; i++)
            site.Forward(Request("/", $"X: {i}"), Response(Fresh + "|Vary: X"));
        Assert.Equal(32, site.Counters.StoredObjects);
    }

    [Fact]
    public void Body_above_the_object_size_is_delivered_but_not_stored()
    {
        using var site = new CacheFixture(new() { MaxObjectSize = Large.Length - 1 });
        var known = site.Forward(Request(), Response(Fresh, Large));
        var client = site.Send(Request("/", "Connection: close"));
        site.Accept().Server.SendText($"HTTP/1.1 200 OK\r\n{Fresh}\r\nTransfer-Encoding: chunked\r\n\r\n4e20\r\n{Large}\r\n0\r\n\r\n");

        Assert.Equal((Large, "fwd=miss; detail=too-large"), (known.Body, known.CacheStatus));
        Assert.Equal(Large.Length, client.ReceiveToEnd().Count('x') - 1);
        Assert.Equal((0, 2), (site.Counters.StoredObjects, site.Counters.GetNotStoredCount(NotStoredReason.TooLarge)));
    }

    [Fact]
    public void Cache_stays_below_half_of_the_budget_and_is_evicted_before_any_client()
    {
        const int Budget = 4 << 20;
        using var site = new CacheFixture(memory: Budget);
        for (var i = 0; i < 120; i++)
        {
            var client = site.Send(Request($"/{i}", "Connection: close"));
            site.Accept().Server.SendText(Response(Fresh, Large));
            client.ReceiveToEnd();
            client.Close();
        }

        Assert.InRange(site.Counters.StoredBytes, Budget / 4, Budget / 2);
        Assert.InRange(site.Plane.ReadResources().MemoryUsed, Budget / 4, Budget / 2);

        // With the cache, the budget would now be exhausted, and a stalled client evicted at once.
        var stalled = site.Send("GET / HT");
        site.Plane.RunOnEveryLoop((loop, _) => loop.Memory.Charge(Budget / 16 * 5));
        ProxyFixture.WaitUntil(() => site.Counters.StoredObjects == 0, "the eviction");
        stalled.SendText("TP/1.1\r\nHost: a\r\n\r\n");
        site.Accept().Server.SendText(Response(Fresh));

        Assert.Equal("one", Message.Read(stalled).Body);
        Assert.Equal((0, 1), (site.Plane.ReadResources().Evictions, site.Counters.GetNotStoredCount(NotStoredReason.Memory)));
        site.Plane.RunOnEveryLoop((loop, _) => loop.Memory.Release(Budget / 16 * 5));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Purged_body_stays_charged_until_its_slow_client_has_received_it()
    {
        using var site = new CacheFixture(new() { MaxObjectSize = 32 << 20 });
        var body = new string('x', 24 << 20);
        var first = site.Send(Request());
        var received = Task.Run(() => Message.Read(first));
        site.Accept().Server.SendText(Response(Fresh, body));
        await received;
        var slow = site.Send(Request());
        Message.Read(slow, hasBody: false);

        site.Plane.PurgeCache(new CachePurge());

        Assert.InRange(site.Plane.ReadResources().MemoryUsed, body.Length - (1 << 20), body.Length + (1 << 20));
        slow.ReceiveExactly(body.Length);
        ProxyFixture.WaitUntil(() => site.Plane.ReadResources().MemoryUsed < 1 << 20, "the release");
    }
}
