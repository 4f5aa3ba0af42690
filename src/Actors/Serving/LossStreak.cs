namespace HaActors.Actors.Serving;

/// <summary>
/// The successive visitors that a backend has lost on paths that had worked. An abandoned request counts at once, so that a hang is found
/// early. If its response then arrives in time, the server was only slow, which ends the streak. Times are in seconds.
/// </summary>
internal sealed class LossStreak
{
    // More than a bot's few requests, and longer than a hiccup.
    private const int MinLosses = 8, MinSeconds = 7;
    private const int MaxGapSeconds = 60;

    // A longer delay of alerts needs more losses in proportion.
    private const int LossesToConfirm = 20, DefaultDelay = 30;

    private long _count;
    private long _firstAt;
    private long _lastAt;
    private long _now;

    // Until then, the first abandoned request whose response the proxy reads may still turn out to be slow.
    private long? _undecidedUntil;

    /// <summary>False if its paths were already failing while others succeeded, as a broken page does.</summary>
    public bool HasBrokenPath { get; private set; }

    public bool IsLong => _count >= MinLosses && _lastAt - _firstAt >= MinSeconds && _now >= (_undecidedUntil ?? 0);

    public bool IsOutage => IsLong && HasBrokenPath;

    /// <summary>True if it deserves an alert, even if no further visitor comes.</summary>
    public bool IsConfirmed(long delay) =>
        IsOutage && (_count >= LossesToConfirm * Math.Max(1, delay / DefaultDelay) || _lastAt - _firstAt >= delay);

    /// <param name="servesOtherPages">True if the same servers have just served a page for any path of the site.</param>
    public void Add(VisitCounts visits, bool servesOtherPages, long now)
    {
        _now = now;
        var hasSucceeded = servesOtherPages || visits.Good + visits.Stale > 0;
        if (hasSucceeded)
            HasBrokenPath = false;
        if (hasSucceeded || visits.Slow > 0 || (!IsLong && now - _lastAt > MaxGapSeconds))
            Clear();
        if (visits.Lost == 0)
            return;
        if (visits.Awaited > 0 && !IsLong)
            _undecidedUntil ??= now + (long)Math.Ceiling(visits.AwaitedMilliseconds / 1000.0 / visits.Awaited);
        if (_count == 0)
            _firstAt = now;
        _lastAt = now;
        _count += visits.Lost;
        HasBrokenPath |= visits.BrokenPaths > 0;
    }

    public void Clear()
    {
        _count = 0;
        _undecidedUntil = null;
    }
}
