namespace HaActors.Net.Traffic.Stats;

/// <summary>The growth of a counter in the last full second, and its peak. Used under the data plane's lock.</summary>
internal sealed class RateMeter
{
    private long _previousTotal;

    public long Current { get; private set; }

    public long Peak { get; private set; }

    public void ResetPeak() => Peak = Current;

    /// <summary>Samples the counter. Called once a second.</summary>
    public void Sample(long total)
    {
        (Current, _previousTotal) = (total - _previousTotal, total);
        Peak = Math.Max(Peak, Current);
    }
}
