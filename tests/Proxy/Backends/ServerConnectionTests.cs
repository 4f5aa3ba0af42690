using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Backends;

/// <summary>Tests which requests share a server connection.</summary>
public sealed class ServerConnectionTests
{
    [Fact]
    public void Consecutive_requests_reuse_one_server_connection()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        for (var i = 0; i < 3; i++)
        {
            if (i > 0)
                client.SendText(Get);
            server.Expect(Get);
            server.SendText(Ok);
            client.Expect(Ok);
        }

        ProxyFixture.WaitUntil(() => plane.Plane.ReadCounters().Servers[0] is { Total: 3, Sessions: 0 }, "three requests of one server");
        client.Dispose();
        plane.AssertOutcome(SessionOutcome.ClientClosed);
    }

    [Fact]
    public void Idle_server_connection_is_reused_for_another_client()
    {
        using var plane = new HttpProxyFixture();
        (var first, var server) = plane.StartRequest();
        server.SendText(Ok);
        first.Expect(Ok);

        using var second = plane.Connect();
        second.SendText(Get);
        server.Expect(Get);
        server.SendText(Ok);
        second.Expect(Ok);
    }

    [Fact]
    public async Task Server_connection_is_reused_after_large_responses()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        var large = $"HTTP/1.1 200 OK\r\nContent-Length: 300000\r\n\r\n{new string('x', 300_000)}";
        for (var i = 0; i < 3; i++)
        {
            if (i > 0)
                client.SendText(Get);
            server.Expect(Get);
            var response = DedicatedThread.Run(() => server.SendText(large));
            client.Expect(large);
            await response;
        }
    }

    [Fact]
    public async Task Connection_with_extra_bytes_after_a_large_response_is_not_reused()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        client.SendText(Get);
        using var server = plane.Accept();
        var large = $"HTTP/1.1 200 OK\r\nContent-Length: 300000\r\n\r\n{new string('x', 300_000)}";
        server.Expect(Get);
        var response = DedicatedThread.Run(() => server.SendText(large + "y"));
        client.Expect(large);
        await response;

        client.SendText(Get);
        using var fresh = plane.Accept();
        fresh.Expect(Get);
    }

    [Fact]
    public void Non_idempotent_first_request_does_not_reuse_an_idle_server_connection()
    {
        using var plane = new HttpProxyFixture();
        (var first, var server) = plane.StartRequest();
        server.SendText(Ok);
        first.Expect(Ok);

        const string post = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi";
        (var second, var own) = plane.StartRequest(post);
    }

    [Fact]
    public void Server_close_option_opens_a_new_server_connection_for_each_request()
    {
        using var plane = new HttpProxyFixture(pool: new HttpPoolSettings { ServerClose = true });
        using var client = plane.Connect();
        for (var i = 0; i < 2; i++)
        {
            client.SendText(Get);
            using var server = plane.Accept();
            server.Expect("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
            server.SendText("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok");
            client.Expect(Ok);
        }
    }
}
