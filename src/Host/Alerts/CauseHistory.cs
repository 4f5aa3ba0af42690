using HaActors.Actors.Findings;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>When this node has seen one cause. Times count from the start of the <see cref="IncidentTracker"/>.</summary>
internal sealed class CauseHistory(TimeSpan created)
{
    /// <summary>From this many alerts or notices in a series on, messages are spaced out.</summary>
    public const int SeriesLength = 3;

    /// <summary>How many delays a slow cause must last.</summary>
    public const int SlowDelays = 10;

    private static readonly TimeSpan MinWindow = TimeSpan.FromMinutes(10);

    private TimeSpan _updatedAt = created;
    private long _entryStamp;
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

    /// <summary>When the cause was last absent without evidence of its end.</summary>
    public TimeSpan LastUnconfirmed { get; set; }

    /// <summary>The time in which clients have failed, and that no alert has covered.</summary>
    public RecentTime Failed { get; } = new();

    /// <summary>The time in which a strict cause has been present at any level, and that no alert has covered.</summary>
    public RecentTime Present { get; } = new();

    /// <summary>How many alerts the cause has opened since it was last absent for a whole window.</summary>
    public int AlertCount { get; private set; }

    /// <summary>The period over which the times are added up.</summary>
    public static TimeSpan WindowOf(TimeSpan delay) => 4 * delay > MinWindow ? 4 * delay : MinWindow;

    public static TimeSpan WaitOf(Finding cause, TimeSpan delay) => cause.Timing switch
    {
        AlertTiming.Slow => SlowDelays * delay,
        AlertTiming.Immediate => TimeSpan.Zero,
        _ => delay,
    };

    /// <param name="cause">Null if it is absent.</param>
    /// <param name="open">Its open alert, or null.</param>
    public void Update(Finding? cause, AlertEntry? open, ClientFailures failures, TimeSpan now, TimeSpan delay)
    {
        Observe(cause, open, now, delay);

        // A poll that comes late says nothing about the time before it.
        var step = now - _updatedAt < delay / 5 ? now - _updatedAt : delay / 5;
        _updatedAt = now;
        Failed.Add(cause is not null && failures.AreCausedBy(cause, now - LevelSince) ? step : TimeSpan.Zero, now, WindowOf(delay));
        Present.Add(cause?.Timing == AlertTiming.Strict ? step : TimeSpan.Zero, now, WindowOf(delay));
        if (open is not null)
            Present.Clear();
        if (open is { IsBad: true })
            Failed.Clear();
    }

    private void Observe(Finding? cause, AlertEntry? open, TimeSpan now, TimeSpan delay)
    {
        if (open is not null && _entryStamp == 0)
            AlertCount++;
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
            _hasEnded = false;
        }

        if (cause.Level != Latest?.Level)
            LevelSince = now;
        LastSeen = now;
        Latest = cause;
        Unavailable.UnionWith(cause.Unavailable);
    }

    // Release 0.5 lists fewer sites, and does not count the others.
    private static bool HasSpread(Finding cause, AlertEntry open) =>
        open.Sequence > 0 && cause.Unavailable.Except(open.ListSites()).Count() > open.OmittedSites;
}
