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
    public async Task Writes_in_sequence_leave_at_most_two_server_connections_for_each_loop()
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
            Poll.Until(() => open.Count(each => each.Value) <= 4, Timeout);
            if (i is 10 or >= 20)
                Skip(1);
        }

        Assert.NotEqual(0, Plane.ReadCounters().Backends.Sum(backend => backend.Exchanges.Reuses));
        Assert.True(open.Count > 20, "a write has used an old connection");

        static IConnectionLifetimeFeature ConnectionOf(HttpContext context) => context.Features.Get<IConnectionLifetimeFeature>()!;
    }

    [Theory]
    [InlineData("", 0, 0, false)]
    [InlineData("", 1, 0, true)]
    [InlineData("", 0, 1000, true)]
    [InlineData("backend.http-reuse = always", 0, 0, true)]
    [InlineData("backend.pool-purge-delay = 400ms", 0, 250, true)]
    [InlineData("backend.http-server-close = on", 1, 1000, false)]
    public async Task Write_reuses_a_connection_only_if_the_server_has_kept_one_open(string keys, int reads, int pause, bool reuses)
    {
        const string Write = "POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: 0\r\n\r\n";
        ConcurrentQueue<string> connections = [];
        await using var server = new TestServer(context => Task.Run(() => connections.Enqueue(context.Connection.Id)));
        Configure($"\"a.test\" {{ to = \"{server.Endpoint}\", {keys} }}");
        StopClocks(ahead: 0);
        using var client = await ConnectAsync();

        foreach (var request in Enumerable.Repeat(Get, reads).Prepend(Write))
            await ExchangeAsync(client, request);
        StopClocks(ahead: pause);
        await ExchangeAsync(client, Write);
        await ExchangeAsync(client, Write);

        Assert.Equal(reuses, connections.SkipLast(1).Contains(connections.Last()));

        void StopClocks(int ahead) => Plane.RunOnEveryLoop((loop, _) =>
        {
            var now = loop.Clock() + ahead;
            loop.Clock = () => now;
        });
    }

    [Theory]
    [InlineData("Connection: upgrade\r\nUpgrade: websocket\r\n", 101, null)]
    [InlineData("", 200, "text/event-stream")]
    [InlineData("", 200, "application/zip")]
    public async Task Open_WebSockets_streams_and_downloads_do_not_make_a_server_busy(string headers, int status, string? type)
    {
        await using var first = new TestServer(async context =>
        {
            if (context.Request.Path != "/live")
                return;
            context.Response.ContentType = type;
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
