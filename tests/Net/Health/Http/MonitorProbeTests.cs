using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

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
    [InlineData("Set-Cookie", true)]
    [InlineData("X-Cookie", false)]
    public async Task Redirect_reports_whether_it_sets_a_cookie(string name, bool setsCookie)
    {
        var head = $"HTTP/1.1 302 X\r\nLocation: /\r\n{name}: a=1\r\nContent-Length: 0\r\n\r\n";
        using var server = ScriptedServer.SendingAndStayingOpen(head);

        Assert.Equal(setsCookie, (await server.ProbeAsync(Create("/", "", new()))).Page!.SetsCookie);
    }

    [Theory]
    [InlineData("Content-Length: 4\r\n\r\nshop", true)]
    [InlineData("\r\nshop", true)]
    [InlineData("Content-Length: 5\r\n\r\nshop", false)]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n4\r\nshop\r\n", false)]
    [InlineData("Transfer-Encoding: chunked\r\n\r\nshop\r\n", false)]
    public async Task Body_that_breaks_off_is_no_response(string rest, bool passes)
    {
        using var server = ScriptedServer.Replying(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\n{rest}"));

        var result = await ProbeWithoutTimersAsync(server, Create("/", "", new()));

        Assert.Equal((passes, passes), (result.Ok, result.Page is not null));
    }

    [Theory]
    [InlineData(16_384, 0, true)]
    [InlineData(16_385, 0, false)]
    [InlineData(100, 70_000, true)]
    public async Task Head_has_the_limit_of_the_proxy_and_the_body_is_read_in_part(int headBytes, int bodyBytes, bool passes)
    {
        var head = $"HTTP/1.1 200 OK\r\nContent-Length: {2 * bodyBytes}\r\nX: ".PadRight(headBytes - 4, 'x');
        using var server = ScriptedServer.Replying(Encoding.ASCII.GetBytes($"{head}\r\n\r\n{new string('x', bodyBytes)}"));

        Assert.Equal(passes, (await server.ProbeAsync(Create("/", "", new()))).Ok);
    }

    [Fact]
    public async Task Open_body_passes_and_is_no_work_of_the_server()
    {
        using var server = ScriptedServer.SendingAndStayingOpen("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n");

        var result = await server.ProbeAsync(Create("/", "", new()));

        Assert.True(result is { Ok: true, Page.OpenTime.Ticks: > 0 }, result.Detail);
    }

    [Theory]
    [InlineData("Status: 302\r\nLocation: /x\r\n\r\nshop", true, true)]
    [InlineData("Content-Length: 5\r\n\r\nshop", true, false)]
    [InlineData("X: 1\r\n\r\nshop", false, false)]
    public async Task Output_of_php_must_be_complete(string output, bool hasEndRecord, bool passes)
    {
        await File.WriteAllTextAsync(Path.Combine(_root.FullName, "index.php"), "");
        byte[] end = hasEndRecord ? [1, 3, 0, 1, 0, 8, 0, 0, .. new byte[8]] : [];
        using var server = ScriptedServer.Replying([1, 6, 0, 1, 0, (byte)output.Length, 0, 0, .. Encoding.ASCII.GetBytes(output), .. end]);
        var pool = new HttpPoolSettings { Folder = new(_root.FullName, "index.php", "", RunsPhp: true), Php = new("", [], 0) };

        var result = await ProbeWithoutTimersAsync(server, Create("/", "", pool));

        Assert.Equal((passes, passes ? "/x" : null), (result.Ok, result.Page?.Location));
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
            await AcceptHttp2RequestAsync(stream);

            // Status 200, four DATA frames that nearly fill the window, and the end of the stream.
            byte[] data = [0, 0x3f, 0xff, 0, 0, 0, 0, 0, 1, .. Encoding.ASCII.GetBytes("shop".PadRight(0x3fff))];
            await stream.WriteAsync((byte[])[0, 0, 1, 1, 4, 0, 0, 0, 1, 0x88, .. data, .. data, .. data, .. data]);
            await stream.WriteAsync((byte[])[0, 0, 0, 0, 1, 0, 0, 0, 1]);
            await ScriptedServer.UntilClosedAsync(stream);
        });

        Assert.Equal(passes, (await server.ProbeAsync(Create("/", text, new() { UsesHttp2 = true }))).Ok);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stream_that_is_reset_fails_and_an_open_one_passes(bool isReset)
    {
        using var server = new ScriptedServer(async stream =>
        {
            await AcceptHttp2RequestAsync(stream);
            byte[] reset = isReset ? [0, 0, 4, 3, 0, 0, 0, 0, 1, 0, 0, 0, 2] : [];
            await stream.WriteAsync((byte[])[0, 0, 1, 1, 4, 0, 0, 0, 1, 0x88, 0, 0, 1, 0, 0, 0, 0, 0, 1, (byte)'a', .. reset]);
            await ScriptedServer.UntilClosedAsync(stream);
        });
        var page = Create("/", "", new() { UsesHttp2 = true });

        Assert.Equal(!isReset, (await (isReset ? ProbeWithoutTimersAsync(server, page) : server.ProbeAsync(page))).Ok);
    }

    public void Dispose() => _root.Delete(recursive: true);

    private static async Task AcceptHttp2RequestAsync(Stream stream)
    {
        await stream.WriteAsync((byte[])[0, 0, 0, 4, 0, 0, 0, 0, 0]);
        await stream.ReadExactlyAsync(new byte[24]);
        for (var head = new byte[9]; head[3] != 1;)
        {
            await stream.ReadExactlyAsync(head);
            await stream.ReadExactlyAsync(new byte[head[2]]);
        }
    }

    // On a busy machine, the wait for the body could otherwise end before its last part has arrived.
    private static Task<ProbeResult> ProbeWithoutTimersAsync(ScriptedServer server, PageProbeSettings page)
    {
        var minute = TimeSpan.FromMinutes(1);
        var check = new CheckSettings(page, minute, minute, minute, minute, 1, 1);
        return new ProbeFactory(time: new ManualClock()).Create("app", check, new("s1", "127.0.0.1", server.Port, 100, false))
            .RunAsync(default).WaitAsync(minute);
    }

    private static PageProbeSettings Create(string url, string text, HttpPoolSettings pool) =>
        new(new("GET", url, "shop.test", [new(200, 399)]) { ExpectedText = text }, pool) { MonitorUrl = new(url) };
}
