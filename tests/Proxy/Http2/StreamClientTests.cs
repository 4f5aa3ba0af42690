using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Proxy.Tests.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http2;

/// <summary>Tests with .NET's HTTP/2 client and many concurrent requests.</summary>
public sealed class StreamClientTests
{
    [Theory]
    [InlineData(100, 100)]
    [InlineData(100, 50_000)]
    [InlineData(8, 3_000_000)]
    public async Task Concurrent_streams_relay_request_and_response_bodies_intact(int streams, int size)
    {
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings());
        var listener = plane.Listen();
        // The test ends with the last connection to the server.
        plane.Plane.ReplacePool(
            ProxyFixture.Pool(0, listener) with { Http = new HttpPoolSettings { IdleTimeout = TimeSpan.FromMilliseconds(100) } });
        using var stop = new CancellationTokenSource();
        var server = DedicatedThread.Run(() => Echo(listener, stop.Token));
        using var client = new HttpClient(new SocketsHttpHandler { EnableMultipleHttp2Connections = false })
        {
            BaseAddress = new Uri($"http://{plane.Endpoint}"),
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = ProxyFixture.TestTimeout,
        };

        await Task.WhenAll(Enumerable.Range(0, streams).Select(async i =>
        {
            var body = new byte[size];
            new Random(i).NextBytes(body);
            using var response = await client.PostAsync($"/{i}", new ByteArrayContent(body));
            Assert.Equal(body, await response.Content.ReadAsByteArrayAsync());
        }));

        Assert.Equal(1, plane.Www.Total);
        ProxyFixture.WaitUntil(() => plane.Www.Requests == streams, "all are counted");
        await stop.CancelAsync();
        await server;
    }

    /// <summary>Goes through two proxies, which also use HTTP/2 over TLS with each other.</summary>
    [Fact]
    public async Task Alpn_negotiates_http2_with_clients_and_servers()
    {
        using var authority = new TestCa();
        var tls = new TlsBindSettings([authority.ForBind("localhost")], ["h2", "http/1.1"], TlsVersion.Tls12, null, false);
        using var upstream = new ProxyFixture(loops: 1, http: new HttpSettings(), tls: tls, logSampling: 1);
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings(), tls: tls);
        plane.Plane.ReplacePool(new ServerPool("app", BalanceAlgorithm.RoundRobin, [new PoolServer("s1", upstream.Endpoint, 100)])
        {
            Http = new HttpPoolSettings { UsesHttp2 = true },
            Tls = new TlsServerSettings("localhost", true, authority.CaFile) { Protocols = ["h2"] },
        });
        var listener = upstream.Listen();
        upstream.Plane.ReplacePool(
            ProxyFixture.Pool(0, listener) with { Http = new HttpPoolSettings { IdleTimeout = TimeSpan.FromMilliseconds(100) } });
        using var stop = new CancellationTokenSource();
        var server = DedicatedThread.Run(() => Echo(listener, stop.Token));
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, _) => true;
        using var client = new HttpClient(handler) { DefaultRequestVersion = HttpVersion.Version20, Timeout = ProxyFixture.TestTimeout };

        var body = new byte[300_000];
        new Random(1).NextBytes(body);
        using var response = await client.PostAsync($"https://{plane.Endpoint}/", new ByteArrayContent(body));

        Assert.Equal(HttpVersion.Version20, response.Version);
        Assert.Equal(body, await response.Content.ReadAsByteArrayAsync());
        Assert.EndsWith($"\"POST https://{plane.Endpoint}/ HTTP/2.0\"", upstream.NextLogLine());
        await stop.CancelAsync();
        await server;
    }

    [Fact]
    public void Client_that_negotiated_http2_gets_goaway_for_an_invalid_preface()
    {
        using var authority = new TestCa();
        var tls = new TlsBindSettings([authority.ForBind("localhost")], ["h2", "http/1.1"], TlsVersion.Tls12, null, false);
        using var plane = new ProxyFixture(loops: 1, http: new HttpSettings(), tls: tls);
        using var client = new SslStream(new NetworkStream(plane.Connect(), ownsSocket: true));
        client.AuthenticateAsClient(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        });

        client.Write("INVALID CONNECTION PREFACE\r\n\r\n"u8);

        using var reader = new StreamReader(client, System.Text.Encoding.Latin1);
        Assert.EndsWith("\a\0\0\0\0\0\0\0\0\0\0\0\0\u0001", reader.ReadToEnd());
    }

    /// <summary>Responds to each request with its body, using one thread per connection.</summary>
    private static void Echo(Socket listener, CancellationToken stop)
    {
        var all = new List<Task>();
        while (!stop.IsCancellationRequested)
        {
            if (!listener.Poll(TimeSpan.FromMilliseconds(20), SelectMode.SelectRead))
                continue;
            var socket = listener.Accept();
            all.Add(DedicatedThread.Run(() => Serve(socket)));
        }

        Task.WaitAll([.. all], CancellationToken.None);
    }

    private static void Serve(Socket socket)
    {
        using var stream = new BufferedStream(new NetworkStream(socket, ownsSocket: true), 64 * 1024);
        while (ReadHead(stream) is { } length)
        {
            var body = new byte[length];
            stream.ReadExactly(body);
            stream.Write(System.Text.Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {length}\r\n\r\n"));
            stream.Write(body);
            stream.Flush();
        }
    }

    /// <returns>The length of the body; null: the connection has ended.</returns>
    private static int? ReadHead(Stream stream)
    {
        var head = new System.Text.StringBuilder();
        try
        {
            while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
            {
                var next = stream.ReadByte();
                if (next < 0)
                    return null;
                head.Append((char)next);
            }
        }
        catch (IOException)
        {
            return null;
        }

        var line = head.ToString().Split("\r\n").First(line => line.StartsWith("content-length:", StringComparison.OrdinalIgnoreCase));
        return int.Parse(line[15..], System.Globalization.CultureInfo.InvariantCulture);
    }
}
