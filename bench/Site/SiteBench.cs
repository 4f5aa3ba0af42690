using System.Diagnostics;
using System.Globalization;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Site;

/// <summary>Runs a large site on one machine and checks that a node's cost depends on what changes, not on the size of the site.</summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
internal sealed class SiteBench(string programs)
{
    private const double MaxIdleCpu = 5;      // percent of a core

    private static readonly TimeSpan MaxStartTime = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxReloadTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MeasureTime = TimeSpan.FromSeconds(30);

    private readonly ScenarioReporter _reporter = new();

    /// <returns>The exit status: 1 if a target was missed.</returns>
    public int Run()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("this benchmark creates network namespaces and must run as root");
        LabNetwork.Name = "habenchsite";
        LabNetwork.Remove();
        try
        {
            using var site = new BigSite(programs);
            MeasureStartup(site);
            MeasureIdle(site, "idle");
            MeasureReload(site);
            MeasureVipMoves(site);
            MeasureIdle(site, "idle after planned moves");
            // Pass no scheduler statistics: three nodes with this workload always compete for the CPUs, so their wait time would wrongly be
            // reported as a sign of an overloaded machine.
            return _reporter.PrintSummary(share: default) ? 0 : 1;
        }
        finally
        {
            NodeLogs.Save("site");
            LabNetwork.Remove();
        }
    }

    private void MeasureStartup(BigSite site)
    {
        _reporter.Step("start");
        // Warm up the polling code, so that its JIT compilation does not take a CPU from the nodes.
        for (var warmUp = Stopwatch.StartNew(); warmUp.Elapsed < TimeSpan.FromSeconds(2);)
            _ = site.AddressesPerNode();
        Machine.WaitUntilIdle();
        var sinceStart = Stopwatch.StartNew();
        foreach (var node in site.Nodes)
            node.Start();
        var took = _reporter.Require(WaitTimeout, $"every one of {BigSite.Vips} addresses has an owner", () =>
            !site.Nodes.All(node => node.IsRunning) || (site.HasOwners() && site.AddressesPerNode().Sum() == BigSite.Vips));
        CheckDuration("the nodes", took, site.Nodes.Sum(ReadCpuSeconds) / Environment.ProcessorCount, MaxStartTime);
        _reporter.Await(
            WaitTimeout,
            "the nodes share them evenly",
            () => site.AddressesPerNode() is var spread && spread.Sum() == BigSite.Vips && spread.Max() - spread.Min() <= 1);
        _reporter.Await(WaitTimeout, $"each node has checked all {BigSite.Servers} servers", site.UsesAllServers);
        _reporter.Log(string.Create(CultureInfo.InvariantCulture, $"that was {sinceStart.Elapsed.TotalSeconds:0.0} s after the start"));
        LogResourceUsage(site, "start");
    }

    private void MeasureIdle(BigSite site, string name)
    {
        Thread.Sleep(SettleTime);
        _reporter.Step(name);
        var owners = site.ReadTakeoverLogLines().Length;
        var before = site.Nodes.Select(node => node.Resources().CpuSeconds).ToArray();
        var clock = Stopwatch.StartNew();
        Thread.Sleep(MeasureTime);
        for (var i = 0; i < before.Length; i++)
        {
            var percent = (site.Nodes[i].Resources().CpuSeconds - before[i]) / clock.Elapsed.TotalSeconds * 100;
            _reporter.Check(percent <= MaxIdleCpu, string.Create(CultureInfo.InvariantCulture,
                $"{site.Nodes[i].Name} uses {percent:0.0} % of a core, at most {MaxIdleCpu}"));
        }

        _reporter.Check(
            site.ReadTakeoverLogLines().Length == owners, $"{site.ReadTakeoverLogLines().Length - owners} addresses changed their owner");
    }

    private void MeasureReload(BigSite site)
    {
        _reporter.Step("reload of one changed server");
        site.SetWeight(50);
        foreach (var node in site.Nodes)
        {
            var before = ReadCpuSeconds(node);
            LabNative.Signal(node.ProcessId, LabNative.SigHangUp);
            var took = _reporter.Await(
                WaitTimeout,
                $"{node.Name} has applied the new configuration",
                () => File.ReadLines(node.Log).Any(line => line.Contains("generation 2 is active", StringComparison.Ordinal)));
            CheckDuration(node.Name, took, ReadCpuSeconds(node) - before, MaxReloadTime);
        }
    }

    private static double ReadCpuSeconds(LabNode node) => node.Resources().CpuSeconds;

    /// <param name="cpuSeconds">
    /// The CPU seconds used. If several nodes are measured, their total is divided by the number of CPUs. A value far below the elapsed
    /// time means that the nodes were waiting or the machine was busy.
    /// </param>
    private void CheckDuration(string subject, TimeSpan took, double cpuSeconds, TimeSpan limit) =>
        _reporter.Check(took <= limit, string.Create(
            CultureInfo.InvariantCulture,
                $"{subject} took {took.TotalSeconds:0.0} s, and {cpuSeconds:0.0} s of CPU time; at most {limit.TotalSeconds:0} s"));

    private void MeasureVipMoves(BigSite site)
    {
        _reporter.Step("planned moves");
        var load = ConnectionLoad.Start(BigSite.Client, BigSite.Addresses, BigSite.Port, BigSite.Vips, null);
        _reporter.Await(WaitTimeout, $"{BigSite.Vips} connections are open", () => load.Opened >= BigSite.Vips);
        var before = site.ReadTakeoverLogLines().ToHashSet();
        var moves = site.AddressesPerNode()[0];
        site.Nodes[0].Pbm("node", "drain", "-node", site.Nodes[0].Name);
        _reporter.Await(
            WaitTimeout,
            $"{site.Nodes[0].Name} has handed over its {moves} addresses",
            () => site.AddressesPerNode() is [0, var second, var third] && second + third == BigSite.Vips);
        Thread.Sleep(TimeSpan.FromSeconds(2));
        var result = load.Stop();
        _reporter.Check(
            result.Errors.Count == 0,
            $"{result.Errors.Count} errors over {result.Opened} long connections with {result.Exchanges} requests and "
            + $"{result.ShortConnections} short ones");
        foreach (var error in result.Errors.Take(10))
            _reporter.Log(error);
        var unplanned =
            site.ReadTakeoverLogLines().Where(line => !before.Contains(line) && !line.Contains(": plan ", StringComparison.Ordinal))
                .ToArray();
        _reporter.Check(unplanned.Length == 0, $"{unplanned.Length} unplanned owner changes");
        foreach (var line in unplanned.Take(10))
            _reporter.Log(line);
        LogResourceUsage(site, "moves");
    }

    private void LogResourceUsage(BigSite site, string after)
    {
        foreach (var node in site.Nodes)
        {
            _reporter.Log(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{node.Name} after {after}: {node.Resources().CpuSeconds:0.0} s of CPU, {node.Resources().ResidentMegabytes:0} MB"));
        }
    }
}
