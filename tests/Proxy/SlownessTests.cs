using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

/// <summary>A slow peer affects only its own connection, although one loop serves it together with the others.</summary>
public sealed class SlownessTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(500);

    // Larger than the resolution of the loop's clock.
    private static readonly TimeSpan CoarseStep = TimeSpan.FromMilliseconds(20);

    // An occasional byte does not extend the timeout, which applies to the whole head.
    [Fact]
    public void Request_header_sent_byte_by_byte_too_slowly_hits_the_request_timeout()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { RequestTimeout = Short });
        Socket[] slow = [.. Enumerable.Range(0, 20).Select(_ => plane.Connect())];
        using var quick = plane.Connect();
        Socket? server = null;
        var over = new bool[slow.Length];
        for (var i = 0; over.Contains(false); i++)
        {
            for (var n = 0; n < slow.Length; n++)
                over[n] = over[n] || !TrySendByte(slow[n], i);
            server = Exchange(plane, quick, server);
            Assert.InRange(i, 0, 100_000);
        }

        foreach (var each in slow)
        {
            Assert.StartsWith("HTTP/1.1 408 ", each.ReceiveToEnd());
            each.Dispose();
        }

        server!.Dispose();
        WaitUntil(() => plane.Www.Outcomes[(int)SessionOutcome.RequestTimeout] == slow.Length, "all slow ones to be counted");
    }

    [Fact]
    public void Slowly_sent_request_body_does_not_block_other_clients()
    {
        using var plane = new HttpProxyFixture();
        const string head = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 200\r\n\r\n";
        using var slow = plane.Connect();
        slow.NoDelay = true;
        slow.SendText(head);
        using var patient = plane.Accept();
        patient.Expect(head);
        using var quick = plane.Connect();
        Socket? server = null;
        for (var i = 0; i < 200; i++)
        {
            slow.SendText("x");
            patient.Expect("x");
            server = Exchange(plane, quick, server);
        }

        patient.SendText(Ok);
        slow.Expect(Ok);
        server!.Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Client_that_stops_reading_times_out(bool isHttp)
    {
        using var plane = new ProxyFixture(
            loops: 1, timeouts: new TrafficTimeouts(TestTimeout, Short, TestTimeout), http: isHttp ? new HttpSettings() : null);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var slow = plane.Connect();
        slow.SendText(Get);
        using var server = Accept(listener);
        server.Expect(Get);
        var sending = DedicatedThread.Run(() => server.TrySendBulk("HTTP/1.1 200 OK\r\nContent-Length: 100000000\r\n\r\n", 100_000_000));

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ClientTimeout) == 1, "the reader to be given up");
        Assert.False(await sending);
        Assert.Equal(0, plane.Www.Sessions);
        // A truncated response must not look complete.
        Assert.Throws<SocketException>(() => slow.ReceiveToEnd());
    }

    [Fact]
    public void Slow_reader_gets_all_data_sent_before_a_server_reset()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var slow = plane.Connect();
        using var server = Accept(listener);
        server.Send(new byte[500_000]);
        WaitUntil(() => plane.Server("s1").BytesOut == 500_000, "the proxy to take it");
        server.Abort();
        // The same loop has seen the reset before it connects the next client.
        using var next = plane.Connect();
        using var nextServer = Accept(listener);

        slow.ReceiveExactly(500_000);
        slow.ExpectReset();

        WaitUntil(() => plane.OutcomeCount(SessionOutcome.ServerReset) == 1, "the outcome");
    }

    // The kernel buffers all the data at once, so the proxy sees no activity while the client reads.
    [Fact]
    public void Slow_reader_does_not_time_out_while_draining_kernel_buffers()
    {
        var limit = 4 * Short;
        using var plane = new ProxyFixture(loops: 1, timeouts: new TrafficTimeouts(TestTimeout, limit, limit));
        var clock = new LoopClock(plane);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var slow = plane.Connect();
        using var server = Accept(listener);
        const int reads = 20;
        server.Send(new byte[reads * 100_000]);
        for (var sip = 1; sip <= reads; sip++)
        {
            slow.ReceiveExactly(100_000);
            clock.Advance(limit / 8);
        }

        slow.SendText("more");
        server.Expect("more");
    }

    [Fact]
    public async Task Client_that_stops_reading_blocks_no_other_client()
    {
        using var plane = new HttpProxyFixture();
        (var slow, var busy) = plane.StartRequest();
        var sending = DedicatedThread.Run(() => busy.TrySendBulk("HTTP/1.1 200 OK\r\nContent-Length: 30000000\r\n\r\n", 30_000_000));
        slow.Expect("HTTP/1.1 200 OK\r\n");

        plane.CompleteRequest();
        slow.Dispose();
        Assert.False(await sending);
    }

    // A client that reads a little now and then is not idle.
    [Fact]
    public async Task Slow_client_receives_the_complete_response()
    {
        using var plane = new ProxyFixture(
            loops: 1, timeouts: new TrafficTimeouts(TestTimeout, TimeSpan.FromSeconds(5), TestTimeout), http: new HttpSettings());
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var slow = plane.Connect();
        slow.SendText(Get);
        using var server = Accept(listener);
        server.Expect(Get);
        const int size = 20_000_000;
        var sending = DedicatedThread.Run(() =>
        {
            server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: {size}\r\n\r\n");
            server.Send(new byte[size]);
        });
        slow.Expect($"HTTP/1.1 200 OK\r\nContent-Length: {size}\r\n\r\n");
        var sip = new byte[200_000];
        var got = 0;
        while (got < size)
        {
            var more = slow.Receive(sip);
            Assert.NotEqual(0, more);
            got += more;
            if (got % 7 == 0)
                Thread.Yield();
        }

        await sending;
        Assert.Equal(size, got);
    }

    // A server that was blocked by its client could not send, so its timeout starts over afterwards.
    [Fact]
    public void Server_timeout_restarts_when_a_slow_reader_catches_up()
    {
        using var plane = new HttpProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, TestTimeout, Short));
        var clock = new LoopClock(plane.Plane);
        (var slow, var server) = plane.StartRequest();
        var sent = SendUntilBuffered(plane.Plane, server, "HTTP/1.1 200 OK\r\nDate: now\r\nContent-Length: 100000000\r\n\r\n");
        clock.Advance(2.5 * Short);

        slow.ReceiveExactly(sent);
        clock.Advance(Short - CoarseStep);
        Assert.Equal(1, plane.Www.Sessions);

        clock.Exceed(2 * Short);
        slow.ExpectReset();
    }

    // Both sides have the same timeout, so the side that was active last is not the one to blame.
    [Fact]
    public void Session_that_goes_idle_after_a_slow_client_has_read_all_data_ends_with_a_client_timeout()
    {
        using var plane = new ProxyFixture(loops: 1, timeouts: new TrafficTimeouts(TestTimeout, 4 * Short, 4 * Short));
        var clock = new LoopClock(plane);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var slow = plane.Connect();
        using var server = Accept(listener);
        var sent = SendUntilBuffered(plane.Plane, server, "+OK\r\n");
        clock.Advance(2 * CoarseStep);

        slow.ReceiveExactly(sent);
        clock.Exceed(8 * Short);
        slow.ExpectReset();

        WaitUntil(() => plane.Www.Sessions == 0, "the end");
        Assert.Equal(1, plane.OutcomeCount(SessionOutcome.ClientTimeout));
    }

    /// <summary>Sends from the server until the proxy has to buffer data for a client that is not reading.</summary>
    /// <returns>The number of bytes sent.</returns>
    private static int SendUntilBuffered(DataPlane plane, Socket server, string begin)
    {
        var chunk = new byte[10_000];
        server.SendText(begin);
        var sent = begin.Length;
        // A request holds a buffer for its head even while nothing is blocked.
        WaitUntil(() => plane.ReadCounters().Servers[0].BytesOut >= sent, "the beginning");
        var held = plane.GetHeldResources();
        while (plane.GetHeldResources() == held)
        {
            sent += server.Send(chunk);
            WaitUntil(() => plane.ReadCounters().Servers[0].BytesOut >= sent || plane.GetHeldResources() != held, "the proxy to take it");
        }

        return sent;
    }

    private static bool TrySendByte(Socket socket, int at)
    {
        try
        {
            if (socket.Available > 0)
                return false;
            socket.Send([(byte)(at < 4 ? "GET "[at] : at == 4 ? '/' : 'x')]);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static Socket Exchange(HttpProxyFixture plane, Socket client, Socket? server)
    {
        client.SendText(Get);
        server ??= plane.Accept();
        server.Expect(Get);
        server.SendText(Ok);
        client.Expect(Ok);
        return server;
    }
}
