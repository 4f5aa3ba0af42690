using System.Numerics;

namespace HaActors.Net.Traffic.Stats;

/// <summary>
/// Indexes into a server's or backend's <see cref="CounterCell"/> for HAProxy's per-request statistics (per session in mode tcp): responses
/// by status class, aborts and times.
/// </summary>
internal static class ExchangeCounter
{
    /// <summary>The number of status classes, matching HAProxy's hrsp_1xx to hrsp_5xx and hrsp_other.</summary>
    public const int StatusClasses = 6;

    public const int Responses = 0;
    public const int Requests = StatusClasses;
    public const int ClientAborts = 7;
    public const int ServerAborts = 8;
    public const int BadResponses = 9;
    public const int Connects = 10;
    public const int Reuses = 11;

    /// <summary>The time of the last session on the system's coarse clock; 0 if there was none.</summary>
    public const int LastSession = 12;

    /// <summary>Backend only: requests denied by a rule.</summary>
    public const int Denied = 13;

    /// <summary>Backend only: requests that found no server.</summary>
    public const int NoServer = 14;

    /// <summary>
    /// The index of the first of four counter pairs, for the queue, connect, response head and total time. Each pair holds the sum of the
    /// samples and the maximum, in milliseconds.
    /// </summary>
    public const int Times = 15;
    public const int Samples = Times + (2 * TimesCount);

    /// <summary>A non-cumulative latency histogram with bounds of 1, 2, 4 … 16384 ms and a final bucket for the rest.</summary>
    public const int Latency = Samples + 1;
    public const int LatencyBuckets = 16;
    public const int LatencyTotal = Latency + LatencyBuckets;

    /// <summary>Backend only. See <see cref="ExchangeCounters.Visits"/> and the counters after it.</summary>
    public const int Visits = LatencyTotal + 1;
    public const int GoodVisits = Visits + 1;
    public const int StaleVisits = Visits + 2;
    public const int FailedVisits = Visits + 3;
    public const int OutageVisits = Visits + 4;

    /// <summary>The loop's time of the last failed visit, times <see cref="StatusRange"/>, plus its status.</summary>
    public const int LastFailure = Visits + 5;
    public const int GoodPages = Visits + 6;
    public const int HomeResponses = Visits + 7;
    public const int HomeFailures = Visits + 8;
    public const int RegressedVisits = Visits + 9;
    public const int AbandonedVisits = Visits + 10;
    public const int WaitingVisits = Visits + 11;
    public const int LostVisits = Visits + 12;
    public const int BrokenPaths = Visits + 13;
    public const int NotFoundVisits = Visits + 14;
    public const int QueueTimeouts = Visits + 15;
    public const int NewFailures = Visits + 16;
    public const int PromptWaitingVisits = Visits + 17;
    public const int AwaitedVisits = Visits + 18;
    public const int AwaitedMilliseconds = Visits + 19;
    public const int SlowVisits = Visits + 20;
    public const int ProxiedRefusals = Visits + 21;

    /// <summary>The hash of a client that <see cref="ProxiedRefusals"/> has counted lately.</summary>
    public const int RefusedClient = Visits + 22;
    public const int GoneVisits = Visits + 23;
    public const int HungVisits = Visits + 24;

    /// <summary>The hash of the path that <see cref="HungVisits"/> has counted last.</summary>
    public const int HungPath = Visits + 25;
    public const int Count = Visits + 26;

    public const int StatusRange = 1000;

    public const int TimesCount = 4;

    // HAProxy's TIME_STATS_SAMPLES (include/haproxy/defaults.h). An average covers about this many samples.
    private const int MaxSamples = 512;

    /// <summary>Returns the class of a status. An invalid or missing status belongs to the last class.</summary>
    public static int StatusClassOf(int status) => status is >= 100 and < 600 ? (status / 100) - 1 : StatusClasses - 1;

    /// <summary>Counts how a session or request ended.</summary>
    /// <param name="first">The offset of these counters in the cell.</param>
    public static void CountOutcome(CounterCell cell, int first, SessionOutcome outcome)
    {
        switch (outcome)
        {
            case SessionOutcome.ClientReset or SessionOutcome.ClientTimeout:
                cell.Add(first + ClientAborts, 1);
                break;
            case SessionOutcome.ServerReset or SessionOutcome.ServerTimeout:
                // HAProxy also counts an abort as a response error (management.txt, eresp).
                cell.Add(first + ServerAborts, 1);
                cell.Add(first + BadResponses, 1);
                break;
            case SessionOutcome.BadResponse:
                cell.Add(first + BadResponses, 1);
                break;
            case SessionOutcome.QueueTimeout:
                cell.Add(first + QueueTimeouts, 1);
                break;
        }
    }

    /// <summary>Adds the times of one session or request. A step that was not reached (-1) counts as zero.</summary>
    public static void AddTimes(CounterCell cell, int first, int wait, int connect, int response, long total)
    {
        var samples = cell.Read(first + Samples);
        AddTime(cell, first + Times, samples, wait);
        AddTime(cell, first + Times + 2, samples, connect);
        AddTime(cell, first + Times + 4, samples, response);
        AddTime(cell, first + Times + 6, samples, total);
        if (samples < MaxSamples)
            cell.Add(first + Samples, 1);
        if (connect >= 0 && response >= 0)
        {
            var latency = Math.Max(wait, 0) + connect + response;
            cell.Add(first + Latency + LatencyBucketOf(latency), 1);
            cell.Add(first + LatencyTotal, latency);
        }
    }

    /// <summary>
    /// Returns the histogram bucket of a time. One millisecond falls into the second bucket, because the loop's clock truncates fractions.
    /// </summary>
    public static int LatencyBucketOf(int milliseconds) =>
        Math.Min(BitOperations.Log2((uint)milliseconds) + (milliseconds > 0 ? 1 : 0), LatencyBuckets - 1);

    public static void ResetMaxTimes(CounterCell cell, int first)
    {
        for (var time = 0; time < TimesCount; time++)
            cell.Set(first + Times + (2 * time) + 1, 0);
    }

    // Updates a moving average. Once the sum holds enough samples, the current average is subtracted before each new sample is added.
    private static void AddTime(CounterCell cell, int at, long samples, long milliseconds)
    {
        var time = Math.Max(milliseconds, 0);
        var sum = cell.Read(at);
        cell.Add(at, samples < MaxSamples ? time : time - ((sum + MaxSamples - 1) / MaxSamples));
        if (time > cell.Read(at + 1))
            cell.Set(at + 1, time);
    }
}
