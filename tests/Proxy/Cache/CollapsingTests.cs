using System.Net.Sockets;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Cache.CacheFixture;

namespace HaActors.Proxy.Tests.Cache;

/// <summary>Concurrent requests for one URL, on two loops.</summary>
public sealed class CollapsingTests : IDisposable
{
    private readonly CacheFixture _site = new();

    public void Dispose() => _site.Dispose();

    [Fact]
    public void Simultaneous_misses_reach_the_server_once()
    {
        var clients = Send(200, "If-None-Match: \"old\"");
        var (server, request) = _site.Accept();

        server.SendText(Response(Fresh));

        Assert.All(clients, client => Assert.Equal("one", Message.Read(client).Body));
        Assert.Null(request["If-None-Match"]);
        _site.AssertNoRequest();
    }

    [Theory]
    [InlineData("Cache-Control: private")]
    [InlineData("Cache-Control: no-cache|ETag: \"1\"")]
    [InlineData(Fresh + "|Content-Type: text/event-stream|Transfer-Encoding: chunked")]
    public void Requests_for_a_response_that_cannot_be_shared_go_to_the_server_together(string headers)
    {
        Send(5);
        _site.Accept().Server.SendText(Response(headers, ""));

        // Neither those that waited nor later ones wait for each other.
        for (var i = 0; i < 4; i++)
            _site.Accept();
        for (var i = 0; i < 3; i++)
        {
            _site.Send(Request());
            _site.Accept();
        }
    }

    [Fact]
    public void Private_page_of_a_user_does_not_end_the_collapsing_for_others()
    {
        _site.Forward(Request("/", "Cookie: a=b"), Response("Cache-Control: private"));
        Send(5);
        _site.Accept();
        _site.AssertNoRequest();
    }

    [Fact]
    public void Fetch_continues_if_its_client_leaves_before_the_head()
    {
        var first = _site.Send(Request());
        var (server, _) = _site.Accept();
        var others = Send(10, pending: 11);

        first.Abort();
        _site.AwaitPending(10);
        server.SendText(Response(Fresh));

        Assert.All(others, client => Assert.Equal("one", Message.Read(client).Body));
        _site.AssertNoRequest();
        ProxyFixture.WaitUntil(() => _site.Backend.Servers.Single() is { Sessions: 0, Total: 1 }, "a free slot");
    }

    [Theory]
    [InlineData("Content-Length: 6\r\n\r\none", "two", "onetwo")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n4\r\none", "t\r\n2\r\nwo\r\n0\r\n\r\n", "onetwo")]
    [InlineData("Content-Length: 6\r\n\r\none", "tw", null)]
    public void Body_is_stored_without_its_client_if_the_server_completes_it(string start, string rest, string? stored)
    {
        var first = _site.Send(Request());
        var (server, _) = _site.Accept();
        server.SendText($"HTTP/1.1 200 OK\r\n{Fresh}\r\n{start}");
        Message.Read(first, hasBody: false);

        first.Abort();
        ProxyFixture.WaitUntil(() => _site.Plane.ReadCounters().Frontends.Single().Sessions == 0, "the end of the session");
        server.SendText(rest);
        server.Close();

        ProxyFixture.WaitUntil(() => _site.Backend.Servers.Single().Sessions == 0, "the end of the fetch");
        Assert.Equal(stored, _site.Counters.StoredObjects == 0 ? null : _site.Get().Body);
    }

    [Fact]
    public void One_waiting_request_takes_over_if_the_first_client_with_cookies_leaves()
    {
        var first = _site.Send(Request("/", "Cookie: a=b"));
        _site.Accept();
        var others = Send(10, "Cookie: a=b", pending: 11);

        first.Abort();
        _site.Accept().Server.SendText(Response($"{Fresh}, public"));

        Assert.All(others, client => Assert.Equal("one", Message.Read(client).Body));
        _site.AssertNoRequest();
    }

    [Fact]
    public void Waiting_requests_for_another_variant_make_one_more_request()
    {
        _site.Send(Request("/", "X: a"));
        var (server, _) = _site.Accept();
        var others = Send(10, "X: b", pending: 11);

        server.SendText(Response(Fresh + "|Vary: X", "a"));
        _site.Accept().Server.SendText(Response(Fresh + "|Vary: X", "b"));

        Assert.All(others, client => Assert.Equal("b", Message.Read(client).Body));
        _site.AssertNoRequest();
    }

    [Fact]
    public void Waiting_requests_share_the_failure_of_a_revalidation()
    {
        _site.Forward(Request(), Response(Expired + "|Vary: X"));
        // Requests wait for each other only if the last response for their URL arrived fresh.
        _site.Forward(Request("/", "X: 1"), Response(Fresh + "|Vary: X"));
        var clients = Send(10);

        _site.Accept().Server.Close();

        Assert.All(clients, client => Assert.Equal("one", Message.Read(client).Body));
        _site.AssertNoRequest();
    }

    private List<Socket> Send(int count, string headers = "", int? pending = null)
    {
        var clients = Enumerable.Range(0, count).Select(_ => _site.Send(Request("/", headers))).ToList();
        _site.AwaitPending(pending ?? count);
        return clients;
    }
}
