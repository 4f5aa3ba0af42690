using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Tests idle server connections that are kept for the next request.</summary>
public sealed class IdleLinkTests
{
    [Fact]
    public void Server_connection_is_closed_when_the_idle_connection_limit_is_reached()
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { IdleTimeout = 2 * ProxyFixture.TestTimeout });
        (_, var server) = plane.StartRequest();
        plane.Plane.RunOnEveryLoop((loop, _) => loop.Backends.IdleConnections = int.MaxValue / 2);

        server.SendText(HttpProxyFixture.Ok);

        server.ExpectReset();
    }

    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);

    [Fact]
    public void Extra_bytes_after_a_response_close_the_connection()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.StartRequest();
        server.SendText(Ok + "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\npoison");
        client.Expect(Ok);

        client.SendText(Get);
        plane.Accept().Expect(Get);
    }

    // The server closes at the same moment: it has received the request but sent nothing.
    [Fact]
    public void Request_is_retried_when_the_server_closes_a_reused_connection()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        client.SendText(Get);
        server.Expect(Get);
        server.Dispose();

        var fresh = plane.Accept();
        fresh.Expect(Get);
        fresh.SendText(Ok);
        client.Expect(Ok);
        Assert.Matches(" app/s1 .* 200 40 - - ---- ", plane.NextLogLine());
    }

    [Fact]
    public void Request_is_not_repeated_if_the_server_resets_the_connection_after_working_on_it()
    {
        using var plane = new HttpProxyFixture();
        var clock = new LoopClock(plane.Plane);
        (var client, var server) = plane.CompleteRequest();
        client.SendText(Get);
        server.Expect(Get);
        // TCP_QUICKACK. The kernel would acknowledge the request within the time that the test skips.
        server.SetRawSocketOption(optionLevel: 6, optionName: 12, BitConverter.GetBytes(1));
        clock.Advance(2000);
        server.Close(timeout: 0);

        client.Expect("HTTP/1.1 502");
    }

    // Without a response, the client treats the connection as stale and retries if that is safe (HAProxy does the same; RFC 9112 section
    // 9.3.1).
    [Fact]
    public void Non_idempotent_request_is_not_retried_and_gets_no_response()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        client.SendText(Post);
        server.Expect(Post);
        server.Dispose();

        Assert.Equal("", client.ReceiveToEnd());
        Assert.Matches(" app/s1 .* -1 0 - - SH-- ", plane.NextLogLine());
        Assert.False(plane.Listeners[0].Poll(0, SelectMode.SelectRead), "the request was sent twice");
    }

    [Fact]
    public void Server_close_after_an_interim_response_gives_502()
    {
        const string interim = "HTTP/1.1 100 Continue\r\n\r\n";
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        client.SendText(Post);
        server.Expect(Post);
        server.SendText(interim);
        client.Expect(interim);
        server.Dispose();

        Assert.StartsWith("HTTP/1.1 502 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Request_is_not_retried_once_the_response_has_started()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        client.SendText(Get);
        server.Expect(Get);
        server.SendText("HTTP/1.1 2");
        server.Dispose();

        Assert.StartsWith("HTTP/1.1 502 ", client.ReceiveToEnd());
    }

    [Fact]
    public void Idle_connection_closed_by_the_server_is_not_reused()
    {
        using var plane = new HttpProxyFixture();
        (var client, var server) = plane.CompleteRequest();
        server.Dispose();

        client.SendText(Post);
        plane.Accept().Expect(Post);
    }

    [Fact]
    public void Connection_closes_after_the_idle_timeout()
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { IdleTimeout = Short });
        (_, var server) = plane.CompleteRequest();

        server.ExpectReset();
    }
}
