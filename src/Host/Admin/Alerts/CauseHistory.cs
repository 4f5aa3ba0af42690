namespace HaActors.Host.Admin.Alerts;

/// <summary>When this node has seen one cause. Times count from the start of the <see cref="IncidentTracker"/>.</summary>
internal sealed class CauseHistory(TimeSpan created)
{
    public const int FlappingCount = 3;

    /// <summary>Appearances belong to one series while they are less than this many delays apart.</summary>
    public const int SeriesDelays = 20;

    private TimeSpan _lastAppearance;
    private CauseTiming _timing;
    private bool _isCounted;
    private bool _hasEnded = true;

    /// <summary>The start of the latest appearance.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>Null unless the cause is bad now.</summary>
    public TimeSpan? BadSince { get; private set; }

    public TimeSpan LastSeen { get; private set; } = created;

    public int Appearances { get; private set; }

    public bool IsFlapping => Appearances >= FlappingCount;

    /// <param name="cause">Null if it is absent.</param>
    public void Update(AlertCause? cause, TimeSpan now, TimeSpan delay)
    {
        if (now - _lastAppearance > SeriesDelays * delay)
            Appearances = 0;
        BadSince = cause is { IsBad: true } ? BadSince ?? now : null;
        if (cause is null)
        {
            // One row of the status may replace another with a short gap.
            _hasEnded |= now - LastSeen >= delay / 5;
            return;
        }

        // The time of planned work does not count towards a fault that follows it.
        if (_hasEnded || (_timing == CauseTiming.Slow && cause.Timing != CauseTiming.Slow))
        {
            Since = now;
            _hasEnded = _isCounted = false;
        }

        LastSeen = now;
        _timing = cause.Timing;
        if (!_isCounted && (cause.Timing == CauseTiming.Strict || now - Since >= WaitOf(cause, delay)))
        {
            _isCounted = true;
            _lastAppearance = now;
            Appearances++;
        }
    }

    public static TimeSpan WaitOf(AlertCause cause, TimeSpan delay) => cause.Timing == CauseTiming.Slow ? 10 * delay : delay;
}
