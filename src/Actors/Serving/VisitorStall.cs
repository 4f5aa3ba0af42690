using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>
/// Finds a monitored site whose visitors wait on paths that had responded promptly, while none gets a page. A stall begins with the first
/// such visitor, and survives the gaps between visitors that give up. A page, a slow response or a passed monitor ends it. Times are in
/// seconds.
/// </summary>
internal sealed class VisitorStall
{
    private const int MinSeconds = ProbeRun.TimeoutSeconds;

    // A wait that begins well before a success, and lasts well beyond it, is a long poll. The site probably has more of them.
    private const int PollMarginSeconds = 3, PollMemorySeconds = 600;

    private long? _waitingSince;
    private long? _succeededDuringWaitAt;
    private long _hasPollsUntil;
    private bool _hasLoss;
    private bool _hasHadPages;

    /// <summary>When the first visitor began to wait, or null.</summary>
    public long? Since { get; private set; }

    public bool IsProven { get; private set; }

    /// <param name="visits">Those of all backends that the monitor covers.</param>
    public void Add(IReadOnlyCollection<ExchangeCounters> visits, long now)
    {
        // A stale page hides a failure. A site without pages may consist of assets or redirects.
        var hasPage = visits.Any(each => each.GoodPages > each.StaleVisits);
        _hasHadPages |= hasPage;
        var isServed = hasPage || visits.Any(each => each.SlowVisits > 0 || (each.GoodVisits > 0 && !_hasHadPages));
        var isWaiting = visits.Any(each => each.PromptWaitingVisits > 0);
        FindPolls(isServed, isWaiting, now);
        _waitingSince = isWaiting && !isServed ? _waitingSince ?? now : null;
        _hasLoss |= Since is not null && visits.Any(each => each.LostVisits > 0);
        if (isServed || (_waitingSince is null && !_hasLoss))
            Restart();
        Since ??= _waitingSince;

        // One reading may catch a request that is about to succeed.
        IsProven |= now >= _hasPollsUntil && now - Since >= MinSeconds && now > _waitingSince;
    }

    /// <param name="startedAt">When the monitor's visit began.</param>
    public void OnMonitorPassed(long startedAt)
    {
        if (startedAt - _waitingSince >= PollMarginSeconds)
            _succeededDuringWaitAt ??= startedAt;
        Restart();
    }

    private void FindPolls(bool isServed, bool isWaiting, long now)
    {
        // An overloaded server also sends a page every few seconds.
        if (isServed)
            _succeededDuringWaitAt = now - _waitingSince >= MinSeconds ? now : null;
        if (!isWaiting)
            _succeededDuringWaitAt = null;
        if (now - _succeededDuringWaitAt >= PollMarginSeconds)
            _hasPollsUntil = now + PollMemorySeconds;
    }

    private void Restart()
    {
        Since = null;
        IsProven = _hasLoss = false;
    }
}
