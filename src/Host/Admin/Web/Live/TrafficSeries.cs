using System.Collections.Immutable;

namespace HaActors.Host.Admin.Web.Live;

/// <summary>
/// An immutable time series of up to an hour for one frontend or backend: at most 120 points, oldest first. While the series covers less
/// than an hour, its points are closer together.
/// </summary>
/// <param name="Counts">Sessions or requests per point.</param>
/// <param name="Latencies">The highest latency among each point's samples, in milliseconds.</param>
/// <param name="Step">Samples per point.</param>
internal sealed record TrafficSeries(ImmutableArray<long> Counts, ImmutableArray<long> Latencies, int Step)
{
    private const int MaxPoints = 120;

    /// <summary>
    /// The maximum number of samples per point. At this resolution a full series covers an hour, and each new point replaces the oldest.
    /// </summary>
    private static readonly int MaxStep = (int)(TimeSpan.FromHours(1) / TrafficHistory.Interval / MaxPoints);

    /// <summary>A series without samples.</summary>
    public static readonly TrafficSeries Empty = new([], [], 1);

    /// <summary>
    /// The point that is still being accumulated: its number of samples, its count of sessions or requests, and its highest latency.
    /// </summary>
    private (int Looks, long Count, long Latency) Next { get; init; }

    /// <summary>The cumulative failure count at each point.</summary>
    private ImmutableArray<long> Failed { get; init; } = [];

    /// <summary>The cumulative number of sessions or requests at the last sample, or null before the first sample.</summary>
    private long? Total { get; init; }

    /// <summary>The values of the series, separated by spaces, for the page's chart.</summary>
    public string CountText { get; } = string.Join(' ', Counts);

    /// <inheritdoc cref="CountText"/>
    public string LatencyText { get; } = string.Join(' ', Latencies);

    /// <summary>The failures of each point, separated by spaces. Empty if there are none.</summary>
    public string FailureText => Failed.All(count => count == Failed[0])
        ? ""
        : string.Join(' ', Failed.Skip(1).Select((count, i) => Math.Max(count - Failed[i], 0)));

    /// <summary>Adds a sample. A counter that decreased was reset by a restart and adds nothing.</summary>
    /// <param name="total">Cumulative sessions or requests.</param>
    /// <param name="failed">Cumulative failures.</param>
    public TrafficSeries WithSample(long total, long failed, long latencyMs)
    {
        if (Total is not { } before)
            return this with { Total = total, Failed = [failed] };
        var next = (Looks: Next.Looks + 1, Count: Next.Count + Math.Max(total - before, 0), Latency: Math.Max(Next.Latency, latencyMs));
        return next.Looks < Step
            ? this with { Total = total, Next = next }
            : new TrafficSeries([.. Counts, next.Count], [.. Latencies, next.Latency], Step) { Total = total, Failed = [.. Failed, failed] }
                .Compact();
    }

    /// <summary>The number of failures since the start of the series.</summary>
    public long FailuresInWindow(long failed) => Failed.IsEmpty ? 0 : Math.Max(failed - Failed[0], 0);

    /// <summary>Whether anything has failed in about the last two minutes.</summary>
    public bool HasRecentFailures(long failed)
    {
        var points = (int)(TimeSpan.FromMinutes(2) / (Step * TrafficHistory.Interval));
        return !Failed.IsEmpty && failed > Failed[Math.Max(0, Failed.Length - 1 - points)];
    }

    /// <summary>
    /// Makes room in a full series by halving its resolution. If the series already covers an hour, drops the oldest point instead.
    /// </summary>
    private TrafficSeries Compact() => Counts.Length < MaxPoints || (Step == MaxStep && Counts.Length == MaxPoints) ? this
        : Step == MaxStep
            ? new TrafficSeries(Counts.RemoveAt(0), Latencies.RemoveAt(0), Step) { Total = Total, Failed = Failed.RemoveAt(0) }
        : new TrafficSeries([.. Counts.Chunk(2).Select(pair => pair.Sum())], [.. Latencies.Chunk(2).Select(pair => pair.Max())], 2 * Step)
        {
            Total = Total,
            Failed = [.. Failed.Where((_, i) => i % 2 == 0)],
        };
}
