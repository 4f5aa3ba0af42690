namespace HaActors.Host.Lifecycle;

/// <summary>Exponential backoff: starts at 1 s, doubles up to 30 s, and resets after two minutes without an attempt.</summary>
internal sealed class Backoff(TimeProvider? time = null)
{
    private static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ResetAfter = TimeSpan.FromMinutes(2);

    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private TimeSpan _next = MinDelay;
    private long _last;

    /// <summary>How long to wait before the next attempt.</summary>
    public TimeSpan NextDelay()
    {
        var now = _time.GetTimestamp();
        if (_last == 0 || _time.GetElapsedTime(_last, now) > ResetAfter)
            _next = MinDelay;
        _last = now;
        var wait = _next;
        _next = _next * 2 < MaxDelay ? _next * 2 : MaxDelay;
        return wait;
    }
}
