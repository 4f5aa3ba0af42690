using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Which abandoned requests keep their slots, and what those slots count for.</summary>
public sealed class AbandonActionTests
{
    private const string Events = "GET / HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n";

    [Theory]
    [InlineData(AbandonAction.HalfClose, Events, 0)]
    [InlineData(AbandonAction.HalfClose, "GET / HTTP/1.1\r\nHost: a\r\naccept: Text/Event-Stream ; q=1\r\n\r\n", 0)]
    [InlineData(AbandonAction.HalfClose, "GET / HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream;q=1, text/html\r\n\r\n", 1)]
    [InlineData(AbandonAction.HalfClose, "GET / HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\nAccept: */*\r\n\r\n", 1)]
    [InlineData(AbandonAction.HalfClose, "POST / HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\nContent-Length: 2\r\n\r\nhi", 1)]
    [InlineData(AbandonAction.Close, Get, 0)]
    [InlineData(AbandonAction.Close, Post, 0)]
    [InlineData(AbandonAction.KeepOpen, Get, 1)]
    [InlineData(AbandonAction.KeepOpen, Events, 1)]
    public void Action_and_request_decide_whether_the_slot_is_kept(AbandonAction action, string request, int slots)
    {
        using var proxy = Create(action);

        Abandon(proxy, request);

        Assert.Equal(slots, proxy.S1.Sessions);
    }

    [Fact]
    public void Connection_that_is_kept_open_ends_only_after_the_response()
    {
        using var proxy = Create(AbandonAction.KeepOpen);

        var server = Abandon(proxy, Get);

        Assert.False(server.Poll(0, SelectMode.SelectRead));
        server.SendText(Ok);
        WaitUntil(() => proxy.S1.Sessions == 0, "the slot to be free");
    }

    [Fact]
    public void Server_without_maxconn_is_closed_at_once()
    {
        using var proxy = Create(AbandonAction.KeepOpen, maxConnections: 0);

        Abandon(proxy, Get).ExpectReset();
    }

    [Theory]
    [InlineData(AbandonAction.HalfClose, 0)]
    [InlineData(AbandonAction.KeepOpen, 1)]
    public void Http2_stream_keeps_its_slot_only_if_it_is_kept_open(AbandonAction action, int slots)
    {
        using var proxy = new HttpProxyFixture(pool: new() { OnAbandoned = action, UsesHttp2 = true }, maxConnections: 1);
        var client = proxy.Connect();
        client.SendText(Get);
        var server = Http2TestPeer.ForServer(proxy.Accept());
        Assert.StartsWith("HEADERS 1 end", server.Next());

        client.Abort();
        proxy.NextLogLine();

        Assert.Equal(slots, proxy.S1.Sessions);
        server.SendHeaders(1, isEnd: true, ":status=204");
        WaitUntil(() => proxy.S1.Sessions == 0, "the slot to be free");
    }

    [Theory]
    [InlineData(AbandonAction.HalfClose, Get, 0)]
    [InlineData(AbandonAction.KeepOpen, "HEAD / HTTP/1.1\r\nHost: a\r\n\r\n", 0)]
    [InlineData(AbandonAction.HalfClose, Post, 2)]
    public void Drain_waits_only_for_requests_that_may_write(AbandonAction action, string request, int slots)
    {
        using var proxy = Create(action, maxConnections: 2);
        Abandon(proxy, request);
        var (leavesLater, _) = proxy.StartRequest(request);

        proxy.Plane.ReplacePool(proxy.Pool with { Servers = [], BoundOnly = proxy.Pool.Servers, Drained = ["s1"] });
        proxy.Plane.RunOnEveryLoop((_, _) => { });
        leavesLater.Abort();
        proxy.NextLogLine();

        Assert.Equal(slots, proxy.S1.Sessions);
    }

    [Fact]
    public void Server_that_is_down_keeps_its_slots()
    {
        using var proxy = Create(AbandonAction.HalfClose);
        Abandon(proxy, Get);

        proxy.Plane.ReplacePool(proxy.Pool with { Servers = [], Drained = ["s2"] });
        proxy.Plane.RunOnEveryLoop((_, _) => { });

        Assert.Equal(1, proxy.S1.Sessions);
    }

    [Theory]
    [InlineData(AbandonAction.HalfClose)]
    [InlineData(AbandonAction.KeepOpen)]
    public void Held_slot_counts_for_its_client_until_it_is_free(AbandonAction action)
    {
        HttpRule track = new(null, new TrackSourceAction("t", TimeSpan.FromSeconds(10), CountsAsConnection: true));
        HttpRule deny = new(new HttpCondition.Connections("t", 1), new DenyAction(429));
        using var proxy = new HttpProxyFixture(new() { Rules = [track, deny] }, new() { OnAbandoned = action }, maxConnections: 4);
        var server = Abandon(proxy, Get);

        var refused = proxy.Connect();
        refused.SendText(Get);
        refused.Expect("HTTP/1.1 429");
        proxy.NextLogLine();

        server.SendText(Ok);
        WaitUntil(() => proxy.S1.Sessions == 0, "the slot to be free");
        proxy.StartRequest(Get);
    }

    [Fact]
    public void Queue_timeout_names_the_slots_of_abandoned_requests()
    {
        using var proxy = Create(AbandonAction.HalfClose, maxConnections: 2);
        proxy.Plane.ReplacePool(proxy.Pool with { Balancing = new() { QueueTimeout = TimeSpan.FromMilliseconds(10) } });
        Abandon(proxy, Get);
        proxy.StartRequest(Get);

        proxy.Connect().SendText(Get);
        proxy.NextLogLine();

        Assert.Contains("held 1 of the slots", Assert.Single(proxy.Plane.TakeFailures()).Explain().Reason);
        Assert.Equal([false, true], proxy.Plane.ListSessions(new(Server: "s1"), max: 9).Select(session => session.IsAbandoned).Order());
    }

    private static HttpProxyFixture Create(AbandonAction action, int maxConnections = 1) =>
        new(pool: new() { OnAbandoned = action }, maxConnections: maxConnections);

    private static Socket Abandon(HttpProxyFixture proxy, string request)
    {
        var (client, server) = proxy.StartRequest(request);
        client.Abort();
        proxy.AssertOutcome(SessionOutcome.ClientReset, "CH");
        return server;
    }
}
