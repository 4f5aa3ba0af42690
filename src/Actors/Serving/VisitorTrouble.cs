namespace HaActors.Actors.Serving;

/// <summary>How the visitors of a backend have fared since its last page, or the last probe that passed. Times are in seconds.</summary>
internal sealed class VisitorTrouble
{
    private const int OverdueSeconds = 10;

    // More than two hiccups or a deployment cause. The first failure of a URL is not among the repeated ones.
    private const int MinRepeatedHomeFailures = 2, MinHomeSeconds = 30;

    private long? _silentSince;
    private long? _firstAbandonedAt;
    private long? _firstFailedAt;
    private long _homeFailures;

    public long Failed { get; private set; }

    public long Abandoned { get; private set; }

    public long Victims => Failed + Abandoned;

    /// <summary>The visitors that wait, if none has got a response for a while.</summary>
    public long Overdue { get; private set; }

    /// <summary>True if visitors have been waiting or leaving for a while.</summary>
    public bool IsStalled { get; private set; }

    /// <summary>True if a URL that had worked is among the victims.</summary>
    public bool HasRegressed { get; private set; }

    /// <summary>Like <see cref="HasRegressed"/>, for a path that was not failing already.</summary>
    public bool HasBrokenPath { get; private set; }

    /// <summary>True if the home page keeps failing.</summary>
    public bool HasLostHomePage { get; private set; }

    /// <summary>When a visitor last failed, left or was overdue.</summary>
    public long? LastAt { get; private set; }

    public TroubleEvidence Evidence => new(Victims, Abandoned, IsStalled, HasRegressed, HasBrokenPath, LastAt);

    public void Add(VisitCounts visits, long now)
    {
        // A slow response ends a stall. It does not outweigh a failed probe, because some servers respond with 200 to a cancellation.
        if (visits.Slow > 0)
            _firstAbandonedAt = null;
        var hasResponse = visits.All > visits.Abandoned || visits.Slow > 0;
        _silentSince = visits.Waiting == 0 || hasResponse ? null : _silentSince ?? now;
        Overdue = now - _silentSince >= OverdueSeconds ? visits.Waiting : 0;
        Failed += visits.Failed;
        Abandoned += visits.Abandoned;
        HasRegressed |= visits.KnownUrlFailures > 0 || (visits.Abandoned > 0 && visits.Lost > 0);
        HasBrokenPath |= visits.BrokenPaths > 0;
        if (visits.KnownUrlFailures > 0)
            _firstFailedAt ??= now;
        _homeFailures += visits.HomeFailures;
        HasLostHomePage |= visits.HomeFailures > 0 && _homeFailures >= MinRepeatedHomeFailures && now - _firstFailedAt >= MinHomeSeconds;
        if (visits.Abandoned > 0)
            _firstAbandonedAt ??= now;
        IsStalled = Overdue > 0 || (visits.Waiting > 0 && now - _firstAbandonedAt >= OverdueSeconds);
        if (visits.Failed + visits.Abandoned + Overdue > 0)
            LastAt = now;
    }

    public void Clear()
    {
        Failed = Abandoned = Overdue = _homeFailures = 0;
        IsStalled = HasRegressed = HasBrokenPath = HasLostHomePage = false;
        _silentSince = _firstAbandonedAt = _firstFailedAt = LastAt = null;
    }
}
