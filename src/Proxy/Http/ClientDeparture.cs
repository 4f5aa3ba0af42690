namespace HaActors.Proxy.Http;

/// <summary>
/// Tells an HTTP/1 client that has given up from one that only closes its sending side. Both send a FIN, but a script such as netcat
/// sends it right after its request, and still waits for the response.
/// </summary>
internal struct ClientDeparture
{
    private const long HalfCloseMilliseconds = 200;

    // The loop time at which the complete request had been read while the client was still connected; otherwise 0.
    private long _waitingSince;

    /// <summary>Call it after each event, once the request is complete.</summary>
    public bool HasLeft(bool hasHungUp, long now)
    {
        if (!hasHungUp && _waitingSince == 0)
            _waitingSince = now;
        else if (hasHungUp && now - _waitingSince < HalfCloseMilliseconds)
            _waitingSince = 0;
        return hasHungUp && _waitingSince != 0;
    }
}
