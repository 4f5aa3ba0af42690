using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace HaActors.Host.Tests.Proxy;

public sealed class RetryOnTests : ConfiguredProxyTest
{
    [Theory]
    [InlineData("503", "GET", "/503", 200)]
    [InlineData("503", "GET", "/500", 500)]
    [InlineData("503", "POST", "/503", 503)]
    [InlineData("empty-response", "GET", "/abort", 200)]
    [InlineData("503", "GET", "/abort", 502)]
    public async Task Only_idempotent_requests_with_a_failure_listed_in_retry_on_are_retried_on_another_server(
        string cause, string method, string path, int status)
    {
        await using var failing = new TestServer(FailAsync);
        ConfigurePool(failing, App, $"retry-on = [{cause}]");
        Assert.Equal(status, (int)(await SendAsync(method, path, null)).StatusCode);
        Assert.Equal((1, status == 200 ? 1 : 0), (failing.Requests.Count, App.Requests.Count));
    }

    [Fact]
    public async Task Request_to_an_unresponsive_server_is_retried_after_the_response_timeout()
    {
        await using var silent = new TestServer(context => Task.Delay(Patience, context.RequestAborted));
        ConfigurePool(silent, App, "retry-on = [response-timeout], timeout-server = 500ms, retries = 100");
        Assert.Equal(200, await StatusAsync("/"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Last_response_is_forwarded_when_the_retries_are_used_up(bool http2)
    {
        UsesHttp2 = http2;
        await using var failing = new TestServer(FailAsync, http2 ? HttpProtocols.Http2 : HttpProtocols.Http1);
        ConfigurePool(failing, failing, $"retry-on = [429], retries = 2, proto = {(http2 ? "h2" : "h1")}");
        // Later requests reuse connections, which must count as attempts too.
        for (var requests = 1; requests <= 3; requests++)
            Assert.Equal((429, 3 * requests), (await StatusAsync("/429"), failing.Requests.Count));
    }

    private void ConfigurePool(TestServer first, TestServer second, string keys) => Configure(
        Rules("use-backend pool"),
        $"ha.backends.pool {{ servers {{ a.address = \"{first.Endpoint}\", b.address = \"{second.Endpoint}\" }}, {keys} }}");

    private static Task FailAsync(HttpContext context)
    {
        if (int.TryParse(context.Request.Path.Value.AsSpan(1), out var status))
            context.Response.StatusCode = status;
        else
            context.Abort();
        return Task.CompletedTask;
    }
}
