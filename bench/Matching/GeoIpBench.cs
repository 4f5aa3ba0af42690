using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using HaActors.Bench.Health;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Matching;

/// <summary>
/// Compares the CPU time for finding a client's country and autonomous system with that of nginx's module geoip2. Each proxy responds with
/// both values on one port, and with a fixed text on another. A trusted proxy's header names a different client in each request.
/// </summary>
internal static partial class GeoIpBench
{
    private const int NetworkCount = 200_000, ClientCount = 100_000, NodePort = 8000, NginxPort = 8010;
    private const string Address = LoopbackNamespace.Address;

    // Pipelined, so that the kernel's work does not hide the lookups.
    private const string Requests = """
        local batches, next = {}, 0
        function init(arguments)
          local batch = {}
          for client in io.lines(arguments[1]) do
            batch[#batch + 1] = wrk.format(nil, "/", { ["X-Forwarded-For"] = client })
            if #batch == 20 then batches[#batches + 1] = table.concat(batch); batch = {} end
          end
        end
        function request()
          next = next % #batches + 1
          return batches[next]
        end
        """;

    /// <param name="isTrial">True for a single round with a small file, without a warm-up.</param>
    public static int Run(string programs, bool isTrial)
    {
        (string File, string Package)[] requirements =
        [
            ("nginx", "nginx-light"), ("wrk", "wrk"), ("curl", "curl"),
            ("/usr/share/doc/libmaxmind-db-writer-perl/copyright", "libmaxmind-db-writer-perl"),
            ("/usr/lib/nginx/modules/ngx_http_geoip2_module.so", "libnginx-mod-http-geoip2"),
        ];
        foreach (var (file, package) in requirements)
            Tools.EnsureInstalled(file, package);
        var folder = Directory.CreateTempSubdirectory("haactors-bench-").FullName;
        try
        {
            WriteInputs(folder, isTrial ? 1000 : NetworkCount);
            using var network = new LoopbackNamespace("habench-geoip");
            return Compare(programs, folder, isTrial);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void WriteInputs(string folder, int networkCount)
    {
        var random = new Random(1);
        var networks = GeoIpDatabase.CreateNetworks(random, networkCount);
        GeoIpDatabase.Write($"{folder}/geo.mmdb", GeoIpDatabase.Describe(random, networks));
        var clients = Enumerable.Range(0, ClientCount).Select(_ => GeoIpDatabase.PickAddress(random, networks[random.Next(networkCount)]));
        File.WriteAllLines($"{folder}/clients", clients.Select(client => $"{client}"));
        File.WriteAllText($"{folder}/requests.lua", Requests);
        File.WriteAllText($"{folder}/node.conf", $$"""
            ha.node { name = bench, interface = lo, address = {{Address}}, threads = 1 }
            ha.admin.pbm.socket = "{{folder}}/pbm"
            ha.clients { trusted-proxies = [{{Address}}], country-file = "{{folder}}/geo.mmdb", asn-file = "{{folder}}/geo.mmdb" }
            ha.frontend-defaults.mode = http
            ha.frontends.plain { bind = "{{Address}}:{{NodePort}}", rules = ["return 200 text/plain lf-string 'DE 1400000000'"] }
            ha.frontends.geoip { bind = "{{Address}}:{{NodePort + 1}}", rules = ["return 200 text/plain lf-string '%[country] %[asn]'"] }
            """);
        File.WriteAllText($"{folder}/nginx.conf", $$"""
            load_module /usr/lib/nginx/modules/ngx_http_geoip2_module.so;
            daemon off; master_process off; pid {{folder}}/nginx.pid; error_log stderr;
            events { }
            http {
                access_log off; keepalive_requests 100000000;
                set_real_ip_from {{Address}}; real_ip_header X-Forwarded-For;
                geoip2 {{folder}}/geo.mmdb { $country country iso_code; $asn autonomous_system_number; }
                server { listen {{Address}}:{{NginxPort}}; return 200 "DE 1400000000"; }
                server { listen {{Address}}:{{NginxPort + 1}}; return 200 "$country $asn"; }
            }
            """);
    }

    private static int Compare(string programs, string folder, bool isTrial)
    {
        using var node = Start(folder, "node", Path.Combine(programs, "haactors"), "node", "--config", $"{folder}/node.conf");
        using var nginx = Start(folder, "nginx", "nginx", "-p", folder, "-c", $"{folder}/nginx.conf");
        try
        {
            AwaitSameResponse(folder);
            (Process Proxy, int Port)[] variants = [(node, NodePort), (node, NodePort + 1), (nginx, NginxPort), (nginx, NginxPort + 1)];
            for (var step = 0; step < (isTrial ? 0 : 6); step++)
                Measure(folder, node, NodePort + (step % 2), seconds: 3);
            var rounds = Enumerable.Range(0, isTrial ? 1 : 12)
                .Select(_ => Array.ConvertAll(variants, each => Measure(folder, each.Proxy, each.Port, seconds: 1))).ToList();
            Console.WriteLine("| CPU time per request, least | without lookups | with country and AS | the lookups |\n|---|---|---|---|");
            var (ours, theirs) = (PrintRow("haactors", 0), PrintRow("nginx with geoip2", 2));
            return ours <= theirs ? 0 : 1;

            double PrintRow(string name, int first)
            {
                // Other processes can only add time.
                var (plain, located) = (rounds.Min(round => round[first]), rounds.Min(round => round[first + 1]));
                var lookups = located - plain;
                Console.WriteLine($"| {name} | {plain:0.00} µs | {located:0.00} µs | {lookups:0.00} µs |");
                return lookups;
            }
        }
        finally
        {
            Tools.Stop(node);
            Tools.Stop(nginx);
        }
    }

    private static Process Start(string folder, string name, params string[] command) =>
        Shell.Start($"{folder}/{name}.log", "taskset", ["-c", "0", .. command]);

    private static void AwaitSameResponse(string folder)
    {
        var header = $"X-Forwarded-For: {File.ReadLines($"{folder}/clients").First()}";
        for (var attempt = 0; attempt < 120; attempt++)
        {
            if (Get(NodePort + 1) is { Length: > 3 } ours && ours == Get(NginxPort + 1))
                return;
            Thread.Sleep(500);
        }

        var logs = File.ReadAllText($"{folder}/node.log") + File.ReadAllText($"{folder}/nginx.log");
        throw new BenchException($"the proxies do not agree: {logs}");

        string Get(int port) => Shell.Try("curl", "-sf", "--noproxy", "*", "-H", header, $"http://{Address}:{port}/").Output;
    }

    /// <summary>Returns the CPU time per request in µs.</summary>
    private static double Measure(string folder, Process proxy, int port, int seconds)
    {
        var clock = new ProcessTree(proxy.Id).StartCpuClock();
        var report = Tools.RunAndReadOutput(
            "taskset", "-c", $"{Environment.ProcessorCount - 1}", "wrk", "-t1", "-c16", $"-d{seconds}s", "-s", $"{folder}/requests.lua",
            $"http://{Address}:{port}/", "--", $"{folder}/clients");
        var (all, compiler) = clock();
        return RequestCount().Match(report) is { Success: true } match && !report.Contains("Non-2xx")
            ? (all - compiler).TotalMicroseconds / long.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)
            : throw new BenchException($"wrk saw errors: {report}");
    }

    [GeneratedRegex(@"(\d+) requests in")]
    private static partial Regex RequestCount();
}
