using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Failures;

/// <summary>
/// A visit whose client has left, while the proxy still reads the response. A success in time shows that the server was only slow. The
/// default value counts nothing. Times are loop time in milliseconds.
/// </summary>
/// <param name="counters">Those of the visit's route.</param>
internal readonly struct AwaitedVisit(CounterCell? counters, long startedAt)
{
    // The timeout of a status probe.
    private const int MaxSlowMilliseconds = 10_000;

    private long Deadline => startedAt + MaxSlowMilliseconds;

    /// <summary>Call it when the proxy has taken over the request.</summary>
    public void Begin(long now)
    {
        if (counters is null || now >= Deadline)
            return;
        counters.Add(ExchangeCounter.AwaitedVisits, 1);
        counters.Add(ExchangeCounter.AwaitedMilliseconds, Deadline - now);
    }

    /// <param name="status">That of the final head.</param>
    public void OnResponse(int status, long now)
    {
        if (status < 400 && now <= Deadline)
            counters?.Add(ExchangeCounter.SlowVisits, 1);
    }
}
