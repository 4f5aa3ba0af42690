namespace HaActors.Proxy.Limits;

/// <summary>The arithmetic of a <see cref="RateTable"/>: which counts share an interval, and what an interval weighs as it ages.</summary>
/// <remarks>
/// A sliding window never overestimates: an interval expires whole when its first count leaves the period. It admits at most a quarter of
/// the limit after that count, so a period admits at most 1.25 times the limit.
/// </remarks>
/// <param name="Period">In milliseconds.</param>
/// <param name="Decays">
/// True for HAProxy's arithmetic (freq_ctr.h): an interval lasts a whole period, and fades out evenly during the next.
/// </param>
internal readonly record struct RateWindow(long Period, bool Decays)
{
    // A steady client is underestimated by at most one interval on each node, so their sum also stays within 1.25 times the limit.
    private const int MinIntervalsPerPeriod = 5;

    private const int IdsPerPeriod = 64;

    /// <summary>How long a count has any weight.</summary>
    public long Lifetime => Decays ? 2 * Period : Period;

    public long GetTimeLeft(in RateInterval interval, long now) => Lifetime - interval.AgeAt(now);

    public long Weigh(in RateInterval interval, long now)
    {
        var age = interval.AgeAt(now);
        if (age < Period)
            return interval.Amount;
        return Decays ? interval.Amount * Math.Max(0, Lifetime - age) / Period : 0;
    }

    /// <summary>True if a new count belongs to the latest interval.</summary>
    /// <param name="total">The key's rate, including the new amount.</param>
    /// <param name="max">The limit.</param>
    public bool Extends(in RateInterval latest, long now, long amount, long total, long max)
    {
        var age = latest.AgeAt(now);
        if (Decays)
            return age < Period;
        // Counts above the limit are not admitted, so they need no bound.
        var fits = latest.Amount + amount <= (max / 4) + 1 || total > max;
        return age <= 0 || (fits && age < Period / MinIntervalsPerPeriod);
    }

    /// <summary>Returns the start of a new interval. As in HAProxy, periods follow each other until the client is idle.</summary>
    /// <param name="age">That of the key's youngest interval; null if it has none.</param>
    public long GetStart(long now, long? age) => Decays ? now - (age.GetValueOrDefault() % Period) : now;

    /// <summary>Numbers the intervals of each period, so that most keys have the same IDs and share a batch.</summary>
    public long GetId(long start, int? latest)
    {
        var first = start / Period * IdsPerPeriod;
        return latest is { } known && ((known - first) & RateInterval.IdMask) < IdsPerPeriod ? known + 1 : first;
    }
}
