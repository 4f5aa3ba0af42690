using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>Decides when the servers of a backend are probed, and whether a failed probe proves an outage. Times are in seconds.</summary>
/// <param name="resemblesVisit">See <see cref="PageChecks.ResemblesVisit"/>.</param>
internal sealed class ProbeJudge(ExchangeCounters first, bool resemblesVisit)
{
    private const int QuietSeconds = 10;

    // Applies once pages have succeeded beside a failing probe. It is also the pause between such probes.
    private const int ContradictedSeconds = 30;

    // A probe that is not known to have worked needs this many failed visitors beside it.
    private const int MinWitnesses = 3;

    private long _now;
    private long _lastPageAt = -ContradictedSeconds;
    private long? _silentSince;
    private bool _hasWorked = first.HomeResponses > 0;
    private bool _hasPassed;
    private bool _hasHadPages = first.GoodPages > 0;
    private bool _hasNewFailure;
    private bool _hasNewAbandonment;

    // Since the last page, or the last probe that passed.
    private long _witnesses;
    private bool _hasRegressed;

    public ProbeSeries Probes { get; } = new();

    public bool IsDown { get; private set; }

    /// <summary>Since when visitors have failed or waited without a page in between. Null if they have not.</summary>
    public long? TroubledSince { get; private set; }

    /// <summary>How the probe fails. Null if it passes, or if it has failed while pages succeeded.</summary>
    public string? Failure => IsDown || !IsContradicted ? Probes.Failure : null;

    public bool WantsProbe
    {
        get
        {
            if (Probes.Failure is not null)
                return Failure is not null || _now - Probes.EndedAt >= ContradictedSeconds;
            return _hasNewFailure || IsOverdue || (_hasNewAbandonment && _now - _lastPageAt >= QuietSeconds);
        }
    }

    private bool IsOverdue => _now - _silentSince >= QuietSeconds;

    private bool IsContradicted => _lastPageAt > Probes.FailingSince;

    public void Add(VisitCounts visits, long now)
    {
        _now = now;
        Probes.Collect(now);
        if (Probes.HasJustPassed)
        {
            _hasWorked = _hasPassed = true;
            _hasNewFailure = false;
            ForgetTrouble();
        }

        CountSuccesses(visits);
        CountFailures(visits);
        IsDown = Probes.Failure is not null && now - _lastPageAt >= (IsContradicted ? ContradictedSeconds : QuietSeconds)
            && (IsDown || HasWitnesses(IsOverdue ? visits.Waiting : 0));
    }

    private void CountSuccesses(VisitCounts visits)
    {
        if (visits.HomeResponses > 0)
            _hasWorked = true;
        else if (visits.Pages > 0 && Probes.Failure is not null)
            _hasWorked = false;

        // A site without a working home page may consist of assets or redirects.
        if (visits.Pages > 0 || (visits.Good > 0 && !_hasWorked && !_hasHadPages))
        {
            _lastPageAt = _now;
            ForgetTrouble();
        }

        _hasHadPages |= visits.Pages > 0;
    }

    private void CountFailures(VisitCounts visits)
    {
        var hasResponse = visits.All > visits.Abandoned;
        _silentSince = visits.Waiting == 0 || hasResponse ? null : _silentSince ?? _now;
        _hasNewFailure |= visits.Failed + visits.Stale > 0;
        _hasNewAbandonment |= visits.Abandoned > 0;
        _witnesses += visits.Failed + visits.Abandoned;
        _hasRegressed |= visits.Outages > visits.HomeFailures || visits.Repeated > 0 || visits.Abandoned > 0;
        if (_witnesses > 0 || IsOverdue)
            TroubledSince ??= _silentSince ?? _now;
    }

    private bool HasWitnesses(long overdue)
    {
        var isReliable = _hasWorked && (resemblesVisit || _hasPassed) && !IsContradicted;
        if (isReliable)
            return _witnesses + overdue > 0;

        // Otherwise a scanner could take down an API whose home page has always been broken.
        var hasNeverSucceeded = _lastPageAt < 0 && !_hasHadPages;
        return _witnesses + overdue >= MinWitnesses && (_hasRegressed || overdue > 0 || hasNeverSucceeded);
    }

    private void ForgetTrouble()
    {
        _witnesses = 0;
        _hasRegressed = _hasNewAbandonment = false;
        _silentSince = TroubledSince = null;
    }
}
