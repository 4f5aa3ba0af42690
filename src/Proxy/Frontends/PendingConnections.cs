namespace HaActors.Proxy.Frontends;

/// <summary>
/// A frontend's connections on one loop that have not yet completed their PROXY header, TLS handshake or first request. While they hold
/// more than half of the session slots, the oldest is evicted to make room for each new client. Without eviction, many silent clients could
/// lock out all other clients. Used only on the loop's thread.
/// </summary>
internal sealed class PendingConnections(SessionLimit limit)
{
    // The minimum age of a connection before it can be evicted. It allows for several intercontinental round trips and one lost packet,
    // which is enough for a legitimate client. In a burst of legitimate clients, as after a takeover, the proxy itself is slow, and clients
    // must not be evicted because of that.
    private const long GraceMilliseconds = 1000;

    private readonly LinkedList<Session> _sessions = [];

    public void Add(Session session)
    {
        if (session.PendingNode.List is not null)
            return;
        _sessions.AddLast(session.PendingNode);
        limit.AddPending();
    }

    /// <summary>Removes a session whose client has completed its initial message or disconnected.</summary>
    public void Remove(Session session)
    {
        if (session.PendingNode.List is null)
            return;
        _sessions.Remove(session.PendingNode);
        limit.RemovePending();
    }

    /// <summary>Returns the session to evict for the next client, or null.</summary>
    /// <param name="maxSessions">The frontend's session limit.</param>
    /// <param name="now">The loop time.</param>
    public Session? EvictionCandidate(int maxSessions, long now) =>
        _sessions.First?.Value is { } first && now - first.Accepted > GraceMilliseconds && limit.HasManyPending(maxSessions) ? first : null;
}
