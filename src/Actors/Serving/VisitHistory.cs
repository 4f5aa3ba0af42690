using HaActors.Actors.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>Collects the evidence of a backend's last requests and probes for <see cref="VisitRules"/>. Times are in seconds.</summary>
/// <param name="resemblesVisit">See <see cref="PageChecks.ResemblesVisit"/>.</param>
internal sealed class VisitHistory(ExchangeCounters first, bool resemblesVisit)
{
    // Longer than the five minutes between the requests of a typical uptime monitor.
    private const int MaxIdleSeconds = 360;

    // A site that has visitors and still fails shows it within this time.
    private const int ShortIdleSeconds = 10;

    private readonly LossStreak _streak = new();
    private readonly LossStreak _ownStreak = new();     // ignores the pages of other paths
    private readonly FailureQuota _quota = new();
    private readonly LastingErrors _errors = new();
    private readonly SlowResponses _slow = new();
    private ExchangeCounters _previous = first;
    private OutageClock _clock = OutageClock.Initial;
    private VisitFinding? _finding;
    private long _lastFailureAt;
    private long _otherPageAt = -ShortIdleSeconds;
    private int _idleLimit = MaxIdleSeconds;

    public ProbeJudge Judge { get; } = new(first, resemblesVisit);

    /// <summary>That of the last reading.</summary>
    public VisitEvidence Evidence { get; private set; }

    /// <summary>Null while the backend works.</summary>
    public RequestVerdict? Verdict => _finding?.Verdict;

    /// <summary>Needs a verdict. It includes a timeout that the <see cref="ProbeQueue"/> has shared since the last reading.</summary>
    public FailureShare Share => _finding!.Share with { Probe = Verdict == RequestVerdict.Failing ? Judge.Probes.ProbedFailure : null };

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
        var outage = Verdict == RequestVerdict.Failing ? _finding?.Share : null;
        Evidence = Collect(reading, servesOtherPages, now, delay);
        _clock = _clock.Advance(Evidence, isProven: outage is not null);
        _finding = VisitRules.Decide(Evidence, _clock, outage, delay, origin);
        _previous = reading;
    }

    private VisitEvidence Collect(ExchangeCounters reading, bool servesOtherPages, long now, long delay)
    {
        var visits = new VisitCounts(_previous, reading);
        var probe = Judge.Add(visits, now);
        NoteTimes(visits, now);

        // While other pages continue to work, the home page is only one URL.
        var outages = probe.LacksHomePage || now - _otherPageAt < ShortIdleSeconds ? visits.Outages - visits.HomeFailures : visits.Outages;
        var wasFailing = _quota.IsExceeded || _streak.IsOutage;
        _quota.Add(visits.Good + visits.Stale, outages, now);
        _streak.Add(visits, servesOtherPages, now);
        _ownStreak.Add(visits, servesOtherPages: false, now);
        _errors.Add(visits, probe, now);
        _slow.Add(visits, now);
        var hasRecovered = wasFailing && !_quota.IsExceeded && !_streak.IsOutage;
        if (probe.Event == ProbeEvent.Recovered || now - _lastFailureAt > _idleLimit)
            Clear();
        else if (hasRecovered || (Evidence.Probe.IsDown && !probe.IsDown))
            _errors.Clear();

        return new(now, visits, (int)reading.FailedStatus, probe)
        {
            Outages = outages,
            HasRecovered = hasRecovered,
            Streak = new(_streak.IsLong, _streak.HasBrokenPath, _streak.IsConfirmed(delay)),
            LosesEveryVisit = _ownStreak.IsConfirmed(delay),
            Quota = _quota.IsExceeded ? new(_quota.Percent, _quota.FirstFailureAt, _quota.LastFailureAt) : null,
            ErrorPercent = _errors.IsFound ? _errors.Percent : null,
            IsTooSlow = _slow.IsFound,
        };
    }

    private void NoteTimes(VisitCounts visits, long now)
    {
        if (visits.Failed + visits.Stale + visits.Lost > 0)
        {
            _lastFailureAt = now;
            _idleLimit = MaxIdleSeconds;
        }

        if (visits.HomeResponses > 0)
            _otherPageAt = -ShortIdleSeconds;
        else if (visits.Pages > 0)
            _otherPageAt = now;
    }

    private void Clear()
    {
        _quota.Clear();
        _streak.Clear();
        _ownStreak.Clear();
        _errors.Clear();
    }
}
