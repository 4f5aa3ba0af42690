using System.Collections.Immutable;
using HaActors.Net.Traffic.Canaries;

namespace HaActors.Proxy.Backends.Canaries;

/// <summary>The results of some requests on the canaries and on the other servers. Thread-safe.</summary>
/// <param name="buckets">The size of each histogram of response times; 0 for none.</param>
internal sealed class Tally(int buckets)
{
    private const int Good = 0, Rejected = 1, Failed = 2, Milliseconds = 3, Histogram = 4;

    private readonly long[] _canaries = new long[Histogram + buckets];
    private readonly long[] _others = new long[Histogram + buckets];

    public BadShares Failures => Compare(Failed, withRejected: false);

    public BadShares Rejections => Compare(Rejected, withRejected: true);

    public bool WorksOnOthers => _others[Good] > _others[Failed];

    /// <inheritdoc cref="PathCounts.ExtraMilliseconds"/>
    public long ExtraMilliseconds =>
        _others[Good] == 0 ? 0 : _canaries[Milliseconds] - (long)((double)_others[Milliseconds] / _others[Good] * _canaries[Good]);

    public void Add(bool isCanary, AttemptResult result, long milliseconds)
    {
        var counts = isCanary ? _canaries : _others;
        if (result != AttemptResult.Good)
        {
            Interlocked.Increment(ref counts[result == AttemptResult.Rejected ? Rejected : Failed]);
            return;
        }

        Interlocked.Increment(ref counts[Good]);
        Interlocked.Add(ref counts[Milliseconds], milliseconds);
        if (buckets > 0)
            Interlocked.Increment(ref counts[Histogram + LatencyBuckets.IndexOf(milliseconds)]);
    }

    public KindCounts Read() => new(Failures, Rejections, ReadHistogram(_canaries), ReadHistogram(_others));

    private static ImmutableArray<long> ReadHistogram(long[] counts) => [.. counts.AsSpan(Histogram).TrimEnd(0L)];

    private static long Sum(long[] counts, bool withRejected) => counts[Good] + counts[Failed] + (withRejected ? counts[Rejected] : 0);

    // The counts only rise, so a total that is read after its part is never below it.
    private BadShares Compare(int bad, bool withRejected) => new(
        Volatile.Read(ref _canaries[bad]), Sum(_canaries, withRejected), Volatile.Read(ref _others[bad]), Sum(_others, withRejected));
}
