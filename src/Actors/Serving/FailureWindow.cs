namespace HaActors.Actors.Serving;

/// <summary>
/// Whether a share of the recent requests has failed. Recent are those of the last minute, or the last 100 of three minutes. Times are in
/// seconds.
/// </summary>
internal sealed class FailureWindow
{
    private const int MinSeconds = 60, MaxSeconds = 180, MinRequests = 100, MinFailures = 10;

    // The failures have ended after three times their longest gap, and a third of their duration. So a burst sends no message, and
    // random failures do not flap.
    private const int MinPauseSeconds = 5, PausePerGap = 3;

    private readonly Queue<(long Time, long Requests, long Failures)> _seconds = [];
    private long _requests;
    private long _failures;
    private long _endsAt;
    private long _lastFailureAt;
    private long _dismissedAt = -MinSeconds;
    private bool _hasSucceeded;
    private bool _isHigh;

    public bool IsExceeded { get; private set; }

    public int Percent => (int)Math.Min(100, Math.Round(100.0 * _failures / Math.Max(1, _requests)));

    /// <param name="percent">The threshold; 0 for none. Once it is reached, half of it is enough.</param>
    public void Add(long requests, long failures, int percent, long now)
    {
        if (requests > 0)
            _seconds.Enqueue((now, requests, failures));
        _requests += requests;
        _failures += failures;
        while (_seconds.TryPeek(out var oldest)
            && now - oldest.Time >= (_requests - oldest.Requests < MinRequests ? MaxSeconds : MinSeconds))
        {
            _requests -= oldest.Requests;
            _failures -= _seconds.Dequeue().Failures;
        }

        _isHigh = percent > 0 && (_isHigh ? 2 * Percent >= percent : Percent >= percent && _failures >= MinFailures);
        _hasSucceeded = failures == 0 && (_hasSucceeded || requests > 0);
        if (failures > 0 && _isHigh)
        {
            _lastFailureAt = now;
            _endsAt = now + FindPause();
        }

        IsExceeded = _isHigh && (now < _endsAt || (!_hasSucceeded && _endsAt > 0 && now - _lastFailureAt < MinSeconds));
    }

    /// <summary>Ends the finding until the next failure, because its outage is over. A site that keeps going down stays failing.</summary>
    public void Dismiss(long now)
    {
        var isRepeated = now - _dismissedAt < MinSeconds;
        _dismissedAt = now;
        if (isRepeated)
            return;
        _endsAt = 0;
        IsExceeded = false;
    }

    private long FindPause()
    {
        var times = _seconds.Where(each => each.Failures > 0).Select(each => each.Time).ToList();
        var longestGap = times.Zip(times.Skip(1), (first, next) => next - first).DefaultIfEmpty().Max();
        return Math.Max(MinPauseSeconds, Math.Max(PausePerGap * longestGap, (times[^1] - times[0]) / PausePerGap));
    }
}
