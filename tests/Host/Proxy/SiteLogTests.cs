using System.Net.Sockets;
using System.Text;
using HaActors.Proxy.Log;
using HaActors.Proxy.Matching;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

public sealed class SiteLogTests : SiteProxyTest
{
    private const int TextLength = 600_000;

    private readonly SessionLog _log;
    private readonly string _file;

    public SiteLogTests()
        : this(new SessionLog(sink: null))
    {
    }

    private SiteLogTests(SessionLog log)
        : base(log)
    {
        _log = log;
        _file = Files.Write("access.log", "");
        log.Configure(new FileSink(File.OpenHandle(_file, FileMode.Append, FileAccess.Write, FileShare.ReadWrite)), sample: 1);
    }

    protected override void CleanUp() => _log.Dispose();

    [Fact]
    public async Task Last_entry_that_sets_log_decides()
    {
        Configure(
            """
            "a.test" { to = @A, paths { "/health".log = off, "/health/deep".to = @B, "*.css".log = off, "*.js".compress = on } }
            "b.test" { to = @A, log = off, paths { "/admin".log = on, "/closed".deny = ["127.0.0.0/8"] } }
            """,
            "ha.frontend-defaults.log-format = \"%[hdr(Host)]%HU\"");
        string[] logged = ["a.test/", "a.test/health/../x", "a.test/healthy", "a.test/x.js", "b.test/admin/x", "c.test/"];
        string[] omitted = ["a.test/health", "a.test/health/deep", "a.test/health/x.js", "a.test/x.css", "b.test/", "b.test/closed"];

        foreach (var url in omitted.Concat(logged))
            await GetAsync(url);

        Assert.Equal(logged, ReadLines().Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("combined", "", "^127.0.0.0 - ")]
    [InlineData("json", "X-Real-IP: 192.0.2.7", "\"client_ip\":\"127.0.0.0\".*\"X-Real-IP\":\"192.0.2.0\"")]
    [InlineData("%hr", "X-Real-IP: 2001:db8:1:2:3:4:5:6", "^{-}$")]
    [InlineData("%{+Q}[fhdr(X-Forwarded-For)]", "X-Forwarded-For: 192.0.2.7:80, ::ffff:192.0.2.8,a", "^\"192.0.2.0, 192.0.2.0,a\"$")]
    [InlineData("%[fhdr(Forwarded)] %ST", "Forwarded: for=[2001:db8:1:2::7]:1;proto=http", @"^for=\[2001:db8:1::]:1;proto=http 200$")]
    [InlineData("%[hdr(X-Version)]", "X-Version: 1.2.3.4", "^1.2.3.4$")]
    public async Task Mask_applies_to_the_client_and_forwarding_headers_only_in_the_log(string format, string header, string expected)
    {
        var sink = new FileSink(File.OpenHandle(_file, FileMode.Append, FileAccess.Write, FileShare.ReadWrite));
        _log.Configure(sink, sample: 1, new AddressMask(24, 48));
        Configure(
            "\"a.test\".to = @A", $"ha.frontend-defaults {{ log-format = \"{format}\", capture-request-headers = [\"X-Real-IP 15\"] }}");

        await GetAsync("a.test/", header);

        Assert.Matches(expected, Assert.Single(ReadLines()));
        Assert.EndsWith("127.0.0.1", A.Requests.Single().Headers["X-Forwarded-For"]);
    }

    [Fact]
    public async Task Ipmask_reduces_one_value_of_a_format()
    {
        const string format = "%[src] %[src,ipmask(255.0.0.0)] %[hdr(A),ipmask(20,33)] %[hdr(B),ipmask(20,33)] %[hdr(B),ipmask(8)]";
        Configure("\"a.test\".to = @A", $"ha.frontend-defaults.log-format = \"{format}\"");

        await GetAsync("a.test/", "A: 192.0.31.7", "B: 2001:db8:ffff::1");

        Assert.Equal(["127.0.0.1 127.0.0.0 192.0.16.0 2001:db8:8000:: -"], ReadLines());
    }

    [Fact]
    public async Task Redirect_to_https_follows_the_log_of_its_site()
    {
        using var ca = new TestCa();
        var keys = $"to = @A, https = on, certificate = \"{ca.Issue("a.test", extraNames: "b.test").Certificate}\"";
        Configure(
            $"\"a.test\" {{ {keys} }}, \"b.test\" {{ {keys}, log = off }}",
            $"ha.frontend-defaults.log-format = \"%[hdr(Host)] %ST\", ha.frontends.sites-https.bind = \"{TlsEndpoint}\"");

        Assert.Equal(308, await StatusAsync("b.test/"));
        await GetAsync("a.test/");

        Assert.Equal(["a.test 308"], ReadLines());
    }

    [Fact]
    public async Task Vhost_combined_names_the_site_of_an_alias_and_the_user()
    {
        Configure(
            "\"a.test\" { to = @A, aliases = [b.test], password-file = \"@USERS\" }", "ha.frontend-defaults.log-format = vhost_combined");

        await GetAsync("b.test/", Alice);

        Assert.StartsWith($"a.test:{Endpoint.Port} 127.0.0.1 - alice [", Assert.Single(ReadLines()));
    }

    [Theory]
    [InlineData("to = @S", "")]
    [InlineData("to = @S", "gzip")]
    [InlineData("to = @S, buffer-responses = on", "br")]
    [InlineData("to = @S, cache.default-max-age = 1m", "")]
    [InlineData("to = @S, cache.default-max-age = 1m", "gzip")]
    [InlineData("root = @R", "")]
    [InlineData("root = @R", "gzip")]
    [InlineData("respond = ok", "gzip")]
    public async Task Combined_logs_the_bytes_that_the_client_received(string target, string coding)
    {
        var received = await DownloadThreeTimesAsync(target, coding, "combined");

        Assert.Equal(received, ReadLines().Sum(line => long.Parse(line.Split(' ')[9])));
    }

    [Fact]
    public async Task Variable_B_counts_the_bytes_before_compression()
    {
        var received = await DownloadThreeTimesAsync("to = @S", "gzip", "%B");

        Assert.InRange(received, 1, 2 * TextLength);
        Assert.InRange(ReadLines().Sum(long.Parse), 3 * TextLength, 3 * (TextLength + 1000));
    }

    [Theory]
    [InlineData("combined", 9, true)]
    [InlineData("%B %HU", 0, false)]
    public async Task Stored_copy_is_counted_like_a_response_that_is_compressed_as_it_passes(string format, int field, bool isAsSent)
    {
        await DownloadThreeTimesAsync("root = @R", "gzip", format);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { DefaultRequestHeaders = { Host = "a.test" } };
        client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");
        using var timeout = new CancellationTokenSource(Timeout);

        // Only a copy has a length.
        long? length = null;
        while (length is null)
        {
            await Task.Delay(50, timeout.Token);
            using var response = await client.GetAsync($"http://{Endpoint}/a.txt?again", timeout.Token);
            length = response.Headers.TransferEncodingChunked == true ? null : response.Content.Headers.ContentLength;
        }

        var logged = long.Parse(ReadLines().Last(line => line.Contains("?again")).Split(' ')[field]);
        Assert.InRange(logged - (isAsSent ? length.Value : TextLength), 100, 1000);
    }

    /// <summary>Returns the number of bytes that the one connection has received.</summary>
    private async Task<long> DownloadThreeTimesAsync(string target, string coding, string format)
    {
        var text = string.Concat(Enumerable.Range(100_000, TextLength / 6));
        var root = Path.GetDirectoryName(Files.Write("www/a.txt", text))!;
        File.SetUnixFileMode(Files.Folder, File.GetUnixFileMode(root));
        await using var server = new TestServer(context =>
        {
            context.Response.ContentType = "text/plain";
            context.Response.ContentLength = TextLength;
            return context.Response.WriteAsync(text);
        });
        target = target.Replace("@S", $"\"{server.Endpoint}\"").Replace("@R", $"\"{root}\"");
        Configure($"\"a.test\" {{ {target}, compress = on, headers.X-Added = yes }}", $"ha.frontend-defaults.log-format = \"{format}\"");

        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        var head = $"GET /a.txt HTTP/1.1\r\nHost: a.test\r\nAccept-Encoding: {coding}\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{head}\r\n{head}\r\n{head}Connection: close\r\n\r\n"));
        using var received = new MemoryStream();
        await client.GetStream().CopyToAsync(received).WaitAsync(Timeout);
        Assert.StartsWith("HTTP/1.1 200 ", Encoding.ASCII.GetString(received.GetBuffer(), 0, 20));
        return received.Length;
    }

    private string[] ReadLines()
    {
        Plane.RunOnEveryLoop((_, _) => { });
        _log.Dispose();
        return File.ReadAllLines(_file);
    }
}
