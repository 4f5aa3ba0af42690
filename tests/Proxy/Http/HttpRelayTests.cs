using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Tests how requests and responses are forwarded.</summary>
public sealed class HttpRelayTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("date: Thu, 01 Jan 1970 00:00:00 GMT\r\n", false)]
    public void Date_header_is_added_if_missing(string field, bool isDated)
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText($"HTTP/1.1 200 OK\r\n{field}Content-Length: 0\r\n\r\n");

        var head = Encoding.Latin1.GetString(
            client.ReceiveExactly($"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nDate: {DateTime.UtcNow:r}\r\n\r\n".Length));

        var date = DateTimeOffset.Parse(Regex.Match(head, "(?i)\r\ndate: (.*)\r\n").Groups[1].Value, CultureInfo.InvariantCulture);
        Assert.Equal(isDated, DateTimeOffset.UtcNow - date < TestTimeout);
    }

    [Theory]
    [InlineData(NodeSettings.MinBufferSize, "HTTP/1.1 431 ")]
    [InlineData(40_000, "HTTP/1.1 200 ")]
    public void Header_size_is_limited_by_the_configured_buffer_size(int size, string response)
    {
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings(), bufferSize: size);
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        var fields = $"Cookie: {new string('c', 30_000)}\r\n\r\n";
        client.SendText($"GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n{fields}");
        if (size > NodeSettings.MinBufferSize)
        {
            using var server = Accept(listener);
            server.Expect($"GET / HTTP/1.1\r\nHost: a\r\n{fields}");
            server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nSet-{fields}");
        }

        Assert.StartsWith(response, client.ReceiveToEnd());
    }

    // The request that the client sends, and the request that the server receives.
    [Theory]
    [InlineData("\r\nGET /x?y HTTP/1.1\r\nHost: a\r\n\r\n", "GET /x?y HTTP/1.1\r\nHost: a\r\n\r\n")]
    [InlineData("GET http://b:81/x?y HTTP/1.1\r\nHost: a\r\nX: 1\r\n\r\n", "GET /x?y HTTP/1.1\r\nHost: b:81\r\nX: 1\r\n\r\n")]
    [InlineData("GET http://b HTTP/1.1\r\nHost: a\r\n\r\n", "GET / HTTP/1.1\r\nHost: b\r\n\r\n")]
    [InlineData("GET / HTTP/1.0\r\nHost: a\r\nConnection: keep-alive\r\n\r\n", "GET / HTTP/1.1\r\nHost: a\r\n\r\n")]
    [InlineData("GET / HTTP/1.0\r\n\r\n", "GET / HTTP/1.0\r\nConnection: close\r\n\r\n")]
    [InlineData(
        "GET / HTTP/1.1\r\nConnection: x, close\r\nHost: a\r\nX: 1\r\nKeep-Alive: 3\r\nTE: trailers\r\n\r\n",
        "GET / HTTP/1.1\r\nHost: a\r\n\r\n")]
    [InlineData(
        "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AA\r\n\r\n",
        "GET / HTTP/1.1\r\nHost: a\r\n\r\n")]
    [InlineData(
        "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\ncontent-length: 3\r\n\r\nabc",
        "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc")]
    [InlineData(
        "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n003;x=y\r\nabc\r\n0\r\nX: 1\r\nHost: b\r\n\r\n",
        "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\nX: 1\r\n\r\n")]
    public void Request_is_forwarded_to_the_server_in_normalized_form(string request, string expected)
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(request);
        using var server = plane.Accept();
        server.Expect(expected);
        Assert.Equal(0, server.Available);
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\nHost: a\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\nX: 1\r\n 2\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.1\r\nHost : a\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.1\r\n\r\n", 400)]
    [InlineData("GET / HTTP/1.1\r\nHost: a\r\nX: \0\r\n\r\n", 400)]
    [InlineData("GET / HTTP/2.0\r\nHost: a\r\n\r\n", 505)]
    [InlineData("CONNECT a:1 HTTP/1.1\r\nHost: a:1\r\n\r\n", 501)]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 400)]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\nContent-Length: 5\r\n\r\nabcd", 400)]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n", 501)]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5;a\nb\r\nhello\r\n0\r\n\r\n", 400)]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n5\nhello\r\n0\r\n\r\n", 400)]
    public void Bad_request_is_rejected_and_never_reaches_a_server(string request, int status)
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(request);

        Assert.StartsWith($"HTTP/1.1 {status} ", client.ReceiveToEnd());
        Assert.False(plane.Listeners[0].Poll(0, SelectMode.SelectRead), "a server was connected to");
        client.Dispose();
        plane.AssertOutcome(SessionOutcome.BadRequest);
    }

    [Theory]
    [InlineData(20_000, 0, 414)]
    [InlineData(10, 20_000, 431)]
    [InlineData(10, 14_000, 200)]
    public void Request_header_larger_than_the_buffer_is_rejected(int target, int field, int status)
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText($"GET /{new string('x', target)} HTTP/1.1\r\nHost: a\r\nX: {new string('y', field)}\r\n\r\n");
        if (status == 200)
        {
            using var server = plane.Accept();
            server.Expect($"GET /{new string('x', target)} HTTP/1.1\r\nHost: a\r\nX: {new string('y', field)}\r\n\r\n");
        }
        else
        {
            Assert.StartsWith($"HTTP/1.1 {status} ", client.ReceiveToEnd());
        }
    }

    [Fact]
    public void Garbage_after_a_valid_request_is_rejected_once_that_request_has_its_response()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get + "garbage\0\r\n\r\n");
        using var server = plane.Accept();
        server.Expect(Get);
        server.SendText(Ok);

        client.Expect(Ok);
        Assert.StartsWith("HTTP/1.1 400 ", client.ReceiveToEnd());
        ProxyFixture.WaitUntil(() => plane.Www.BytesIn >= Get.Length, "the count");
        Assert.Equal(0, server.Available);
    }

    [Fact]
    public void Pipelined_requests_are_answered_in_order()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(
            string.Concat(Enumerable.Range(0, 20).Select(i => $"POST /{i} HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc")));
        using var server = plane.Accept();
        for (var i = 0; i < 20; i++)
        {
            server.Expect($"POST /{i} HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc");
            server.SendText($"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n{i:00000}");
            client.Expect($"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n{i:00000}");
        }
    }

    [Fact]
    public void Request_received_byte_by_byte_is_parsed()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        const string post = "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\nX: 1\r\n\r\n";
        client.NoDelay = true;
        foreach (var each in post)
            client.SendText($"{each}");
        using var server = plane.Accept();
        server.Expect(post);
        foreach (var each in "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\nX: 1\r\n\r\n")
            server.SendText($"{each}");
        client.Expect("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\nX: 1\r\n\r\n");
    }

    [Theory]
    [InlineData("GET", "HTTP/1.1 204 No\r\nContent-Length: 9\r\n\r\n", "HTTP/1.1 204 No\r\n\r\n")]
    [InlineData("GET", "HTTP/1.1 304 No\r\nContent-Length: 9\r\n\r\n", "HTTP/1.1 304 No\r\nContent-Length: 9\r\n\r\n")]
    [InlineData("HEAD", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n")]
    [InlineData("HEAD", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")]
    [InlineData("GET", "HTTP/1.0 200 OK\r\nContent-Length: 2\r\n\r\nok", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")]
    [InlineData("GET", "HTTP/1.1 200 OK\r\nConnection: close, X\r\nX: 1\r\nContent-Length: 2\r\n\r\nok", Ok)]
    [InlineData(
        "GET",
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early\r\nLink: x\r\n\r\n" + Ok,
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early\r\nLink: x\r\n\r\n" + Ok)]
    public void Response_is_forwarded_and_the_client_connection_stays_open(string method, string response, string expected)
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        var request = $"{method} / HTTP/1.1\r\nHost: a\r\n\r\n";
        client.SendText(request);
        using (var server = plane.Accept())
        {
            server.Expect(request);
            server.SendText(response);
            client.Expect(expected);
            client.SendText(Get);
            if (!response.Contains("close") && !response.StartsWith("HTTP/1.0"))
            {
                server.Expect(Get);
                return;
            }
        }

        using var next = plane.Accept();
        next.Expect(Get);
    }

    [Fact]
    public void Response_without_content_length_ends_when_the_server_closes_the_connection()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get);
        using (var server = plane.Accept())
        {
            server.Expect(Get);
            server.SendText("HTTP/1.1 200 OK\r\n\r\nall of it");
        }

        Assert.Equal("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nall of it", client.ReceiveToEnd());
    }

    [Fact]
    public void Http10_client_gets_a_dechunked_body()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.0\r\nHost: a\r\nConnection: keep-alive\r\n\r\n");
        using var server = plane.Accept();
        server.Expect(Get);
        server.SendText("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n2;x\r\nde\r\n0\r\nX: 1\r\n\r\n");

        Assert.Equal("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nabcde", client.ReceiveToEnd());
    }

    [Fact]
    public void Http10_client_can_use_keep_alive()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        for (var i = 0; i < 2; i++)
            client.SendText("GET / HTTP/1.0\r\nHost: a\r\nConnection: keep-alive\r\n\r\n");
        using var server = plane.Accept();
        for (var i = 0; i < 2; i++)
        {
            server.Expect(Get);
            server.SendText(Ok);
            client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: keep-alive\r\n\r\nok");
        }
    }

    [Fact]
    public void Connection_close_takes_effect_after_the_response()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        using var server = plane.Accept();
        server.Expect(Get);
        server.SendText(Ok);

        Assert.Equal("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok", client.ReceiveToEnd());
        plane.AssertOutcome(SessionOutcome.ClientClosed);
    }

    [Fact]
    public void Half_closed_client_still_gets_its_response()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get);
        client.Shutdown(SocketShutdown.Send);
        using var server = plane.Accept();
        server.Expect(Get);
        server.SendText(Ok);

        Assert.Equal(Ok, client.ReceiveToEnd());
        plane.AssertOutcome(SessionOutcome.ClientClosed);
    }

    [Fact]
    public void Upgraded_connection_is_a_tunnel()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText("GET /chat HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET /chat HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: upgrade\r\n\r\n");
        server.SendText("HTTP/1.1 101 Switching\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\nhello");
        client.Expect("HTTP/1.1 101 Switching\r\nUpgrade: websocket\r\nConnection: upgrade\r\n\r\nhello");

        client.SendText("anything\n\0");
        server.Expect("anything\n\0");
        server.Shutdown(SocketShutdown.Send);
        client.ExpectEof();
        client.SendText("last words");
        server.Expect("last words");
        client.Dispose();
        server.ExpectEof();
        plane.AssertOutcome(SessionOutcome.ServerClosed);
    }

    [Fact]
    public async Task Large_request_and_response_bodies_are_relayed()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        var body = new byte[3_000_000];
        new Random(1).NextBytes(body);
        var upload = DedicatedThread.Run(() =>
        {
            client.SendText($"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {body.Length}\r\n\r\n");
            client.Send(body);
        });
        using var server = plane.Accept();
        server.Expect($"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {body.Length}\r\n\r\n");
        Assert.True(body.AsSpan().SequenceEqual(server.ReceiveExactly(body.Length)));
        var download = DedicatedThread.Run(() =>
        {
            server.SendText("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2dc6c0\r\n");
            server.Send(body);
            server.SendText("\r\n0\r\n\r\n");
        });
        client.Expect("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2dc6c0\r\n");
        Assert.True(body.AsSpan().SequenceEqual(client.ReceiveExactly(body.Length)));
        client.Expect("\r\n0\r\n\r\n");
        await Task.WhenAll(upload, download);

        client.SendText(Get);
        server.Expect(Get);
    }

    [Fact]
    public void Servers_receive_the_forwarding_headers()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { ForwardedFor = true, Forwarded = true });
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 192.0.2.1\r\nX-Forwarded-Proto: https\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 192.0.2.1\r\nX-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Proto: http\r\n"
            + "Forwarded: proto=http;for=127.0.0.1\r\n\r\n");
    }
}
