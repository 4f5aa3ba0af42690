using HaActors.Net.Traffic.Stats;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Tests <c>server-failover</c> from its key, with real servers and both versions of HTTP.</summary>
public sealed class ServerFailoverTests : ConfiguredProxyTest
{
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task No_get_fails_while_one_of_two_servers_does(bool clientHttp2, bool serverHttp2)
    {
        UsesHttp2 = clientHttp2;
        var protocol = serverHttp2 ? HttpProtocols.Http2 : HttpProtocols.Http1;
        var isFailing = false;
        await using var failing = new TestServer(
            context => Volatile.Read(ref isFailing) ? FailAsync(context) : Task.CompletedTask, protocol);
        await using var healthy = new TestServer(_ => Task.CompletedTask, protocol);
        Configure("", $$"""
            ha.backends.app { server-failover = on, proto = {{(serverHttp2 ? "h2" : "h1")}} }
            ha.backends.app.servers.s1.address = "{{failing.Endpoint}}"
            ha.backends.app.servers.s2.address = "{{healthy.Endpoint}}"
            """);
        for (var i = 0; i < 20; i++)
            Assert.Equal(200, await StatusAsync("/page"));

        Volatile.Write(ref isFailing, true);
        for (var i = 0; i < 10; i++)
            Assert.Equal(200, await StatusAsync("/page"));

        var counters = Plane.ReadCounters().Servers.Single(server => server.Server == "s1");
        Assert.Equal(ServerFault.Errors, counters.Suspicion);
        Assert.NotEqual(0, counters.Saved);
    }

    [Fact]
    public async Task Frozen_Http2_server_is_probed_and_passed_over_while_its_request_stays()
    {
        var probed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var resumed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var frozen = new TestServer(
            context =>
            {
                if (context.Request.Method == "HEAD")
                    probed.TrySetResult();
                context.Response.StatusCode = 202;
                return resumed.Task.WaitAsync(Patience);
            },
            HttpProtocols.Http2);
        await using var healthy = new TestServer(_ => Task.CompletedTask, HttpProtocols.Http2);
        Configure("", $$"""
            ha.backends.app { server-failover = on, proto = h2, balance = first }
            ha.backends.app.servers.s1 { address = "{{frozen.Endpoint}}", maxconn = 100 }
            ha.backends.app.servers.s2 { address = "{{healthy.Endpoint}}", maxconn = 100 }
            """);
        var first = StatusAsync("/page");
        await probed.Task.WaitAsync(Patience);

        Assert.Equal(200, await StatusAsync("/page"));
        resumed.SetResult();
        Assert.Equal(202, await first);
    }

    private static Task FailAsync(HttpContext context)
    {
        context.Response.StatusCode = 503;
        return Task.CompletedTask;
    }
}
