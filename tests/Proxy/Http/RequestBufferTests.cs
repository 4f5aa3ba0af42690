using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Backends with <c>buffer-requests</c>.</summary>
public sealed class RequestBufferTests
{
    private const string Put = "PUT / HTTP/1.1\r\nHost: a\r\n", Chunked = "Transfer-Encoding: chunked";

    private static readonly HttpPoolSettings Buffering = new() { RequestBufferSize = 8 << 20 };

    [Fact]
    public void Slow_upload_occupies_no_server_and_is_charged_until_it_is_sent()
    {
        using var proxy = new HttpProxyFixture(pool: Buffering, maxConnections: 1);
        var body = string.Concat(Enumerable.Range(100_000, 500_000));
        var slow = StartUpload(proxy, $"Content-Length: {body.Length}");
        slow.SendText(body[..^1]);
        ProxyFixture.WaitUntil(() => proxy.Plane.ReadResources().MemoryUsed > 2_500_000, "the charge");

        proxy.CompleteRequest();
        slow.SendText(body[^1..] + Get);

        var server = proxy.Accept();
        server.Expect($"{Put}Content-Length: {body.Length}\r\n\r\n{body}");
        ProxyFixture.WaitUntil(() => proxy.Plane.ReadResources().MemoryUsed < 1_000_000, "the release");
        server.SendText(Ok);
        slow.Expect(Ok);
        server.Expect(Get);
    }

    [Fact]
    public void Chunked_body_gets_a_length_wherever_it_is_split()
    {
        const string Body = "2\r\nab\r\n03;x\r\ncde\r\n0\r\nSum: 1\r\n\r\n", Forwarded = Put + "Content-Length: 5\r\n\r\nabcde";
        using var proxy = new HttpProxyFixture(pool: new() { RequestBufferSize = 5 });
        for (var split = 0; split < Body.Length; split++)
        {
            StartUpload(proxy, Chunked, Body[..split]).SendText(Body[split..]);
            proxy.Accept().Expect(Forwarded);
        }

        proxy.Connect().SendText($"{Put}{Chunked}\r\n\r\n{Body}");
        proxy.Accept().Expect(Forwarded);
    }

    [Theory]
    [InlineData("Content-Length: 5", "abc", "de")]
    [InlineData(Chunked, "3\r\nabc\r\n", "2\r\nde\r\n0\r\nSum: 1\r\n\r\n")]
    public void Rest_of_a_larger_body_is_streamed(string framing, string first, string rest)
    {
        using var proxy = new HttpProxyFixture(pool: new() { RequestBufferSize = 2 });
        var client = StartUpload(proxy, framing);
        client.SendText(first);
        var server = proxy.Accept();
        server.Expect($"{Put}{framing}\r\n\r\n{first}");
        client.SendText(rest);
        server.Expect(rest);
    }

    [Fact]
    public void Body_is_streamed_while_memory_is_short()
    {
        using var proxy = new HttpProxyFixture(pool: Buffering);
        var client = StartUpload(proxy, "Content-Length: 99999");
        proxy.Plane.SetSocketBuffers(proxy.Plane.ReadResources().MemoryBudget + 1_000_000);
        var part = new string('x', 30_000);
        client.SendText(part);
        proxy.Accept().Expect($"{Put}Content-Length: 99999\r\n\r\n{part}");
    }

    [Theory]
    [InlineData("3\r\nabc", 413)]
    [InlineData("1\r\nab", 400)]
    public void Invalid_body_reaches_no_server(string body, int status)
    {
        using var proxy = new HttpProxyFixture(new() { MaxBodySize = 2 }, Buffering);
        var client = StartUpload(proxy, Chunked);
        client.SendText(body);
        Assert.StartsWith($"HTTP/1.1 {status} ", client.ReceiveToEnd());
        Assert.Contains("<NOSRV>", proxy.NextLogLine());
    }

    [Fact]
    public void Silent_client_gets_408()
    {
        var brief = TimeSpan.FromMilliseconds(500);
        using var proxy = new HttpProxyFixture(pool: Buffering, timeouts: new(brief, brief, brief));
        var clock = new LoopClock(proxy.Plane);
        var client = StartUpload(proxy, Chunked);
        clock.Advance(2 * brief);
        Assert.StartsWith("HTTP/1.1 408 ", client.ReceiveToEnd());
        Assert.Contains(" cR-- ", proxy.NextLogLine());
    }

    [Fact]
    public void Truncated_body_reaches_no_server()
    {
        using var proxy = new HttpProxyFixture(pool: Buffering);
        var client = StartUpload(proxy, Chunked);
        client.SendText("2\r\nab\r\n");
        client.Shutdown(SocketShutdown.Send);
        Assert.Contains("<NOSRV>", proxy.AssertOutcome(SessionOutcome.ClientReset, "CR"));
    }

    [Fact]
    public void Request_is_not_repeated_without_the_body_that_has_left_the_buffer()
    {
        using var proxy = new HttpProxyFixture(pool: Buffering with { RetriesEmptyResponse = true });
        var client = StartUpload(proxy, Chunked);
        client.SendText("2\r\nab\r\n0\r\n\r\n");
        var server = proxy.Accept();
        server.Expect($"{Put}Content-Length: 2\r\n\r\nab");
        server.Close();
        Assert.StartsWith("HTTP/1.1 502 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Stream_gets_a_length_or_413_and_gRPC_does_not_wait()
    {
        using var proxy = new HttpProxyFixture(new() { MaxBodySize = 2 }, Buffering);
        var client = new Http2TestPeer(proxy.Connect());
        string[] put = [":method=PUT", ":scheme=http", ":authority=a", ":path=/"];
        client.SendRequest(1, isEnd: false, [.. put, "expect=100-continue"]);
        client.SendData(1, "ab");
        client.Expect("HEADERS 1 :status=100");
        client.SendData(1, "", isEnd: true);
        proxy.Accept().Expect($"{Put}Content-Length: 2\r\n\r\nab");

        client.SendRequest(3, isEnd: false, Http2Call.Request);
        proxy.Accept().Expect("POST /s/m ");

        client.SendRequest(5, isEnd: false, put);
        client.SendData(5, "abc", isEnd: true);
        Assert.StartsWith("HEADERS 5 :status=413", client.Next());
    }

    [Fact]
    public void Body_is_sent_again_if_an_HTTP2_server_refuses_it()
    {
        using var proxy = new HttpProxyFixture(pool: Buffering with { UsesHttp2 = true });
        StartUpload(proxy, Chunked, "3\r\na").SendText("bc\r\n0\r\n\r\n");
        for (var attempt = 0; attempt < 2; attempt++)
        {
            var server = Http2TestPeer.ForServer(proxy.Accept());
            Assert.Contains("content-length=3", server.Next());
            server.Expect("DATA 1 a", "DATA 1 end bc");
            server.Reset(1, Http2Error.RefusedStream);
        }
    }

    /// <summary>Returns a client whose request the proxy has begun to buffer.</summary>
    private static Socket StartUpload(HttpProxyFixture proxy, string framing, string earlyBody = "")
    {
        var client = proxy.Connect();
        client.SendText($"{Put}Expect: 100-continue\r\n{framing}\r\n\r\n{earlyBody}");
        client.Expect("HTTP/1.1 100 Continue\r\n\r\n");
        return client;
    }
}
