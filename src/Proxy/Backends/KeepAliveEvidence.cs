namespace HaActors.Proxy.Backends;

/// <summary>
/// Whether an HTTP/1 server has been seen to keep a connection open. uWSGI closes each one after the application's clean-up, without
/// <c>Connection: close</c>, so a request that is sent meanwhile is lost. All loops share it without a lock, because the next observation
/// corrects a lost update. Times are loop time in milliseconds.
/// </summary>
internal sealed class KeepAliveEvidence
{
    // Below the shortest usual keep-alive timeout, one second.
    private const long MinIdleMilliseconds = 800;

    // For this long after an early close, a connection that stays open may only have had a slow clean-up.
    private const long DistrustMilliseconds = 10_000;

    private const int MaxDoublings = 8;

    private volatile bool _keepsOpen;
    private long _distrustedUntil = long.MinValue;
    private int _doublings;

    public bool KeepsOpen => _keepsOpen;

    /// <summary>Records a response on a reused connection.</summary>
    public void OnReused()
    {
        // Avoids writing to a shared cache line for each request.
        if (_keepsOpen && _doublings == 0)
            return;
        _keepsOpen = true;
        _doublings = 0;
    }

    /// <summary>Records a connection that is still open. That is all the evidence about a server that gets only writes.</summary>
    /// <param name="poolTimeout">The time after which the proxy closes an idle connection.</param>
    public void OnStillOpen(long idle, long poolTimeout, long now)
    {
        if (now >= _distrustedUntil && idle >= Math.Min(MinIdleMilliseconds, poolTimeout / 2) << _doublings)
            _keepsOpen = true;
    }

    /// <summary>Records that the server has closed a connection some time after its first response.</summary>
    public void OnClosed(long idle, long now)
    {
        if (idle >= MinIdleMilliseconds)
            return;
        _keepsOpen = false;
        _distrustedUntil = now + DistrustMilliseconds;
    }

    /// <summary>Records that the second request of a connection was lost. The next connection has to stay open for longer.</summary>
    public void OnLost(long now)
    {
        if (_keepsOpen)
            _doublings = Math.Min(_doublings + 1, MaxDoublings);
        OnClosed(idle: 0, now);
    }
}
