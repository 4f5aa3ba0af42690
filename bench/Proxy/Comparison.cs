namespace HaActors.Bench.Proxy;

/// <summary>The results of all proxies under test in one scenario, ordered by round.</summary>
/// <param name="FixedRate">Requests per second; 0 at saturation.</param>
internal sealed record Comparison(Scenario Scenario, int FixedRate, Dictionary<string, List<RunResult>> Runs)
{
    public string Name => FixedRate == 0 ? Scenario.Name : $"{Scenario.Name} at {FixedRate}/s";

    /// <summary>The system calls per request of each contender, from a run of their own; empty at a fixed rate.</summary>
    public Dictionary<string, double> SystemCalls { get; init; } = [];

    /// <summary>Unlike a median, the geometric mean of the rounds' ratios equals the ratio of the contenders' means.</summary>
    public static double GeometricMean(IEnumerable<double> values) => Math.Exp(values.Average(Math.Log));

    /// <summary>The geometric mean of a contender's rounds; null if it did not take part.</summary>
    public double? Mean(string contender, Func<RunResult, double> value) =>
        Runs.TryGetValue(contender, out var runs) ? GeometricMean(runs.Select(value)) : null;

    /// <summary>The name of HAProxy or nginx, whichever has the lower mean.</summary>
    public string BestCompetitor(Func<RunResult, double> value) =>
        new[] { Contender.HaProxyName, Contender.NginxName }.Where(Runs.ContainsKey).MinBy(name => Mean(name, value))!;

    /// <summary>
    /// Returns the ratio of HaActors' value to another contender's for each round. Runs are compared within a round because consecutive
    /// runs have about the same background load.
    /// </summary>
    public double[] RatiosTo(string other, Func<RunResult, double> value) =>
        [.. Runs[Contender.Ours].Zip(Runs[other], (ours, theirs) => value(ours) / value(theirs))];
}
