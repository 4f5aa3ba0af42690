namespace HaActors.Actors.Serving;

/// <summary>Measures the latest period in which a backend's visitors have failed, as a client would. Times are in seconds.</summary>
internal sealed class OutageClock
{
    // Failures with a success between them are one period if they are this close.
    private const int MaxGapSeconds = 8;

    // A client's pause between giving up and trying again.
    private const int RetrySeconds = 2;

    // A request that has waited for longer is a long poll, and not the start of the outage.
    private const int MaxLeadSeconds = 60;

    private bool _hasSucceeded = true;
    private bool _isStopped;

    /// <summary>When the first failed request was sent.</summary>
    public long Start { get; private set; }

    public long LastFailureAt { get; private set; } = -MaxLeadSeconds;

    /// <summary>True if the latest evidence is a failure.</summary>
    public bool IsRunning => !_hasSucceeded;

    /// <summary>Since when visitors have waited without a success.</summary>
    public long? WaitingSince { get; private set; }

    public void Add(VisitCounts visits, bool hasFailed, bool hasSucceeded, long now)
    {
        _hasSucceeded |= hasSucceeded;
        if (hasSucceeded)
            WaitingSince = null;
        if (hasFailed && _hasSucceeded && (_isStopped || now - LastFailureAt > MaxGapSeconds))
            Start = Math.Max(WaitingSince ?? now, now - MaxLeadSeconds);
        if (hasFailed || (IsRunning && visits.Waiting > 0 && now - LastFailureAt <= RetrySeconds))
        {
            LastFailureAt = now;
            _hasSucceeded = hasSucceeded;
            _isStopped = false;
        }

        WaitingSince = visits.Waiting == 0 ? null : WaitingSince ?? now;
    }

    /// <summary>Makes the next failure begin a new period.</summary>
    public void Stop() => _isStopped = _hasSucceeded = true;
}
