using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Proxy;
using HaActors.Proxy.Log;

namespace HaActors.Bench.Proxy;

/// <summary>
/// Counts garbage collections during a minute of requests. It runs only the data plane, in this process, because the actors of a full node
/// would allocate.
/// </summary>
internal static class SteadyLoad
{
    public const string Name = "steady load";

    private const int Seconds = 60, WarmUpSeconds = 6;

    /// <summary>Runs the measurement and returns the result as one line of the report.</summary>
    public static string Measure(Workspace workspace)
    {
        using var log = new SessionLog(new FileSink(Path.Combine(workspace.Folder, "steady.log")));
        using var plane = new DataPlane(1, log);
        var (http, tcp) = (OpenFrontend(plane, "http", new HttpSettings { ForwardedFor = true }), OpenFrontend(plane, "tcp", null));
        SendRequests(WarmUpSeconds);
        var before = ReadGcCounts();
        SendRequests(Seconds);
        int[] counts = [.. ReadGcCounts().Zip(before, (now, then) => now - then)];
        return $"{Seconds} s of steady load: {counts[0]} collections of generation 0, {counts[1]} of 1, {counts[2]} of 2  "
            + $"{(counts[1] + counts[2] == 0 ? "met" : "missed")} (none of 1 and 2)";

        void SendRequests(int seconds)
        {
            Tools.RunAndReadOutput("wrk", "-t1", "-c64", $"-d{seconds / 3}s", $"http://{http}/100");
            Tools.RunAndReadOutput("wrk", "-t1", "-c64", $"-d{seconds / 3}s", "-H", "Connection: close", $"http://{http}/100k");
            Tools.RunAndReadOutput("wrk", "-t1", "-c64", $"-d{seconds / 3}s", $"http://{tcp}/100");
        }
    }

    private static int[] ReadGcCounts() => [.. Enumerable.Range(0, GC.MaxGeneration + 1).Select(GC.CollectionCount)];

    private static IPEndPoint OpenFrontend(DataPlane plane, string name, HttpSettings? http)
    {
        var local = Endpoints.FindFreeEndpoint();
        var timeouts = new TrafficTimeouts(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(120), TimeSpan.FromSeconds(120));
        ImmutableArray<PoolServer> servers = [.. Endpoints.Web.Select((server, i) => new PoolServer($"s{i}", server, 100))];
        plane.ReplacePool(
            new ServerPool(name, BalanceAlgorithm.RoundRobin, servers) { Http = new HttpPoolSettings { Reuse = HttpReuse.Always } });
        plane.OpenFrontend(new FrontendSettings(name, [local], name, Tools.MaxConnections() / 2, timeouts) { Http = http });
        return local;
    }
}
