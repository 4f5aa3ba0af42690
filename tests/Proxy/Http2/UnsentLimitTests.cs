using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

public sealed class UnsentLimitTests
{
    private const int Length = 2 << 20;

    [Theory]
    [InlineData(true, 1, 100_000)]
    [InlineData(false, 500_000, int.MaxValue)]
    public void Little_waits_in_the_socket_of_a_slow_client_unless_the_key_is_off(bool followsPriorities, int min, int max)
    {
        using var plane = new HttpProxyFixture(new() { FollowsPriorities = followsPriorities, Rules = [NarrowLink.Return(Length)] });
        var clock = new LoopClock(plane.Plane);
        var client = Connect(plane);
        Request(client, 1);
        clock.Advance(1000);

        Assert.InRange(Inspect(plane, socket => Sockets.UnsentBytes(socket.Fd)), min, max);
        client.ReadBody(1, Length);
    }

    [Fact]
    public void Limit_follows_the_rate_up_and_down()
    {
        using var plane = new HttpProxyFixture(new() { Rules = [NarrowLink.Return(Length)] });
        var clock = new LoopClock(plane.Plane);
        var client = Connect(plane);
        Request(client, 1);
        client.ReadBody(1, Length);
        Assert.Equal(Length / 8, Inspect(plane, socket => socket.MaxUnsent));

        clock.Advance(2000);
        client.Send(FrameType.Settings, 0, 0, Http2TestPeer.Settings((Http2Setting.InitialWindowSize, 50_000)));
        Request(client, 3);
        client.ReadBody(3, 50_000);
        Assert.Equal(UnsentLimit.Min, Inspect(plane, socket => socket.MaxUnsent));
    }

    [Fact]
    public void Event_overtakes_the_responses_that_wait_for_a_full_socket()
    {
        using var plane = new HttpProxyFixture();
        var clock = new LoopClock(plane.Plane);
        var client = Connect(plane);
        client.SendRequest(1, isEnd: true, "priority=u=7");
        var events = plane.Accept();
        events.SendText("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n");
        for (var id = 3; id < 100; id += 2)
        {
            client.SendRequest(id, isEnd: true, "priority=u=0");
            plane.Accept().SendText($"HTTP/1.1 200 OK\r\n\r\n{new string('x', 40_000)}");
        }

        events.SendText(new string('e', 4000));
        clock.Advance(100);

        var before = 0;
        while (client.Next() is var frame && !frame.StartsWith("DATA 1 ", StringComparison.Ordinal))
            before += frame.Length;
        // Most of it had already reached the client. One turn for each response would add 700 kB.
        Assert.InRange(before, 0, 300_000);
    }

    [Fact]
    public void Competing_responses_allocate_no_memory_on_the_event_loop()
    {
        using var plane = new HttpProxyFixture(new() { Rules = [NarrowLink.Return(40_000)] });
        var client = new Http2TestPeer(plane.Connect());
        var id = -1;
        LoadPage();

        // The pools grow now and then, but an allocation per request or turn would show in every page.
        Assert.InRange(Enumerable.Range(0, 10).Min(_ => LoadPage()), 0, 500);

        long LoadPage()
        {
            const int Requests = 50;
            var before = Inspect(plane, _ => GC.GetAllocatedBytesForCurrentThread());
            for (var i = 0; i < Requests; i++)
                client.SendRequest(id += 2, isEnd: true, $"priority=u={i % 8}, i");
            client.Send(FrameType.WindowUpdate, 0, 0, Http2TestPeer.Number(Requests * 40_000));
            for (var ended = 0; ended < Requests;)
                ended += client.Next().Contains(" end", StringComparison.Ordinal) ? 1 : 0;
            return Inspect(plane, _ => GC.GetAllocatedBytesForCurrentThread()) - before;
        }
    }

    private static Http2TestPeer Connect(HttpProxyFixture plane)
    {
        var socket = plane.Connect();
        socket.ReceiveBufferSize = 64 * 1024;
        var client = new Http2TestPeer(socket, (Http2Setting.InitialWindowSize, int.MaxValue));
        client.Send(FrameType.WindowUpdate, 0, 0, Http2TestPeer.Number(1 << 30));
        return client;
    }

    private static void Request(Http2TestPeer client, int stream)
    {
        client.SendRequest(stream, isEnd: true);
        Assert.StartsWith("HEADERS ", client.Next());
    }

    private static long Inspect(HttpProxyFixture plane, Func<Connection, long> read)
    {
        long value = 0;
        plane.Plane.RunOnEveryLoop((loop, _) => value = read(loop.Frontends.HttpSessions.All.Single().Client));
        return value;
    }
}
