using System.Collections.Concurrent;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace HaActors.Host.Tests.Proxy.Defaults;

/// <summary>How a site uses its servers and their connections.</summary>
public sealed class SiteServerTests : KeptClientTest
{
    private const string Post = "POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: 2\r\nConnection: close\r\n\r\nab";

    [Theory]
    [InlineData("", "", BalanceAlgorithm.LeastBusy)]
    [InlineData("backend.balance = roundrobin", "", BalanceAlgorithm.RoundRobin)]
    [InlineData("backend.server-failover = off", "", BalanceAlgorithm.RoundRobin)]
    [InlineData("", "ha.backend-defaults.balance = roundrobin", BalanceAlgorithm.RoundRobin)]
    [InlineData("", "ha.site-defaults.backend.balance = source", BalanceAlgorithm.Source)]
    [InlineData("", "ha.backends.site-a_test.balance = roundrobin", BalanceAlgorithm.RoundRobin)]
    public void Site_prefers_the_less_busy_server_unless_an_algorithm_is_written(string keys, string more, BalanceAlgorithm expected) =>
        Assert.Equal(expected, Read($"\"a.test\" {{ to = @A, {keys} }}", more).Backends.Single(each => each.Site is not null).Balance);

    [Fact]
    public async Task Writes_in_sequence_leave_one_server_connection_for_each_loop()
    {
        ConcurrentDictionary<string, bool> open = [];
        await using var server = new TestServer(context =>
        {
            var id = context.Connection.Id;
            if (open.TryAdd(id, true))
                ConnectionOf(context).ConnectionClosed.Register(() => open[id] = false);
            return Task.CompletedTask;
        });
        Configure($"\"a.test\" {{ to = \"{server.Endpoint}\", backend.pool-purge-delay = 1h }}");

        for (var i = 0; i < 30; i++)
        {
            Assert.Equal(200, (await SendAsync(Post)).Status);
            if (i >= 20)
                Skip(1);
        }

        Assert.NotEqual(0, Plane.ReadCounters().Backends.Sum(backend => backend.Exchanges.Reuses));
        Assert.True(open.Count > 9, "a write has used an old connection");
        Poll.Until(() => open.Count(each => each.Value) <= 2, Timeout);

        static IConnectionLifetimeFeature ConnectionOf(HttpContext context) => context.Features.Get<IConnectionLifetimeFeature>()!;
    }

    [Theory]
    [InlineData("Connection: upgrade\r\nUpgrade: websocket\r\n", 101)]
    [InlineData("", 200)]
    public async Task Open_WebSockets_and_event_streams_do_not_make_a_server_busy(string headers, int status)
    {
        await using var first = new TestServer(async context =>
        {
            if (context.Request.Path != "/live")
                return;
            context.Response.ContentType = "text/event-stream";
            if (context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true } upgrade)
                await upgrade.UpgradeAsync();
            else
                await context.Response.Body.FlushAsync();
            await Task.Delay(Timeout, context.RequestAborted);
        });
        Configure($"\"a.test\".to = \"{first.Endpoint}\"");
        Socket[] live = [await ConnectAsync(), await ConnectAsync(), await ConnectAsync()];
        foreach (var socket in live)
            Assert.StartsWith($"HTTP/1.1 {status}", await ExchangeAsync(socket, $"GET /live HTTP/1.1\r\nHost: a.test\r\n{headers}\r\n"));

        Configure($"\"a.test\".to = [\"{first.Endpoint}\", @B]");
        using var client = await ConnectAsync();
        for (var i = 0; i < 10; i++)
            await ExchangeAsync(client, "HEAD / HTTP/1.1\r\nHost: a.test\r\n\r\n");

        Assert.Equal(5, B.Requests.Count);
        Array.ForEach(live, socket => socket.Dispose());
    }

    [Theory]
    [InlineData("headers.X-New = 1", true)]
    [InlineData("timeout = 5m", true)]
    [InlineData("to = @B", false)]
    public async Task NTLM_login_survives_a_reload_that_keeps_its_server(string change, bool survives)
    {
        await using var server = new TestServer(context =>
        {
            context.Response.Headers["X-Connection"] = context.Connection.Id;
            return Task.CompletedTask;
        });
        var site = $"\"a.test\".to = \"{server.Endpoint}\"";
        Configure(site);
        using var client = await ConnectAsync();
        var login = await ExchangeAsync(client, "GET / HTTP/1.1\r\nHost: a.test\r\nAuthorization: NTLM YQ==\r\n\r\n");
        var connection = login.Split("\r\n").Single(line => line.StartsWith("X-Connection", StringComparison.Ordinal));

        for (var i = 0; i < 2; i++)
        {
            Configure($"{site}\n\"a.test\" {{ {change}, headers.X-Round = {i} }}");
            Assert.Equal(survives, (await ExchangeAsync(client)).Contains(connection));
        }
    }
}
