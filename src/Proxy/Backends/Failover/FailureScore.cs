namespace HaActors.Proxy.Backends.Failover;

/// <summary>The evidence against a server from some of its requests. Times are loop time in milliseconds.</summary>
internal struct FailureScore()
{
    /// <summary>Rises with each failed request, and falls with each good response.</summary>
    public int Points;

    public long StruckAt = ServerRecord.Never;

    public long SucceededAt = ServerRecord.Never;

    public void OnSuccess(long now)
    {
        SucceededAt = now;
        if (Points is > 0 and var points)
            Points = points - 1;
    }
}

/// <summary>The requests that a <see cref="FailureScore"/> counts.</summary>
internal enum ScoreKind
{
    All,
    Reads,
    Writes,
}
