namespace HaActors.Proxy.Backends.Failover;

/// <summary>The period in which no server of a backend accepts connections. Thread-safe.</summary>
internal sealed class Outage
{
    // Thousands of requests may be held. One of them per interval is enough to notice that a server is back.
    private const long AttemptIntervalMilliseconds = 50;

    // Without checks or requests, nothing shows that an outage has ended.
    private const long ForgetMilliseconds = 30_000;

    private long _since = ServerRecord.Never;
    private long _seenAt;
    private long _nextAttempt;

    public bool IsOngoing => Volatile.Read(ref _since) != ServerRecord.Never;

    /// <summary>0 if there is no outage.</summary>
    public long GetAge(long now) => Volatile.Read(ref _since) is not ServerRecord.Never and var since ? now - since : 0;

    /// <summary>Begins the outage, or confirms that it continues.</summary>
    public void Observe(long now)
    {
        Volatile.Write(ref _seenAt, now);
        Interlocked.CompareExchange(ref _since, now, ServerRecord.Never);
    }

    public void End()
    {
        if (IsOngoing)
            Volatile.Write(ref _since, ServerRecord.Never);
    }

    public void ForgetIfUnobserved(long now)
    {
        if (now - Volatile.Read(ref _seenAt) > ForgetMilliseconds)
            End();
    }

    /// <summary>Returns false if another request has just tried the servers.</summary>
    public bool TryClaimAttempt(long now)
    {
        var next = Volatile.Read(ref _nextAttempt);
        return now >= next && Interlocked.CompareExchange(ref _nextAttempt, now + AttemptIntervalMilliseconds, next) == next;
    }
}
