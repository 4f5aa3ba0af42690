namespace HaActors.Actors.Serving;

/// <summary>
/// Finds errors that deserve a warning although they prove no outage: a busy URL that has stopped working, nothing but errors, or failures
/// that the cache hides. Times are in seconds.
/// </summary>
internal sealed class LastingErrors
{
    private const int WindowSeconds = 60;

    // A scanner's burst is usually over by then.
    private const int MinSeconds = 30;
    private const int RecoverySeconds = 15;
    private const int MinRepeats = 10;
    private const int MinFailuresInARow = 5;

    // Bots explain fewer successive failures than these.
    private const int MinUnexplainedFailures = 40, MinFailuresWithProbe = 10;

    private readonly Queue<(long Time, VisitCounts Visits)> _recent = [];
    private (long Count, long Unrepeated, long Since) _inARow;
    private long _lastFailureAt;

    public bool IsFound { get; private set; }

    public int Percent { get; private set; }

    public void Add(VisitCounts visits, ProbeEvidence probe, long now)
    {
        var failed = visits.Failed + visits.Stale;
        if (failed > 0)
            _lastFailureAt = now;
        if (visits.All > 0 && (failed > 0 || _recent.Count > 0))
            Count(visits, probe, now);
        if (_inARow.Count == 0 && now - _lastFailureAt >= RecoverySeconds)
            Clear();
    }

    public void Clear()
    {
        _recent.Clear();
        _inARow = default;
        IsFound = false;
    }

    private void Count(VisitCounts visits, ProbeEvidence probe, long now)
    {
        _recent.Enqueue((now, visits));
        while (now - _recent.Peek().Time > WindowSeconds)
            _recent.Dequeue();
        if (_inARow.Count == 0)
            _inARow.Since = now;

        // A 4xx response shows that something responds, but not that the failures have ended.
        var responds = visits.Good > 0 || (!IsFound && visits.All > visits.Failed + visits.Stale);
        _inARow.Count = responds ? 0 : _inARow.Count + visits.Failed + visits.Stale;
        _inARow.Unrepeated = responds ? 0 : _inARow.Unrepeated + visits.Failed - visits.Polled;

        var failed = _recent.Sum(each => each.Visits.Failed + each.Visits.Stale);
        Percent = (int)(100 * failed / _recent.Sum(each => each.Visits.All));

        // After a restart, the only URL of a broken API looks like a polled one that has never worked.
        var isUnexplained = visits.Stale > 0 || (!probe.HasEverSucceeded && failed >= MinUnexplainedFailures)
            || probe is { IsFailing: true, Trouble.HasBrokenPath: true }
            || _inARow.Unrepeated >= (probe.IsFailing ? MinFailuresWithProbe : MinUnexplainedFailures);
        var hasOnlyErrors = isUnexplained && _inARow.Count >= MinFailuresInARow && now - _inARow.Since >= MinSeconds;
        IsFound = IsFound ? Percent >= FailureQuota.RecoveredPercent : hasOnlyErrors || HasBrokenUrl(probe);
    }

    private bool HasBrokenUrl(ProbeEvidence probe) =>
        Percent >= FailureQuota.FailingPercent && _lastFailureAt - _recent.Peek().Time >= MinSeconds
        && _recent.Sum(each => each.Visits.Repeated + (probe.LacksHomePage ? 0 : each.Visits.HomeFailures)) >= MinRepeats;
}
