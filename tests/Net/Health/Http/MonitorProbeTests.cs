using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Http;

public sealed class MonitorProbeTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateDirectory(Path.Combine(Path.GetTempPath(), $"monitor-{Guid.NewGuid():N}"));

    [Theory]
    [InlineData(302, "", true, "status 302")]
    [InlineData(404, "", false, "status 404")]
    [InlineData(200, "shop", true, "status 200")]
    [InlineData(200, "cart", false, "no \"cart\"")]
    public async Task Response_of_a_server_needs_the_status_and_the_text(int status, string text, bool passes, string detail)
    {
        using var server = ScriptedServer.SendingAndStayingOpen($"HTTP/1.1 {status} X\r\nLocation: /x\r\nContent-Length: 4\r\n\r\nshop");

        var result = await server.ProbeAsync(Create("/", text, new()));

        Assert.Equal((passes, detail), (result.Ok, result.Detail));
    }

    [Theory]
    [InlineData(RouteTarget.Folder, "/?a=1", "shop", "status 200")]
    [InlineData(RouteTarget.Folder, "/", "cart", "no \"cart\"")]
    [InlineData(RouteTarget.Folder, "/missing", "", "status 404")]
    [InlineData(RouteTarget.Servers, "/", "", "status 200")]
    [InlineData(RouteTarget.Servers, "/missing", "", "status 502")]
    public async Task Folder_responds_before_the_servers(RouteTarget target, string url, string text, string detail)
    {
        await File.WriteAllTextAsync(Path.Combine(_root.FullName, "index.html"), "shop");
        using var server = ScriptedServer.SendingAndStayingOpen("HTTP/1.1 502 X\r\nContent-Length: 0\r\n\r\n");
        var pool = new HttpPoolSettings { Route = new(target), Folder = new(_root.FullName, "index.html", "") };

        var result = await server.ProbeAsync(Create(url, text, pool));

        Assert.Equal((detail == "status 200", detail), (result.Ok, result.Detail));
    }

    [Fact]
    public async Task Php_gets_the_script_that_a_visitor_would_run()
    {
        await File.WriteAllTextAsync(Path.Combine(_root.CreateSubdirectory("blog").FullName, "index.php"), "");
        var received = new byte[4096];
        using var server = new ScriptedServer(stream => stream.ReadAtLeastAsync(received, 1).AsTask());
        var folder = new StaticFolder(_root.FullName, "index.php", "index.php", RunsPhp: true);

        await server.ProbeAsync(Create("/blog/", "", new() { Folder = folder, Php = new("/app", [], 0) }));

        Assert.Contains("SCRIPT_FILENAME/app/blog/index.php", Encoding.Latin1.GetString(received), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("shop", true)]
    [InlineData("cart", false)]
    public async Task Large_page_over_http2_is_judged_by_its_start(string text, bool passes)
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

            // Status 200, four DATA frames that nearly fill the window, and the end of the stream.
            byte[] data = [0, 0x3f, 0xff, 0, 0, 0, 0, 0, 1, .. Encoding.ASCII.GetBytes("shop".PadRight(0x3fff))];
            await stream.WriteAsync((byte[])[0, 0, 1, 1, 4, 0, 0, 0, 1, 0x88, .. data, .. data, .. data, .. data]);
            await stream.WriteAsync((byte[])[0, 0, 0, 0, 1, 0, 0, 0, 1]);
            await ScriptedServer.UntilClosedAsync(stream);
        });

        Assert.Equal(passes, (await server.ProbeAsync(Create("/", text, new() { UsesHttp2 = true }))).Ok);
    }

    public void Dispose() => _root.Delete(recursive: true);

    private static PageProbeSettings Create(string url, string text, HttpPoolSettings pool) =>
        new(new("GET", url, "shop.test", [new(200, 399)]) { ExpectedText = text }, pool) { MonitorUrl = url };
}
