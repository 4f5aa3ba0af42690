using System.Globalization;

namespace HaActors.Bench.Proxy;

/// <summary>
/// The cost of a per-client limit for one contender, measured by alternating the same requests with and without it in one process.
/// </summary>
/// <param name="Unlimited">The CPU time of each round without the limit, in µs per request.</param>
/// <param name="Limited">The CPU time of each round with the limit.</param>
internal sealed record LimitCost(string Contender, IReadOnlyList<double> Unlimited, IReadOnlyList<double> Limited)
{
    public const string Name = "http with a limit";

    private const double Target = 1.03;

    /// <summary>The result, formatted as one line of the report.</summary>
    public string Text
    {
        get
        {
            // Compare each run with the adjacent run of the same round, because both had about the same background load.
            double[] ratios = [.. Limited.Zip(Unlimited, (limited, unlimited) => limited / unlimited).Order()];
            var ratio = ProxyReport.Median(ratios);
            var outcome = Contender != Proxy.Contender.Ours ? ""
                : ratio <= Target ? $", met (at most {Target})" : $", missed (at most {Target})";
            var (low, high) = (ratios[ratios.Length / 4], ratios[ratios.Length * 3 / 4]);
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{Name}, {Contender}: {ProxyReport.Median(Limited):0.00} µs CPU per request, {ProxyReport.Median(Unlimited):0.00} "
                + $"without; ratio {ratio:0.000}, half of the rounds {low:0.000}-{high:0.000}{outcome}");
        }
    }

    public static LimitCost Measure(LoadGenerator load, Contender proxy, ProxyBenchOptions options)
    {
        var (unlimited, limited) = (new Scenario("http without a limit", Service.Http), new Scenario(Name, Service.Limited));
        var costs = new Dictionary<Scenario, List<double>> { [unlimited] = [], [limited] = [] };
        foreach (var scenario in costs.Keys)
            ProxyBench.WarmUp(load, scenario, proxy);
        for (var round = 0; round < options.Rounds; round++)
        {
            // Alternate the order of the runs with and without the limit from round to round.
            foreach (var scenario in round % 2 == 0 ? [unlimited, limited] : new[] { limited, unlimited })
                costs[scenario].Add(load.Saturate(scenario, proxy, options.Seconds).Cost);
        }

        return new LimitCost(proxy.Name, costs[unlimited], costs[limited]);
    }
}
