namespace HaActors.Net.Traffic.Limits;

/// <summary>An amount, such as a number of requests, with the loop time in milliseconds of its first increment.</summary>
internal readonly record struct IntervalCount(long Amount, long Start)
{
    /// <summary>The largest amount, 1 TB.</summary>
    public const long MaxAmount = (1L << 40) - 1;
}
