using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Log;

/// <summary>Tests the log line of each TCP session, and which lines are omitted.</summary>
public sealed class SessionLogTests
{
    [Fact]
    public void Successful_session_is_logged_with_HAProxy_fields()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);
        server.SendText("twelve bytes");
        client.Expect("twelve bytes");
        var port = ((IPEndPoint)client.LocalEndPoint!).Port;
        client.Dispose();
        server.Dispose();

        Assert.Matches(
            $@"^127\.0\.0\.1:{port} \[\d\d/\w{{3}}/\d{{4}}:\d\d:\d\d:\d\d\.\d{{3}}\] www app/s1 0/\d+/\d+ 12 -- 1/1/1/1/0 0/0$",
            plane.NextLogLine());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Session_of_25_days_logs_and_counts_its_true_duration(bool isHttp)
    {
        const long Duration = 25 * TimeSpan.MillisecondsPerDay;
        var month = TimeSpan.FromDays(30);
        using var plane = new ProxyFixture(loops: 1, timeouts: new(month, month, month), http: isHttp ? new() : null, logSampling: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var now = Environment.TickCount64;
        plane.Plane.RunOnEveryLoop((loop, _) => loop.Clock = () => Volatile.Read(ref now));
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.0\r\n\r\n");
        using var server = Accept(listener);
        server.SendText("HTTP/1.0 200 OK\r\n\r\n");
        client.Expect("HTTP/1.");

        plane.Plane.RunOnEveryLoop((_, _) => now += Duration);
        server.Shutdown(SocketShutdown.Send);
        client.ReceiveToEnd();
        client.Dispose();

        Assert.Contains($"/{Duration} ", plane.NextLogLine());
        Assert.Equal(Duration, plane.Server("s1").Exchanges.Times[^1].Longest);
    }

    [Fact]
    public void Sampling_omits_only_successful_sessions()
    {
        using var plane = new ProxyFixture(loops: 1, logSampling: 5);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        for (var i = 0; i < 10; i++)
        {
            using var client = plane.Connect();
            using var server = Accept(listener);
            client.Dispose();
            server.ExpectEof();
            server.Dispose();
        }

        WaitUntil(() => plane.Www.Sessions == 0, "all to end");
        plane.UseServers(FreePort(), FreePort(), FreePort(), FreePort());
        using var refused = plane.Connect();
        Assert.Equal(["--", "--", "SC"], Enumerable.Range(0, 3).Select(_ => plane.NextLogLine().Split(' ')[6]));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Blocked_log_drops_lines_but_no_requests()
    {
        const int requests = 20_000;
        var sink = new StuckSink();
        using var log = new SessionLog(sink);
        using var plane = new DataPlane(1, log);
        var endpoint = FreePort();
        var http = new HttpSettings { Rules = [new HttpRule(null, new ReturnAction(200, "text/plain", "hi"))] };
        plane.OpenFrontend(
            new FrontendSettings("www", [endpoint], "app", 10, new TrafficTimeouts(TestTimeout, TestTimeout, TestTimeout)) { Http = http });
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = (int)TestTimeout.TotalMilliseconds };
        client.Connect(endpoint);
        _ = DedicatedThread.Run(() =>
        {
            client.TrySendBulk("", requests * 27, string.Concat(Enumerable.Repeat("GET / HTTP/1.1\r\nHost: a\r\n\r\n", 100)));
            client.Shutdown(SocketShutdown.Send);
        });
        try
        {
            Assert.Equal(requests, client.ReceiveToEnd().Split("HTTP/1.1 200 ").Length - 1);
            Assert.InRange(plane.ReadCounters().LostLogLines, 1, requests);
        }
        finally
        {
            sink.Unblock();
        }
    }

    [Fact]
    public void Full_ring_buffer_drops_new_records_and_counts_them()
    {
        var ring = new SessionRing(3);
        for (var i = 0; i < 5; i++)
            ring.Add(new SessionRecord { Bytes = i });

        Assert.Equal(2, ring.Dropped);
        Assert.Equal([0, 1, 2], Enumerable.Range(0, 3).Select(_ => ring.TryTake(out var record) ? record.Bytes : -1));
        Assert.False(ring.TryTake(out _));
        ring.Add(new SessionRecord { Bytes = 9 });
        Assert.True(ring.TryTake(out var last) && last.Bytes == 9);
    }

    [Fact]
    public void Full_text_ring_buffer_drops_new_records_without_corrupting_others()
    {
        var ring = new SessionRing(100, textCapacity: 10);
        var text = new byte[10];
        for (var i = 0; i < 50; i++)
        {
            byte[] own = [.. Enumerable.Repeat((byte)i, 1 + (i % 4))];
            ring.Add(new SessionRecord { Bytes = i, Http = new HttpRecord { LineLength = own.Length } }, own);
            if (i % 3 > 0)
                continue;
            while (ring.TryTake(out var record, text))
                Assert.Equal(Enumerable.Repeat((byte)record.Bytes, record.Http.LineLength), text[..record.Http.LineLength]);
        }

        var before = ring.Dropped;
        for (var i = 0; i < 3; i++)
            ring.Add(new SessionRecord { Http = new HttpRecord { LineLength = 4 } }, text.AsSpan(0, 4));
        Assert.True(ring.Dropped > before);
    }

    /// <summary>Blocks every write, like a pipe without a reader.</summary>
    private sealed class StuckSink : ILogSink
    {
        private readonly ManualResetEventSlim _unblocked = new();

        public void Unblock() => _unblocked.Set();

        public int Write(ReadOnlySpan<byte> line)
        {
            _unblocked.Wait();
            return 0;
        }

        public int Flush() => 0;

        public void Dispose() => Unblock();
    }
}
