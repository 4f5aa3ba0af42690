namespace HaActors.Net.Proxy.Limits;

/// <summary>An amount that was counted between two times, in milliseconds of the loops' clock.</summary>
internal readonly record struct IntervalCount(long Amount, long First, long Last)
{
    /// <summary>The largest amount, 1 TB. Multiplied by a span of up to two hours, it still fits a long.</summary>
    public const long MaxAmount = (1L << 40) - 1;

    /// <summary>The part that was counted after a time, assuming even spacing. This is exact for a burst and for a steady rate.</summary>
    public long AmountAfter(long time)
    {
        if (First > time)
            return Amount;
        if (Last <= time || Amount == 0)
            return 0;
        var length = Last - First;
        return (((Last - time) * (Amount - 1)) + length - 1) / length;
    }
}
