using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Tests which events count as errors of an observed server (HAProxy: observe layer4, layer7) and which reset the count.</summary>
public sealed class ObservedResponseTests
{
    [Theory]
    [InlineData(200, false)]
    [InlineData(404, false)]
    [InlineData(500, true)]
    [InlineData(501, false)]
    [InlineData(503, true)]
    [InlineData(505, false)]
    public void Http_status_code_determines_whether_a_response_counts_as_a_server_error(int status, bool isBad)
    {
        using var plane = new HttpProxyFixture();

        Exchange(plane, $"HTTP/1.1 {status} X\r\nContent-Length: 0\r\n\r\n");

        WaitUntil(() => plane.S1.Total == 1 && plane.S1.BadAnswersInARow == (isBad ? 1 : 0), "the count");
        Assert.Equal(0, plane.S1.ErrorsInARow);
    }

    [Fact]
    public void Consecutive_error_count_grows_with_bad_responses_and_is_reset_by_a_good_response()
    {
        using var plane = new HttpProxyFixture();
        Exchange(plane, "HTTP/1.1 503 X\r\nContent-Length: 0\r\n\r\n");
        Exchange(plane, "SSH-2.0-x\r\n");
        Exchange(plane, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf");
        // The last response had a good head, which reset the count, but was truncated.
        WaitUntil(() => plane.S1.BadAnswersInARow == 1, "the answer that broke off");
        Exchange(plane, "");
        WaitUntil(() => plane.S1 is { BadAnswersInARow: 2, ErrorsInARow: 1 }, "the one that did not come");

        Exchange(plane, Ok);

        WaitUntil(() => plane.S1 is { BadAnswersInARow: 0, ErrorsInARow: 0 }, "the good one");
    }

    [Fact]
    public void Refused_connection_counts_as_both_a_layer_4_and_a_layer_7_error()
    {
        using var plane = new HttpProxyFixture();
        plane.Listeners[0].Dispose();
        using var client = plane.Connect();
        client.SendText(Get);

        WaitUntil(() => plane.S1 is { BadAnswersInARow: > 0, ErrorsInARow: > 0 }, "the refusal");
    }

    [Fact]
    public void Server_timeout_counts_as_a_server_error_but_a_client_timeout_does_not()
    {
        var brief = TimeSpan.FromMilliseconds(100);
        using var plane = new HttpProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, TestTimeout, brief));
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        Assert.StartsWith("HTTP/1.1 504 ", client.ReceiveToEnd());
        WaitUntil(() => plane.S1.BadAnswersInARow == 1, "the answer that did not come in time");

        using var other = new HttpProxyFixture(timeouts: new TrafficTimeouts(TestTimeout, brief, TestTimeout));
        using var slow = other.Connect();
        slow.SendText("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf");
        using var waiting = other.Accept();
        Assert.StartsWith("HTTP/1.1 408 ", slow.ReceiveToEnd());
        Assert.Equal(0, other.S1.BadAnswersInARow);
    }

    /// <summary>Sends one request on a new connection. The server sends the given response and closes.</summary>
    private static void Exchange(HttpProxyFixture plane, string response)
    {
        using var client = plane.Connect();
        client.SendText(Get);
        using (var server = plane.Accept())
        {
            server.Expect(Get);
            server.SendText(response);
            server.Shutdown(SocketShutdown.Send);
            Drain(client);
        }
    }

    private static void Drain(Socket client)
    {
        client.Shutdown(SocketShutdown.Send);
        var rest = new byte[4096];
        try
        {
            while (client.Receive(rest) > 0)
            {
            }
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionReset)
        {
            // A truncated response ends with a reset.
        }
    }
}
