using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Tests responses that a proxy and a client could interpret differently.</summary>
public sealed class ResponseConformanceTests
{
    private const string Head = "HTTP/1.1 200 OK\r\n";

    [Theory]
    [InlineData("Content-Length: 2\r\nContent-Length: 3\r\n\r\nabc")]
    [InlineData("Content-Length: 3, 2\r\n\r\nabc")]
    [InlineData("Content-Length: +3\r\n\r\nabc")]
    [InlineData("Transfer-Encoding: chunked, chunked\r\n\r\n0\r\n\r\n")]
    [InlineData("Transfer-Encoding: gzip\r\n\r\nabc")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\nxyz\r\n")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n3;\nabc\r\n0\r\n\r\n")]
    [InlineData("X: \0\r\n\r\n")]
    [InlineData("X : 1\r\n\r\n")]
    [InlineData(" X: 1\r\n\r\n")]
    public void Ambiguous_response_is_replaced_by_502(string rest) => AssertReplacedBy502(Head + rest);

    [Fact]
    public void Oversized_response_head_is_replaced_by_502() =>
        AssertReplacedBy502($"{Head}X: {new string('x', 20_000)}\r\n\r\n", SessionOutcome.HeadersTooLarge);

    [Theory]
    [InlineData("HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n")]
    [InlineData("HTTP/2 200 OK\r\n\r\n")]
    [InlineData("HTTP/1.1 099 No\r\n\r\n")]
    [InlineData("HTTP/1.1 200 O\0K\r\n\r\n")]
    [InlineData("HTTP/1.1 101 Switching\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n")]
    [InlineData("HTTP/1.1 101 Switching\r\n\r\n")]
    [InlineData("SSH-2.0-x\r\n")]
    public void Bad_status_line_is_replaced_by_502(string response) => AssertReplacedBy502(response);

    [Theory]
    [InlineData("Content-Length: 2\r\ncontent-length: 2\r\n\r\nok", "Content-Length: 2\r\n\r\nok")]
    [InlineData("Content-Length: 2, 2\r\n\r\nok", "Content-Length: 2\r\n\r\nok")]
    [InlineData("Content-Length: 2\n\nok", "Content-Length: 2\r\n\r\nok")]
    [InlineData("X:1 \n 2\nY: \r\nContent-Length: 2\n\r\nok", "X: 1   2\r\nY: \r\nContent-Length: 2\r\n\r\nok")]
    [InlineData("X: 1\r\n 2\r\nContent-Length: 0\r\n\r\n", "X: 1   2\r\nContent-Length: 0\r\n\r\n")]
    [InlineData(
        "Transfer-Encoding: chunked\r\n\r\n02;x\r\nok\r\n0\r\nX: 1\r\nSet-Cookie: a\r\n\r\n",
        "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nX: 1\r\n\r\n")]
    [InlineData("Keep-Alive: 3\r\nConnection: keep-alive, x\r\nX: 1\r\nContent-Length: 0\r\n\r\n", "Content-Length: 0\r\n\r\n")]
    [InlineData("Upgrade: h2c\r\nContent-Length: 0\r\n\r\n", "Content-Length: 0\r\n\r\n")]
    public void Response_is_normalized(string rest, string expected)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(Head + rest);
        client.Expect(Head + expected);
        client.SendText(Get);
        server.Expect(Get);
    }

    // RFC 9112 section 6.3 rule 3.
    [Theory]
    [InlineData("Content-Length: 1\r\nTransfer-Encoding: chunked\r\n")]
    [InlineData("Transfer-Encoding: chunked\r\nContent-Length: 99\r\n")]
    public void Response_with_Content_Length_and_Transfer_Encoding_is_forwarded_chunked_and_the_server_connection_is_not_reused(
        string fields)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(Head + fields + "\r\n2\r\nok\r\n0\r\n\r\n");
        client.Expect(Head + "Transfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n");

        client.SendText(Get);
        plane.Accept().Expect(Get);
        Assert.Contains("both Content-Length and Transfer-Encoding", plane.S1.ResponseFault);
    }

    // RFC 9112 section 6.3 rule 1: these have no body, so the bytes that follow belong to no response.
    [Theory]
    [InlineData("GET", "HTTP/1.1 204 No\r\nContent-Length: 5\r\n\r\n", "HTTP/1.1 204 No\r\n\r\n")]
    [InlineData("GET", "HTTP/1.1 204 No\r\nTransfer-Encoding: chunked\r\n\r\n", "HTTP/1.1 204 No\r\n\r\n")]
    [InlineData("GET", "HTTP/1.1 304 No\r\nContent-Length: 5\r\n\r\n", "HTTP/1.1 304 No\r\nContent-Length: 5\r\n\r\n")]
    [InlineData("HEAD", "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n")]
    public void Bytes_after_a_response_that_must_not_have_a_body_are_discarded(string method, string response, string expected)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest($"{method} / HTTP/1.1\r\nHost: a\r\n\r\n");
        server.SendText(response + "hello");
        client.Expect(expected);

        client.SendText(Get);
        using var clean = plane.Accept();
        clean.Expect(Get);
        clean.SendText(Ok);
        client.Expect(Ok);
    }

    [Theory]
    [InlineData("HEAD", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n")]
    [InlineData("GET", "HTTP/1.1 304 No\r\nTransfer-Encoding: chunked\r\n\r\n", "HTTP/1.1 304 No\r\nConnection: close\r\n\r\n")]
    public void Http10_client_receives_no_transfer_encoding(string method, string response, string expected)
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText($"{method} / HTTP/1.0\r\nHost: a\r\n\r\n");
        using var server = plane.Accept();
        server.SendText(response);
        Assert.Equal(expected, client.ReceiveToEnd());
    }

    [Fact]
    public void Http10_client_gets_502_for_a_gzip_transfer_coding()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.0\r\nHost: a\r\n\r\n");
        using var server = plane.Accept();
        server.SendText("HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip, chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 502 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Upgrade_header_of_a_426_is_kept()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText("HTTP/1.1 426 Upgrade Required\r\nUpgrade: TLS/1.3\r\nConnection: Upgrade\r\nContent-Length: 0\r\n\r\n");
        client.Expect("HTTP/1.1 426 Upgrade Required\r\nUpgrade: TLS/1.3\r\nContent-Length: 0\r\nConnection: upgrade\r\n\r\n");
    }

    [Fact]
    public void Client_that_waits_for_100_continue_gets_it_and_sends_its_body()
    {
        const string head = "POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(head);
        server.SendText("HTTP/1.1 100 Continue\r\nContent-Length: 9\r\n\r\n");
        client.Expect("HTTP/1.1 100 Continue\r\n\r\n");
        client.SendText("abc");
        server.Expect("abc");
        server.SendText(Ok);
        client.Expect(Ok);
    }

    [Fact]
    public void Final_response_instead_of_100_continue_closes_the_connection()
    {
        const string head = "POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\n";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(head);
        server.SendText("HTTP/1.1 417 No\r\nContent-Length: 0\r\n\r\n");
        Assert.Equal("HTTP/1.1 417 No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n", client.ReceiveToEnd());
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task Interim_responses_apply_backpressure_when_the_client_does_not_read()
    {
        const int count = 600_000;
        const string interim = "HTTP/1.1 103 Early\r\nLink: x\r\n\r\n";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        long sent = 0;
        var sending = DedicatedThread.Run(() =>
        {
            for (; sent < count; sent += 1000)
                server.SendText(string.Concat(Enumerable.Repeat(interim, 1000)));
            server.SendText(Ok);
        });
        ProxyFixture.WaitUntil(() => IsStuck(ref sent, count), "the server to be held up");

        for (var i = 0; i < count; i += 1000)
            client.Expect(string.Concat(Enumerable.Repeat(interim, 1000)));
        client.Expect(Ok);
        await sending;
    }

    // The only sign that all buffers between the two ends are full is that sending stalls.
    private static bool IsStuck(ref long sent, long all)
    {
        var before = Volatile.Read(ref sent);
        Thread.Sleep(50);
        return before > 0 && (Volatile.Read(ref sent) == before || before == all);
    }

    private static void AssertReplacedBy502(string response, SessionOutcome outcome = SessionOutcome.BadResponse)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(response);

        Assert.StartsWith("HTTP/1.1 502 ", client.ReceiveToEnd());
        client.Dispose();
        Assert.Contains(" 502 ", plane.AssertOutcome(outcome, "PH"));
        Assert.Equal(1, plane.S1.InvalidResponses);
        Assert.NotNull(plane.S1.ResponseFault);
    }
}
