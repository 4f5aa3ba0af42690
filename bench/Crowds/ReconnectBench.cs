using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Bench.Health;
using HaActors.Tests.Shared;

namespace HaActors.Bench.Crowds;

/// <summary>The longest waits of a connected and of a new visitor, and the time until the crowd is served, in seconds.</summary>
internal sealed record ReconnectResult(double Connected, double New, double Crowd);

/// <summary>Measures two visitors while a crowd makes full TLS handshakes at once. Each proxy has one processor.</summary>
internal sealed class ReconnectBench : IDisposable
{
    public const int Clients = 3000;

    private const int Rounds = 3, OriginPort = 8080;
    private const string Host = "site.test";

    private readonly string _file = Path.GetTempFileName();
    private readonly X509Certificate2 _certificate;

    public ReconnectBench()
    {
        using var key = RSA.Create(2048);
        _certificate = TestCa.SelfSigned(Host, TimeSpan.FromDays(90), key);
        File.WriteAllText(_file, $"{_certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
    }

    /// <summary>Returns the medians of HaActors, HAProxy and nginx.</summary>
    public ReconnectResult[] Measure(string programs)
    {
        Tools.EnsureInstalled("haproxy", "haproxy");
        Tools.EnsureInstalled("nginx", "nginx-light");
        Tools.EnsureInstalled("h2load", "nghttp2-client");
        using var network = new LoopbackNamespace("habench-reconnects");
        var to = $"127.0.0.1:{OriginPort}";
        using var origin = CrowdProxy.StartNginx(OriginPort, $"server {{ listen {OriginPort} backlog=4096; return 200 hello; }}", "0");
        using var node = CrowdProxy.StartNode(programs, 443, $"ha.sites.\"{Host}\" {{ to = \"{to}\", certificate = \"{_file}\" }}");
        using var haproxy = CrowdProxy.StartHaproxy(444, $"listen s\nbind :444 ssl crt {_file} alpn h2,http/1.1\nserver s {to}");
        using var nginx = CrowdProxy.StartNginx(445, $$"""
            upstream origin { server {{to}}; keepalive 64; }
            server {
              listen 445 ssl http2 backlog=4096; ssl_protocols TLSv1.3; ssl_certificate {{_file}}; ssl_certificate_key {{_file}};
              location / { proxy_pass http://origin; proxy_http_version 1.1; proxy_set_header Connection ""; }
            }
            """);
        IPEndPoint[] proxies = [node.Endpoint, haproxy.Endpoint, nginx.Endpoint];
        var rounds = Enumerable.Range(0, Rounds).Select(_ => Array.ConvertAll(proxies, RunRound)).ToList();
        return [.. proxies.Select((_, index) => new ReconnectResult(
            Median(round => round[index].Connected), Median(round => round[index].New), Median(round => round[index].Crowd)))];

        double Median(Func<ReconnectResult[], double> value) => rounds.Select(value).Order().ElementAt(Rounds / 2);
    }

    public void Dispose()
    {
        _certificate.Dispose();
        File.Delete(_file);
    }

    private static void Request(SslStream connection)
    {
        connection.Write("GET / HTTP/1.1\r\nHost: site.test\r\n\r\n"u8);
        var response = new byte[4096];
        for (var length = 0; !response.AsSpan(0, length).EndsWith("hello"u8);)
            length += connection.ReadAtLeast(response.AsSpan(length), 1);
    }

    // On a new thread, which belongs to the namespace of its creator.
    private static Task<double> FindLongestWait(Action visit, ManualResetEventSlim done) => Task.Factory.StartNew(
        () =>
        {
            var longest = 0.0;
            while (!done.Wait(20))
            {
                var watch = Stopwatch.StartNew();
                visit();
                longest = Math.Max(longest, watch.Elapsed.TotalSeconds);
            }

            return longest;
        },
        TaskCreationOptions.LongRunning);

    private ReconnectResult RunRound(IPEndPoint proxy)
    {
        using var held = TlsClient.Connect(proxy, _certificate);
        Request(held);
        using var done = new ManualResetEventSlim();
        var connected = FindLongestWait(() => Request(held), done);
        var fresh = FindLongestWait(() => VisitOnce(proxy), done);
        var watch = Stopwatch.StartNew();
        var output = Tools.RunAndReadOutput(
            "taskset", "-c", "0", "h2load", $"-c{Clients}", $"-n{Clients}", $"--connect-to={proxy}", $"https://{Host}:{proxy.Port}/");
        var crowd = watch.Elapsed.TotalSeconds;
        done.Set();
        var result = new ReconnectResult(connected.Result, fresh.Result, crowd);
        return output.Contains($"{Clients} 2xx", StringComparison.Ordinal)
            ? result
            : throw new BenchException($"the proxy at {proxy} has not served the whole crowd: {output}");
    }

    private void VisitOnce(IPEndPoint proxy)
    {
        using var connection = TlsClient.Connect(proxy, _certificate);
        Request(connection);
    }
}
