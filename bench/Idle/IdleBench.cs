using System.Diagnostics;
using HaActors.Lab.Network;

namespace HaActors.Bench.Idle;

/// <summary>
/// Compares the start and the idle cost of a pair with an earlier version, and with HAProxy and keepalived. The starts take turns. The idle
/// pairs run concurrently, because a machine's speed varies from minute to minute.
/// </summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
/// <param name="commit">The commit of the earlier version, which <c>./ha</c> has built.</param>
internal sealed class IdleBench(string programs, string commit)
{
    private const int FewSites = 10, ManySites = 1000, Starts = 3, StatusRuns = 5;

    // After it starts, a node recompiles its hot code and then releases the compiler's memory.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan MeasureTime = TimeSpan.FromSeconds(30);

    private static string FirstAddress => LabCluster.AddressOf("h1");

    public int Run()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("this benchmark creates network namespaces and must run as root");
        Tools.EnsureInstalled("haproxy", "haproxy");
        Tools.EnsureInstalled("keepalived", "keepalived");
        using var current = new HaActorsSite("habenchidle", programs);
        using var earlier = new HaActorsSite("habenchearlier", Path.Combine(programs, "..", "earlier", commit, "bin"));
        using var haproxy = new HaproxySite("habenchpeer");
        var costs = Measure([current, earlier, haproxy]);

        Console.WriteLine($"| | this build | {commit} | HAProxy with keepalived | share of {commit} |\n|---|---|---|---|---|");
        Print("start to the first request, s", costs, cost => cost.StartSeconds);
        Print("the same with 1,000 sites, s", costs, cost => cost.LargeStart.Seconds);
        Print("its CPU time, s", costs, cost => cost.LargeStart.CpuSeconds);
        Print("start of the first host to the first request at the VIP, s", costs, cost => cost.VipSeconds);
        Print("idle member: CPU, ms per second", costs, cost => cost.Idle.CoreShare * 1000);
        Print("idle member: own memory, MB", costs, cost => cost.Idle.Megabytes);
        Print("status, s", costs, cost => cost.StatusSeconds);
        return 0;
    }

    /// <summary>Returns one result for each site.</summary>
    public static IdleCost[] Measure(IdleSite[] sites)
    {
        Console.Error.WriteLine("bench: measuring the starts");
        var small = Median(sites, Starts, site => MeasureStart(site, FewSites).Seconds);
        var large = Array.ConvertAll(sites, site => MeasureStart(site, ManySites));
        var vip = Array.ConvertAll(sites, StartPair);
        Console.Error.WriteLine($"bench: leaving the pairs idle for {(SettleTime + MeasureTime).TotalSeconds} s");
        var idle = MeasureIdle(sites);
        var status = Median(sites, StatusRuns, site => site.MeasureStatusSeconds());
        return [.. sites.Select((_, i) => new IdleCost(small[i], large[i], vip[i], idle[i], status[i]))];
    }

    private static (double Seconds, double Cpu) MeasureStart(IdleSite site, int count)
    {
        site.Reset();
        var watch = site.Start("h1", count);
        site.AwaitResponse(FirstAddress);
        var result = (watch.Elapsed.TotalSeconds, site.Cpu.TotalSeconds);
        site.Dispose();
        return result;
    }

    private static double StartPair(IdleSite site)
    {
        site.Reset();
        var watch = site.Start("h1", FewSites);
        site.AwaitResponse(IdleSite.Vip);
        watch.Stop();
        site.Start("h2", FewSites);
        site.AwaitResponse(LabCluster.AddressOf("h2"));
        return watch.Elapsed.TotalSeconds;
    }

    private static (double CoreShare, double Megabytes)[] MeasureIdle(IdleSite[] sites)
    {
        Thread.Sleep(SettleTime);
        var before = Array.ConvertAll(sites, site => site.Cpu);
        var watch = Stopwatch.StartNew();
        Thread.Sleep(MeasureTime);
        var costs = sites.Zip(before, (site, start) => ((site.Cpu - start) / watch.Elapsed, site.OwnMegabytes)).ToArray();
        if (!sites.All(site => site.IsPair()))
            throw new BenchException("a pair lacks a member or one owner of its VIP, so the idle figures are not valid");
        return costs;
    }

    private static double[] Median(IdleSite[] sites, int runs, Converter<IdleSite, double> measure)
    {
        var rounds = Enumerable.Range(0, runs).Select(_ => Array.ConvertAll(sites, measure)).ToList();
        return [.. sites.Select((_, index) => rounds.Select(round => round[index]).Order().ElementAt(runs / 2))];
    }

    private static void Print(string row, IdleCost[] costs, Converter<IdleCost, double> select)
    {
        var values = Array.ConvertAll(costs, select);
        var cells = values.Append(values[0] / values[1]).Select(value => double.IsNaN(value) ? "" : $"{value:0.00}");
        Console.WriteLine($"| {row} | {string.Join(" | ", cells)} |");
    }
}
