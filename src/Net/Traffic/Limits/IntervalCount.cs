namespace HaActors.Net.Traffic.Limits;

/// <summary>
/// An amount, such as a number of requests, with the times of its first and last increment. Times are loop time in milliseconds.
/// </summary>
internal readonly record struct IntervalCount(long Amount, long First, long Last)
{
    /// <summary>The largest amount, 1 TB.</summary>
    public const long MaxAmount = (1L << 40) - 1;

    // Multiplied by a span of up to two days, this amount still fits a long.
    private const long MaxSmallAmount = 1L << 35;

    /// <summary>
    /// Estimates how much of the amount was counted after the given time, assuming that the increments were evenly spaced. The estimate is
    /// exact for a single burst and for a steady rate.
    /// </summary>
    public long AmountAfter(long time)
    {
        if (First > time)
            return Amount;
        if (Last <= time || Amount == 0)
            return 0;
        var length = Last - First;
        if (Amount > MaxSmallAmount)
            return (long)((((Int128)(Last - time) * (Amount - 1)) + length - 1) / length);
        return (((Last - time) * (Amount - 1)) + length - 1) / length;
    }
}
