using System.Runtime.InteropServices;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Failover;

namespace HaActors.Proxy.Backends;

/// <summary>
/// Selects servers for a backend with <c>server-failover</c>. The order is: trusted servers, suspects that respond, unreachable ones,
/// backups, servers that may have restarted since their check, and unresponsive ones. Used only on the loop's thread.
/// </summary>
internal sealed class FailoverSelector(LoopBackend backend)
{
    // The regular servers that a request tries before it turns to the reserves, and all servers that it tries before it is held.
    private const int MaxRegularAttempts = 4;
    private const int MaxAttempts = 8;

    private readonly List<LoopServer> _avoided = [];

    /// <summary>Acquires a slot, or queues the exchange for one.</summary>
    /// <param name="tried">The servers that have failed since the request was last held.</param>
    /// <param name="mustWait">True if there is a server, but the request has to wait for it to respond again.</param>
    /// <returns>Null if the exchange is queued, must wait or has no server left.</returns>
    public LoopServer? Select(Exchange exchange, RequestFailover request, ReadOnlySpan<LoopServer> tried, out bool mustWait)
    {
        mustWait = false;
        var policy = request.Policy;
        var now = backend.Loop.Now;
        if (tried.IsEmpty && policy.Outage.IsOngoing && request.Bound is null && request.CanHold && !policy.Outage.TryClaimAttempt(now))
        {
            mustWait = true;
            return null;
        }

        if (tried.IsEmpty && request.IsSticky && FindHome(exchange, request) is { } home)
        {
            if (home.Record.Fault != ServerFault.Unresponsive)
                return Acquire(exchange, [], home);
            // A short pause must not end the client's session, and a request that has not been sent cannot be lost.
            if (now - home.Record.SilentSince < FailoverPolicy.LongSilenceMilliseconds)
            {
                mustWait = request.CanHold;
                return mustWait ? null : Acquire(exchange, [], home);
            }
        }
        else if (tried.IsEmpty && !policy.HasSuspects && backend.ServerCount > 0)
        {
            var next = Acquire(exchange, [], null);
            if (next is null || request.IsSticky || !policy.IsStalled(next.Record, now))
                return next;
            next.ReleaseSlot();
        }

        return tried.Length < MaxAttempts ? SelectByRank(exchange, request, tried) : null;
    }

    private LoopServer? FindHome(Exchange exchange, RequestFailover request)
    {
        if (request.Bound is { } bound)
            return bound.InPool ? bound : null;
        return request.Policy.HasSuspects ? backend.FindByHash(exchange.Hash) : null;
    }

    private LoopServer? SelectByRank(Exchange exchange, RequestFailover request, ReadOnlySpan<LoopServer> tried)
    {
        var policy = request.Policy;
        var use = tried.IsEmpty && !exchange.IsResent ? request.TrialUse : TrialUse.Never;
        for (var rank = ServerRank.Preferred; rank < ServerRank.Unresponsive && tried.Length < MaxRegularAttempts; rank++)
        {
            if (!AvoidWorseThan(rank, policy, use, tried))
                continue;
            var avoided = CollectionsMarshal.AsSpan(_avoided);
            var server = backend.TryAcquireSlot(exchange.Hash, avoided, null, out var wanted)
                ?? (wanted is null ? TryAcquireSlowServer(tried) : null)
                ?? backend.EnqueueOrAcquire(exchange, avoided, wanted);
            if (server is not null)
                policy.OnSelected(server.Record, use, backend.Loop.Now);
            return server;
        }

        if (request.RetriesConnections && backend.FindSpare(tried) is { } spare)
            return Acquire(exchange, [], spare);
        var canHold = request.CanHold;
        foreach (var server in canHold ? backend.Restarting : [])
        {
            if (!tried.Contains(server) && server.TryAcquireSlot())
                return server;
        }

        // Waiting for a server that restarts is better than sending the request to a frozen one.
        if ((tried.IsEmpty || !canHold) && tried.Length < MaxRegularAttempts && AvoidWorseThan(ServerRank.Unresponsive, policy, use, tried))
            return Acquire(exchange, CollectionsMarshal.AsSpan(_avoided), null);
        return null;
    }

    /// <summary>Fills the list of avoided servers. Returns false if no server remains.</summary>
    private bool AvoidWorseThan(ServerRank rank, FailoverPolicy policy, TrialUse use, ReadOnlySpan<LoopServer> tried)
    {
        _avoided.Clear();
        foreach (var server in backend.ActiveServers)
        {
            if (tried.Contains(server) || policy.RankOf(server.Record, use, backend.Loop.Now) > rank)
                _avoided.Add(server);
        }

        return _avoided.Count < backend.ServerCount;
    }

    // While the better servers are at their maxconn, a slow server is better than the queue.
    private LoopServer? TryAcquireSlowServer(ReadOnlySpan<LoopServer> tried)
    {
        foreach (var server in _avoided)
        {
            if (server.Record.Fault is ServerFault.Slow or ServerFault.None && !tried.Contains(server) && server.TryAcquireSlot())
                return server;
        }

        return null;
    }

    private LoopServer? Acquire(Exchange exchange, ReadOnlySpan<LoopServer> avoided, LoopServer? only) =>
        backend.TryAcquireSlot(exchange.Hash, avoided, only, out var wanted) ?? backend.EnqueueOrAcquire(exchange, avoided, wanted);
}
