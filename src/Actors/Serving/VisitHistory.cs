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

    private readonly FailureQuota _quota = new();
    private readonly LastingErrors _errors = new();
    private ExchangeCounters _previous = first;
    private long _lastFailureAt;
    private long _otherPageAt = -ShortIdleSeconds;
    private int _idleLimit = MaxIdleSeconds;
    private int _leadSeconds;
    private bool _isBrief;

    public ProbeJudge Judge { get; } = new(first, resemblesVisit);

    /// <summary>Null while the backend works.</summary>
    public RequestVerdict? Verdict { get; private set; }

    /// <summary>True if the last reading has ended the failures with successes.</summary>
    public bool HasJustRecovered { get; private set; }

    public FailureShare Share => Verdict == RequestVerdict.Doubtful
        ? new(_errors.Percent, (int)_previous.FailedStatus)
        : new(Judge.IsDown ? 100 : _quota.Percent, (int)_previous.FailedStatus)
        {
            Probe = Judge.Failure,
            IsBrief = _isBrief,
            LeadSeconds = _leadSeconds,
        };

    /// <summary>False if the counters have started again, because a reload has recreated the backend.</summary>
    public bool IsContinuedBy(ExchangeCounters reading) => reading.Visits >= _previous.Visits;

    /// <summary>Another site of the same servers has recovered, so only new failures prove that this one has not.</summary>
    public void ExpectRecovery() => _idleLimit = ShortIdleSeconds;

    /// <param name="delay">The delay of alerts.</param>
    public void Add(ExchangeCounters reading, long now, long delay)
    {
        var visits = new VisitCounts(_previous, reading);
        var wasDown = Judge.IsDown;
        _previous = reading;
        Judge.Add(visits, now);
        Count(visits, now);
        if (Judge.Probes.HasJustRecovered || now - _lastFailureAt > _idleLimit)
            Clear();
        else if (HasJustRecovered || (wasDown && !Judge.IsDown))
            _errors.Clear();
        UpdateVerdict(now, delay);
    }

    private void Count(VisitCounts visits, long now)
    {
        if (visits.Failed + visits.Stale > 0)
        {
            _lastFailureAt = now;
            _idleLimit = MaxIdleSeconds;
        }

        // While other pages continue to work, the home page is only one URL.
        if (visits.HomeResponses > 0)
            _otherPageAt = -ShortIdleSeconds;
        else if (visits.Pages > 0)
            _otherPageAt = now;
        var outages = now - _otherPageAt < ShortIdleSeconds ? visits.Outages - visits.HomeFailures : visits.Outages;
        var wasExceeded = _quota.IsExceeded;
        _quota.Add(visits.Good + visits.Stale, outages, now);
        HasJustRecovered = wasExceeded && !_quota.IsExceeded;
        _errors.Add(visits, probePasses: Judge.Probes is { Failure: null, EndedAt: >= 0 }, now);
    }

    private void UpdateVerdict(long now, long delay)
    {
        _isBrief = Judge.Failure is null && _quota.LastFailureAt - _quota.FirstFailureAt < delay;
        var isCurrent = now - _quota.LastFailureAt < Math.Clamp(delay / 6, MinCurrentSeconds, MaxCurrentSeconds);
        var isFailing = Judge.IsDown || (_quota.IsExceeded && (isCurrent || !_isBrief));
        if (!isFailing)
        {
            Verdict = _errors.IsFound ? RequestVerdict.Doubtful : null;
            return;
        }

        if (Verdict != RequestVerdict.Failing)
            _leadSeconds = (int)(now - (Judge.IsDown ? Judge.TroubledSince ?? now : _quota.FirstFailureAt));
        Verdict = RequestVerdict.Failing;
    }

    private void Clear()
    {
        _quota.Clear();
        _errors.Clear();
    }
}
