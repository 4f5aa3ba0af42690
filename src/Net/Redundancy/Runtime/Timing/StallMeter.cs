namespace HaActors.Net.Redundancy.Runtime.Timing;

/// <summary>Measures how late the redundancy thread wakes, so that timers can allow for it.</summary>
internal sealed class StallMeter
{
    // Limits how often stalls are logged.
    private static readonly long NoticeInterval = 60 * Ticks.PerSecond;

    private readonly VipTable _vips;
    private readonly Notifier _notifier;
    private readonly Action _logStall;

    private long _maxLateness;
    private long _count;
    private bool _isCounted;                                // the current wake-up has already been counted as late
    private long _stall;                                    // lateness of the last late wake-up, in ticks
    private long _stalledAt = -TimerTable.Never / 2;        // when that stall ended
    private long _nextNotice;
    private long _loggedLateness;

    public StallMeter(VipTable vips, Notifier notifier)
    {
        (_vips, _notifier) = (vips, notifier);
        _logStall = LogStall;
    }

    /// <summary>The largest wake-up delay since startup, in microseconds. Thread-safe.</summary>
    public long MaxLateness => Volatile.Read(ref _maxLateness);

    /// <summary>The number of wake-ups that were late by more than half of the shortest advert interval. Thread-safe.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>Starts a new wake-up. Each wake-up counts as late at most once.</summary>
    public void BeginPass() => _isCounted = false;

    /// <param name="late">Ticks.</param>
    public void RecordLateness(long late, long now)
    {
        Volatile.Write(ref _maxLateness, Math.Max(_maxLateness, late / Ticks.PerMicrosecond));
        if (late <= _vips.MinInterval / 2)
            return;
        (_stall, _stalledAt) = (late, now);
        if (_isCounted)
            return;
        _isCounted = true;
        Volatile.Write(ref _count, _count + 1);
        if (late > _vips.MinInterval && now >= _nextNotice)
        {
            _nextNotice = now + NoticeInterval;
            Volatile.Write(ref _loggedLateness, late);
            _notifier.Post(_logStall);
        }
    }

    /// <summary>
    /// The lateness to assume for a timer, in microseconds. This is the timer's own lateness, or the length of a stall that ended less than
    /// one advert interval ago. Adverts that arrived during that stall may still be on their way from the capture thread.
    /// </summary>
    public long EffectiveLateness(VipMachine machine, long late, long now) =>
        (now - _stalledAt < machine.Parameters.Interval * Ticks.PerMicrosecond ? Math.Max(late, _stall) : late) / Ticks.PerMicrosecond;

    /// <summary>Runs on the notifier thread, because formatting allocates.</summary>
    private void LogStall() => _notifier.Log(RedundancyLog.Stalled, Volatile.Read(ref _loggedLateness) / Ticks.PerMicrosecond / 1000);
}
