using System.Collections.Concurrent;
using System.Diagnostics;
using HaActors.Bench.Health;

namespace HaActors.Bench.Servers;

/// <summary>Counts what clients see while servers fail. Each fault has its own site, and all faults of a contender run together.</summary>
internal static class ServerFaultBench
{
    public const double RequestsPerFault = Rate * FaultSite.WatchedSeconds;

    private const int Rate = 20;
    private const int MaxFailed = 50;
    private const int NameWidth = 38;
    private const int CellWidth = 15;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(90);

    /// <returns>1 if HaActors misses its target.</returns>
    public static int Run(string programs, bool isAlone)
    {
        Tools.EnsureInstalled("haproxy", "haproxy");
        Tools.EnsureInstalled("nginx", "nginx-light");
        Tools.EnsureInstalled("nft", "nftables");
        var contenders = FaultContender.ListAll(programs)[..(isAlone ? 1 : ^0)];
        var columns = Array.ConvertAll(contenders, Measure);

        Console.WriteLine($"Requests that failed / took more than 1 s, of {RequestsPerFault} per fault; a fifth are POSTs");
        PrintRow("", contenders.Select(contender => contender.Name));
        foreach (var fault in FaultScenario.All)
        {
            var name = fault.IsInSum ? fault.Name : $"{fault.Name} (not in the sum)";
            PrintRow(name, columns.Select(column => $"{column[fault].Failed}/{column[fault].Slow}"));
        }

        var failed = Array.ConvertAll(columns, SumFailed);
        var repeated = Array.ConvertAll(columns, column => column.Values.Sum(result => result.RepeatedPosts));
        var total = RequestsPerFault * FaultScenario.All.Count(fault => fault.IsInSum);
        PrintRow($"failed, of {total}", failed.Select(count => $"{count}"));
        PrintRow("repeated requests, in all rows", columns.Select(column => $"{column.Values.Sum(result => result.Repeated)}"));
        PrintRow("repeated POSTs", repeated.Select(count => $"{count}"));
        var busy = Array.ConvertAll(columns, column => column[FaultScenario.Busy]);
        PrintRow("repeated on busy servers", busy.Select(result => $"{result.Repeated}"));
        PrintRow($"users moved from busy servers, of {FaultSite.Users}", busy.Select(result => $"{result.MovedUsers}"));
        if (columns.Any(column => column[FaultScenario.None] is not { Failed: 0, Slow: 0 }))
            Console.WriteLine("Requests failed or were slow without a fault. Run the benchmark again when the machine is less busy.");

        var isMet = failed[0] <= MaxFailed && repeated[0] == 0 && busy[0] is { Repeated: 0, MovedUsers: 0 };
        Console.WriteLine(
            $"Target of at most {MaxFailed} failed, no repeated POST and no harm to busy servers: {(isMet ? "met" : "missed")}");
        return isMet ? 0 : 1;
    }

    public static int SumFailed(Dictionary<FaultScenario, FaultResult> results) =>
        results.Where(each => each.Key.IsInSum).Sum(each => each.Value.Failed);

    /// <summary>Runs all faults. The calling thread stays in the benchmark's network namespace.</summary>
    public static Dictionary<FaultScenario, FaultResult> Measure(FaultContender contender)
    {
        Console.Error.WriteLine($"bench: {contender.Name}, about 40 s");
        using var network = new LoopbackNamespace("habench-servers");
        var steps = new List<(double Seconds, Action Action)>();
        var sites = FaultScenario.All
            .Select((fault, number) => new FaultSite(number, fault, (at, action) => steps.Add((at, action)))).ToList();
        var servers = sites.SelectMany(site => site.Servers).ToList();
        servers.ForEach(server => server.Start());
        sites.ForEach(site => site.Plan(Rate));
        var folder = Directory.CreateTempSubdirectory("haactors-bench-");
        var command = contender.CreateCommand(sites, folder.FullName);
        using var proxy = Tools.Start(command[0], command[1..]);
        try
        {
            var output = CollectOutput(proxy);
            AwaitSites(contender, proxy, sites, output);
            RunSteps(steps);
            var results = sites.ToDictionary(site => site.Fault, site => site.Finish());
            return proxy.HasExited
                ? throw new BenchException($"{contender.Name} ended with status {proxy.ExitCode}: {string.Join('\n', output.TakeLast(30))}")
                : results;
        }
        finally
        {
            proxy.Kill(entireProcessTree: true);
            proxy.WaitForExit();
            servers.ForEach(server => server.Stop(isGraceful: false));
            folder.Delete(recursive: true);
        }
    }

    private static void PrintRow(string name, IEnumerable<string> cells) =>
        Console.WriteLine(name.PadRight(NameWidth) + string.Concat(cells.Select(cell => cell.PadLeft(CellWidth))));

    private static ConcurrentQueue<string?> CollectOutput(Process proxy)
    {
        // The output must be read, because a full pipe would block the proxy.
        var output = new ConcurrentQueue<string?>();
        proxy.OutputDataReceived += (_, line) => output.Enqueue(line.Data);
        proxy.ErrorDataReceived += (_, line) => output.Enqueue(line.Data);
        proxy.BeginOutputReadLine();
        proxy.BeginErrorReadLine();
        return output;
    }

    private static void AwaitSites(FaultContender contender, Process proxy, List<FaultSite> sites, ConcurrentQueue<string?> output)
    {
        var start = Stopwatch.GetTimestamp();
        while (!sites.TrueForAll(site => site.SendAsync("GET /health").GetAwaiter().GetResult().Status == 200))
        {
            if (proxy.HasExited || Stopwatch.GetElapsedTime(start) > StartTimeout)
                throw new BenchException($"{contender.Name} does not serve the sites: {string.Join('\n', output.TakeLast(10))}");
            Thread.Sleep(200);
        }
    }

    // All steps run on this thread, because only its new sockets belong to the namespace.
    private static void RunSteps(List<(double Seconds, Action Action)> steps)
    {
        var start = Stopwatch.GetTimestamp();
        foreach (var (seconds, action) in steps.OrderBy(step => step.Seconds))
        {
            var wait = TimeSpan.FromSeconds(seconds + FaultSite.WarmUpSeconds) - Stopwatch.GetElapsedTime(start);
            if (wait > TimeSpan.Zero)
                Thread.Sleep(wait);
            action();
        }
    }
}
