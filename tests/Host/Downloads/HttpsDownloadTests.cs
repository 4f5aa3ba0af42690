using System.Net;
using System.Net.Sockets;
using HaActors.Net.Downloads;
using HaActors.Tests.Shared;
using static HaActors.Host.Tests.Downloads.HttpsStandIn;

namespace HaActors.Host.Tests.Downloads;

public sealed class HttpsDownloadTests : IDisposable
{
    private readonly TestCa _ca = new();
    private readonly HttpsStandIn _server;

    public HttpsDownloadTests() => _server = new HttpsStandIn(_ca);

    private HttpsDownload Request =>
        new(new Uri(_server.Url), MaxBytes: 10) { TrustedRoots = File.ReadAllText(_ca.CaFile), Proxy = new WebProxy() };

    public void Dispose()
    {
        _server.Dispose();
        _ca.Dispose();
    }

    [Theory]
    [InlineData("ETag: \"1\"\r\n", "If-None-Match: \"1\"")]
    [InlineData("Last-Modified: Fri, 01 Jan 2021 00:00:00 GMT\r\nDate: Fri, 01 Jan 2021 00:00:01 GMT\r\n", "If-Modified-Since: Fri, 01")]
    public async Task Unchanged_resource_is_not_downloaded_again(string headers, string condition)
    {
        _server.Respond = head => head.Contains(condition) ? Response("", "304 Not Modified") : Response("one", headers: headers);

        var first = await GetAsync(Request);

        Assert.Equal("one"u8, first!.Content);
        Assert.True(first.IsDelimited);
        Assert.Null(await GetAsync(Request, first.Validators));
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nshort", "truncated")]
    [InlineData("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nshort\r\n", "truncated")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 11\r\n\r\n", "exceeds 10 bytes")]
    [InlineData("HTTP/1.1 200 OK\r\n\r\nmore than ten bytes", "exceeds 10 bytes")]
    [InlineData("HTTP/1.1 206 Partial Content\r\nContent-Length: 1\r\n\r\na", "status 206")]
    [InlineData("HTTP/1.1 304 Not Modified\r\n\r\n", "status 304")]
    [InlineData("HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:1/\r\nContent-Length: 0\r\n\r\n", "without HTTPS")]
    [InlineData("HTTP/1.1 302 Found\r\nLocation: /list\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", "more than 5 redirects")]
    [InlineData("nonsense\r\n\r\n", "not valid HTTP")]
    public async Task Bad_response_fails_with_its_reason(string response, string reason)
    {
        _server.Respond = _ => response;

        Assert.Contains(reason, (await Assert.ThrowsAsync<DownloadException>(() => GetAsync(Request))).Message);
    }

    [Fact]
    public async Task Headers_do_not_follow_a_redirect_to_another_origin()
    {
        using var other = new HttpsStandIn(_ca) { Respond = _ => Response("moved") };
        _server.Respond = _ => Response("", "302 Found", $"Location: {other.Url}\r\n");

        var download = await GetAsync(Request with { Headers = [new("X-Key", "secret")] });

        Assert.Equal("moved"u8, download!.Content);
        Assert.Contains("X-Key: secret", Assert.Single(_server.Requests));
        Assert.DoesNotContain("secret", Assert.Single(other.Requests));
    }

    [Fact]
    public async Task Server_of_an_unknown_CA_gets_no_request()
    {
        await Assert.ThrowsAsync<DownloadException>(() => GetAsync(Request with { TrustedRoots = "" }));

        Assert.Empty(_server.Requests);
    }

    [Fact]
    public async Task Silent_server_fails_after_the_timeout()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var request = Request with { Url = new Uri($"https://{silent.LocalEndpoint}/"), Timeout = TimeSpan.FromMilliseconds(100) };

        Assert.Contains("did not finish", (await Assert.ThrowsAsync<DownloadException>(() => GetAsync(request))).Message);
    }

    [Fact]
    public async Task Request_goes_through_the_proxy()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var download = GetAsync(Request with { Proxy = new WebProxy($"http://user:secret@{proxy.LocalEndpoint}") });
        using var client = await proxy.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
        using var reader = new StreamReader(client.GetStream());

        Assert.StartsWith($"CONNECT {new Uri(_server.Url).Authority} ", await reader.ReadLineAsync(TestContext.Current.CancellationToken));
        client.Client.Send("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"u8);
        Assert.Equal("the proxy has refused the connection", (await Assert.ThrowsAsync<DownloadException>(() => download)).Message);
    }

    private static Task<Download?> GetAsync(HttpsDownload request, Validators? known = null) =>
        request.GetAsync(known, TestContext.Current.CancellationToken);
}
