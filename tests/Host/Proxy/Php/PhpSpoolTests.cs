using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace HaActors.Host.Tests.Proxy.Php;

/// <summary>Bodies that pass a temporary file. FPM has one process, so a page loads only if no other request holds it.</summary>
[Trait("Tier", "Full")]
public sealed class PhpSpoolTests : PhpTest
{
    private const string Chunked = "-HTransfer-Encoding: chunked", SmallBuffer = "backend.request-buffer-size = 64KiB";

    private const string Download = """
        <?php if (isset($_GET['length'])) header('Content-Length: ' . filesize('../body'));
        header('Cache-Control: max-age=600'); readfile('../body');
        """;

    [SkippableTheory]
    [InlineData("", "?length")]
    [InlineData("", "")]
    [InlineData("cache { max-object-size = 1MiB }", "")]
    public async Task Client_that_does_not_read_holds_no_process_and_later_gets_the_whole_response(string keys, string query)
    {
        var text = WriteBody(20_000_000);
        Write(Download, "download.php");
        Write("page", "index.php");
        await StartAsync(keys);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        client.DefaultRequestHeaders.Host = "a.test";
        using var slow = await client.GetAsync($"http://{Endpoint}/download.php{query}", HttpCompletionOption.ResponseHeadersRead);

        await ExpectAsync("/ = page");

        Assert.NotEqual(0, Plane.Spool.UsedBytes);
        Assert.True(text == await slow.Content.ReadAsStringAsync().WaitAsync(Timeout));
        AssertSpaceIsFreed();
    }

    [SkippableTheory]
    [InlineData(0)]
    [InlineData(1_000_000)]
    public async Task Response_streams_when_the_space_runs_out(long space)
    {
        var text = WriteBody(20_000_000);
        Write(Download, "download.php");
        Plane.Spool.MaxBytes = space;
        await StartAsync();

        Assert.True(text == await CurlAsync("/download.php", "--limit-rate", "40M"));
        Assert.True(text == await CurlAsync("/download.php", "--limit-rate", "40M", "--http2-prior-knowledge"));
        AssertSpaceIsFreed();
    }

    [SkippableFact]
    public async Task Flushed_output_arrives_while_the_script_runs()
    {
        Write("<?php echo 'first'; flush(); while (!file_exists('../go')) usleep(10000); echo 'second';", "index.php");
        await StartAsync();
        using var client = await BeginAsync("GET / HTTP/1.0\r\nHost: a.test\r\n\r\n");
        var received = new StringBuilder();
        var buffer = new byte[4096];
        while (!received.ToString().EndsWith("first", StringComparison.Ordinal))
        {
            var count = await client.GetStream().ReadAtLeastAsync(buffer, 1).AsTask().WaitAsync(Timeout);
            received.Append(Encoding.ASCII.GetString(buffer, 0, count));
        }

        Files.Write("go", "");

        Assert.Equal("second", await new StreamReader(client.GetStream()).ReadToEndAsync().WaitAsync(Timeout));
    }

    [SkippableFact]
    public async Task Interrupted_upload_runs_no_script()
    {
        Write("<?php touch('../ran');", "store.php");
        Write("page", "index.php");
        await StartAsync(SmallBuffer);
        using (var client = await BeginAsync("PUT /store.php HTTP/1.1\r\nHost: a.test\r\nContent-Length: 4000000\r\n\r\n"))
        {
            await client.GetStream().WriteAsync(new byte[2_000_000]);
            Assert.True(SpinWait.SpinUntil(() => Plane.Spool.UsedBytes > 1_000_000, Timeout));
        }

        AssertSpaceIsFreed();

        await ExpectAsync("/ = page");
        Assert.False(File.Exists($"{Files.Folder}/ran"));
    }

    [SkippableTheory]
    [InlineData("-HA: b", "", 200_000, "507")]
    [InlineData(Chunked, "", 0, "507")]
    [InlineData(Chunked, "backend.max-body-size = 500KiB", 1 << 30, "413")]
    public async Task Upload_that_does_not_fit_is_refused(string header, string keys, long space, string status)
    {
        WriteBody(2_000_000);
        Write("<?php touch('../ran');", "index.php");
        Plane.Spool.MaxBytes = space;
        await StartAsync($"{SmallBuffer}, {keys}");

        Assert.EndsWith(status, await CurlAsync("/a", "-T", $"{Files.Folder}/body", header, "-w%{http_code}"));

        Assert.NotEmpty(ReasonOf(status == "507" ? "no-space" : "denied"));
        Assert.False(File.Exists($"{Files.Folder}/ran"));
        AssertSpaceIsFreed();
    }

    private void AssertSpaceIsFreed() => Assert.True(SpinWait.SpinUntil(() => Plane.Spool.UsedBytes == 0, Timeout));

    private string WriteBody(int length)
    {
        var text = Convert.ToHexString(RandomNumberGenerator.GetBytes(length / 2));
        Files.Write("body", text);
        return text;
    }

    private async Task<TcpClient> BeginAsync(string head)
    {
        var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(head));
        return client;
    }
}
