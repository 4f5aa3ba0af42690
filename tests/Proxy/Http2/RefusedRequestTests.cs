using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>HTTP/2 servers that refuse requests unprocessed or close their connection in an orderly way.</summary>
public sealed class RefusedRequestTests
{
    [Theory]
    [InlineData(2, false)]
    [InlineData(60_000, false)]
    [InlineData(60_000, true)]
    public void Post_that_goaway_reports_as_unprocessed_is_retried_on_a_new_connection(int length, bool isChunked)
    {
        var body = string.Concat(Enumerable.Range(0, length).Select(i => (char)('a' + (i % 23))));
        var chunks = string.Concat(body.Chunk(1000).Select(part => $"{part.Length:x}\r\n{new string(part)}\r\n"));
        using var plane = new HttpProxyFixture(pool: Http2Call.Pool);
        var client = plane.Connect();
        client.SendText("POST / HTTP/1.1\r\nHost: a\r\n" + (isChunked
            ? $"Transfer-Encoding: chunked\r\n\r\n{chunks}0\r\n\r\n"
            : $"Content-Length: {length}\r\n\r\n{body}"));
        var first = Http2TestPeer.ForServer(plane.Accept());
        var head = first.Next();
        first.ReadBody(1, length);

        first.Send(FrameType.GoAway, 0, 0, new byte[8]);

        var second = Http2TestPeer.ForServer(plane.Accept());
        second.Expect(head);
        Assert.Equal(body, second.ReadBody(1, length));
        second.SendHeaders(1, isEnd: true, ":status=204");
        client.Expect("HTTP/1.1 204 \r\n");
    }

    [Fact]
    public void Streaming_request_is_retried_with_its_body_after_refused_stream()
    {
        using var call = new Http2Call();
        call.Client.SendData(1, "one");
        call.Server.Expect("DATA 1 one");

        call.Server.Reset(1, Http2Error.RefusedStream);

        var second = Http2TestPeer.ForServer(call.Plane.Accept());
        Assert.StartsWith("HEADERS 1 :method=POST", second.Next());
        second.Expect("DATA 1 one");
        call.Client.SendData(1, "two", isEnd: true);
        second.Expect("DATA 1 end two");
    }

    [Fact]
    public void Request_that_the_server_may_have_processed_is_not_retried()
    {
        using var call = new Http2Call(isEnd: true);
        call.Server.Send(FrameType.GoAway, 0, 0, [.. Http2TestPeer.Number(1), .. Http2TestPeer.Number(0)]);
        call.Server.Reset(1, Http2Error.Internal);
        Assert.StartsWith("HEADERS 1 :status=502", call.Client.Next());
    }

    [Fact]
    public void Refused_stream_is_passed_to_the_client_if_the_body_is_too_large_to_retry()
    {
        var frame = new string('x', 16_000);
        using var call = new Http2Call();
        for (var i = 0; i < 140; i++)
        {
            call.Client.SendData(1, frame);
            call.Server.ReadBody(1, frame.Length);
            call.Server.Send(FrameType.WindowUpdate, 0, 0, Http2TestPeer.Number(16_000));
            call.Server.Send(FrameType.WindowUpdate, 0, 1, Http2TestPeer.Number(16_000));
        }

        call.Server.Reset(1, Http2Error.RefusedStream);

        call.Client.Expect("RST_STREAM 1 RefusedStream");
        ProxyFixture.WaitUntil(() => call.Plane.Plane.Http2Memory.Reserved == 0, "the budget is returned");
    }

    [Fact]
    public void Request_that_is_refused_twice_goes_to_another_server()
    {
        using var plane = new HttpProxyFixture(pool: Http2Call.Pool, servers: 2);
        plane.Connect().SendText(HttpProxyFixture.Post);
        foreach (var index in new[] { 0, 0, 1 })
        {
            var server = Http2TestPeer.ForServer(plane.Accept(index));
            Assert.StartsWith("HEADERS 1 :method=POST", server.Next());
            server.Expect("DATA 1 end hi");
            server.Reset(1, Http2Error.RefusedStream);
        }
    }

    [Fact]
    public void Slow_client_gets_a_complete_response_after_the_server_has_closed()
    {
        using var plane = new HttpProxyFixture(pool: Http2Call.Pool);
        var client = new Http2TestPeer(plane.Connect(), (Http2Setting.InitialWindowSize, 0));
        client.SendRequest(1, isEnd: true);
        var socket = plane.Accept();
        var server = Http2TestPeer.ForServer(socket);
        server.Next();
        server.SendHeaders(1, isEnd: false, ":status=200");
        server.SendData(1, "one");
        server.SendData(1, "two");
        server.SendHeaders(1, isEnd: true, "grpc-status=0");
        socket.Shutdown(System.Net.Sockets.SocketShutdown.Send);
        server.Expect("GOAWAY None");

        client.Send(FrameType.WindowUpdate, 0, 1, Http2TestPeer.Number(100));

        client.Expect("HEADERS 1 :status=200");
        Assert.Equal("onetwo", client.ReadBody(1, 6));
        client.Expect("HEADERS 1 end grpc-status=0");
    }
}
