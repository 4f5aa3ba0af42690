using System.IO.Compression;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>Which responses are stored, and what a hit looks like.</summary>
public sealed class StorageTests
{
    [Theory]
    [InlineData("", Fresh)]
    [InlineData("", "Cache-Control: x=\"private, no-store\", S-MaxAge=600")]
    [InlineData("", "Date: Mon, 01 Jan 2001 00:00:00 GMT|Expires: Monday, 01-Jan-01 00:10:00 GMT")]
    [InlineData("", "Cache-Control: no-cache|CDN-Cache-Control: max-age=600")]
    [InlineData("Cookie: a=b", Fresh + ", public")]
    [InlineData("Authorization: x", "Cache-Control: public, max-age=600")]
    public void Fresh_response_is_served_without_the_server(string requestHeaders, string responseHeaders)
    {
        using var site = new CacheFixture();
        Assert.Equal("fwd=miss; stored", site.Forward(Request("/", requestHeaders), Response($"{responseHeaders}|Age: 100")).CacheStatus);

        var hit = site.Get("/", requestHeaders);

        Assert.Equal(("hit", "one"), (hit.CacheStatus, hit.Body));
        Assert.StartsWith("1", hit["Age"]);
        Assert.NotNull(hit["Date"]);
        ProxyFixture.WaitUntil(() => site.Counters is { Hits: 1, Misses: 1, StoredObjects: 1 }, "the counts");
    }

    [Theory]
    [InlineData("", "", 200, "no-freshness")]
    [InlineData("", "Expires: 0", 200, "no-freshness")]
    [InlineData("", Fresh + "|Age: 600", 200, "no-freshness")]
    [InlineData("Cookie: a=b", "Cache-Control: no-cache|ETag: \"1\"", 200, "no-freshness")]
    [InlineData("", Fresh + ", No-Store", 200, "no-store")]
    [InlineData("", Fresh + "|Cache-Control: private=\"x\"", 200, "private")]
    [InlineData("", "Cache-Control: private|CDN-Cache-Control: max-age=600", 200, "private")]
    [InlineData("", "Cache-Control: public, max-age=600|Set-Cookie: a=b", 200, "set-cookie")]
    [InlineData("Authorization: x", Fresh, 200, "authenticated")]
    [InlineData("Authorization: x|Connection: authorization", Fresh, 200, "authenticated")]
    [InlineData("", Fresh + "|Vary: a, *", 200, "vary")]
    [InlineData("", Fresh + "|Vary: X-Forwarded-For", 200, "vary")]
    [InlineData("Range: bytes=0-2", Fresh, 206, "status")]
    [InlineData("", Fresh, 400, "status")]
    [InlineData("Cache-Control: no-store", Fresh, 200, "request")]
    public void Response_that_is_not_stored_gives_the_reason(string requestHeaders, string responseHeaders, int status, string reason)
    {
        using var site = new CacheFixture();

        var response = site.Forward(Request("/", requestHeaders), Response(responseHeaders, status: status));

        Assert.Equal($"fwd=miss; detail={reason}", response.CacheStatus);
        Assert.Equal(1, site.Counters.GetNotStoredCount(Enum.GetValues<NotStoredReason>().Single(each => each.GetName() == reason)));
        Assert.Equal("two", site.Forward(Request("/", requestHeaders), Response("", "two")).Body);
    }

    [Fact]
    public void Log_and_route_trace_explain_the_result()
    {
        using var site = new CacheFixture(logs: true);
        site.Plane.OpenFrontend(site.Proxy.Frontend with { LogFormat = "%ST %cache %uncached" });
        Assert.Equal("miss", site.Trace(Request()));

        site.Forward(Request(), Response(Fresh + "|Set-Cookie: a=b"));
        Assert.EndsWith("200 miss set-cookie", site.Proxy.NextLogLine().TrimEnd());
        Assert.Equal("miss; the last response was not stored: set-cookie", site.Trace(Request()));

        site.Forward(Request(), Response(Fresh));
        Assert.EndsWith("200 miss -", site.Proxy.NextLogLine().TrimEnd());
        Assert.StartsWith("hit: fresh for another ", site.Trace(Request()));
        Assert.Equal(0, site.Counters.Hits);
        site.Get();
        Assert.EndsWith("200 hit -", site.Proxy.NextLogLine().TrimEnd());

        var client = site.Send(Request("/cut"));
        var (server, _) = site.Accept();
        server.SendText(Response(Fresh)[..^1]);
        Message.Read(client, hasBody: false);
        server.Close();
        Assert.EndsWith("200 miss incomplete", site.Proxy.NextLogLine().TrimEnd());
        Assert.Equal(1, site.Counters.StoredObjects);
    }

    [Fact]
    public void Body_that_ends_with_its_connection_is_not_stored()
    {
        using var site = new CacheFixture();
        Assert.Equal("fwd=miss; detail=incomplete", site.Forward(Request(), $"HTTP/1.1 200 OK\r\n{Fresh}\r\n\r\none").CacheStatus);
    }

    [Fact]
    public void Default_lifetime_does_not_apply_to_an_error()
    {
        using var site = new CacheFixture(new() { DefaultMaxAge = TimeSpan.FromMinutes(10) });
        Assert.Equal("fwd=miss; detail=no-freshness", site.Forward(Request(), Response("", status: 404)).CacheStatus);
    }

    [Fact]
    public void Default_lifetime_applies_only_to_requests_without_cookies()
    {
        using var site = new CacheFixture(new() { DefaultMaxAge = TimeSpan.FromMinutes(10) });
        Assert.Equal("fwd=miss; detail=no-freshness", site.Forward(Request("/", "Cookie: a=b"), Response("", "mine")).CacheStatus);
        site.Forward(Request(), Response(""));

        Assert.Equal("one", site.Get().Body);
        Assert.Equal("mine", site.Forward(Request("/", "Cookie: a=b"), Response("", "mine")).Body);
    }

    [Fact]
    public void Configured_maximum_limits_the_lifetime()
    {
        using var site = new CacheFixture(new() { MaxAge = TimeSpan.FromSeconds(99) });
        site.Forward(Request(), Response(Fresh));
        Assert.Matches(@"another \d\d s", site.Trace(Request()));
    }

    [Theory]
    [InlineData("X-A: 1", "X-A: 2")]
    [InlineData("X-A: ", "")]
    [InlineData("X-A: 1", "X-A: 1|Connection: x-a")]
    [InlineData("X-Forwarded-Host: evil", "")]
    public void Requests_that_differ_for_the_server_get_their_own_variants(string first, string second)
    {
        using var site = new CacheFixture();
        site.Forward(Request("/", first), Response(Fresh + "|Vary: x-A", "first"));
        site.Forward(Request("/", second), Response(Fresh + "|Vary: x-A", "second"));

        Assert.Equal(("first", "second"), (site.Get("/", first).Body, site.Get("/", second).Body));
    }

    [Fact]
    public void Variant_keeps_the_cookies_that_accompanied_a_removed_persistence_cookie()
    {
        using var site = new CacheFixture();
        site.Use(site.Pool with { Http = site.Pool.Http with { Cookie = new("srv") { Indirect = true } } });
        site.Forward(Request("/", "Cookie: srv=s1; user=alice"), Response(Fresh + "|Vary: Cookie", "alice"));

        Assert.Equal("nobody", site.Forward(Request(), Response(Fresh + "|Vary: Cookie", "nobody")).Body);
        Assert.Null(site.Get()["Set-Cookie"]);
    }

    [Fact]
    public void Request_on_an_authenticated_server_connection_counts_as_authenticated()
    {
        using var site = new CacheFixture();
        site.Forward(Request("/shared"), Response(Fresh, "anonymous"));
        site.Use(site.Pool with { Http = site.Pool.Http with { ServerClose = false } });
        var client = site.Send(Request("/login", "Authorization: NTLM abc"));
        var (server, _) = site.Accept();
        server.SendText(Response(""));
        Message.Read(client);

        client.SendText(Request("/shared"));
        Message.Read(server);
        server.SendText(Response(Fresh, "personal"));

        Assert.Equal("fwd=miss; detail=authenticated", Message.Read(client).CacheStatus);
        Assert.Equal("anonymous", site.Get("/shared").Body);
    }

    [Fact]
    public void Rewritten_targets_of_one_url_are_separate()
    {
        using var site = new CacheFixture(http: new() { Rules = [new(null, new SetPathAction("/%[hdr(x-edition)]"))] });
        site.Forward(Request("/", "X-Edition: a"), Response(Fresh, "a"));

        Assert.Equal("b", site.Forward(Request("/", "X-Edition: b"), Response(Fresh, "b")).Body);
        Assert.Equal("a", site.Get("/", "X-Edition: a").Body);
    }

    [Theory]
    [InlineData("Range: bytes=2-4", 206, "234", "bytes 2-4/10")]
    [InlineData("Range: bytes=8-99", 206, "89", "bytes 8-9/10")]
    [InlineData("Range: bytes=7-|If-Range: \"1\"", 206, "789", "bytes 7-9/10")]
    [InlineData("Range: bytes=-1", 206, "9", "bytes 9-9/10")]
    [InlineData("Range: bytes=10-", 416, "", "bytes */10")]
    [InlineData("Range: bytes=0-1,3-4", 200, "0123456789", null)]
    [InlineData("Range: bytes=4-2", 200, "0123456789", null)]
    [InlineData("Range: bytes=2-4|If-Range: \"2\"", 200, "0123456789", null)]
    [InlineData("If-None-Match: \"0\", W/\"1\"", 304, "", null)]
    [InlineData("If-Modified-Since: Mon, 01 Jan 2001 00:00:00 GMT", 304, "", null)]
    [InlineData("If-Modified-Since: Sun Dec 31 00:00:00 2000", 200, "0123456789", null)]
    [InlineData("If-None-Match: \"0\"|If-Modified-Since: Mon, 01 Jan 2001 00:00:00 GMT", 200, "0123456789", null)]
    public void Ranges_and_conditions_are_evaluated_on_the_stored_response(string headers, int status, string body, string? range)
    {
        using var site = new CacheFixture();
        site.Forward(Request(), Response(Fresh + "|ETag: \"1\"|Last-Modified: Mon, 01 Jan 2001 00:00:00 GMT", "0123456789"));

        var response = site.Get("/", headers);

        Assert.Equal((status, body, range), (response.Status, response.Body, response["Content-Range"]));
    }

    [Fact]
    public void Head_request_gets_the_stored_head_and_stores_nothing()
    {
        using var site = new CacheFixture();
        Assert.Equal("fwd=miss; detail=method", site.Forward(Request(method: "HEAD"), Response(Fresh)[..^3]).CacheStatus);
        site.Forward(Request(), Response(Fresh));

        var client = site.Send(Request(method: "HEAD") + Request());

        Assert.Equal("3", Message.Read(client, hasBody: false)["Content-Length"]);
        Assert.Equal(200, Message.Read(client).Status);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(128 * 1024)]
    [InlineData(300_001)]
    public async Task Chunked_body_of_any_size_is_served_whole_and_in_ranges(int length)
    {
        using var site = new CacheFixture();
        var body = Random.Shared.GetString("abcdefghij", length);
        var chunks = string.Concat(body.Chunk(7001).Select(chunk => $"{chunk.Length:x}\r\n{new string(chunk)}\r\n"));
        var received = Task.Run(site.Send(Request("/", "Connection: close")).ReceiveToEnd);
        site.Accept().Server.SendText($"HTTP/1.1 200 OK\r\n{Fresh}\r\nTransfer-Encoding: chunked\r\n\r\n{chunks}0\r\n\r\n");
        await received;

        Assert.Equal(body, site.Get().Body);
        Assert.Equal(body[(length / 3)..], site.Get("/", $"Range: bytes={length / 3}-").Body);
    }

    [Fact]
    public void Hit_passes_response_rules_and_compression_like_a_servers_response()
    {
        using var site = new CacheFixture(http: new()
        {
            Compression = new([ContentCoding.Gzip], []),
            ResponseRules = [new(null, new AddHeaderAction("X", "1")), new(null, new DeleteHeaderAction("Cache-Status"))],
        });
        site.Forward(Request(), Response(Fresh));

        var plain = site.Get();
        var compressed = site.Send(Request("/", "Accept-Encoding: gzip|Connection: close")).ReceiveToEnd().Split("\r\n\r\n", 2)[1];

        Assert.Equal(("one", 1, ""), (plain.Body, plain.Head.AsSpan().Count("X: 1"), plain.CacheStatus));
        var bytes = Encoding.Latin1.GetBytes(compressed[(compressed.IndexOf('\n') + 1)..^"\r\n0\r\n".Length]);
        using var reader = new StreamReader(new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress));
        Assert.Equal("one", reader.ReadToEnd());
    }

    [Theory]
    [InlineData(10, "")]
    [InlineData(10, "|If-Modified-Since: Mon, 01 Jan 2001 00:00:00 GMT")]
    [InlineData(40_000, "|Range: bytes=1-")]
    public void Hit_allocates_nothing(int length, string headers)
    {
        using var site = new CacheFixture();
        var request = Request("/", $"Accept-Encoding: gzip{headers}");
        site.Forward(Request("/", "Accept-Encoding: gzip"), Response(Fresh + "|Vary: Accept-Encoding", new string('x', length)));
        var client = site.Send(request);
        var totals = new long[6];
        for (var round = 0; round < totals.Length; round++)
        {
            for (var i = 0; i < 20; i++)
            {
                Assert.Equal("hit", Message.Read(client).CacheStatus);
                client.SendText(request);
            }

            site.Plane.RunOnEveryLoop((_, _) => Interlocked.Add(ref totals[round], GC.GetAllocatedBytesForCurrentThread()));
        }

        // A garbage collection caused by another test counts as an allocation, so one clean round is enough.
        Assert.Contains(totals.Zip(totals.Skip(1)), pair => pair.First == pair.Second);
    }
}
