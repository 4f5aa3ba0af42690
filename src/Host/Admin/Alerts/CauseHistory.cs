using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Admin.Alerts;

/// <summary>When this node has seen one cause. Times count from the start of the <see cref="IncidentTracker"/>.</summary>
internal sealed class CauseHistory(TimeSpan created)
{
    public const int FlappingCount = 3;

    /// <summary>Appearances belong to one series while they are less than this many delays apart.</summary>
    public const int SeriesDelays = 20;

    /// <summary>How many delays a slow cause must last.</summary>
    public const int SlowDelays = 10;

    private TimeSpan _lastAppearance;
    private long _entryStamp;
    private bool _isCounted;
    private bool _hasEnded = true;

    /// <summary>The cause as it was last seen.</summary>
    public Finding? Latest { get; private set; }

    /// <summary>The start of the latest appearance.</summary>
    public TimeSpan Since { get; private set; }

    /// <summary>Since when the latest appearance has had its present level.</summary>
    public TimeSpan LevelSince { get; private set; }

    /// <summary>Null unless the cause now makes more unavailable than its open alert says.</summary>
    public TimeSpan? SpreadSince { get; private set; }

    public TimeSpan LastSeen { get; private set; } = created;

    /// <summary>When this node first saw the present entry of the cause.</summary>
    public TimeSpan EntrySince { get; private set; } = created;

    /// <summary>True if the cause of an open outage has been absent without evidence of its end. Its return is the next outage.</summary>
    public bool HasLapsed { get; set; }

    /// <summary>What the cause has made unavailable during this incident.</summary>
    public HashSet<string> Unavailable { get; } = [];

    public int Appearances { get; private set; }

    public bool IsFlapping => Appearances >= FlappingCount;

    public static TimeSpan WaitOf(Finding cause, TimeSpan delay) => cause.Timing == AlertTiming.Slow ? SlowDelays * delay : delay;

    /// <param name="cause">Null if it is absent.</param>
    /// <param name="open">Its open alert, or null.</param>
    public void Update(Finding? cause, AlertEntry? open, TimeSpan now, TimeSpan delay)
    {
        if (now - _lastAppearance > SeriesDelays * delay)
            Appearances = 0;
        if ((open?.Stamp ?? 0) != _entryStamp)
            (_entryStamp, EntrySince, HasLapsed) = (open?.Stamp ?? 0, now, false);
        if (open is not { IsBad: true })
            Unavailable.Clear();
        SpreadSince = cause is not null && open is { IsBad: true } && HasSpread(cause, open) ? SpreadSince ?? now : null;
        if (cause is null)
        {
            // One finding may replace another with a short gap.
            _hasEnded |= now - LastSeen >= delay / 5;
            return;
        }

        // The time of planned work does not count towards a fault that follows it.
        if (_hasEnded || (Latest?.Timing == AlertTiming.Slow && cause.Timing != AlertTiming.Slow))
        {
            Since = LevelSince = now;
            _hasEnded = _isCounted = false;
        }

        if (cause.Level != Latest?.Level)
            LevelSince = now;
        LastSeen = now;
        Latest = cause;
        Unavailable.UnionWith(cause.Unavailable);
        if (!_isCounted && (cause.Timing == AlertTiming.Strict || now - Since >= WaitOf(cause, delay)))
        {
            _isCounted = true;
            _lastAppearance = now;
            Appearances++;
        }
    }

    // Release 0.5 lists fewer sites, and does not count the others.
    private static bool HasSpread(Finding cause, AlertEntry open) =>
        open.Sequence > 0 && cause.Unavailable.Except(open.ListSites()).Count() > open.OmittedSites;
}
