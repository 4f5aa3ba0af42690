namespace HaActors.Actors.Serving;

/// <summary>All that is known about a backend after one reading of its counters. Times are in seconds.</summary>
/// <param name="Visits">Those since the previous reading.</param>
/// <param name="FailedStatus">The HTTP status of the last failure.</param>
internal readonly record struct VisitEvidence(long Now, VisitCounts Visits, int FailedStatus, ProbeEvidence Probe)
{
    /// <summary>The failures among <see cref="Visits"/> that count towards the <see cref="FailureQuota"/>.</summary>
    public required long Outages { get; init; }

    /// <summary>True if successes in this reading have ended a streak or an exceeded quota.</summary>
    public required bool HasRecovered { get; init; }

    public required StreakEvidence Streak { get; init; }

    /// <summary>True if the streak would be a confirmed outage without the pages of the site's other paths.</summary>
    public bool LosesEveryVisit { get; init; }

    /// <summary>Null unless the quota is exceeded.</summary>
    public required QuotaEvidence? Quota { get; init; }

    /// <summary>The share of <see cref="LastingErrors"/>; null if there are none.</summary>
    public required int? ErrorPercent { get; init; }

    /// <summary>See <see cref="SlowResponses"/>.</summary>
    public bool IsTooSlow { get; init; }
}

/// <summary>The state of a <see cref="LossStreak"/>.</summary>
internal readonly record struct StreakEvidence(bool IsLong, bool HasBrokenPath, bool IsConfirmed);

/// <summary>The state of an exceeded <see cref="FailureQuota"/>.</summary>
internal readonly record struct QuotaEvidence(int Percent, long FirstFailureAt, long LastFailureAt);

/// <summary>What one reading has added to a <see cref="ProbeSeries"/>.</summary>
internal enum ProbeEvent
{
    None,
    Passed,

    /// <summary>A probe has passed, and the one before it had failed.</summary>
    Recovered,

    /// <summary>An error, a timeout or a late response.</summary>
    Failed,
}

/// <summary>The conclusions of a <see cref="ProbeJudge"/> after one reading. Times are in seconds.</summary>
/// <param name="IsFailing">True if the last probe has failed.</param>
/// <param name="EndedAt">When its result was collected.</param>
/// <param name="Wait">For how long the current probe has been without a result.</param>
internal readonly record struct ProbeEvidence(ProbeEvent Event, bool IsFailing, bool HasTimedOut, long EndedAt, long Wait)
{
    /// <summary>True if the probe fails, and enough visitors confirm it.</summary>
    public required bool IsDown { get; init; }

    /// <summary>True if the probe is known to pass while the site works.</summary>
    public required bool IsReliable { get; init; }

    public required bool HasEverSucceeded { get; init; }

    /// <summary>True if the site has worked, but neither its home page nor the probe ever has.</summary>
    public required bool LacksHomePage { get; init; }

    /// <summary>True if a visitor has got a page in this reading.</summary>
    public required bool HasServedPage { get; init; }

    public required TroubleEvidence Trouble { get; init; }
}

/// <summary>The state of a <see cref="VisitorTrouble"/>.</summary>
internal readonly record struct TroubleEvidence(
    long Victims, long Abandoned, bool IsStalled, bool HasRegressed, bool HasBrokenPath, long? LastAt);
