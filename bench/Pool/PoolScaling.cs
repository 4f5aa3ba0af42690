using System.Globalization;
using System.Net;
using HaActors.Bench.Proxy;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Pool;

/// <summary>
/// Compares the request rate of one address served by two or three nodes with that of the same nodes each serving its own address. Each
/// node gets the same small CPU share. All nodes run concurrently in both cases, because nodes on one machine interfere with each other
/// whatever they serve.
/// </summary>
internal static class PoolScaling
{
    private const double NodeShare = 0.15;
    private const double OtherShare = 0.5;
    private const int Rounds = 8;

    // The required fraction of linear scaling.
    private const double Target = 0.8;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    public static void Measure(ScenarioReporter reporter, PoolSite site)
    {
        reporter.Step("one address served by several nodes");
        var nodes = new List<CpuQuota>();
        CpuQuota[] others = [];
        try
        {
            others = PoolSite.LimitClientAndServerCpu(OtherShare, OtherShare);
            foreach (var node in site.Nodes)
                nodes.Add(new CpuQuota(LabNetwork.NamespaceOf(node.Name), NodeShare, LabNetwork.ListProcesses(node.Name)));
            for (var count = 2; count <= site.Nodes.Count; count++)
            {
                Compare(
                    reporter,
                    [.. site.Nodes.Take(count).Select(PoolSite.ProxyOf)],
                    new IPEndPoint(PoolSite.Addresses[count - 1], PoolSite.ProxyPort),
                    nodes.Take(count));
            }
        }
        finally
        {
            foreach (var quota in nodes.Concat(others))
                quota.Dispose();
        }
    }

    private static void Compare(ScenarioReporter reporter, IReadOnlyList<IPEndPoint> own, IPEndPoint shared, IEnumerable<CpuQuota> nodes)
    {
        var (busy, exhausted) = Periods(nodes);
        var rounds = Enumerable.Range(0, Rounds).Select(_ => (
            Alone: PoolSite.RunLoad(Duration, own) / Duration.TotalSeconds / own.Count,
            Together: PoolSite.RunLoad(Duration, [.. own.Select(_ => shared)]) / Duration.TotalSeconds)).ToList();
        var after = Periods(nodes);
        double[] ratios = [.. rounds.Select(round => round.Together / round.Alone).Order()];
        var (ratio, target) = (ProxyReport.Median(ratios), Target * own.Count);
        reporter.Check(ratio >= target, string.Create(
            CultureInfo.InvariantCulture,
            $"{own.Count} of 3 nodes: {ProxyReport.Median(rounds.Select(round => round.Together)):0} requests/s, with their share used up "
            + $"in {100.0 * (after.Exhausted - exhausted) / (after.Busy - busy):0} % of the time; {ratio:0.00} times as many as a node "
            + $"with an address of its own, {ratios[0]:0.00} to {ratios[^1]:0.00} by round; at least {target:0.0}"));
    }

    private static (long Busy, long Exhausted) Periods(IEnumerable<CpuQuota> nodes) =>
        nodes.Select(node => node.Periods).Aggregate((one, other) => (one.Busy + other.Busy, one.Exhausted + other.Exhausted));
}
