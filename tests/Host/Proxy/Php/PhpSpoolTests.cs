using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy.Php;

/// <summary>Bodies that pass a temporary file. FPM has one process, so a page loads only if no other request holds it.</summary>
[Trait("Tier", "Full")]
public sealed class PhpSpoolTests : PhpTest
{
    private const string Chunked = "-HTransfer-Encoding: chunked", SmallBuffer = "backend.request-buffer-size = 64KiB";

    private const string Download = """
        <?php if (isset($_GET['length'])) header('Content-Length: ' . filesize('../body'));
        header('Cache-Control: max-age=600'); header('X-Accel-Buffering: no'); readfile('../body');
        """;

    [Theory]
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

    [Theory]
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

    [Fact]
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

    [Fact]
    public async Task Interrupted_upload_runs_no_script()
    {
        Write("<?php touch('../ran');", "store.php");
        Write("page", "index.php");
        await StartAsync(SmallBuffer);
        using (var client = await BeginAsync("PUT /store.php HTTP/1.1\r\nHost: a.test\r\nContent-Length: 4000000\r\n\r\n"))
        {
            await client.GetStream().WriteAsync(new byte[2_000_000]);
            Poll.Until(() => Plane.Spool.UsedBytes > 1_000_000, Timeout);
        }

        AssertSpaceIsFreed();

        await ExpectAsync("/ = page");
        Assert.False(File.Exists($"{Files.Folder}/ran"));
    }

    [Theory]
    [InlineData(20_000_000, false)]
    [InlineData(20_000_000, true)]
    [InlineData(1_000_000, false)]
    public async Task Script_gets_its_whole_body_although_the_client_resets_before_it_reads(int length, bool usesHttp2)
    {
        var text = WriteBody(length);
        Write("""
            <?php touch('../began'); while (!file_exists('../go')) usleep(10000);
            file_put_contents('../part', fopen('php://input', 'r')); rename('../part', '../stored');
            """, "index.php");
        await StartAsync(SmallBuffer);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync });
        client.DefaultRequestVersion = usesHttp2 ? new(2, 0) : new(1, 1);
        client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        using var cancel = new CancellationTokenSource();
        var upload = client.PutAsync("http://a.test/", new StringContent(text), cancel.Token);
        Poll.Until(() => File.Exists($"{Files.Folder}/began"), Timeout);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => upload);
        client.Dispose();
        Poll.Until(() => Plane.ReadCounters().Frontends.All(each => each.Sessions == 0), Timeout);
        Files.Write("go", "");

        Poll.Until(() => File.Exists($"{Files.Folder}/stored"), Timeout);
        Assert.True(text == await File.ReadAllTextAsync($"{Files.Folder}/stored"));
        AssertSpaceIsFreed();

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(Endpoint, token);
            return new ResettingStream(socket);
        }
    }

    [Fact]
    public async Task Message_after_a_complete_response_is_collected()
    {
        Write(
            "<?php header('Content-Length: 2'); echo 'ok'; flush(); while (!file_exists('../go')) usleep(10000); error_log('late');",
            "index.php");
        await StartAsync();
        await ExpectAsync("/ = ok");

        Files.Write("go", "");

        Assert.EndsWith("late", ReasonOf("php-error"));
    }

    [Theory]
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

    private void AssertSpaceIsFreed() => Poll.Until(() => Plane.Spool.UsedBytes == 0, Timeout);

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

    /// <summary>Closes without the FIN that an owning <see cref="NetworkStream"/> sends first.</summary>
    private sealed class ResettingStream(Socket socket) : NetworkStream(socket, ownsSocket: false)
    {
        protected override void Dispose(bool disposing)
        {
            Socket.Close(timeout: 0);
            base.Dispose(disposing);
        }
    }
}
