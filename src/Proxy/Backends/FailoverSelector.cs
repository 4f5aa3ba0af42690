using System.Runtime.InteropServices;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Failover;

namespace HaActors.Proxy.Backends;

/// <summary>
/// Selects servers for a backend with <c>server-failover</c>. A request goes to the server that it is bound to or whose turn it is, or to
/// a substitute. After that, the order is: trusted servers, suspects that respond, unreachable ones, backups, servers that may have
/// restarted since their check, and unresponsive ones. Used only on the loop's thread.
/// </summary>
internal sealed class FailoverSelector(LoopBackend backend)
{
    // The regular servers that a request tries before it turns to the reserves, and all servers that it tries before it is held.
    private const int MaxRegularAttempts = 4;
    private const int MaxAttempts = 8;

    private readonly List<LoopServer> _avoided = [];

    /// <summary>Acquires a slot, or queues the exchange for one.</summary>
    /// <param name="tried">The servers that have failed since the request was last held.</param>
    /// <param name="mustWait">True during an outage, if another request has just tried the servers.</param>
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

        if (tried.IsEmpty && request.Bound is { InPool: true } bound)
            return TryLeave(exchange, bound) ?? Acquire(exchange, [], bound);
        if (tried.IsEmpty && backend.ServerCount > 0)
        {
            if (request.IsSticky)
                return AcquireByHash(exchange);
            if (TryAcquireInTurn(exchange, request) is { } server)
                return server;
        }

        return tried.Length < MaxAttempts ? SelectByRank(exchange, request, tried) : null;
    }

    private LoopServer? AcquireByHash(Exchange exchange)
    {
        var own = backend.Slots.TryAcquire(exchange.Hash, [], null, out var wanted);
        if ((own ?? wanted) is not { } home || TryLeave(exchange, home) is not { } substitute)
            return own ?? backend.Slots.EnqueueOrAcquire(exchange, [], wanted);
        own?.ReleaseSlot();
        return substitute;
    }

    /// <summary>Returns another server for a sticky client if its own has hung. Otherwise null.</summary>
    private LoopServer? TryLeave(Exchange exchange, LoopServer home) =>
        home.Record.Silence.HasTimedOut ? TryAcquireSubstitute(exchange, home, needsLessLoad: false) : null;

    /// <summary>Returns null if the servers are full, or if it is the turn of a suspect that has no substitute.</summary>
    private LoopServer? TryAcquireInTurn(Exchange exchange, RequestFailover request)
    {
        if (backend.Slots.TryAcquire(exchange.Hash, [], null, out _) is not { } next)
            return null;
        var now = backend.Loop.Now;
        var isPreferred = request.Policy.RankOf(next.Record, request.TrialUse, now) == ServerRank.Preferred;
        var isDoubtful = !isPreferred || next.Record.Silence.HasBacklog(next.OpenSessions - 1, now);
        var chosen = isDoubtful ? TryAcquireSubstitute(exchange, next, needsLessLoad: isPreferred) : null;
        if (chosen is null && (isPreferred || next.Record.Fault == ServerFault.None))
            chosen = next;
        else
            next.ReleaseSlot();
        if (chosen is not null)
            request.Policy.OnSelected(chosen.Record, request.TrialUse, now);
        return chosen;
    }

    /// <param name="needsLessLoad">True to accept only a server with less than half the load, so that long polls stay balanced.</param>
    private LoopServer? TryAcquireSubstitute(Exchange exchange, LoopServer skipped, bool needsLessLoad)
    {
        _avoided.Clear();
        foreach (var server in backend.ActiveServers)
        {
            // A canary keeps its share even while the others are busy.
            var hasLessLoad = !server.IsCanary && 2 * (server.OpenSessions + 1) * skipped.Weight < skipped.OpenSessions * server.Weight;
            if (server == skipped || !FailoverPolicy.CanSubstitute(server.Record) || (needsLessLoad && !hasLessLoad))
                _avoided.Add(server);
        }

        return _avoided.Count < backend.ServerCount
            ? backend.Slots.TryAcquire(exchange.Hash, CollectionsMarshal.AsSpan(_avoided), null, out _)
            : null;
    }

    private LoopServer? SelectByRank(Exchange exchange, RequestFailover request, ReadOnlySpan<LoopServer> tried)
    {
        var policy = request.Policy;
        var use = tried.IsEmpty ? request.TrialUse : TrialUse.Never;
        // A first attempt that finds all servers full waits for any trusted one, because a full server is often silent.
        var best = tried.IsEmpty ? ServerRank.Silent : ServerRank.Preferred;
        for (var rank = best; rank < ServerRank.Unresponsive && tried.Length < MaxRegularAttempts; rank++)
        {
            if (!AvoidWorseThan(rank, policy, use, tried))
                continue;
            var server = Acquire(exchange, CollectionsMarshal.AsSpan(_avoided), null);
            if (server is not null)
                policy.OnSelected(server.Record, use, backend.Loop.Now);
            return server;
        }

        if (request.RetriesConnections && backend.FindSpare(tried, exchange.MayUseBackupEarly) is { } spare)
            return Acquire(exchange, [], spare);
        var canHold = request.CanHold;
        foreach (var server in canHold ? backend.Restarting : [])
        {
            var isEarly = server.Settings!.Backup && !exchange.MayUseBackupEarly && backend.ServerCount > 0;
            if (!isEarly && !tried.Contains(server) && server.TryAcquireSlot())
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

    private LoopServer? Acquire(Exchange exchange, ReadOnlySpan<LoopServer> avoided, LoopServer? only) =>
        backend.Slots.TryAcquire(exchange.Hash, avoided, only, out var wanted) ?? backend.Slots.EnqueueOrAcquire(exchange, avoided, wanted);
}
