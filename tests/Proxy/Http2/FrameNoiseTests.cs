using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>Sends random frames, many of them valid. The event loop must survive them all. The seed reproduces the frames.</summary>
[Trait("Tier", "Full")]
public sealed class FrameNoiseTests
{
    private const int Connections = 150;
    private const int Frames = 60;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_client_frames_do_not_affect_other_connections(int seed)
    {
        using var plane = new HttpProxyFixture();
        using var stop = new CancellationTokenSource();
        var server = DedicatedThread.Run(() => RunServer(plane.Listeners[0], stop.Token, (socket, random) =>
        {
            var received = new byte[4096];
            while (socket.Receive(received) > 0)
            {
                socket.SendText(
                    random.Next(4) == 0
                        ? "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\nX: 1\r\n\r\n"
                        : HttpProxyFixture.Ok);
            }
        }));
        var random = new Random(seed);
        for (var i = 0; i < Connections; i++)
        {
            using var socket = plane.Connect();
            Try(() =>
            {
                _ = new Http2TestPeer(socket);
                SendRandomFrames(socket, random, isServer: false);
            });
        }

        await StopServerAsync(plane, stop, server);
        var client = new Http2TestPeer(plane.Connect());
        client.SendRequest(1, isEnd: true);
        using var last = plane.Accept();
        last.Expect(HttpProxyFixture.Get);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_server_frames_do_not_affect_other_connections(int seed)
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { UsesHttp2 = true });
        using var stop = new CancellationTokenSource();
        var server = DedicatedThread.Run(() => RunServer(plane.Listeners[0], stop.Token, (socket, random) =>
        {
            _ = Http2TestPeer.ForServer(socket);
            SendRandomFrames(socket, random, isServer: true);
        }));
        var random = new Random(seed);
        for (var i = 0; i < Connections; i++)
        {
            using var socket = plane.Connect();
            Try(() =>
            {
                socket.ReceiveTimeout = 100;
                socket.SendText(random.Next(2) == 0 ? HttpProxyFixture.Get : HttpProxyFixture.Post);
                socket.Receive(new byte[4096]);
            });
        }

        await StopServerAsync(plane, stop, server);
        var client = plane.Connect();
        client.SendText(HttpProxyFixture.Get);
        Http2TestPeer.ForServer(plane.Accept()).Expect("HEADERS 1 end :method=GET :scheme=http :authority=a :path=/ te=trailers");
    }

    /// <summary>Leaves no request that could still connect, and no connection in the listener's queue.</summary>
    private static async Task StopServerAsync(HttpProxyFixture plane, CancellationTokenSource stop, Task server)
    {
        ProxyFixture.WaitUntil(() => plane.Plane.ReadCounters().Frontends[0] is { Total: >= Connections, Sessions: 0 }, "all clients left");
        await stop.CancelAsync();
        await server;
        while (plane.Listeners[0].Poll(TimeSpan.Zero, SelectMode.SelectRead))
            plane.Listeners[0].Accept().Dispose();
        ProxyFixture.WaitUntil(() => plane.Plane.GetHeldResources() == (0, 0), "all memory is given back");
    }

    private static void SendRandomFrames(Socket socket, Random random, bool isServer)
    {
        string[][] blocks =
        [
            isServer ? [":status=200", "content-length=2"] : [":method=GET", ":scheme=http", ":authority=a", ":path=/"],
            isServer ? [":status=103"] : [":method=POST", ":scheme=http", ":authority=a", ":path=/", "content-length=5"],
            isServer ? [":status=204"] : [":method=CONNECT", ":protocol=websocket", ":scheme=http", ":authority=a", ":path=/"],
            ["x=1"],
        ];
        var stream = 1;
        for (var i = 0; i < Frames; i++)
        {
            var type = random.Next(6) == 0 ? FrameType.PriorityUpdate : (FrameType)random.Next(10);
            var flags = (FrameFlags)(random.Next(8) == 0 ? random.Next(256) : random.Next(2) + 4);
            var payload = new byte[random.Next(4) switch { 0 => 0, 1 => random.Next(64), 2 => 4, _ => random.Next(20_000) }];
            random.NextBytes(payload);
            payload = type switch
            {
                FrameType.Headers when random.Next(10) > 0 => Http2TestPeer.Block(blocks[random.Next(blocks.Length)]),
                FrameType.Settings when random.Next(10) > 0 =>
                    Http2TestPeer.Settings((Http2Setting.InitialWindowSize, (uint)random.Next(100_000))),
                FrameType.WindowUpdate when random.Next(10) > 0 => Http2TestPeer.Number((uint)random.Next(1, 100_000)),
                FrameType.ResetStream when random.Next(10) > 0 => Http2TestPeer.Number((uint)random.Next(14)),
                FrameType.Ping when random.Next(10) > 0 => new byte[8],
                FrameType.PriorityUpdate when random.Next(10) > 0 => CreatePriorityUpdate(random, stream),
                FrameType.Data => payload[..Math.Min(payload.Length, 16_384)],
                _ => payload,
            };
            // Mostly skip frames that would end the connection early.
            if (random.Next(10) > 0 && type is FrameType.PushPromise or FrameType.GoAway or FrameType.Continuation)
                continue;
            var at = type is FrameType.Settings or FrameType.Ping ? 0 : random.Next(4) == 0 ? random.Next(stream + 1) : stream;
            if (type == FrameType.PriorityUpdate && random.Next(10) > 0)
                at = 0;
            if (type == FrameType.Headers && random.Next(3) > 0 && !isServer)
                at = stream += 2;
            var frame = Http2TestPeer.Frame(type, flags, at, payload);
            var cut = random.Next(frame.Length);
            socket.Send(frame.AsSpan(0, cut));
            socket.Send(frame.AsSpan(cut));
        }
    }

    /// <summary>The update is for a stream that is closed, open or not yet opened.</summary>
    private static byte[] CreatePriorityUpdate(Random random, int lastStream)
    {
        byte[] value = [.. "u="u8, (byte)('0' + random.Next(10)), .. ", i=?0"u8];
        return [.. Http2TestPeer.Number((uint)random.Next(lastStream + 6) | 1), .. value[..random.Next(value.Length + 1)]];
    }

    private static void RunServer(Socket listener, CancellationToken stop, Action<Socket, Random> serve)
    {
        var all = new List<Task>();
        for (var i = 0; !stop.IsCancellationRequested; i++)
        {
            if (!listener.Poll(TimeSpan.FromMilliseconds(20), SelectMode.SelectRead))
                continue;
            var (socket, seed) = (listener.Accept(), i);
            socket.ReceiveTimeout = 1000;
            all.Add(DedicatedThread.Run(() =>
            {
                using (socket)
                    Try(() => serve(socket, new Random(seed)));
            }));
        }

        Task.WaitAll([.. all], CancellationToken.None);
    }

    private static void Try(Action action)
    {
        try
        {
            action();
        }
        catch (SocketException)
        {
            // The proxy closed the connection.
        }
    }
}
