using System.Collections.Immutable;

namespace HaActors.Net.Traffic.Stats;

/// <summary>
/// Request statistics of a server or backend since startup. In mode tcp, it holds the abort counts and timings of sessions instead.
/// </summary>
public sealed record ExchangeCounters
{
    /// <summary>The counters of a server or backend that was never used.</summary>
    public static readonly ExchangeCounters None = new();

    /// <summary>Responses by status class: 1xx to 5xx, then those with an invalid or missing status.</summary>
    [Counter(CounterKind.Total)]
    public ImmutableArray<long> Answers { get; init; } = [0, 0, 0, 0, 0, 0];

    [Counter(CounterKind.Total, Cell = ExchangeCounter.Requests)]
    public long Requests { get; init; }

    [Counter(CounterKind.Total, Cell = ExchangeCounter.ClientAborts)]
    public long ClientAborts { get; init; }

    [Counter(CounterKind.Total, Cell = ExchangeCounter.ServerAborts)]
    public long ServerAborts { get; init; }

    /// <summary>Responses that were truncated or malformed.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.BadResponses)]
    public long BadAnswers { get; init; }

    /// <summary>Connections opened.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.Connects)]
    public long Connects { get; init; }

    /// <summary>Requests that reused a pooled connection.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.Reuses)]
    public long Reuses { get; init; }

    /// <summary>Requests that a rule denied.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.Denied)]
    public long Denied { get; init; }

    /// <summary>Sessions or requests for which there was no server.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.NoServer)]
    public long NoServer { get; init; }

    [Counter(
        CounterKind.Total,
        "haactors_backend_queue_timeouts_total",
        "Requests and sessions that failed because all servers stayed at their maxconn.",
        Cell = ExchangeCounter.QueueTimeouts)]
    public long QueueTimeouts { get; init; }

    /// <summary>Clients' requests for a backend. Each counts once, whichever limit, login service, cache or servers it met.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.Visits)]
    public long Visits { get; init; }

    /// <summary>Visits with a complete response below 400, except <see cref="StaleVisits"/>.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.GoodVisits)]
    public long GoodVisits { get; init; }

    /// <summary>Visits that got a cached response because the servers failed.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.StaleVisits)]
    public long StaleVisits { get; init; }

    /// <summary>Visits with a 5xx response that no rule asked for, or with a response that the server did not complete.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.FailedVisits)]
    public long FailedVisits { get; init; }

    /// <summary>The failed visits that reached no server, or whose URL has worked and is not the one that failed last.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.OutageVisits)]
    public long OutageVisits { get; init; }

    /// <summary>The good and stale visits, except redirects and assets such as images.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.GoodPages)]
    public long GoodPages { get; init; }

    /// <summary>Visits of the home page with a status below 400.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.HomeResponses)]
    public long HomeResponses { get; init; }

    /// <summary>The failures of the home page that are not among <see cref="OutageVisits"/>.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.HomeFailures)]
    public long HomeFailures { get; init; }

    /// <summary>The failed visits that reached no server, or whose URL has worked.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.RegressedVisits)]
    public long RegressedVisits { get; init; }

    /// <summary>Visits whose client waited for a server, and left without a response.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.AbandonedVisits)]
    public long AbandonedVisits { get; init; }

    /// <summary>Visits of a path that has worked, with any query, which failed or were abandoned although the path is not slow.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.LostVisits)]
    public long LostVisits { get; init; }

    /// <summary>Those of <see cref="LostVisits"/> whose path had succeeded the previous time.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.BrokenPaths)]
    public long BrokenPaths { get; init; }

    /// <summary>Visits with status 404.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.NotFoundVisits)]
    public long NotFoundVisits { get; init; }

    /// <summary>Those of <see cref="NotFoundVisits"/> for a page that has worked, unless they repeat the previous such visit.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.GoneVisits)]
    public long GoneVisits { get; init; }

    /// <summary>Those of <see cref="LostVisits"/> that waited in vain for several seconds, and that are no long polls.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.HungVisits)]
    public long HungVisits { get; init; }

    /// <summary>The failed and lost visits whose path was not failing already.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.NewFailures)]
    public long NewFailures { get; init; }

    /// <summary>Those of <see cref="AbandonedVisits"/> that may become <see cref="SlowVisits"/>.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.AwaitedVisits)]
    public long AwaitedVisits { get; init; }

    /// <summary>The sum of the times that <see cref="AwaitedVisits"/> had left for that.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.AwaitedMilliseconds)]
    public long AwaitedMilliseconds { get; init; }

    /// <summary>Visits of different clients behind an untrusted proxy that a limit on addresses has refused.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.ProxiedRefusals)]
    public long ProxiedRefusals { get; init; }

    /// <summary>Abandoned visits for which a response below 400 has then arrived, within 10 s of their start.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.SlowVisits)]
    public long SlowVisits { get; init; }

    /// <summary>Visits that wait for the response of a server.</summary>
    [Counter(CounterKind.Gauge, Cell = ExchangeCounter.WaitingVisits)]
    public long WaitingVisits { get; init; }

    /// <summary>Those of <see cref="WaitingVisits"/> whose path has responded promptly before, unlike a long poll.</summary>
    [Counter(CounterKind.Gauge, Cell = ExchangeCounter.PromptWaitingVisits)]
    public long PromptWaitingVisits { get; init; }

    /// <summary>The status of the last failed visit; 0 if that was not a 5xx response.</summary>
    [Counter(CounterKind.Setting)]
    public long FailedStatus { get; init; }

    /// <summary>The <see cref="Environment.TickCount64"/> of the last session or request; 0 if none is known.</summary>
    [Counter(CounterKind.Setting)]
    public long LastAt { get; init; }

    /// <summary>The time since the last session or request, or null if there was none.</summary>
    public TimeSpan? SinceLast =>
        LastAt == 0 ? null : TimeSpan.FromMilliseconds(Math.Max(0, Environment.TickCount64 - Math.Max(LastAt, 0)));

    /// <summary>The recent average and the maximum, in milliseconds, of the queue, connect, response head and total time.</summary>
    public ImmutableArray<(long Average, long Longest)> Times { get; init; } = [default, default, default, default];

    /// <summary>
    /// A non-cumulative histogram of the time from request to response (in mode tcp, from accept to server connection). The bounds are 1,
    /// 2, 4 … 16384 ms, with a final bucket for the rest. Empty if there are no samples.
    /// </summary>
    [Counter(CounterKind.Total)]
    public ImmutableArray<long> Latencies { get; init; } = [];

    /// <summary>The sum of all latencies, in milliseconds.</summary>
    [Counter(CounterKind.Total, Cell = ExchangeCounter.LatencyTotal)]
    public long LatencyTotal { get; init; }

    /// <summary>Returns this reading with the increase of each total, except for the arrays.</summary>
    public ExchangeCounters Since(ExchangeCounters before) => CounterTable<ExchangeCounters>.Subtract(this with { }, before);

    internal static ExchangeCounters FromCells(ImmutableArray<CounterCell> cells, int first)
    {
        long Sum(int counter) => cells.Sum(first + counter);
        long Max(int counter) => cells.Peak(first + counter);
        var samples = Sum(ExchangeCounter.Samples);
        var counters = new ExchangeCounters
        {
            Answers = [.. Enumerable.Range(0, ExchangeCounter.StatusClasses).Select(each => Sum(ExchangeCounter.Responses + each))],
            FailedStatus = Max(ExchangeCounter.LastFailure) % ExchangeCounter.StatusRange,
            LastAt = Max(ExchangeCounter.LastSession),
            Latencies = [.. Enumerable.Range(ExchangeCounter.Latency, ExchangeCounter.LatencyBuckets).Select(Sum)],
            Times =
            [
                .. Enumerable.Range(0, ExchangeCounter.TimesCount).Select(each => ExchangeCounter.Times + (2 * each))
                    .Select(at => (samples == 0 ? 0 : (Sum(at) + samples - 1) / samples, Max(at + 1))),
            ],
        };
        return CounterTable<ExchangeCounters>.Read(counters, cells, first);
    }
}
