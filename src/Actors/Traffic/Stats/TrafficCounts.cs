using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic.Stats;

/// <summary>Builds and reads counter arrays indexed by <see cref="TrafficCount"/>.</summary>
public static class TrafficCounts
{
    /// <summary>
    /// The entry of a backend's report that counts its clients' requests. No server can have this name.
    /// </summary>
    public const string VisitsEntry = "(visits)";

    public static readonly ImmutableArray<long> None = [];

    /// <summary>The counts of <see cref="VisitsEntry"/>. All successes count as 2xx, and all failures as 5xx.</summary>
    public static ImmutableArray<long> FromVisits(ExchangeCounters read) =>
        [0, 0, read.Visits, 0, read.GoodVisits, 0, 0, read.FailedVisits];

    public static ImmutableArray<long> From(FrontendCounters read) => TrimTrailingZeros(
    [
        read.BytesIn,
        read.BytesOut,
        read.Requests,
        .. read.Answers,
        read.Denied,
        read.BadRequests + read.GetOutcomeCount(SessionOutcome.BadHeader),
        read.Refused,
    ]);

    public static ImmutableArray<long> From(ServerCounters read) => TrimTrailingZeros(
    [
        read.BytesIn, read.BytesOut, read.Exchanges.Requests, .. read.Exchanges.Answers, 0, 0, read.ConnectErrors,
        read.Exchanges.BadAnswers,
        read.Retries, read.Redispatches, read.Exchanges.LatencyTotal, .. read.Exchanges.Latencies,
    ]);

    /// <param name="servers">The backend's servers, including removed ones.</param>
    public static ImmutableArray<long> From(BackendCounters read, IReadOnlyCollection<ServerCounters> servers) => TrimTrailingZeros(
    [
        servers.Sum(server => server.BytesIn), servers.Sum(server => server.BytesOut), read.Exchanges.Requests, .. read.Exchanges.Answers,
        read.Exchanges.Denied, 0, servers.Sum(server => server.ConnectErrors) + read.Exchanges.NoServer, read.Exchanges.BadAnswers,
        servers.Sum(server => server.Retries), servers.Sum(server => server.Redispatches), read.Exchanges.LatencyTotal,
        .. read.Exchanges.Latencies,
    ]);

    /// <summary>Returns 0 if nothing was counted or the node does not have this counter.</summary>
    public static long Get(this ImmutableArray<long> counts, TrafficCount count) => (int)count < counts.Length ? counts[(int)count] : 0;

    public static ImmutableArray<long> Plus(this ImmutableArray<long> counts, ImmutableArray<long> more)
    {
        var (longer, shorter) = counts.Length < more.Length ? (more, counts) : (counts, more);
        return shorter.IsEmpty ? longer : [.. longer.Select((count, i) => i < shorter.Length ? count + shorter[i] : count)];
    }

    // Most entries have no errors and no slow responses, so trailing zeros are omitted.
    private static ImmutableArray<long> TrimTrailingZeros(ReadOnlySpan<long> counts) => [.. counts.TrimEnd(0L)];
}
