namespace HaActors.Bench.Proxy;

/// <summary>
/// Measures a node from the moment that it serves, while the runtime recompiles its hot methods. The node has one core, so the compiler
/// competes with the event loop. The load is the proxy benchmark's "site" scenario, at a fixed rate.
/// </summary>
internal static class FirstMinuteBench
{
    private const int Rate = 3000, IntervalSeconds = 5, Intervals = 12;

    public static int Run(string programs)
    {
        Workspace.Run(programs, Measure);
        return 0;
    }

    private static void Measure(Workspace workspace)
    {
        using var node = Contender.StartHaActors(workspace);
        var site = Scenario.All.Single(scenario => scenario.Service == Service.Site);
        Console.WriteLine($"{site.Name}, {Rate} requests/s");
        Console.WriteLine($"{"until s",8}{"CPU %",8}{"compiler %",12}{"p50 ms",10}{"p99 ms",10}{"p99.9 ms",10}");
        var seconds = 0;
        foreach (var (run, compiler) in new LoadGenerator(workspace).RunClient(site, node, IntervalSeconds, Intervals, Rate))
        {
            seconds += IntervalSeconds;
            Console.WriteLine(
                $"{seconds,8}{run.Cost * run.Rate / 10_000,8:0}{100 * compiler.TotalSeconds / IntervalSeconds,12:0}"
                + string.Concat(run.Latencies.Select(latency => $"{latency / 1000,10:0.00}")));
        }

        Console.WriteLine($"load average: {ProxyReport.LoadAverage}");
    }
}
