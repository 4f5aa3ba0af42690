using System.Globalization;
using System.Net;
using HaActors.Bench.Proxy;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Pool;

/// <summary>Compares the request rate through a node in mode kernel with that of direct connections to the server.</summary>
internal static class KernelModeBench
{
    private const int Rounds = 5;
    private const double ClientShare = 0.5;
    private const double ServerShare = 0.15;
    private const double Target = 0.9;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(2);

    public static void Measure(ScenarioReporter reporter)
    {
        reporter.Step("mode kernel");
        var (_, unthrottled) = Compare();
        reporter.Log($"{unthrottled} while client, node and server compete for the same processors");
        var quotas = PoolSite.LimitClientAndServerCpu(ClientShare, ServerShare);
        try
        {
            var (ratio, text) = Compare();
            reporter.Check(
                ratio >= Target, string.Create(CultureInfo.InvariantCulture, $"{text} while the server is the limit; at least {Target}"));
        }
        finally
        {
            foreach (var quota in quotas)
                quota.Dispose();
        }
    }

    private static (double Ratio, string Text) Compare()
    {
        var through = new IPEndPoint(PoolSite.Addresses[0], PoolSite.KernelPort);
        var rounds = Enumerable.Range(0, Rounds)
            .Select(_ => (Direct: PoolSite.RunLoad(Duration, PoolSite.Server), Kernel: PoolSite.RunLoad(Duration, through)))
            .ToList();
        double[] ratios = [.. rounds.Select(round => (double)round.Kernel / round.Direct).Order()];
        var ratio = ProxyReport.Median(ratios);
        var rate = ProxyReport.Median(rounds.Select(round => round.Direct / Duration.TotalSeconds));
        return (ratio,
            string.Create(
                CultureInfo.InvariantCulture,
                $"{ratio:0.00} of a direct connection's {rate:0} requests/s, {ratios[0]:0.00} to {ratios[^1]:0.00} by round,"));
    }
}
