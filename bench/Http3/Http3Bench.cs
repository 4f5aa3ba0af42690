using System.Globalization;
using HaActors.Lab.Network;

namespace HaActors.Bench.Http3;

/// <summary>
/// The CPU time of proxying a request from HTTP/3 to nginx. The proxies have one thread each and take turns. The client is gtlsclient, with
/// one connection at a time. It always sends the server name localhost to a numeric address.
/// </summary>
internal static class Http3Bench
{
    private const string Address = "10.77.0.11";
    private const string Origin = "10.77.0.1:8080";
    private const int WarmUpRounds = 3;
    private const int Rounds = 5;

    private static readonly (int Bytes, int Requests)[] Loads = [(100, 8000), (1 << 20, 80)];

    public static int Run(string programs)
    {
        LabNetwork.EnsureRoot();
        LabNetwork.Create(new Dictionary<string, string> { ["client"] = "10.77.0.1/24", ["proxy"] = $"{Address}/24" });
        try
        {
            StartOrigin();
            var proxies = StartProxies(programs).ToList();
            proxies.ForEach(AwaitResponse);
            foreach (var (bytes, requests) in Loads)
            {
                var times = Enumerable.Range(0, WarmUpRounds + Rounds).SelectMany(_ => proxies)
                    .ToLookup(proxy => proxy.Name, proxy => Measure(proxy, bytes, requests));
                foreach (var proxy in times)
                {
                    var sorted = proxy.Skip(WarmUpRounds).Order().ToList();
                    Console.WriteLine($"{bytes,8} bytes  {proxy.Key,-9} {sorted[Rounds / 2],8:0.0} µs ({sorted[0]:0.0}-{sorted[^1]:0.0})");
                }
            }

            return 0;
        }
        finally
        {
            LabNetwork.Remove();
        }
    }

    private static double Measure(Contender proxy, int bytes, int requests)
    {
        var served = CountServed();
        var received = CountReceivedBytes();
        var clock = proxy.Processes.StartCpuClock();
        RunOnClient("gtlsclient", "--quiet", "--exit-on-all-streams-close", $"--nstreams={requests}",
            Address, $"{proxy.Port}", $"https://localhost/{bytes}");
        var (all, compiler) = clock();
        if (CountServed() - served < requests || CountReceivedBytes() - received < (long)bytes * requests)
            throw new BenchException($"{proxy.Name} did not serve all {requests} requests for {bytes} bytes");
        return (all - compiler).TotalMicroseconds / requests;
    }

    private static long CountServed() => new FileInfo(PathOf("served")).Length;

    private static long CountReceivedBytes() =>
        long.Parse(RunOnClient("cat", "/sys/class/net/eth0/statistics/rx_bytes"), CultureInfo.InvariantCulture);

    private static void AwaitResponse(Contender proxy) => RunOnClient(
        "curl", "-fksS", "--noproxy", "*", "--retry", "50", "--retry-delay", "1", "--retry-all-errors",
        "--resolve", $"localhost:{proxy.Port}:{Address}", $"https://localhost:{proxy.Port}/{Loads[0].Bytes}");

    // Its log has one byte for each request.
    private static void StartOrigin()
    {
        foreach (var (bytes, _) in Loads)
            File.WriteAllBytes(PathOf($"{bytes}"), new byte[bytes]);
        Start("client", "nginx", ["nginx", "-e", "stderr", "-c"], $$"""
            daemon off; master_process off; pid {{PathOf("nginx.pid")}};
            events { worker_connections 4096; }
            http {
                log_format count ""; access_log {{PathOf("served")}} count; sendfile on; keepalive_requests 1000000;
                server { listen {{Origin}}; root {{LabNetwork.StateFolder}}; }
            }
            """);
    }

    private static IEnumerable<Contender> StartProxies(string programs)
    {
        var pem = PathOf("lab.pem");
        Shell.Run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost",
            "-addext", "subjectAltName=DNS:localhost", "-keyout", pem, "-out", pem);
        var node = new LabNode("proxy", Address, programs);
        using var cluster = new LabCluster([node]);
        cluster.Start($$"""
            ha.node.threads = 1
            ha.sites."localhost" { to = "{{Origin}}", certificate = "{{pem}}", http3 = on }
            """, slowTimers: false);
        yield return new("HaActors", 443, new ProcessTree(node.ProcessId));

        string[] caddy = ["env", "GOMAXPROCS=1", $"HOME={LabNetwork.StateFolder}", "caddy", "run", "--adapter", "caddyfile", "--config"];
        yield return new("Caddy", 444, Start("proxy", "caddy", caddy, $$"""
            {
                admin off
                auto_https off
            }
            https://localhost:444 {
                tls {{pem}} {{pem}}
                reverse_proxy {{Origin}} {
                    transport http {
                        keepalive_idle_conns_per_host 256
                    }
                }
            }
            """));

        if (!Shell.Run("haproxy", "-vv").Contains("+QUIC", StringComparison.Ordinal))
        {
            Console.WriteLine("HAProxy is left out: the first haproxy on PATH was built without QUIC");
            yield break;
        }

        yield return new("HAProxy", 445, Start("proxy", "haproxy", ["haproxy", "-f"], $"""
            global
                nbthread 1
                maxconn 1000
            listen site
                mode http
                http-reuse always
                bind :445 ssl crt {pem}
                bind quic4@:445 ssl crt {pem} alpn h3
                server origin {Origin}
            """));
    }

    private static ProcessTree Start(string host, string name, string[] command, string configuration)
    {
        var file = PathOf($"{name}.conf");
        File.WriteAllText(file, $"{configuration}\n");
        using var process = Shell.Start(PathOf($"{name}.log"), "ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command, file]);
        return new ProcessTree(process.Id);
    }

    private static string RunOnClient(params string[] command) =>
        Shell.Run("ip", ["netns", "exec", LabNetwork.NamespaceOf("client"), .. command]);

    private static string PathOf(string file) => Path.Combine(LabNetwork.StateFolder, file);

    private sealed record Contender(string Name, int Port, ProcessTree Processes);
}
