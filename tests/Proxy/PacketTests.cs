using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Http2;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests;

/// <summary>
/// Counts the packets of a session, which are most of the cost of a new connection. A delay can add a packet, so each test takes the best
/// of several attempts.
/// </summary>
public sealed class PacketTests
{
    private const int Attempts = 10;
    private const int LevelTcp = 6;             // SOL_TCP, include/linux/socket.h
    private const int Cork = 3;                 // TCP_CORK, include/uapi/linux/tcp.h
    private const int Info = 11;                // TCP_INFO
    private const int PacketsInOffset = 140;    // struct tcp_info, tcpi_segs_in

    // Data that the kernel holds back while it waits for an ACK is sent after 40 ms.
    private static readonly TimeSpan DelayedAckThreshold = TimeSpan.FromMilliseconds(30);

    [Fact]
    public void Last_server_bytes_and_FIN_reach_the_client_in_one_packet()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);

        // SYN-ACK, the ACK of the request, and the response with FIN.
        Assert.Equal(3, MinPacketsToClient(plane.Connect, listener, "question", "answer"));
    }

    [Fact]
    public void Server_that_closes_with_its_response_gets_no_separate_ACK()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);

        var min = int.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            using var client = plane.Connect();
            client.SendText("question");
            using var server = Accept(listener);
            server.Expect("question");
            var before = PacketsIn(server);
            // The loop then sees both packets at once, as it does under load.
            plane.Plane.RunOnEveryLoop((_, _) =>
            {
                server.SendText("answer");
                server.Shutdown(SocketShutdown.Send);
            });
            Assert.Equal("answer", client.ReceiveToEnd());
            min = Math.Min(min, PacketsIn(server) - before);
        }

        Assert.Equal(0, min);
    }

    [Fact]
    public void Response_and_FIN_reach_the_client_in_one_packet()
    {
        using var plane = new HttpProxyFixture();

        // SYN-ACK and the response with FIN. The response also acknowledges the request.
        Assert.Equal(2, MinPacketsToClient(
            plane.Connect, plane.Listeners[0],
            "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"));
    }

    [Fact]
    public void Response_close_notify_and_FIN_reach_a_TLS_client_in_one_packet()
    {
        using var authority = new TestCa();
        var tls = new TlsBindSettings([authority.ForBind("localhost")], [], TlsVersion.Tls12, null, false);
        using var plane = new ProxyFixture(http: new HttpSettings(), tls: tls);
        using var listener = plane.Listen();
        plane.UseServers(listener);

        var min = int.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            using var socket = plane.Connect();
            using var client = socket.StartTls(authority);
            client.SendText("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
            using var server = Accept(listener);
            Assert.NotEqual(0, server.Receive(new byte[1024]));
            var before = PacketsIn(socket);
            server.SendText("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok");
            client.CopyTo(Stream.Null);
            socket.ExpectEof();
            min = Math.Min(min, PacketsIn(socket) - before);
        }

        Assert.Equal(1, min);
    }

    // Frames that fill the buffer are sent with MSG_MORE. Without a later flush, the kernel would hold them for 200 ms.
    [Fact]
    public void Http2_response_that_exceeds_the_frame_buffer_is_not_held_back()
    {
        using var plane = new HttpProxyFixture();
        var body = new string('x', 40_000);

        var min = TimeSpan.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            var client = new Http2TestPeer(plane.Connect());
            client.SendRequest(1, isEnd: true);
            using var server = plane.Accept();
            Assert.NotEqual(0, server.Receive(new byte[1024]));
            var waited = System.Diagnostics.Stopwatch.StartNew();
            server.SendText($"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}");
            Assert.Contains("200", client.Next());
            Assert.Equal(body, client.ReadBody(1, body.Length));
            if (waited.Elapsed < min)
                min = waited.Elapsed;
        }

        Assert.True(min < DelayedAckThreshold, $"at best {min}");
    }

    [Fact]
    public void First_client_bytes_are_sent_with_the_final_ACK_of_the_server_handshake()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        // This frontend does not see a client until its first bytes have arrived.
        var deferred = FreePort();
        plane.Plane.OpenFrontend(plane.Frontend with { Name = "deferred", Binds = [deferred], DeferAccept = true });

        var min = int.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            client.Connect(deferred);
            client.SendText("question");
            using var server = Accept(listener);
            server.Expect("question");
            min = Math.Min(min, PacketsIn(server));
        }

        // The SYN and the request.
        Assert.Equal(2, min);
    }

    [Fact]
    public void Server_greeting_is_not_delayed_when_the_client_sends_nothing()
    {
        using var plane = new ProxyFixture();
        using var listener = plane.Listen();
        plane.UseServers(listener);
        var waited = System.Diagnostics.Stopwatch.StartNew();

        for (var i = 0; i < 100; i++)
        {
            using var client = plane.Connect();
            using var server = Accept(listener);
            server.SendText("220 ready");
            client.Expect("220 ready");
        }

        // The kernel itself completes the handshake after 200 ms, which would be 20 s.
        Assert.True(waited.Elapsed < TimeSpan.FromSeconds(15), $"took {waited.Elapsed}");
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Response_in_two_writes_is_not_stalled_by_a_delayed_ACK(bool http, bool isServerConnectedFirst)
    {
        using var plane = new ProxyFixture(http: http ? new HttpSettings() : null);
        using var listener = plane.Listen();
        plane.UseServers(listener);

        var min = TimeSpan.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            using var client = plane.Connect();
            var connected = isServerConnectedFirst ? Accept(listener) : null;
            client.SendText(HttpProxyFixture.Get);
            using var server = connected ?? Accept(listener);
            server.Expect(HttpProxyFixture.Get[..3]);
            var waited = System.Diagnostics.Stopwatch.StartNew();
            server.SendText(HttpProxyFixture.Ok[..^2]);
            server.SendText(HttpProxyFixture.Ok[^2..]);
            client.Expect(HttpProxyFixture.Ok);
            if (waited.Elapsed < min)
                min = waited.Elapsed;
        }

        Assert.True(min < DelayedAckThreshold, $"at best {min}");
    }

    [Theory]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\n", "Content-Length: 2\r\n\r\nok")]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n", "ok")]
    public void Request_in_two_writes_is_not_stalled_by_a_delayed_ACK(string first, string second)
    {
        using var plane = new HttpProxyFixture();

        var min = TimeSpan.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            using var client = plane.Connect();
            var waited = System.Diagnostics.Stopwatch.StartNew();
            client.SendText(first);
            client.SendText(second);
            using var server = plane.Accept();
            var received = new byte[1024];
            int count;
            do
            {
                Assert.NotEqual(0, count = server.Receive(received));
            }
            while (received[count - 1] != 'k');

            if (waited.Elapsed < min)
                min = waited.Elapsed;
        }

        Assert.True(min < DelayedAckThreshold, $"at best {min}");
    }

    // The FIN is sent only when the upload ends, so the response must not wait for it.
    [Fact]
    public void Early_response_is_forwarded_without_waiting_for_the_request_body()
    {
        using var plane = new HttpProxyFixture();

        var min = TimeSpan.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            (var client, var server) = plane.StartRequest("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf");
            var waited = System.Diagnostics.Stopwatch.StartNew();
            server.SendText(HttpProxyFixture.Ok);
            client.ReceiveExactly(HttpProxyFixture.Ok.Length);
            if (waited.Elapsed < min)
                min = waited.Elapsed;
        }

        Assert.True(min < DelayedAckThreshold, $"at best {min}");
    }

    private static int MinPacketsToClient(Func<Socket> connect, Socket listener, string request, string response)
    {
        var min = int.MaxValue;
        for (var i = 0; i < Attempts; i++)
        {
            using var client = connect();
            client.SendText(request);
            using var server = Accept(listener);
            Assert.NotEqual(0, server.Receive(new byte[1024]));
            // Send the FIN in the same packet as the data.
            server.SetRawSocketOption(LevelTcp, Cork, BitConverter.GetBytes(1));
            server.SendText(response);
            server.Shutdown(SocketShutdown.Send);
            client.ReceiveToEnd();
            min = Math.Min(min, PacketsIn(client));
        }

        return min;
    }

    private static int PacketsIn(Socket socket)
    {
        var info = new byte[PacketsInOffset + sizeof(int)];
        socket.GetRawSocketOption(LevelTcp, Info, info);
        return BitConverter.ToInt32(info, PacketsInOffset);
    }
}
