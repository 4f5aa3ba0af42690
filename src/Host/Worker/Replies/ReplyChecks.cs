using System.Collections.Immutable;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Worker.Replies;

/// <summary>
/// Checks what the types of a worker's replies leave open, so that a compromised worker cannot make the node's actors fail. Each method
/// throws <see cref="InvalidDataException"/>. A list may be longer than expected, because it may come from another release.
/// </summary>
internal static class ReplyChecks
{
    // A reply has room for less than a million frontends, so no sum of such values overflows.
    private const long MaxGauge = 1L << 42;

    private static readonly int Abuses = Enum.GetValues<Http2Abuse>().Length;

    public static void CheckCounters(DataPlaneCounters counters)
    {
        Require(AreDistinct(counters.Frontends, frontend => frontend.Frontend), "a frontend occurs twice");
        Require(AreDistinct(counters.Scripts ?? [], script => script.Script), "a script occurs twice");
        Require(IsSummable(counters.Resources.MemoryUsed), "the memory in use is out of range");
        Require(counters.Frontends.All(frontend => IsSummable(frontend.Sessions)), "a number of sessions is out of range");
        foreach (var frontend in counters.Frontends)
            Require(frontend.Answers.Length >= ExchangeCounter.StatusClasses && frontend.Offences.Length >= Abuses, "counters are missing");
        foreach (var backend in counters.Backends)
        {
            Require(AreDistinct(backend.Servers, server => server.Server), "a server occurs twice");
            CheckExchanges(backend.Exchanges);
            foreach (var server in backend.Servers)
            {
                Require(server.Backend == backend.Backend, "a server belongs to another backend");
                CheckExchanges(server.Exchanges);
            }
        }
    }

    public static void CheckCounts(ImmutableArray<LimitCountBatch> batches) =>
        Require(batches.All(batch => batch.Counts.Length <= LimitCountBatch.MaxBytes), "a batch is too large");

    private static void CheckExchanges(ExchangeCounters exchanges) => Require(
        exchanges.Answers.Length >= ExchangeCounter.StatusClasses && exchanges.Times.Length >= ExchangeCounter.TimesCount
            && exchanges.Latencies.Length is 0 or ExchangeCounter.LatencyBuckets,
        "request statistics are incomplete");

    private static bool IsSummable(long value) => value is > -MaxGauge and < MaxGauge;

    private static bool AreDistinct<T>(ImmutableArray<T> items, Func<T, string> getName) =>
        items.Length < 2 || items.DistinctBy(getName).Count() == items.Length;

    private static void Require(bool condition, string fault)
    {
        if (!condition)
            throw new InvalidDataException(fault);
    }
}
