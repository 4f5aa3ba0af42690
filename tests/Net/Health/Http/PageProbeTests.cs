using System.Collections.Concurrent;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Http;

public sealed class PageProbeTests
{
    private static readonly PageProbeSettings Page = new(
        new("GET", "/", "shop.test", [new(100, 499)]), new() { Route = new(RouteTarget.Servers) { StrippedPrefix = "/app" } })
    {
        Aliases = ["www.shop.test"],
    };

    private readonly ConcurrentQueue<string> _requests = [];

    [Theory]
    [InlineData("/login", "/ /login", false)]
    [InlineData("https://shop.test/login", "/ /login", false)]
    [InlineData("//www.shop.test/app/login", "/ /login", false)]
    [InlineData("/missing page", "/ /missing%20page", true)]
    [InlineData("https://sso.test/login", "/", true)]
    [InlineData("https://shop.test:8443/login", "/", true)]
    [InlineData("https://shop.test/", "/", true)]
    [InlineData("a/", "/ /a/ /a/a/ /a/a/a/ /a/a/a/a/", true)]
    public async Task Probe_follows_a_few_redirects_within_the_site(string location, string requests, bool passes)
    {
        using var server = new ScriptedServer(stream => RespondAsync(stream, location));

        var result = await server.ProbeAsync(Page);

        Assert.Equal((requests, passes), (string.Join(' ', _requests), result.Ok));
    }

    [Theory]
    [InlineData(0x88, "")] // entries of HPACK's static table
    [InlineData(0x8e, "status 500")]
    public async Task Probe_speaks_http2_to_a_server_that_needs_it(byte status, string failure)
    {
        using var server = new ScriptedServer(async stream =>
        {
            await stream.WriteAsync((byte[])[0, 0, 0, 4, 0, 0, 0, 0, 0]);
            await stream.ReadExactlyAsync(new byte[24]);
            for (var head = new byte[9]; head[3] != 1;)
            {
                await stream.ReadExactlyAsync(head);
                await stream.ReadExactlyAsync(new byte[head[2]]);
            }

            await stream.WriteAsync((byte[])[0, 0, 1, 1, 5, 0, 0, 0, 1, status]);
            await ScriptedServer.UntilClosedAsync(stream);
        });

        var result = await server.ProbeAsync(Page with { Pool = new() { UsesHttp2 = true } });

        Assert.Equal((failure.Length == 0, failure), (result.Ok, result.Detail));
    }

    private async Task RespondAsync(Stream stream, string location)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        var path = (await reader.ReadLineAsync())!.Split(' ')[1];
        _requests.Enqueue(path);
        var status = path switch
        {
            "/login" => 500,
            [.., '/'] => 302,
            _ => 404,
        };
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\nLocation: {location}\r\nContent-Length: 0\r\n\r\n"));
    }
}
