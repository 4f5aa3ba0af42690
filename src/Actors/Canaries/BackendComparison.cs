using System.Collections.Immutable;
using HaActors.Net.Traffic.Canaries;

namespace HaActors.Actors.Canaries;

/// <summary>What a <see cref="CanaryFinding"/> counts as bad.</summary>
public enum CanaryMeasure
{
    /// <summary>A status of 500, 502, 503 or 504, or no valid response.</summary>
    Failed,

    /// <summary>Any other error status.</summary>
    Rejected,

    /// <summary>A response that took longer than the limit.</summary>
    Slow,
}

/// <summary>One comparison of the canaries with the other servers of a backend.</summary>
/// <param name="Requests">reads, writes, or requests of <paramref name="WorstPath"/>.</param>
/// <param name="Evidence">See <see cref="BadShares.Evidence"/>.</param>
/// <param name="WorstPath">A method and a path; null if none stands out.</param>
public sealed record CanaryFinding(
    string Backend, CanaryMeasure Measure, string Requests, BadShares Shares, double Evidence, string? WorstPath)
{
    /// <inheritdoc cref="CanaryCounts.IsSuspect"/>
    public bool IsSuspect { get; init; }

    /// <inheritdoc cref="CanaryCounts.IsHalted"/>
    public bool IsHalted { get; init; }

    /// <summary>For <see cref="CanaryMeasure.Slow"/>: the times that count as slow for the canaries and for the other servers.</summary>
    public (double Canaries, double Others) LimitMilliseconds { get; init; }
}

/// <summary>Sums the counts of one backend over all nodes, and compares its canaries with its other servers.</summary>
internal sealed class BackendComparison(ImmutableArray<CanaryCounts> nodes)
{
    // The worst of many paths looks worse by chance than a single one.
    private const double PathPenalty = 4;

    // A new version may reject a few requests on purpose.
    private const double MinRejectionDifference = 0.1;

    // The loop's clock has steps of a few milliseconds.
    private const double ToleranceMilliseconds = 5;

    private static readonly double[] Quantiles = [0.5, 0.9];

    private readonly string _backend = nodes[0].Backend;

    private readonly List<PathCounts> _paths =
    [
        .. nodes.SelectMany(node => node.Paths).GroupBy(path => path.Class).Select(same => same.Aggregate((sum, next) => sum with
        {
            Failures = sum.Failures.Add(next.Failures),
            Rejections = sum.Rejections.Add(next.Rejections),
            ExtraMilliseconds = sum.ExtraMilliseconds + next.ExtraMilliseconds,
        })),
    ];

    public KindCounts Reads { get; } = nodes.Aggregate(KindCounts.None, (sum, node) => sum.Add(node.Reads));

    public KindCounts Writes { get; } = nodes.Aggregate(KindCounts.None, (sum, node) => sum.Add(node.Writes));

    public IEnumerable<CanaryFinding> CompareResults()
    {
        var failing = FindWorstPath(path => path.Failures.Evidence);
        var rejected = FindWorstPath(path => path.Rejections.Evidence);
        foreach (var (name, kind) in new[] { ("reads", Reads), ("writes", Writes) })
        {
            yield return new(_backend, CanaryMeasure.Failed, name, kind.Failures, kind.Failures.Evidence, failing?.Path)
            {
                IsSuspect = nodes.Any(node => node.IsSuspect),
            };
            if (kind.Rejections.Share - kind.Rejections.OthersShare >= MinRejectionDifference)
                yield return new(_backend, CanaryMeasure.Rejected, name, kind.Rejections, kind.Rejections.Evidence, rejected?.Path);
        }

        if (failing is { Failures: var ofPath })
            yield return new(_backend, CanaryMeasure.Failed, "requests", ofPath, ofPath.Evidence - PathPenalty, failing.Path);

        // The successes of other nodes do not make up for a node on which the canaries fail.
        foreach (var node in nodes.Where(node => node.IsHalted))
        {
            var (reads, writes) = (node.Reads.Failures, node.Writes.Failures);
            var (name, shares) = reads.Evidence > writes.Evidence ? ("reads", reads) : ("writes", writes);
            yield return new(_backend, CanaryMeasure.Failed, name, shares, BadShares.Proof, failing?.Path) { IsHalted = true };
        }
    }

    /// <summary>Compares the median and the 90th percentile of the response times.</summary>
    /// <param name="cold">The counts to leave out, or null.</param>
    public IEnumerable<CanaryFinding> CompareTimes(BackendComparison? cold, double factor) =>
        from kind in new[] { (Name: "reads", Now: Reads, Cold: cold?.Reads), (Name: "writes", Now: Writes, Cold: cold?.Writes) }
        let canaries = LatencyBuckets.Add(kind.Now.Latency, kind.Cold?.Latency ?? [], factor: -1)
        let others = LatencyBuckets.Add(kind.Now.OthersLatency, kind.Cold?.OthersLatency ?? [], factor: -1)
        from quantile in Quantiles
        let usual = FindQuantile(others, quantile)
        let limit = (usual * factor) + ToleranceMilliseconds
        let shares = new BadShares(CountAbove(canaries, limit), canaries.Sum(), CountAbove(others, usual), others.Sum())
        where shares.Share > 1 - quantile
        select new CanaryFinding(_backend, CanaryMeasure.Slow, kind.Name, shares, shares.Evidence, FindWorstPath(ExtraTime)?.Path)
        {
            LimitMilliseconds = (limit, usual),
        };

    private static double ExtraTime(PathCounts path) => path.ExtraMilliseconds;

    private static double FindQuantile(ImmutableArray<long> histogram, double quantile)
    {
        var remaining = histogram.Sum() * quantile;
        var index = 0;
        while (index < histogram.Length && (remaining -= histogram[index]) > 0)
            index++;
        return LatencyBuckets.MillisecondsOf(index);
    }

    private static long CountAbove(ImmutableArray<long> histogram, double milliseconds) =>
        histogram.Where((_, index) => LatencyBuckets.MillisecondsOf(index) > milliseconds).Sum();

    private PathCounts? FindWorstPath(Func<PathCounts, double> badness) => _paths.Where(path => badness(path) > 0).MaxBy(badness);
}
