using System.Net.Sockets;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>A response that the proxy has finished may still be in the kernel's buffer.</summary>
public sealed class SlowDeliveryTests
{
    private const int Length = 200_000;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Slow_client_gets_the_whole_response_after_the_idle_timeout_or_a_drain(bool drains)
    {
        var hour = TimeSpan.FromHours(1);
        // Without priorities, the socket takes the whole response.
        using var plane = new HttpProxyFixture(new() { FollowsPriorities = false }, timeouts: new(hour, hour, hour));
        var clock = new LoopClock(plane.Plane);
        var client = new Http2TestPeer(plane.Connect(), (Http2Setting.InitialWindowSize, Length));
        client.Send(FrameType.WindowUpdate, 0, 0, Http2TestPeer.Number(Length));
        client.SendRequest(1, isEnd: true);
        Respond(plane);
        if (drains)
            plane.Plane.CloseFrontend("www");

        clock.Advance(30_000);
        client.Send(FrameType.WindowUpdate, 0, 0, Http2TestPeer.Number(1));

        client.Expect($"HEADERS 1 :status=200 content-length={Length}");
        Assert.Equal(Length, client.ReadBody(1, Length).Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Response_that_waits_in_the_proxy_outlasts_the_idle_timeout_or_a_drain(bool drains)
    {
        var hour = TimeSpan.FromHours(1);
        using var plane = new HttpProxyFixture(new() { Rules = [NarrowLink.Return(Length)] }, timeouts: new(hour, hour, hour));
        var clock = new LoopClock(plane.Plane);
        var client = new Http2TestPeer(plane.Connect(), (Http2Setting.InitialWindowSize, Length));
        client.Send(FrameType.WindowUpdate, 0, 0, Http2TestPeer.Number(Length));
        client.SendRequest(1, isEnd: true);
        Assert.StartsWith("HEADERS 1 ", client.Next());
        if (drains)
            plane.Plane.CloseFrontend("www");

        clock.Advance(30_000);

        for (var left = Length; left > 0;)
        {
            var frame = client.Next();
            Assert.Matches("^(DATA 1 |GOAWAY None)", frame);
            left -= frame.Count(each => each == 'x');
        }
    }

    [Fact]
    public void Idle_time_of_an_HTTP1_client_begins_after_the_delivery()
    {
        using var plane = new HttpProxyFixture();
        var clock = new LoopClock(plane.Plane);
        var client = plane.Connect();
        client.SendText(HttpProxyFixture.Get);
        var response = Respond(plane);

        clock.Advance(30_000);
        client.Expect(response);

        Assert.False(client.Poll(100_000, SelectMode.SelectRead));
        clock.Advance(30_000);
        Assert.Equal("", client.ReceiveToEnd());
    }

    private static string Respond(HttpProxyFixture plane)
    {
        var server = plane.Accept();
        server.Expect(HttpProxyFixture.Get);
        var response = $"HTTP/1.1 200 OK\r\nContent-Length: {Length}\r\n\r\n{new string('x', Length)}";
        server.SendText(response);
        ProxyFixture.WaitUntil(() => plane.S1.Sessions == 0, "the end of the response");
        return response;
    }
}
