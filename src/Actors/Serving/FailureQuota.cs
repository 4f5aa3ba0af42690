namespace HaActors.Actors.Serving;

/// <summary>Whether a quarter of a backend's last requests have failed, however few it gets. Times are in seconds.</summary>
internal sealed class FailureQuota
{
    // The gap between the two thresholds keeps the status from flapping.
    public const int FailingPercent = 25;
    public const int RecoveredPercent = 10;

    private const int MinSeconds = 2;
    private const int MaxGapSeconds = 15;
    private const int MinRequests = 10;
    private const int MinFailures = 5;
    private const int SuccessesToRecover = 3;

    // One entry for each of the last seconds that had such requests.
    private readonly List<(long Time, long Good, long Failed)> _seconds = [];
    private long _successesInARow;

    public bool IsExceeded { get; private set; }

    /// <summary>Valid while the quota is exceeded.</summary>
    public long FirstFailureAt { get; private set; }

    public long LastFailureAt { get; private set; }

    public int Percent => (int)(100 * _seconds.Sum(each => each.Failed) / Math.Max(1, _seconds.Sum(each => each.Good + each.Failed)));

    public void Add(long good, long failed, long now)
    {
        if (good + failed == 0)
            return;
        _successesInARow = failed > 0 ? 0 : _successesInARow + good;
        if (failed > 0)
            LastFailureAt = now;
        _seconds.Add((now, good, failed));
        while (_seconds.Count > MinSeconds && _seconds.Skip(1).Sum(each => each.Good + each.Failed) >= MinRequests)
            _seconds.RemoveAt(0);

        if (IsExceeded && (_successesInARow >= SuccessesToRecover || Percent < RecoveredPercent))
        {
            Clear();
        }
        else if (!IsExceeded && failed > 0 && _seconds.Sum(each => each.Failed) >= MinFailures && Percent >= FailingPercent)
        {
            IsExceeded = true;
            FirstFailureAt = FindFirstFailure();
        }
    }

    public void Clear()
    {
        _seconds.Clear();
        IsExceeded = false;
    }

    // Beyond the failures that the rule needs, only a close series counts, so that an old one does not make a burst look long.
    private long FindFirstFailure()
    {
        var index = _seconds.Count;
        for (long failures = 0; failures < MinFailures;)
            failures += _seconds[--index].Failed;
        while (index > 0 && _seconds[index - 1].Failed > 0 && _seconds[index].Time - _seconds[index - 1].Time <= MaxGapSeconds)
            index--;
        return _seconds[index].Time;
    }
}
