using System.Net;

namespace HaActors.Actors.Serving;

/// <summary>The latest period in which a backend's visitors have failed, as a client measures it. Pure. Times are in seconds.</summary>
/// <param name="Start">When the first failed request was sent.</param>
/// <param name="WaitingSince">Since when visitors have waited without a success.</param>
internal readonly record struct OutageClock(ClockState State, long Start, long LastFailureAt, long? WaitingSince)
{
    // Failures with a success between them are one period if they are this close.
    private const int MaxGapSeconds = 8;

    // A client's pause between giving up and trying again.
    private const int RetrySeconds = 2;

    // A request that has waited for longer is a long poll, and not the start of the outage.
    private const int MaxLeadSeconds = 60;

    // A lone failure this long before an outage is not its start.
    private const int MaxUnprovenSeconds = 65;

    // The site may have recovered since a probe that has backed off for longer.
    private const int MaxProbeAgeSeconds = 10;

    public static OutageClock Initial => new(ClockState.Paused, 0, -MaxLeadSeconds, null);

    public bool IsRunning => State == ClockState.Running;

    /// <param name="isProven">True if the previous reading has found an outage.</param>
    public OutageClock Advance(in VisitEvidence seen, bool isProven)
    {
        // Stray failures and a page that was broken already must not date an outage back.
        var known = isProven || IsRunning || seen.Streak.HasBrokenPath ? seen.Visits.Lost + seen.Visits.Repeated : 0;
        var hasFailed = CountsAsVisitor(seen.Probe) || known + CountLikeProbe(seen) + seen.Outages > 0;
        var hasSucceeded = seen.Probe.HasServedPage || seen.Probe.Event == ProbeEvent.Recovered
            || ((seen.HasRecovered || seen.Visits.Slow > 0) && !seen.Probe.IsDown);
        var unprovenSince = seen.Visits.Good > 0 && !seen.Probe.IsFailing ? Start : LastFailureAt;

        var next = this;
        if (!isProven && (!IsRunning || seen.Now - unprovenSince > MaxUnprovenSeconds))
            next = next with { State = ClockState.Stopped };
        if (hasSucceeded)
            next = next with { State = next.IsRunning ? ClockState.Paused : next.State, WaitingSince = null };
        if (hasFailed && next.BeginsPeriod(seen.Now))
            next = next with { Start = Math.Max(next.WaitingSince ?? seen.Now, seen.Now - MaxLeadSeconds) };
        if (hasFailed || (next.IsRunning && seen.Visits.Waiting > 0 && seen.Now - LastFailureAt <= RetrySeconds))
            next = next with { State = hasSucceeded ? ClockState.Paused : ClockState.Running, LastFailureAt = seen.Now };
        return next with { WaitingSince = seen.Visits.Waiting == 0 ? null : next.WaitingSince ?? seen.Now };
    }

    private bool BeginsPeriod(long now) =>
        State == ClockState.Stopped || (State == ClockState.Paused && now - LastFailureAt > MaxGapSeconds);

    private bool CountsAsVisitor(in ProbeEvidence probe)
    {
        var confirmsVisitor = probe is { IsDown: true, HasEverSucceeded: false } && probe.Trouble.LastAt > LastFailureAt;
        return (probe.IsReliable || confirmsVisitor) && probe is { Event: ProbeEvent.Failed, Trouble.Victims: > 0 }
            && (IsRunning || !probe.HasTimedOut || probe.Trouble.Abandoned > 0);
    }

    // The failures of unknown paths may be those of bots, unless the probe fails in the same way.
    private long CountLikeProbe(in VisitEvidence seen)
    {
        var probe = seen.Probe;
        if (probe.HasTimedOut)
            return seen.Visits.Abandoned + (seen.FailedStatus == (int)HttpStatusCode.InternalServerError ? 0 : seen.Visits.Failed);
        var isCurrent = seen.Now - Math.Max(probe.EndedAt, LastFailureAt) <= MaxProbeAgeSeconds;
        return isCurrent && probe.IsFailing && (probe.IsReliable || !probe.HasEverSucceeded) ? seen.Visits.Failed : 0;
    }
}

/// <summary>How an <see cref="OutageClock"/> treats the next failure.</summary>
internal enum ClockState
{
    /// <summary>It begins a new period.</summary>
    Stopped,

    /// <summary>The latest evidence is a success. A failure that follows closely continues the period.</summary>
    Paused,

    /// <summary>The latest evidence is a failure, so it continues the period.</summary>
    Running,
}
