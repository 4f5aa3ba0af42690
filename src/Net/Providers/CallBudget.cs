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
    private TimeSpan _pausedUntil;

    public bool TryAcquire(bool isUrgent)
    {
        lock (_lock)
        {
            var now = time.GetElapsedTime(_start);
            _spent = Math.Max(0, _spent - ((now - _updatedAt).TotalHours * _capacity));
            _updatedAt = now;
            if (now < _pausedUntil || _spent + 1 > (isUrgent ? _capacity : _capacity / 2))
                return false;

            _spent++;
            return true;
        }
    }

    /// <summary>Refuses all calls for a time, after the provider has reported that its own limit is reached.</summary>
    public void Pause(TimeSpan duration)
    {
        lock (_lock)
            _pausedUntil = time.GetElapsedTime(_start) + duration;
    }
}
