using HaActors.Net.Traffic.Stats;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Tests <c>server-failover</c> from its key, with real servers and both versions of HTTP.</summary>
public sealed class ServerFailoverTests : ConfiguredProxyTest
{
    [Theory]
    [InlineData(false, true, ServerFault.Errors)]
    [InlineData(true, false, ServerFault.Errors)]
    [InlineData(true, true, ServerFault.Unresponsive)]
    public async Task No_get_fails_while_one_of_two_servers_does(bool clientHttp2, bool serverHttp2, ServerFault fault)
    {
        UsesHttp2 = clientHttp2;
        var protocol = serverHttp2 ? HttpProtocols.Http2 : HttpProtocols.Http1;
        var isFailing = false;
        await using var failing = new TestServer(
            context => Volatile.Read(ref isFailing) ? FailAsync(context, fault) : Task.CompletedTask, protocol);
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
        Assert.Equal(fault, counters.Suspicion);
        Assert.NotEqual(0, counters.Saved);
    }

    private static Task FailAsync(HttpContext context, ServerFault fault)
    {
        context.Response.StatusCode = 500;
        return fault == ServerFault.Errors ? Task.CompletedTask : Task.Delay(Patience, context.RequestAborted);
    }
}
