using HaActors.Proxy.Core;

namespace HaActors.Proxy.Frontends;

/// <summary>
/// Ends the idle connections of sites early, so that their long timeout neither locks out new clients nor prolongs a drain. Used only on
/// the loop's thread.
/// </summary>
/// <param name="loops">All loops, because they share the slots.</param>
internal sealed class IdleClients(EventLoop loop, IReadOnlyList<EventLoop> loops)
{
    private const long IntervalMilliseconds = 100;

    // A client that has only just had its response is likely to be sending the next request.
    private const long MinIdleMilliseconds = 1000;

    private readonly PriorityQueue<Session, long> _candidates = new();
    private long _nextRequest;
    private long _nextSearch;

    private IEnumerable<Session> SiteClients =>
        loop.Frontends.HttpSessions.All.Where(session => session.CurrentPhase is not null && session.Frontend.Http?.Sites is not null);

    /// <summary>Call it before a client is accepted. Frees slots if few are left, so that new clients rarely have to wait.</summary>
    public void MakeRoom(LoopFrontend frontend)
    {
        if (loop.Now < _nextRequest)
            return;
        var limit = frontend.Runtime.Limit;
        var ofNode = loop.Memory.Budget.FreeSockets < 2 ? loops.Count : limit.NodeSurplus;
        if (ofNode > 0)
            RequestSlots(null, ofNode);
        else if (frontend.Http?.Sites is not null && limit.GetSurplus(frontend.MaxConnections) is > 0 and var own)
            RequestSlots(limit, own);
    }

    /// <summary>Call it when the node or an address has begun to drain.</summary>
    public void OnDrain()
    {
        foreach (var session in SiteClients.Where(session => !session.AllowsKeepAlive))
            session.OnDrain();
    }

    private void RequestSlots(SessionLimit? limit, long count)
    {
        _nextRequest = loop.Now + IntervalMilliseconds;
        var share = (count + loops.Count - 1) / loops.Count;
        foreach (var each in loops)
            each.PostUnlessStopped(other => other.Frontends.Idle.CloseOldest(limit, share));
    }

    /// <param name="limit">That of the frontend whose slots are needed; null for any.</param>
    private void CloseOldest(SessionLimit? limit, long count)
    {
        // Several loops may notice the same shortage.
        if (loop.Now < _nextSearch)
            return;
        _nextSearch = loop.Now + (IntervalMilliseconds / 2);
        foreach (var session in SiteClients.Where(session => limit is null || session.Frontend.Runtime.Limit == limit))
        {
            if (session.Wait == SessionWait.NextRequest && loop.Now - session.WaitingSince > MinIdleMilliseconds)
                _candidates.Enqueue(session, session.WaitingSince);
        }

        while (count > 0 && _candidates.TryDequeue(out var oldest, out _))
        {
            if (oldest.TryCloseIdle())
                count--;
        }

        _candidates.Clear();
    }
}
