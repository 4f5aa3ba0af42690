using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace HaActors.Bench.Health;

/// <summary>
/// Compares a HaActors node with HAProxy, each in turn running TCP checks on the same servers once per second. Measures CPU per check and
/// the drift of the check interval.
/// </summary>
internal sealed class HealthBench(string programs, HealthBenchOptions options)
{
    private const double IntervalMilliseconds = 1000;
    private const double MaxCoreShare = 0.4;
    private const double MaxDriftMilliseconds = 100;
    private const double MinRateShare = 0.95;

    private sealed record RunResult(
        string Name, double Core, double MicrosecondsPerCheck, double Checks, double P99, double P999, double Worst);

    /// <returns>The exit status: 1 if a target was missed.</returns>
    public int Execute()
    {
        Tools.EnsureInstalled("haproxy", "haproxy");
        Tools.EnsureInstalled("tcpdump", "tcpdump");
        Tools.EnsureInstalled("taskset", "util-linux");
        var folder = Directory.CreateTempSubdirectory("haactors-bench-").FullName;
        try
        {
            using var network = new LoopbackNamespace();
            using var servers = new CheckedServers(options.Servers);
            using var capture = new SynCapture(options.Servers, servers.Port);
            var runs = new List<RunResult>();
            for (var round = 0; round < options.Rounds; round++)
            {
                runs.Add(Measure(() => Checker.StartHaProxy(servers.Endpoints, folder), capture));
                runs.Add(Measure(() => Checker.StartHaActors(servers.Endpoints, programs, folder), capture));
            }

            return PrintReport(runs);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private RunResult Measure(Func<Checker> start, SynCapture capture)
    {
        using var checker = start();
        Thread.Sleep(options.WarmUp);
        var before = checker.Cpu;
        var clock = Stopwatch.StartNew();
        var seen = capture.ObserveChecks(options.Measured);
        var seconds = clock.Elapsed.TotalSeconds;
        var used = checker.Cpu - before;
        if (seen.Intervals.Length == 0)
            throw new BenchException($"{checker.Name} checked nothing");
        double[] drift = [.. seen.Intervals.Select(interval => Math.Abs(interval - IntervalMilliseconds)).Order()];
        var run = new RunResult(
            checker.Name,
            used.TotalSeconds / seconds,
            used.TotalMicroseconds / seen.Checks,
            seen.Checks / seconds,
            drift[(int)(drift.Length * 0.99)],
            drift[(int)(drift.Length * 0.999)],
            drift[^1]);
        Console.Error.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"bench: {run.Name}: {run.Checks:0} checks/s, {run.MicrosecondsPerCheck:0.0} µs each, {run.Core:0.00} of a core, "
            + $"drift p99 {run.P99:0.0} ms"));
        return run;
    }

    private int PrintReport(List<RunResult> runs)
    {
        var csv = new StringBuilder("contender,core,us_per_check,checks_per_second,drift_p99_ms,drift_p999_ms,drift_max_ms\n");
        Console.WriteLine($"{"contender",-12}{"checks/s",10}{"of a core",11}{"µs/check",10}{"drift p99",11}{"p99.9",11}{"max",11}");
        foreach (var run in runs)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{run.Name,-12}{run.Checks,10:0}{run.Core,11:0.00}{run.MicrosecondsPerCheck,10:0.0}{run.P99,8:0.0} ms{run.P999,8:0.0} "
                + $"ms{run.Worst,8:0.0} ms"));
            csv.Append(
                CultureInfo.InvariantCulture,
                $"{run.Name},{run.Core:0.000},{run.MicrosecondsPerCheck:0.00},{run.Checks:0},{run.P99:0.0},{run.P999:0.0},"
                + $"{run.Worst:0.0}\n");
        }

        Console.WriteLine(
            $"load of this machine (1, 5, 15 minutes): {string.Join(' ', File.ReadAllText("/proc/loadavg").Split(' ')[..3])}");
        var file = Path.Combine("artifacts", "bench", "health.csv");
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, csv.ToString());
        RunResult[] ours = [.. runs.Where(run => run.Name == "haactors")];
        double perCheck = Median(ours), theirs = Median(runs.Where(run => run.Name == "haproxy"));
        // Extrapolate to the full rate, so that a checker does not look efficient merely because a busy machine made it run fewer checks.
        var core = perCheck * options.Servers / 1e6;
        var starved = runs.FirstOrDefault(run => run.Checks < options.Servers * MinRateShare);
        if (starved is not null)
        {
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{starved.Name} reached only {starved.Checks:0} of "
                + $"{options.Servers} checks/s: this machine is too busy to measure drift"));
        }

        var isCheap = core <= MaxCoreShare;
        var isSteady = ours.All(run => run.P999 <= MaxDriftMilliseconds);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{options.Servers} checks/s: {core:0.00} of a core, at most {MaxCoreShare}: {MetOrMissed(isCheap)}; "
                + $"{perCheck / theirs:0.00} of HAProxy's CPU; drift of 99.9 % at most {MaxDriftMilliseconds} ms: "
                + $"{MetOrMissed(isSteady)}"));
        return isCheap && isSteady ? 0 : 1;
    }

    private static double Median(IEnumerable<RunResult> runs)
    {
        double[] sorted = [.. runs.Select(run => run.MicrosecondsPerCheck).Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private static string MetOrMissed(bool isMet) => isMet ? "met" : "missed";
}
