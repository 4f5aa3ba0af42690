using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Core;

/// <summary>
/// Drives concurrent sessions through one loop, with random splits, resets and exceptions. The seed determines the random choices, but not
/// thread scheduling. HA_SESSION_SEEDS=N runs the first N seeds.
/// </summary>
[Trait("Tier", "Full")]
public sealed class WholeSessionTests
{
    private const int Clients = 4;
    private const int RequestsAtOnce = 3;

    private readonly ConcurrentQueue<string> _errors = [];
    private int _completed;

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(0, int.TryParse(Environment.GetEnvironmentVariable("HA_SESSION_SEEDS"), out var count) ? count : 9)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Clients_receive_only_their_own_bytes_and_every_buffer_returns(int seed)
    {
        // Six consecutive seeds cover mode tcp, HTTP/1 servers and HTTP/2 servers, each with and without TLS. The next six buffer bodies.
        var isTcp = seed % 3 == 0;
        using var authority = new TestCa();
        var issued = authority.Issue("localhost");
        var tls = TlsTestSite.Settings(new TlsCertificate(issued.Certificate, issued.Key, ["localhost"], ""));
        var http = new HttpSettings { Compression = new([ContentCoding.Gzip], []) };
        using var http2Server = new ProxyFixture(loops: 1, http: new HttpSettings());
        using var proxy = new ProxyFixture(loops: 1, http: isTcp ? null : http, tls: seed % 2 == 0 ? tls : null, logSampling: 1);
        var random = new Random(seed);

        UseNewServer(aborts: true);
        var faults = new Random(random.Next());
        proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.FaultInjector = () => InjectedFault.ThrowIf(faults.Next(150) == 0));
        await RunClientsAsync(proxy, random, requests: 20, mayFail: true);
        proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.FaultInjector = null);
        Assert.Empty(_errors);
        Assert.InRange(_completed, 10, (Clients * RequestsAtOnce * 20) - 1);
        Assert.NotEqual(0, proxy.Plane.Faults.Total);
        Assert.All(proxy.Plane.Faults.Take(), fault => Assert.True(fault is InjectedFault, fault.ToString()));

        // The pooled objects and connections that went through the faults must now serve every request.
        UseNewServer(aborts: false);
        await RunClientsAsync(proxy, random, requests: 5, mayFail: false);
        Assert.Empty(_errors);
        ProxyFixture.WaitUntil(() => proxy.Www.Sessions == 0 && proxy.Server("s1").Sessions == 0, "all sessions have ended");
        ProxyFixture.WaitUntil(() => proxy.Plane.GetHeldResources() == (0, 0), "every buffer has returned");
        Assert.Equal(0, proxy.Plane.Http2Memory.Reserved);

        void UseNewServer(bool aborts)
        {
            var listener = proxy.Listen();
            _ = Task.Run(new PatternServer(listener, random.Next(), aborts, _errors).RunAsync);
            http2Server.UseServers(listener);
            // Fewer server slots than requests, so that some requests wait in the queue.
            var pool = ProxyFixture.Pool(isTcp ? 0 : 8, listener) with { Balancing = new() { QueueTimeout = ProxyFixture.TestTimeout } };
            if (seed % 3 == 2)
                pool = pool with { Servers = [new PoolServer("s1", http2Server.Endpoint, 100)], Http = new() { UsesHttp2 = true } };
            if (seed % 12 >= 6)
                pool = pool with { Http = pool.Http with { RequestBufferSize = 40_000, BuffersResponses = true } };
            proxy.Plane.ReplacePool(pool);
            proxy.Plane.RunOnEveryLoop((_, _) => { });
            http2Server.Plane.RunOnEveryLoop((_, _) => { });
        }
    }

    private async Task RunClientsAsync(ProxyFixture proxy, Random random, int requests, bool mayFail)
    {
        List<HttpClient> clients = [.. Enumerable.Range(0, Clients).Select(i => CreateClient(proxy, i, random.Next(), mayFail))];
        await Task.WhenAll(
            from client in clients
            from _ in Enumerable.Range(0, RequestsAtOnce)
            let ids = new Random(random.Next())
            select Task.Run(async () =>
            {
                for (var i = 0; i < requests && _errors.IsEmpty; i++)
                    await RequestAsync(client, ids.Next(), mayFail);
            }));
        clients.ForEach(client => client.Dispose());
    }

    private static HttpClient CreateClient(ProxyFixture proxy, int index, int seed, bool aborts)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AutomaticDecompression = index < Clients / 2 ? DecompressionMethods.GZip : DecompressionMethods.None,
            SslOptions = { RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null },
            ConnectCallback = (_, _) => new(new ChoppyStream(proxy.Connect(), Interlocked.Increment(ref seed), aborts)),
        };
        return new HttpClient(handler)
        {
            BaseAddress = new Uri(proxy.Frontend.Tls is null ? "http://localhost" : "https://localhost"),
            DefaultRequestVersion = index % 2 == 1 && proxy.Frontend.Http is not null ? HttpVersion.Version20 : HttpVersion.Version11,
        };
    }

    private async Task RequestAsync(HttpClient client, int id, bool mayFail)
    {
        using var request = CreateRequest(id, client.DefaultRequestVersion);
        // Shorter than the proxy's timeouts, which would hide a session that a fault has left hanging.
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(18));
        using var body = new MemoryStream();
        var expected = PatternServer.ResponseBody(id);
        try
        {
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
            if (response.EnsureSuccessStatusCode().Headers.GetValues("X-Id").Single() != $"{id}")
                _errors.Enqueue($"{id}: the head of another response");
            // Abandon some responses, which resets only their stream in HTTP/2.
            if (mayFail && id % 11 == 0)
                return;
            await response.Content.CopyToAsync(body, timeout.Token);
            if (body.Length != expected.Length)
                _errors.Enqueue($"{id}: complete after {body.Length} of {expected.Length} bytes");
            Interlocked.Increment(ref _completed);
        }
        catch (Exception error) when (mayFail && error is HttpRequestException or IOException or SocketException or ObjectDisposedException)
        {
            // The bytes that arrived before the failure are still checked.
        }

        if (!expected.StartsWith(Encoding.Latin1.GetString(body.ToArray()), StringComparison.Ordinal))
            _errors.Enqueue($"{id}: wrong bytes in the response");
    }

    private static HttpRequestMessage CreateRequest(int id, Version version)
    {
        var body = PatternServer.RequestBody(id);
        return new HttpRequestMessage(body.Length == 0 ? HttpMethod.Get : HttpMethod.Post, $"/{id}")
        {
            Version = version,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body.Length == 0 ? null : new StringContent(body),
            Headers = { TransferEncodingChunked = id % 3 == 1 },
        };
    }
}
