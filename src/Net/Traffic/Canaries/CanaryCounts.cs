using System.Collections.Immutable;

namespace HaActors.Net.Traffic.Canaries;

/// <summary>The first attempts of one backend in one worker, since a step of a canary began. Sent to other nodes.</summary>
/// <param name="Id">Identifies the counter. A new worker counts from 0 under another ID.</param>
/// <param name="Paths">The kinds of request on which the canaries do worst.</param>
public sealed record CanaryCounts(string Backend, long Id, KindCounts Reads, KindCounts Writes, ImmutableArray<PathCounts> Paths)
{
    /// <summary>True if <c>server-failover</c> suspects a canary because of its errors.</summary>
    public bool IsSuspect { get; init; }

    /// <summary>True if the worker has seen proof of failure, and gives the canaries no more new clients.</summary>
    public bool IsHalted { get; init; }
}

/// <summary>The results of either the reads or the writes.</summary>
/// <param name="Failures">Of the attempts without a status of 400-499.</param>
/// <param name="Rejections">The responses with a status of 400-499, of all attempts.</param>
/// <param name="Latency">The canaries' good responses, by <see cref="LatencyBuckets"/>.</param>
public sealed record KindCounts(
    BadShares Failures, BadShares Rejections, ImmutableArray<long> Latency, ImmutableArray<long> OthersLatency)
{
    public static readonly KindCounts None = new(default, default, [], []);

    public KindCounts Add(KindCounts other) => new(
        Failures.Add(other.Failures),
        Rejections.Add(other.Rejections),
        LatencyBuckets.Add(Latency, other.Latency),
        LatencyBuckets.Add(OthersLatency, other.OthersLatency));
}

/// <summary>The results of one class of requests.</summary>
/// <param name="Path">The method and the path of one of them.</param>
/// <param name="ExtraMilliseconds">How much longer the canaries' good responses took in all than they would have on the others.</param>
public sealed record PathCounts(uint Class, string Path, BadShares Failures, BadShares Rejections, long ExtraMilliseconds);

/// <summary>A histogram of response times, in which eight buckets double the time.</summary>
public static class LatencyBuckets
{
    public const int Count = 16 * PerDoubling;

    private const int PerDoubling = 8;

    public static int IndexOf(long milliseconds) => Math.Min((int)(Math.Log2(Math.Max(milliseconds, 0) + 1) * PerDoubling), Count - 1);

    /// <summary>The time in the middle of a bucket.</summary>
    public static double MillisecondsOf(int index) => Math.Pow(2, (index + 0.5) / PerDoubling) - 1;

    /// <param name="factor">-1 subtracts.</param>
    public static ImmutableArray<long> Add(ImmutableArray<long> first, ImmutableArray<long> second, int factor = 1) =>
    [
        .. Enumerable.Range(0, Math.Max(first.Length, second.Length))
            .Select(i => first.ElementAtOrDefault(i) + (factor * second.ElementAtOrDefault(i))),
    ];
}
