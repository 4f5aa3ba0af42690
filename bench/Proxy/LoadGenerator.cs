using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace HaActors.Bench.Proxy;

/// <summary>
/// The load generators: wrk and h2load for saturation, Programs/client.c for fixed rates and TLS handshakes, and an in-process reader for
/// bulk transfers. A failed request invalidates the run and throws <see cref="BenchException"/>.
/// </summary>
internal sealed partial class LoadGenerator(Workspace workspace)
{
    private const int Connections = 64;
    private const int StreamConnections = 16;
    private const int HandshakeConnections = 16;
    private const int ReadBytes = 512 * 1024;
    private const int StallMilliseconds = 5000;
    private const int BulkMegabytes = 1000;

    private static readonly double[] Percentiles = [0.5, 0.99, 0.999];

    /// <summary>
    /// The TLS parameters that the test client (Programs/client.c) negotiated with each proxy, keyed by the proxy's name.
    /// </summary>
    public Dictionary<string, string> Negotiated { get; } = [];

    /// <summary>Sends requests as fast as responses arrive.</summary>
    public RunResult Saturate(Scenario scenario, Contender proxy, int seconds)
    {
        if (scenario is { UsesTls: true, Reconnects: true })
            return RunClient(scenario, proxy, seconds, 1, rate: 0).Single().Run with { Latencies = [] };
        var (clock, started) = (proxy.StartCpuClock(), TimeProvider.System.GetTimestamp());
        var target = proxy.EndpointOf(scenario.Service);
        if (scenario.Service == Service.Bulk)
        {
            Download(target, BulkMegabytes * 1_000_000L);
            var elapsed = TimeProvider.System.GetElapsedTime(started);
            return new RunResult(clock().All.TotalMicroseconds / BulkMegabytes, BulkMegabytes / elapsed.TotalSeconds, []);
        }

        var url = $"{(scenario.UsesTls ? "https" : "http")}://{target}{scenario.Path}";
        var requests = scenario.Streams > 0 ? RunH2load(scenario, url, seconds) : RunWrk(scenario, url, seconds);
        return new RunResult(clock().All.TotalMicroseconds / requests, (double)requests / seconds, []);
    }

    /// <summary>
    /// Runs Programs/client.c, and yields, for each interval, the result and the CPU time that the proxy's JIT compiler used.
    /// </summary>
    /// <param name="seconds">The length of one interval.</param>
    /// <param name="rate">Requests per second; 0 for as many as possible.</param>
    public IEnumerable<(RunResult Run, TimeSpan Compiler)> RunClient(
        Scenario scenario, Contender proxy, int seconds, int intervals, int rate)
    {
        (string Flag, bool IsSet)[] flags =
            [("-t", scenario.UsesTls), ("-2", scenario.Streams > 0), ("-n", scenario.Reconnects), ("-s", scenario.Resumes)];
        using var process = Origin.StartOnOtherCpus(
        [
            workspace.Client, $"-p{proxy.EndpointOf(scenario.Service).Port}", $"-u{scenario.Path}", $"-d{seconds}", $"-i{intervals}",
            $"-r{rate}", $"-c{(scenario.Reconnects ? HandshakeConnections : Connections)}",
            .. flags.Where(each => each.IsSet).Select(each => each.Flag), .. HeaderArguments(scenario),
        ]);
        var parameters = ReadLine();
        if (scenario.UsesTls)
            Negotiated[proxy.Name] = parameters;
        for (var (i, clock) = (0, proxy.StartCpuClock()); i < intervals; i++)
        {
            var line = ReadLine();
            var (all, compiler) = clock();
            clock = proxy.StartCpuClock();
            double[] sorted = [.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(each => (double)ParseNumber(each)).Order()];
            double[] latencies = [.. Percentiles.Select(share => sorted[(int)(share * sorted.Length)])];
            yield return (new RunResult(all.TotalMicroseconds / sorted.Length, (double)sorted.Length / seconds, latencies), compiler);
        }

        process.WaitForExit();

        string ReadLine() => process.StandardOutput.ReadLine()
            ?? throw new BenchException($"{scenario.Name}, {proxy.Name}: {process.StandardError.ReadToEnd().Trim()}");
    }

    private static long RunWrk(Scenario scenario, string url, int seconds)
    {
        string[] close = scenario.Reconnects ? ["-H", "Connection: close"] : [];
        var report = RunAndReadOutput(["wrk", "-t1", $"-c{Connections}", $"-d{seconds}s", "--timeout=10s", .. close, url]);
        // wrk prints its error counters only if there were errors, so a report without them means success.
        return WrkLineRegex().Match(report) is { Success: true } match && !report.Contains("Socket errors") && !report.Contains("Non-2xx")
            ? ParseNumber(match.Groups[1].Value)
            : throw new BenchException($"wrk saw errors: {report}");
    }

    private static long RunH2load(Scenario scenario, string url, int seconds)
    {
        var report = RunAndReadOutput(
            ["h2load", "-t1", $"-c{StreamConnections}", $"-m{scenario.Streams}", $"-D{seconds}", .. HeaderArguments(scenario), url]);
        return H2loadLineRegex().Match(report) is { Success: true } match
            ? ParseNumber(match.Groups[1].Value)
            : throw new BenchException($"h2load saw errors: {report}");
    }

    private static IEnumerable<string> HeaderArguments(Scenario scenario) => scenario.Headers.Select(header => $"-H{header}");

    private static long ParseNumber(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Reads a number of bytes as fast as they come.</summary>
    private static void Download(IPEndPoint target, long bytes)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = StallMilliseconds };
        socket.Connect(target);
        var buffer = new byte[ReadBytes];
        for (var left = bytes; left > 0;)
        {
            var got = socket.Receive(buffer, SocketFlags.None, out var error);
            if (got <= 0)
                throw new BenchException($"{target} stopped with {left} bytes missing: {error}");
            left -= got;
        }

        socket.LingerState = new LingerOption(enable: true, seconds: 0);
    }

    private static string RunAndReadOutput(string[] command)
    {
        using var process = Origin.StartOnOtherCpus(command);
        var errors = process.StandardError.ReadToEndAsync();
        var report = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? report : throw new BenchException($"{command[0]} failed: {report}{errors.Result}");
    }

    [GeneratedRegex(@"([1-9]\d*) succeeded, 0 failed")]
    private static partial Regex H2loadLineRegex();

    [GeneratedRegex(@"([1-9]\d*) requests in ")]
    private static partial Regex WrkLineRegex();
}
