using HaActors.Net.Status;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>What the last requests say about a backend.</summary>
internal enum VisitVerdict
{
    Working,

    /// <summary>All of them failed, but a scanner or one broken URL could be the cause, or the cache hid the failures.</summary>
    Doubtful,
    Failing,
}

/// <summary>Judges a backend by its last requests, however few it gets. Its counters are read once a second.</summary>
internal sealed class VisitHistory(ExchangeCounters first)
{
    private const int MinSeconds = 2;
    private const int MinRequests = 10;
    private const int MinFailures = 5;
    private const int SuccessesToRecover = 3;

    // The gap between the two thresholds keeps the status from flapping.
    private const int FailingPercent = 25;
    private const int RecoveredPercent = 10;

    // Longer than the five minutes between the requests of a typical uptime monitor.
    private const int MaxIdleSeconds = 360;

    // A site that has visitors and still fails shows it within this time.
    private const int ShortIdleSeconds = 10;

    // A scanner's burst is usually over by then.
    private const int DoubtSeconds = 30;

    // One entry for each of the last seconds that had such requests.
    private readonly List<(long Good, long Failed)> _seconds = [];
    private ExchangeCounters _previous = first;
    private long _now;
    private long _lastFailureAt;
    private int _idleLimit = MaxIdleSeconds;
    private long _successesInARow;
    private (long Count, long Since) _failuresInARow;

    public VisitVerdict Verdict { get; private set; }

    /// <summary>True if the last reading has ended the failures with successes.</summary>
    public bool HasJustRecovered { get; private set; }

    public FailureShare Share => new(Verdict == VisitVerdict.Doubtful ? 100 : (int)FailedPercent, (int)_previous.FailedStatus);

    private long FailedPercent => 100 * _seconds.Sum(each => each.Failed) / Math.Max(1, _seconds.Sum(each => each.Good + each.Failed));

    /// <summary>Another site of the same servers has recovered, so only new failures prove that this one has not.</summary>
    public void ExpectRecovery() => _idleLimit = ShortIdleSeconds;

    public void Add(ExchangeCounters reading)
    {
        var visits = reading.Visits - _previous.Visits;
        var good = reading.GoodVisits - _previous.GoodVisits;
        var stale = reading.StaleVisits - _previous.StaleVisits;
        var failed = reading.FailedVisits - _previous.FailedVisits;
        var outages = reading.OutageVisits - _previous.OutageVisits;
        _previous = reading;
        _now++;
        HasJustRecovered = false;
        if (failed + stale > 0)
            _idleLimit = MaxIdleSeconds;

        // The counters start again if a reload has recreated the backend.
        if (visits < 0 || (_lastFailureAt > 0 && _now - _lastFailureAt > _idleLimit))
            Clear();
        if (visits <= 0)
            return;

        AddSecond(good + stale, outages);
        if (failed + stale > 0)
            _lastFailureAt = _now;
        if (_failuresInARow.Count == 0)
            _failuresInARow.Since = _now;

        // A 4xx response shows that something responds, but not that the failures have ended.
        var responds = good > 0 || (Verdict == VisitVerdict.Working && visits > failed + stale);
        _failuresInARow.Count = responds ? 0 : _failuresInARow.Count + failed + stale;
        Judge();
    }

    private void AddSecond(long good, long failed)
    {
        if (good + failed == 0)
            return;

        _successesInARow = failed > 0 ? 0 : _successesInARow + good;
        _seconds.Add((good, failed));
        while (_seconds.Count > MinSeconds && _seconds.Skip(1).Sum(each => each.Good + each.Failed) >= MinRequests)
            _seconds.RemoveAt(0);
    }

    private void Judge()
    {
        if (Verdict == VisitVerdict.Failing)
        {
            HasJustRecovered = _successesInARow >= SuccessesToRecover || FailedPercent < RecoveredPercent;
            if (HasJustRecovered)
                Clear();
        }
        else if (_successesInARow == 0 && _seconds.Sum(each => each.Failed) >= MinFailures && FailedPercent >= FailingPercent)
        {
            Verdict = VisitVerdict.Failing;
        }
        else
        {
            var isDoubtful = _failuresInARow.Count >= MinFailures && _now - _failuresInARow.Since >= DoubtSeconds;
            Verdict = isDoubtful ? VisitVerdict.Doubtful : VisitVerdict.Working;
        }
    }

    private void Clear()
    {
        _seconds.Clear();
        _failuresInARow = default;
        _lastFailureAt = 0;
        Verdict = VisitVerdict.Working;
    }
}
