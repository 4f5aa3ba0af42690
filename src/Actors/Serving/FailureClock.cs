using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>The latest period in which a backend's visitors have failed, as a client measures it. Times are in seconds.</summary>
internal sealed class FailureClock
{
    // Failures with a success between them are one period if they are this close. A client that gives up tries again within 2 s.
    private const int MaxGapSeconds = 8, RetrySeconds = 2;

    // A request that has waited for longer is a long poll, and a lone failure this long before an outage is not its start.
    private const int MaxLeadSeconds = 65;

    // A period has an end after this pause. A repeated probe needs the longer one, and says little once it has backed off further.
    private const int EndSeconds = 3, ProbedEndSeconds = 7, MaxProbeAgeSeconds = 10;

    private long? _start;
    private long? _waitingSince;
    private bool _isPaused;

    /// <summary>When the first failed request was sent, or since when visitors have been waiting; otherwise null.</summary>
    public long? Start => _start ?? _waitingSince;

    public long LastFailureAt { get; private set; }

    /// <summary>True if no success has followed the last failure.</summary>
    public bool IsRunning => _start is not null && !_isPaused;

    /// <param name="losses">The failures that count whatever the probe gets.</param>
    /// <param name="isDown">True if the previous reading has found an outage.</param>
    public void Add(ExchangeCounters visits, long losses, StatusProbe probe, ProbeEvent probed, bool isDown, long now)
    {
        var hasFailed = losses + CountLikeProbe(visits, probe, probed, now) > 0;
        var hasSucceeded = probe.HasServedPage || probed == ProbeEvent.Recovered || (visits.SlowVisits > 0 && !probe.IsDown);
        var gap = now - LastFailureAt;
        if (isDown ? _isPaused && hasFailed && gap > MaxGapSeconds : _isPaused || gap > MaxLeadSeconds)
            _start = null;
        _waitingSince = hasSucceeded ? null : _waitingSince;
        _isPaused = hasSucceeded || (_isPaused && !hasFailed);
        if (hasFailed)
            _start ??= Math.Max(_waitingSince ?? now, now - MaxLeadSeconds);
        if (hasFailed || (IsRunning && visits.WaitingVisits > 0 && gap <= RetrySeconds))
            LastFailureAt = now;
        _waitingSince = visits.WaitingVisits == 0 ? null : _waitingSince ?? now;
    }

    /// <param name="origin">Second 0, in Unix milliseconds.</param>
    public FailurePeriod GetPeriod(bool isProbed, long now, long origin)
    {
        var end = now - LastFailureAt >= (isProbed ? ProbedEndSeconds : EndSeconds) ? origin + (1000 * LastFailureAt) : 0;
        return _start is { } start ? new(origin + (1000 * start), end) : FailurePeriod.None;
    }

    // The failures of unknown paths may be those of bots, unless the probe fails in the same way. A reliable probe counts like a visitor.
    private long CountLikeProbe(ExchangeCounters visits, StatusProbe probe, ProbeEvent probed, long now)
    {
        var series = probe.Series;
        var isTrusted = probe.IsReliable || series.LacksPage || !probe.HasEverSucceeded;
        var own = probed == ProbeEvent.Failed && probe.Victims > 0 && (probe.IsReliable || (isTrusted && probe.IsDown && _start is null));
        if (series.HasTimedOut && IsRunning)
            return visits.AbandonedVisits + visits.FailedVisits + (own ? 1 : 0);
        if (series.HasTimedOut)
            return visits.AbandonedVisits + (own && probe.HasLostWaiter ? 1 : 0);
        var isCurrent = series.Failure is not null && isTrusted && now - Math.Max(series.EndedAt, LastFailureAt) <= MaxProbeAgeSeconds;
        var alike = visits.FailedVisits + (series.LacksPage ? visits.NotFoundVisits : 0);
        return (own ? 1 : 0) + (isCurrent ? alike : 0);
    }
}
