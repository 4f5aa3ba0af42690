using System.Net.Sockets;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Runs the <see cref="Conformance"/> table and further cases. No ambiguous request may reach a server.</summary>
public sealed class ConformanceTests
{
    public static TheoryData<ConformanceCase> Cases => [.. Conformance.All];

    [Theory]
    [MemberData(nameof(Cases), DisableDiscoveryEnumeration = true)]
    public void Request_is_rejected_or_forwarded_normalized(ConformanceCase row)
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(row.Text);
        if (row.Status == 200)
        {
            using var server = plane.Accept();
            server.Expect(row.Heard ?? row.Text);
            server.SendText(Ok);
            client.Expect("HTTP/1.1 200 OK\r\n");
            // Any misparsed bytes would arrive now, as the start of a second request.
            client.Shutdown(SocketShutdown.Send);
            client.ReceiveToEnd();
            Assert.Equal(0, server.Available);
            return;
        }

        Assert.StartsWith($"HTTP/1.1 {row.Status} ", client.ReceiveToEnd());
        Assert.False(plane.Listeners[0].Poll(0, SelectMode.SelectRead), "a server was connected to");
        client.Dispose();
        plane.AssertOutcome(SessionOutcome.BadRequest);
    }

    // The bodies in the table arrive with their heads. Here the server already has the head and half of the body when the rest turns out to
    // be malformed.
    [Theory]
    [InlineData("3;\nabc\r\n0\r\n\r\n")]
    [InlineData("0\r\nX : 1\r\n\r\n")]
    [InlineData("3\r\nabcX0\r\n\r\n")]
    public void Request_body_that_turns_malformed_midway_never_reaches_the_server_as_a_complete_request(string rest)
    {
        const string begin = "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest(begin);
        client.SendText(rest);

        Assert.StartsWith("HTTP/1.1 400 ", client.ReceiveToEnd());
        var more = "";
        var one = new byte[1];
        try
        {
            while (server.Receive(one) > 0)
                more += (char)one[0];
            Assert.Fail("the server saw an end");
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionReset)
        {
            Assert.DoesNotContain("0\r\n\r\n", more);
        }
    }

    [Theory]
    [InlineData("garbage\0\r\n\r\n")]
    [InlineData("X: 1\r\n\r\n")]
    [InlineData("0\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\r\nHost : a\r\n\r\n")]
    public void Garbage_after_a_valid_request_is_rejected_once_that_request_has_its_response(string garbage)
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        const string post = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc";
        client.SendText(post + garbage);
        using var server = plane.Accept();
        server.Expect(post);
        server.SendText(Ok);

        client.Expect(Ok);
        Assert.StartsWith("HTTP/1.1 400 ", client.ReceiveToEnd());
        Assert.Equal(0, server.Available);
    }

    [Fact]
    public void Error_page_has_a_body_even_if_the_previous_request_on_the_connection_was_HEAD()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText("HEAD / HTTP/1.1\r\nHost: a\r\n\r\n");
        using var server = plane.Accept();
        server.SendText("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n");
        client.Expect("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n");

        client.SendText("nonsense\r\n\r\n");
        Assert.EndsWith("<h1>400 Bad Request</h1>\n", client.ReceiveToEnd());
    }
}
