using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>
/// Decides when the servers of a backend are probed, and whether a failed probe proves an outage. A probe is sent when visitors fail, wait
/// or get 404, and none has got a page for a while. Times are in seconds.
/// </summary>
/// <param name="resemblesVisit">See <see cref="PageChecks.ResemblesVisit"/>.</param>
/// <param name="probesHomePage">False if it requests the health URL instead.</param>
internal sealed class StatusProbe(ExchangeCounters first, bool resemblesVisit, bool probesHomePage)
{
    // The time without a page before a probe is sent, and before its failure counts. The last applies once pages have refuted a failure.
    private const int SecondsBeforeProbe = 5, QuietSeconds = 10, RefutedSeconds = 30, HangSeconds = 2, ExplainedSeconds = 120;

    // A probe that is not known to work needs this many failed visitors. A site that has never worked needs more than a crawler causes.
    private const int MinWitnesses = 3, MinFailuresFromStart = 10;

    private Trouble _trouble;
    private long _lastPageAt = -RefutedSeconds;
    private bool _hasPages = first.GoodPages + first.HomeResponses > 0;
    private bool _hasPassed = resemblesVisit && first.HomeResponses > 0;
    private bool _hasHomePage = resemblesVisit && first.HomeResponses > 0;
    private bool _hasHomeResponse = first.HomeResponses > 0;
    private bool _isRefuted, _wasLastPageSlow;

    // Unlike the trouble, a wait for a page outlasts a passed probe and a crawler's errors.
    private long? _waitingSince;

    // The last probe got its response while visitors waited, as long polls do.
    private bool _waitsByDesign;

    public ProbeSeries Series { get; } = new();

    /// <summary>The outage from before a restart, a reload or a move of the VIP, until a request succeeds. Otherwise null.</summary>
    public FailureShare? Inherited { get; set; }

    /// <summary>True if it was failing but up when an earlier process ended. One path that keeps failing is then nothing new.</summary>
    public bool WasFailing { get; set; }

    /// <summary>True if the probe fails, and enough visitors confirm it.</summary>
    public bool IsDown { get; private set; }

    /// <summary>True if visitors leave paths that had worked while the probe waits too, so that even a short hang is on record.</summary>
    public bool Hangs { get; private set; }

    /// <summary>True if a visitor has got a page in the last reading. A site without pages may consist of assets or redirects.</summary>
    public bool HasServedPage { get; private set; }

    /// <summary>True if the probe is known to pass while the site works.</summary>
    public bool IsReliable => _hasPassed && !_isRefuted;

    public bool HasEverSucceeded => _hasPages || _hasHomePage || _lastPageAt >= 0;

    /// <summary>True if the site has worked, but neither its home page nor the probe ever has.</summary>
    public bool LacksHomePage => HasEverSucceeded && !_hasPassed && !_hasHomeResponse;

    /// <summary>The visitors that have failed or left since the last page or passed probe.</summary>
    public long Victims => _trouble.Failed.Count + _trouble.Abandoned + (Series.LacksPage ? _trouble.NotFound : 0);

    /// <summary>True if one of the <see cref="Victims"/> has left without a response.</summary>
    public bool HasLostWaiter => _trouble.Abandoned > 0;

    private bool MayHang => _trouble.IsStalled && (!_waitsByDesign || _trouble.Regressions.Count > 0);

    /// <summary>Returns null unless a probe is due.</summary>
    /// <param name="hasFinding">True if the backend is reported as failing or down.</param>
    public DueProbe? FindDue(BackendSettings backend, bool hasFinding, long now)
    {
        var awaitsRecovery = Inherited?.Probe is not null || (hasFinding && Series.Failure is not null);
        var isUndecided = (IsReliable || Series.LacksPage) && Series is { Failure: not null, HasTimedOut: false };
        var seeksPage = Series.LacksPage || Inherited?.Probe == ProbeSeries.NotFoundText
            || (_hasHomePage && _trouble.NotFound >= MinWitnesses);
        var backOff = awaitsRecovery ? ProbeSeries.MediumPause : ProbeSeries.LongPause;

        // The first probe shows whether the probe works, which makes the alert of a later outage quicker.
        var isFirst = Series.StartedAt < 0 && !IsReliable;
        var isDue = (awaitsRecovery || isUndecided || seeksPage || _trouble.LastAt > Series.StartedAt)
            && (isFirst || now - _lastPageAt >= SecondsBeforeProbe)
            && Series.MayStart(now, IsReliable || (MayHang && !IsDown) ? ProbeSeries.ShortPause : backOff);
        var waitsUnusually = MayHang && (_trouble.HasImpatientVisitor || !_wasLastPageSlow);
        return !isDue ? null : new(Series, backend, [])
        {
            IsUrgent = Series.Failure is null && (_trouble.HasBrokenPath || waitsUnusually),
            SharesTimeout = waitsUnusually,
            HasLostHomePage = IsReliable && _trouble.HomeFailures > 1 && _trouble.Regressions.Seconds >= RefutedSeconds,
            SeeksPage = seeksPage,
        };
    }

    public ProbeEvent Add(ExchangeCounters visits, long now)
    {
        var result = Series.Collect(now);
        if (result != ProbeEvent.None && !Series.HasTimedOut)
            _waitsByDesign = _trouble.IsStalled && result != ProbeEvent.Recovered;
        if (result is ProbeEvent.Passed or ProbeEvent.Recovered)
        {
            _hasHomePage = probesHomePage || Series.SeeksPage ? Series.HasFoundPage : _hasHomePage;
            _hasPassed = true;
            _isRefuted = false;
            _trouble = default;
        }

        CountSuccesses(visits, now);
        if (visits.BrokenPaths > 0 && !_trouble.HasBrokenPath)
            Series.EndBackOff();
        _trouble.Add(visits, now);

        var quiet = _isRefuted && !Series.HasTimedOut && !_trouble.HasBrokenPath ? RefutedSeconds : QuietSeconds;
        var continues = IsDown && (Victims > 0 || (Series.HasTimedOut && visits.WaitingVisits > 0));
        IsDown = Series.Failure is not null && (continues || (now - _lastPageAt >= quiet && HasWitnesses(now)));
        Hangs = Series.GetWait(now) >= HangSeconds && _trouble is { IsStalled: true, Regressions.Count: > 0, Abandoned: > 0 };
        return result;
    }

    private void CountSuccesses(ExchangeCounters visits, long now)
    {
        _hasPages |= visits.GoodPages + visits.HomeResponses > 0;
        HasServedPage = visits.GoodPages > 0 || (visits.GoodVisits > 0 && !_hasPages && !_hasPassed);
        if (HasServedPage)
        {
            var endsOutage = Series.LacksPage || (IsReliable && _trouble.Regressions.Count > 0);
            _isRefuted |= Series is { Failure: not null, HasTimedOut: false } && !endsOutage;
            _hasHomePage &= !Series.LacksPage;
            _lastPageAt = now;
            _wasLastPageSlow = now - _waitingSince > ProbeRun.TimeoutSeconds;
            _trouble = default;
            Series.Dismiss();
        }

        _waitingSince = visits.WaitingVisits == 0 || HasServedPage ? null : _waitingSince ?? now;
        _hasHomePage |= resemblesVisit && visits.HomeResponses > 0;
        _hasHomeResponse |= visits.HomeResponses > 0;
        _hasPassed |= _hasHomePage;
    }

    private bool HasWitnesses(long now)
    {
        var needed = IsReliable && !Series.LacksPage ? 1 : MinWitnesses;
        var hasRegressed = _trouble.Regressions.Count > 0;
        if (Series.HasTimedOut)
            return Victims + _trouble.Overdue >= needed && (hasRegressed || _trouble.Abandoned + _trouble.Overdue > 0);

        // A scanner must not take down an API whose home page has always been broken.
        if (IsReliable || hasRegressed || Series.LacksPage)
            return Victims >= needed;
        var isExplained = WasFailing && Inherited is null && _trouble.Paths <= 1 && now - _trouble.Failed.FirstAt < ExplainedSeconds;
        return !HasEverSucceeded && !isExplained && _trouble.Failed.Count >= (Inherited is null ? MinFailuresFromStart : MinWitnesses);
    }

    /// <summary>What visitors have got since the last page or passed probe.</summary>
    private struct Trouble
    {
        public long Abandoned, NotFound, HomeFailures, Overdue, Paths;
        public Streak Failed, Regressions;
        public bool IsStalled, HasBrokenPath, HasImpatientVisitor;
        public long? LastAt;

        private long? _silentSince, _leavingSince;

        public void Add(ExchangeCounters visits, long now)
        {
            // A slow response ends a stall. It does not outweigh a failed probe, because some servers respond with 200 to a cancellation.
            _leavingSince = visits.SlowVisits > 0 ? null : _leavingSince;
            _leavingSince ??= visits.AbandonedVisits > 0 ? now : null;
            var hasResponse = visits.Visits > visits.AbandonedVisits || visits.SlowVisits > 0;
            _silentSince = visits.WaitingVisits == 0 || hasResponse ? null : _silentSince ?? now;
            Overdue = now - _silentSince >= ProbeRun.TimeoutSeconds ? visits.WaitingVisits : 0;
            IsStalled = Overdue > 0 || (visits.WaitingVisits > 0 && now - _leavingSince >= ProbeRun.TimeoutSeconds);
            Failed.Add(visits.FailedVisits, now);
            Paths += visits.NewFailures;
            NotFound += visits.NotFoundVisits;
            HomeFailures += visits.HomeFailures;
            Abandoned += visits.AbandonedVisits;
            Regressions.Add(visits.RegressedVisits + Math.Min(visits.AbandonedVisits, visits.LostVisits), now);
            HasBrokenPath |= visits.BrokenPaths > 0;
            HasImpatientVisitor |= visits.AbandonedVisits + visits.PromptWaitingVisits + visits.LostVisits > 0;
            LastAt = visits.FailedVisits + visits.AbandonedVisits + Overdue > 0 ? now : LastAt;
        }
    }
}
