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
    public ImmutableArray<long> Answers { get; init; } = [0, 0, 0, 0, 0, 0];

    public long Requests { get; init; }

    public long ClientAborts { get; init; }

    public long ServerAborts { get; init; }

    /// <summary>Responses that were truncated or malformed.</summary>
    public long BadAnswers { get; init; }

    /// <summary>Connections opened.</summary>
    public long Connects { get; init; }

    /// <summary>Requests that reused a pooled connection.</summary>
    public long Reuses { get; init; }

    /// <summary>Requests that a rule denied.</summary>
    public long Denied { get; init; }

    /// <summary>Sessions or requests for which there was no server.</summary>
    public long NoServer { get; init; }

    /// <summary>The time since the last session or request, or null if there was none.</summary>
    public TimeSpan? SinceLast { get; init; }

    /// <summary>The recent average and the maximum, in milliseconds, of the queue, connect, response head and total time.</summary>
    public ImmutableArray<(long Average, long Longest)> Times { get; init; } = [default, default, default, default];

    /// <summary>
    /// A non-cumulative histogram of the time from request to response (in mode tcp, from accept to server connection). The bounds are 1,
    /// 2, 4 … 16384 ms, with a final bucket for the rest. Empty if there are no samples.
    /// </summary>
    public ImmutableArray<long> Latencies { get; init; } = [];

    /// <summary>The sum of all latencies, in milliseconds.</summary>
    public long LatencyTotal { get; init; }

    internal static ExchangeCounters FromCells(ImmutableArray<CounterCell> cells, int first)
    {
        if (cells.AreZero(first, ExchangeCounter.Count))
            return None;
        long Sum(int counter) => cells.Sum(first + counter);
        long Max(int counter) => cells.Peak(first + counter);
        var samples = Sum(ExchangeCounter.Samples);
        var last = Max(ExchangeCounter.LastSession);
        return new ExchangeCounters
        {
            Answers = [.. Enumerable.Range(0, ExchangeCounter.StatusClasses).Select(each => Sum(ExchangeCounter.Responses + each))],
            Requests = Sum(ExchangeCounter.Requests),
            ClientAborts = Sum(ExchangeCounter.ClientAborts),
            ServerAborts = Sum(ExchangeCounter.ServerAborts),
            BadAnswers = Sum(ExchangeCounter.BadResponses),
            Connects = Sum(ExchangeCounter.Connects),
            Reuses = Sum(ExchangeCounter.Reuses),
            Denied = Sum(ExchangeCounter.Denied),
            NoServer = Sum(ExchangeCounter.NoServer),
            SinceLast = last == 0 ? null : TimeSpan.FromMilliseconds(Math.Max(0, Environment.TickCount64 - last)),
            Latencies = [.. Enumerable.Range(ExchangeCounter.Latency, ExchangeCounter.LatencyBuckets).Select(Sum)],
            LatencyTotal = Sum(ExchangeCounter.LatencyTotal),
            Times =
            [
                .. Enumerable.Range(0, ExchangeCounter.TimesCount).Select(each => ExchangeCounter.Times + (2 * each))
                    .Select(at => (samples == 0 ? 0 : (Sum(at) + samples - 1) / samples, Max(at + 1))),
            ],
        };
    }
}
