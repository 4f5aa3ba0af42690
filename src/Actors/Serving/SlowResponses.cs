namespace HaActors.Actors.Serving;

/// <summary>
/// Finds a backend that responds, but only after its visitors have left. That is no outage, because they may all be crawlers. It deserves
/// a warning while no visitor gets a page. Times are in seconds.
/// </summary>
internal sealed class SlowResponses
{
    // More than a user's few reloads, and longer than a hiccup.
    private const int MinAbandoned = 5, MinSeconds = 7;
    private const int MaxGapSeconds = 60;

    private long _abandoned;
    private long _firstAt;
    private long _lastAt;
    private bool _hasSlowResponse;

    public bool IsFound => _hasSlowResponse && _abandoned >= MinAbandoned && _lastAt - _firstAt >= MinSeconds;

    public void Add(VisitCounts visits, long now)
    {
        if (visits.Pages > 0 || now - _lastAt > MaxGapSeconds)
        {
            _abandoned = 0;
            _hasSlowResponse = false;
        }

        _hasSlowResponse |= visits.Slow > 0;
        if (visits.Abandoned == 0)
            return;
        if (_abandoned == 0)
            _firstAt = now;
        _lastAt = now;
        _abandoned += visits.Abandoned;
    }
}
