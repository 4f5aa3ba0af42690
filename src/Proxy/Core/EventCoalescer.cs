namespace HaActors.Proxy.Core;

/// <summary>
/// Decides whether a loop waits briefly to collect more events, like interrupt moderation in a NIC. A wake-up costs as much as processing a
/// small request. Waiting (coalescing) saves CPU time when many clients are active, but only adds latency when there is a single client.
/// The loop therefore tries it periodically and continues only if the batches are large enough.
/// </summary>
/// <param name="minBatchSize">The average number of events per batch at which coalescing pays off.</param>
internal struct EventCoalescer(int minBatchSize)
{
    // Average over the last few batches, because a single one may be small.
    private const int AveragingWindow = 4;

    // The number of events between two trials of coalescing. A trial delays a request, so the interval doubles after each one that fails.
    // At the maximum, too few requests are delayed to affect the 99th percentile.
    private const int MinTrialInterval = 128, MaxTrialInterval = 2048;

    private int _trialInterval = MinTrialInterval;
    private int _events;    // while not coalescing, the events since the last trial; otherwise AveragingWindow times the mean batch size

    /// <summary>True if the loop should wait for more events.</summary>
    public bool IsCoalescing { get; private set; }

    /// <summary>Records the number of events that one wait returned.</summary>
    public void RecordBatch(int events)
    {
        _events += IsCoalescing ? events - (_events / AveragingWindow) : events;
        if (IsCoalescing && _events < AveragingWindow * minBatchSize)
            (IsCoalescing, _events, _trialInterval) = (false, 0, Math.Clamp(2 * _trialInterval, MinTrialInterval, MaxTrialInterval));
        else if (IsCoalescing)
            _trialInterval = 0;
        else if (_events >= _trialInterval)
            (IsCoalescing, _events) = (true, AveragingWindow * minBatchSize);
    }
}
