using System.Diagnostics;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Scenarios;

/// <summary>
/// Forms clusters from scratch in three ways: by starting all nodes together (ten trials); by starting a random subset in random order with
/// random pauses, often without the first seed node (ten trials); and by starting two partitioned groups. HA_LAB_SEED reproduces the random
/// trials.
/// </summary>
internal static class ColdStart
{
    public const int Nodes = 5;
    public const int Addresses = 10;

    private const int Trials = 10;

    // The design targets for a cold start.
    private static readonly TimeSpan MaxTimeToOwn = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxTimeToCluster = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(120);

    public static void Run(ScenarioReporter reporter, LabSite site)
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("HA_LAB_SEED"), out var given) ? given : Random.Shared.Next();
        var random = new Random(seed);
        var results = new List<(TimeSpan Owned, TimeSpan Cluster)>();
        reporter.Step("All nodes at once");
        for (var trial = 0; trial < Trials; trial++)
            results.Add(RunTrial(reporter, site, [.. site.Nodes.Select(node => (node, TimeSpan.Zero))]));

        reporter.Step($"Random subsets in random order; HA_LAB_SEED={seed} repeats them");
        for (var trial = 0; trial < Trials; trial++)
        {
            var order = site.Nodes.OrderBy(_ => random.Next()).Take(random.Next(1, site.Nodes.Count + 1)).ToList();
            results.Add(
                RunTrial(reporter, site, [.. order.Select((node, i) => (node, i == 0 ? TimeSpan.Zero : MaxPause * random.NextDouble()))]));
        }

        reporter.Log(
            $"worst: owned after {results.Max(result => result.Owned).TotalSeconds:0.0} s, "
            + $"one cluster {results.Max(result => result.Cluster).TotalSeconds:0.0} s after the last start");
        foreach (var first in new[] { 1, 2 })
            StartPartitionedAndMerge(reporter, site, [.. site.Nodes.Take(first)], [.. site.Nodes.Skip(first)]);
    }

    /// <param name="starts">Nodes in order, each with the pause before it.</param>
    private static (TimeSpan Owned, TimeSpan Cluster) RunTrial(
        ScenarioReporter reporter, LabSite site, List<(LabNode Node, TimeSpan Pause)> starts)
    {
        List<LabNode> nodes = [.. starts.Select(start => start.Node)];
        var first = Stopwatch.GetTimestamp();
        TimeSpan? owned = null;
        void PollOwnership() => owned ??= site.HoldAllVips(nodes) ? Stopwatch.GetElapsedTime(first) : null;
        foreach (var (node, pause) in starts)
        {
            for (var since = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(since) < pause; Thread.Sleep(20))
                PollOwnership();

            node.Start();
        }

        var last = Stopwatch.GetTimestamp();
        while (owned is null && Stopwatch.GetElapsedTime(first) < WaitTimeout)
        {
            PollOwnership();
            Thread.Sleep(20);
        }

        while (!LabSite.IsOneCluster(nodes) && Stopwatch.GetElapsedTime(last) < WaitTimeout)
            Thread.Sleep(20);

        var cluster = Stopwatch.GetElapsedTime(last);
        var names = string.Join(
            ' ',
            starts.Select(start => start.Pause == TimeSpan.Zero ? start.Node.Name : $"+{start.Pause.TotalSeconds:0.0}s {start.Node.Name}"));
        reporter.Check(owned is not null && LabSite.IsOneCluster(nodes), $"{names}: one cluster owns the addresses");
        reporter.CheckSpeed(
            owned <= MaxTimeToOwn && cluster <= MaxTimeToCluster,
            $"{names}: owned after {owned?.TotalSeconds ?? double.PositiveInfinity:0.0} s, "
            + $"one cluster {cluster.TotalSeconds:0.0} s after the last start");
        if (!site.IsBalanced(nodes))
            reporter.Require(WaitTimeout, "every address has one owner, evenly distributed", () => site.IsBalanced(nodes));

        KillAll(site, nodes);
        return (owned ?? WaitTimeout, cluster);
    }

    private static void StartPartitionedAndMerge(ScenarioReporter reporter, LabSite site, List<LabNode> some, List<LabNode> others)
    {
        reporter.Step($"{some.Count} and {others.Count} nodes that start in separate partitions");
        LabSite.BlockClusterPort(some, others);
        foreach (var node in site.Nodes)
            node.Start();

        reporter.Require(WaitTimeout, "two clusters", () => LabSite.IsOneCluster(some) && LabSite.IsOneCluster(others));
        reporter.Await(WaitTimeout, "one owner per address", () => site.ReadHolders().Count == site.Addresses.Count);
        LabSite.UnblockClusterPort(some);
        reporter.Require(WaitTimeout, "the clusters merge after the partition heals", () => LabSite.IsOneCluster(site.Nodes));
        reporter.Require(WaitTimeout, "every address has one owner, evenly distributed", () => site.IsBalanced(site.Nodes));
        KillAll(site, [.. site.Nodes]);
    }

    // Simulates a power cut: no handover and no saved state.
    private static void KillAll(LabSite site, List<LabNode> nodes)
    {
        nodes.ForEach(node => node.Kill());
        var gone = Stopwatch.GetTimestamp();
        while (nodes.Any(node => site.VipsOn(node).Count > 0))
        {
            if (Stopwatch.GetElapsedTime(gone) > WaitTimeout)
                throw new LabException("the addresses of killed nodes were not removed");

            Thread.Sleep(20);
        }
    }
}
