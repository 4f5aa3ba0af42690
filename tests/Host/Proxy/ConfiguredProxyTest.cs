using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Unicode;
using System.Threading.Channels;
using HaActors.Net.Model;
using HaActors.Proxy;
using HaActors.Proxy.Log;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Runs the proxy from configuration text, with a frontend "www" and a backend "app" whose server responds with "app".</summary>
public abstract class ConfiguredProxyTest : IAsyncLifetime
{
    private protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly Sink _sink = new();
    private readonly SessionLog _log;
    private readonly DataPlane _plane;
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false });

    protected ConfiguredProxyTest() => _plane = new DataPlane(loops: 1, _log = new SessionLog(_sink));

    private protected TestServer App { get; } = new(context => context.Response.WriteAsync("app"));

    private protected DataPlane Plane => _plane;

    private protected SessionLog Log => _log;

    private protected TempFiles Files { get; } = new();

    private protected IPEndPoint Endpoint { get; } = TestPorts.NextEndpoint();

    private protected bool UsesHttp2 { get; set; }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        _plane.Dispose();
        _log.Dispose();
        Files.Dispose();
        await App.DisposeAsync();
    }

    private protected static string Rules(params string[] rules) => $"rules = [{string.Join(", ", rules.Select(rule => $"\"{rule}\""))}]\n";

    /// <summary>Starts the proxy, or reloads it.</summary>
    /// <param name="fallback">The frontend's default backend.</param>
    private protected void Configure(string frontend, string more = "", string fallback = "app")
    {
        var services = TestConfig.ReadValid(TestConfig.Node + $$"""
            ha.backends.app.servers.s1.address = "{{App.Endpoint}}"
            ha.frontends.www { bind = "{{Endpoint}}", mode = http, backend = "{{fallback}}", timeout-http-keep-alive = 5m, {{frontend}} }
            {{more}}
            """).Services;
        foreach (var backend in services.Backends)
            _plane.ReplacePool(new ServerPool(backend, [.. backend.Servers.Select(server => new PoolServer(server, IPAddress.Loopback))]));
        foreach (var each in services.Frontends)
            _plane.OpenFrontend(each);
    }

    private protected async Task<int> StatusAsync(string target, params string[] headers) =>
        (int)(await GetAsync(target, headers)).StatusCode;

    private protected Task<HttpResponseMessage> GetAsync(string target, params string[] headers) => SendAsync("GET", target, null, headers);

    private protected Task<HttpResponseMessage> SendAsync(string method, string target, string? body, params string[] headers)
    {
        var uri = new Uri($"http://{Endpoint}{target}", new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        var request = new HttpRequestMessage(new HttpMethod(method), uri)
        {
            Version = UsesHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body is null ? null : new StringContent(body),
        };
        foreach (var header in headers.Where(header => header.Length > 0).Select(header => header.Split(": ", 2)))
            Assert.True(request.Headers.TryAddWithoutValidation(header[0], header[1]));
        return _client.SendAsync(request);
    }

    /// <summary>Sends bytes, given as Latin-1, and reads until the proxy closes the connection.</summary>
    private protected async Task<string> SendRawAsync(string requests)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(Endpoint);
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(requests));
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadToEndAsync().WaitAsync(Patience);
    }

    private protected Task<string> NextLogLineAsync() => _sink.Lines.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    private sealed class Sink : ILogSink
    {
        public Channel<string> Lines { get; } = Channel.CreateUnbounded<string>();

        public int Write(ReadOnlySpan<byte> line) =>
            Lines.Writer.TryWrite(Utf8.IsValid(line) ? Encoding.UTF8.GetString(line) : "not UTF-8") ? 0 : 1;

        public int Flush() => 0;

        public void Dispose() => Lines.Writer.Complete();
    }
}
