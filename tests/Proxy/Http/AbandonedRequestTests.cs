using System.Net;
using System.Net.Sockets;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>What happens to the slot of a request whose client leaves, on a server with <c>maxconn = 1</c>.</summary>
public sealed class AbandonedRequestTests : IDisposable
{
    private readonly HttpProxyFixture _proxy = new(timeouts: new(10 * TestTimeout, 10 * TestTimeout, TestTimeout), maxConnections: 1);

    public void Dispose() => _proxy.Dispose();

    [Theory]
    [InlineData(Get, Ok)]
    [InlineData(Post, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf")]
    [InlineData(Get, "nonsense\r\n\r\n")]
    [InlineData(Get, null)]
    public void Slot_stays_taken_until_the_server_responds_or_closes(string request, string? response)
    {
        var server = Abandon(request);
        _proxy.Connect().SendText(Get);
        WaitUntil(() => _proxy.Waiting == 1, "the next request to wait");

        if (response is null)
            server.Dispose();
        else
            server.SendText(response);

        _proxy.Accept().Expect(Get);
    }

    [Fact]
    public void Slot_outlasts_interim_and_partial_heads_and_is_free_at_the_timeout()
    {
        var clock = new LoopClock(_proxy.Plane);
        var server = Abandon(Get);
        server.SendText("HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200");

        clock.Advance(TestTimeout - TimeSpan.FromSeconds(1));
        Assert.Equal(1, _proxy.S1.Sessions);
        clock.Advance(2000);
        Assert.Equal(0, _proxy.S1.Sessions);
    }

    [Theory]
    [InlineData(2000, Ok, 1)]
    [InlineData(2000, "HTTP/1.1 500 Error\r\nContent-Length: 0\r\n\r\n", 0)]
    [InlineData(0, Ok, 0)]
    public void Success_for_a_client_that_has_waited_counts_as_slow(int waited, string response, int slow)
    {
        var clock = new LoopClock(_proxy.Plane);
        var (client, server) = _proxy.StartRequest(Get);
        clock.Advance(waited);
        client.Abort();
        _proxy.NextLogLine();

        server.SendText(response);

        WaitUntil(() => _proxy.S1.Sessions == 0, "the slot to be free");
        var counts = _proxy.Plane.ReadCounters().Backends[0].Exchanges;
        Assert.Equal((slow, 0, 0), (counts.SlowVisits, counts.GoodVisits, counts.WaitingVisits));
        Assert.Equal(waited > 0 ? ["abandoned"] : [], _proxy.Plane.TakeFailures().Select(failure => failure.Explain().Cause));
    }

    [Fact]
    public void Operator_can_list_the_request_and_free_its_slot()
    {
        Abandon(Get);
        var listed = Assert.Single(_proxy.Plane.ListSessions(new SessionFilter(Server: "s1"), max: 10));
        Assert.Equal((SessionPhase.Response, true), (listed.Phase, IPAddress.IsLoopback(listed.Client.Address)));
        Assert.Equal(0, _proxy.Plane.KillSessions(new SessionFilter(Backend: "other")));

        Assert.Equal(1, _proxy.Plane.KillSessions(new SessionFilter(listed.Id, listed.Frontend, listed.Backend)));

        Assert.Equal(0, _proxy.S1.Sessions);
    }

    [Fact]
    public void Stopping_node_keeps_no_slot()
    {
        Abandon(Get);

        _proxy.Plane.SetStopping(true);
        WaitUntil(() => _proxy.S1.Sessions == 0, "the slot to be free");
        _proxy.StartRequest(Get).Client.Abort();

        _proxy.NextLogLine();
        Assert.Equal(0, _proxy.S1.Sessions);
    }

    [Fact]
    public void Reset_of_a_stream_keeps_the_slot_too()
    {
        var client = new Http2TestPeer(_proxy.Connect());
        client.SendRequest(1, isEnd: true);
        var server = _proxy.Accept();
        server.Expect("GET / ");

        client.Reset(1, Http2Error.Cancel);

        Assert.EndsWith("\r\n\r\n", server.ReceiveToEnd());
        _proxy.NextLogLine();
        Assert.Equal(1, _proxy.S1.Sessions);
    }

    [Theory]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf", "")]
    [InlineData(Get, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf")]
    public void Incomplete_upload_or_begun_response_is_reset_at_once(string request, string response)
    {
        var (client, server) = _proxy.StartRequest(request);
        if (response.Length > 0)
        {
            server.SendText(response);
            client.Expect(response);
        }

        client.Abort();

        server.ExpectReset();
        WaitUntil(() => _proxy.S1.Sessions == 0, "the slot to be free");
    }

    private Socket Abandon(string request)
    {
        var (client, server) = _proxy.StartRequest(request);
        client.Abort();
        server.ExpectEof();
        _proxy.AssertOutcome(SessionOutcome.ClientReset, "CH");
        return server;
    }
}
