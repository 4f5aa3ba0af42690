namespace HaActors.Net.Providers;

/// <summary>
/// A token bucket that limits the calls to one provider. Its capacity is half of the hourly limit, and it refills by the same amount each
/// hour, so the calls in any hour never exceed the limit. Routine calls may use only half of the bucket; the rest is reserved for
/// takeovers. Thread-safe.
/// </summary>
internal sealed class CallBudget(int callsPerHour, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private readonly double _capacity = callsPerHour / 2.0;
    private double _spent;
    private TimeSpan _updatedAt;
    private TimeSpan _queriesPausedUntil;
    private TimeSpan _claimsPausedUntil;

    public bool TryAcquire(bool isUrgent, bool isClaim = false)
    {
        lock (_lock)
        {
            var now = time.GetElapsedTime(_start);
            _spent = Math.Max(0, _spent - ((now - _updatedAt).TotalHours * _capacity));
            _updatedAt = now;
            if (now < (isClaim ? _claimsPausedUntil : _queriesPausedUntil) || _spent + 1 > (isUrgent ? _capacity : _capacity / 2))
                return false;

            _spent++;
            return true;
        }
    }

    /// <summary>Refuses queries for a time, after the provider has reported that its own limit is reached.</summary>
    public void PauseQueries(TimeSpan duration)
    {
        lock (_lock)
            _queriesPausedUntil = time.GetElapsedTime(_start) + duration;
    }

    /// <summary>Refuses queries and claims for a time.</summary>
    public void PauseAll(TimeSpan duration)
    {
        lock (_lock)
            _claimsPausedUntil = _queriesPausedUntil = time.GetElapsedTime(_start) + duration;
    }
}
