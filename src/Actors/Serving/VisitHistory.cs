using System.Net;
using HaActors.Actors.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>Judges a backend by its last requests and by the probes that they have caused. Times are in seconds.</summary>
/// <param name="resemblesVisit">See <see cref="PageChecks.ResemblesVisit"/>.</param>
internal sealed class VisitHistory(ExchangeCounters first, bool resemblesVisit)
{
    // Longer than the five minutes between the requests of a typical uptime monitor.
    private const int MaxIdleSeconds = 360;

    // A site that has visitors and still fails shows it within this time.
    private const int ShortIdleSeconds = 10;

    // For how long a failure counts as current. Both are well below the delay of an alert.
    private const int MinCurrentSeconds = 2, MaxCurrentSeconds = 5;

    // Visitors who leave need only a probe that has waited this long, so that a short hang is on record too.
    private const int StalledProbeSeconds = 2;

    // A period of failures has an end after this pause. A repeated probe needs the longer one.
    private const int EndSeconds = 3, ProbedEndSeconds = 7;

    // A lone failure this long before an outage is not its start.
    private const int MaxUnprovenSeconds = 65;

    private readonly OutageClock _clock = new();
    private readonly LossStreak _streak = new();
    private readonly FailureQuota _quota = new();
    private readonly LastingErrors _errors = new();
    private ExchangeCounters _previous = first;
    private FailurePeriod _period = FailurePeriod.None;
    private long _lastFailureAt;
    private long _otherPageAt = -ShortIdleSeconds;
    private int _idleLimit = MaxIdleSeconds;
    private int _leadSeconds;
    private bool _isBrief;
    private bool _failsAll;

    public ProbeJudge Judge { get; } = new(first, resemblesVisit);

    /// <summary>Null while the backend works.</summary>
    public RequestVerdict? Verdict { get; private set; }

    /// <summary>True if the last reading has ended the failures with successes.</summary>
    public bool HasJustRecovered { get; private set; }

    public FailureShare Share => Verdict == RequestVerdict.Doubtful
        ? new(_streak.IsLong ? 100 : _errors.Percent, (int)_previous.FailedStatus)
        : new(_failsAll ? 100 : _quota.Percent, (int)_previous.FailedStatus)
        {
            Probe = Judge.Probes.ProbedFailure,
            IsBrief = _isBrief,
            LeadSeconds = _leadSeconds,
            Period = _period,
        };

    /// <summary>False if the counters have started again, because a reload has recreated the backend.</summary>
    public bool IsContinuedBy(ExchangeCounters reading) => reading.Visits >= _previous.Visits;

    /// <summary>A stale page from the cache does not count, because it hides a failure of the servers.</summary>
    public bool HasNewPages(ExchangeCounters reading) =>
        reading.GoodPages - _previous.GoodPages > reading.StaleVisits - _previous.StaleVisits;

    /// <summary>Another site of the same servers has recovered, so only new failures prove that this one has not.</summary>
    public void ExpectRecovery() => _idleLimit = ShortIdleSeconds;

    /// <param name="delay">The delay of alerts.</param>
    /// <param name="origin">Second 0, in Unix milliseconds.</param>
    public void Add(ExchangeCounters reading, bool servesOtherPages, long now, long delay, long origin)
    {
        var visits = new VisitCounts(_previous, reading);
        var wasDown = Judge.IsDown;
        _previous = reading;
        Judge.Add(visits, now);
        Count(visits, servesOtherPages, now);
        if (Judge.Probes.HasJustRecovered || now - _lastFailureAt > _idleLimit)
            Clear();
        else if (HasJustRecovered || (wasDown && !Judge.IsDown))
            _errors.Clear();
        UpdateClock(visits, now);
        UpdateVerdict(now, delay);
        UpdatePeriod(now, origin);
    }

    private void Count(VisitCounts visits, bool servesOtherPages, long now)
    {
        if (visits.Failed + visits.Stale + visits.Lost > 0)
        {
            _lastFailureAt = now;
            _idleLimit = MaxIdleSeconds;
        }

        // While other pages continue to work, the home page is only one URL.
        if (visits.HomeResponses > 0)
            _otherPageAt = -ShortIdleSeconds;
        else if (visits.Pages > 0)
            _otherPageAt = now;
        var wasFailing = _quota.IsExceeded || _streak.IsOutage;
        _quota.Add(visits.Good + visits.Stale, CountOutages(visits, now), now);
        _streak.Add(visits, servesOtherPages, now);
        HasJustRecovered = wasFailing && !_quota.IsExceeded && !_streak.IsOutage;
        _errors.Add(visits, Judge, now);
    }

    private long CountOutages(VisitCounts visits, long now) =>
        Judge.LacksHomePage || now - _otherPageAt < ShortIdleSeconds ? visits.Outages - visits.HomeFailures : visits.Outages;

    // The failures of unknown paths may be those of bots, unless the probe fails in the same way.
    private long CountLikeProbe(VisitCounts visits, long now)
    {
        if (Judge.Probes.HasTimedOut)
            return visits.Abandoned + (_previous.FailedStatus == (int)HttpStatusCode.InternalServerError ? 0 : visits.Failed);

        // The site may have recovered since a probe that has backed off.
        var isCurrent = now - Math.Max(Judge.Probes.EndedAt, _clock.LastFailureAt) <= ShortIdleSeconds;
        return isCurrent && Judge.Probes.Failure is not null && (Judge.IsReliable || !Judge.HasEverSucceeded) ? visits.Failed : 0;
    }

    private void UpdateClock(VisitCounts visits, long now)
    {
        var confirmsVisitor = Judge is { IsDown: true, HasEverSucceeded: false } && Judge.Trouble.LastAt > _clock.LastFailureAt;
        var hasFailedProbe = (Judge.IsReliable || confirmsVisitor) && Judge is { Probes.HasJustFailed: true, Trouble.Victims: > 0 }
            && (_clock.IsRunning || !Judge.Probes.HasTimedOut || Judge.Trouble.Abandoned > 0);

        // Stray failures and a page that was broken already must not date an outage back.
        var isProven = Verdict == RequestVerdict.Failing;
        var known = isProven || _clock.IsRunning || _streak.HasBrokenPath ? visits.Lost + visits.Repeated : 0;
        var hasFailed = hasFailedProbe || known + CountLikeProbe(visits, now) + CountOutages(visits, now) > 0;
        var unprovenSince = visits.Good > 0 && Judge.Probes.Failure is null ? _clock.Start : _clock.LastFailureAt;
        if (!isProven && (!_clock.IsRunning || now - unprovenSince > MaxUnprovenSeconds))
            _clock.Stop();
        var hasSucceeded = Judge.HasJustServedPage || Judge.Probes.HasJustRecovered || (HasJustRecovered && !Judge.IsDown);
        _clock.Add(visits, hasFailed, hasSucceeded, now);
    }

    private void UpdateVerdict(long now, long delay)
    {
        var hasLasted = _streak.IsConfirmed(delay) || (_quota.IsExceeded && _quota.LastFailureAt - _quota.FirstFailureAt >= delay);
        _isBrief = Judge.Probes.Failure is null && !hasLasted;
        var hangs = Judge.Trouble is { HasRegressed: true, Abandoned: > 0, IsStalled: true }
            && Judge.Probes.GetWait(now) >= StalledProbeSeconds;
        _failsAll = Judge.IsDown || hangs || (_streak.IsOutage && IsCurrent(_clock.LastFailureAt));
        if (!_failsAll && !(_quota.IsExceeded && IsCurrent(_quota.LastFailureAt)))
        {
            var hasBrokenPage = _streak is { IsLong: true, IsOutage: false };
            Verdict = _errors.IsFound || hasBrokenPage ? RequestVerdict.Doubtful : null;
            return;
        }

        if (Verdict != RequestVerdict.Failing)
            _leadSeconds = (int)(now - (_clock.IsRunning || _quota.IsExceeded ? _clock.Start : _clock.WaitingSince ?? now));
        Verdict = RequestVerdict.Failing;

        bool IsCurrent(long failedAt) => !_isBrief || now - failedAt < Math.Clamp(delay / 6, MinCurrentSeconds, MaxCurrentSeconds);
    }

    private void UpdatePeriod(long now, long origin)
    {
        var hasVictim = _period.Start > 0 || _clock.IsRunning || _clock.LastFailureAt == now;
        if (Verdict != RequestVerdict.Failing || !hasVictim)
        {
            _period = FailurePeriod.None;
            return;
        }

        var hasEnded = now - _clock.LastFailureAt >= (Judge is { IsDown: true, IsReliable: true } ? ProbedEndSeconds : EndSeconds);
        _period = new(origin + (1000 * _clock.Start), hasEnded ? origin + (1000 * _clock.LastFailureAt) : 0);
    }

    private void Clear()
    {
        _quota.Clear();
        _streak.Clear();
        _errors.Clear();
    }
}
