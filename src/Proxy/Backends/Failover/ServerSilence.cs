namespace HaActors.Proxy.Backends.Failover;

/// <summary>
/// Tracks whether a server still responds. A busy server looks like a frozen one, so the result may only steer requests that are neither
/// sent nor bound to a server. All loops write it without a lock, because the next response corrects a lost update.
/// </summary>
internal sealed class ServerSilence
{
    /// <summary>The time without any response after which a request causes a probe.</summary>
    public const long OverdueMilliseconds = 500;

    /// <summary>A probe costs the server a page, so it is rarer than a default health check.</summary>
    public const long ProbeIntervalMilliseconds = 5000;

    private const int BacklogRequests = 4;
    private const long BacklogMilliseconds = 100;

    private long _unanswered;       // the requests sent since a client last got a response
    private long _waitingSince;     // when the first of them was sent
    private long _respondedAt = ServerRecord.Never;
    private long _ignoredSince = ServerRecord.Never;     // when the last request that has timed out was sent
    private bool _isBeingProbed;

    /// <summary>When the last series of probes began.</summary>
    public long ProbedAt { get; private set; } = ServerRecord.Never;

    /// <summary>True from the start of a probe until the server responds to anything.</summary>
    public bool IsSilent => _isBeingProbed && _respondedAt < ProbedAt;

    /// <summary>
    /// True if a request has timed out, and the server has responded to nothing since it was sent, not even to a probe. That is no longer
    /// a guess, so it also moves bound requests.
    /// </summary>
    public bool HasTimedOut => _ignoredSince != ServerRecord.Never && _respondedAt <= _ignoredSince;

    /// <summary>True if requests accumulate and none completes, even if the server responds to probes.</summary>
    /// <param name="open">The server's open requests.</param>
    public bool HasBacklog(long open, long now) =>
        Math.Min(_unanswered, open) >= BacklogRequests && now - _waitingSince > BacklogMilliseconds;

    public bool HasRespondedAfter(long time) => _respondedAt > time;

    public void OnSent(long now)
    {
        if (_unanswered++ == 0)
            _waitingSince = now;
    }

    public void OnTimeout(long sentAt) => _ignoredSince = Math.Max(_ignoredSince, sentAt);

    public void ForgetTimeout() => _ignoredSince = ServerRecord.Never;

    public void OnResponse(long now)
    {
        _respondedAt = now;
        _unanswered = 0;
    }

    /// <summary>Returns true if the caller must probe the server, and report the end.</summary>
    public bool TryBeginProbe(long now)
    {
        if (now - ProbedAt < ProbeIntervalMilliseconds || Interlocked.Exchange(ref _isBeingProbed, true))
            return false;
        ProbedAt = now;
        return true;
    }

    public void OnProbeEnded(long now)
    {
        _respondedAt = now;
        Volatile.Write(ref _isBeingProbed, false);
    }
}
