using HaActors.Proxy.Backends.Balance;
using HaActors.Proxy.Backends.Canaries;

namespace HaActors.Proxy.Backends;

/// <summary>
/// Gives the server slots of a <see cref="LoopBackend"/> to sessions, and queues the sessions that find none. Used only on the loop's
/// thread.
/// </summary>
internal sealed class SlotDispatcher(LoopBackend backend)
{
    // Picking a server is retried, because another event loop may take a connection slot that appeared to be free.
    private const int MaxPickAttempts = 4;

    private Balancer? _balancer;
    private Balancer? _overflow;
    private WaitQueue? _backendQueue;

    /// <summary>Null until the backend has a pool.</summary>
    public SharedQueueState? QueueState { get; private set; }

    /// <summary>Replaces the servers that are picked for new sessions.</summary>
    public void Apply(PoolPlan plan, LoopServer[] first, LoopServer[] overflow, bool isFirstPool)
    {
        QueueState = plan.Waiting;
        _backendQueue = QueueState.QueueOf(backend.Loop.Index);
        _balancer = CreateBalancer(plan, first, _balancer?.Next ?? 0);
        _overflow = overflow.Length == 0 ? null : Balancer.Create(plan.Pool, overflow, plan.OverflowTable, _overflow?.Next ?? 0);
        // Stagger the loops, so they do not all start with the same server.
        for (var i = 0; isFirstPool && i < backend.Loop.Index % Math.Max(first.Length, 1); i++)
            _balancer.Pick(0, []);
    }

    private static Balancer CreateBalancer(PoolPlan plan, LoopServer[] servers, int next)
    {
        if (plan.Canary is null)
            return Balancer.Create(plan.Pool, servers, plan.Table, next);
        return new CanarySplit(
            Balancer.Create(plan.Pool, Array.FindAll(servers, server => !server.IsCanary), plan.Table, next),
            Balancer.Create(plan.Pool, Array.FindAll(servers, server => server.IsCanary), plan.CanaryTable, next),
            plan.Canary,
            hashes: plan.Table is not null,
            (ulong)Random.Shared.NextInt64() * 2);
    }

    /// <summary>Returns the sessions in the queues of the backend and its servers, across all loops.</summary>
    /// <param name="slots">Receives the sum of the servers' <c>maxconn</c>.</param>
    public long CountQueued(out long slots)
    {
        long queued = backend.Waiting;
        slots = 0;
        foreach (var server in backend.Pool)
        {
            queued += server.Load.Waiting.Count;
            slots += server.AcceptsNewSessions ? server.MaxConnections : 0;
        }

        return queued;
    }

    /// <summary>Returns the slots that abandoned requests hold on the servers, across all loops.</summary>
    public int CountAbandoned()
    {
        var count = 0;
        foreach (var server in backend.Pool)
            count += server.Load.Abandoned;
        return count;
    }

    /// <summary>Acquires a server slot, which must be released with <see cref="LoopServer.ReleaseSlot"/>.</summary>
    /// <param name="failed">The servers that have failed for this session, which are skipped.</param>
    /// <param name="bound">The server required by persistence, or null.</param>
    /// <param name="wanted">
    /// Receives the server that the session must wait for because it has no free slot; null if any server will do.
    /// </param>
    /// <returns>Null if there is no server, or all eligible ones are full.</returns>
    public LoopServer? TryAcquire(ulong hash, ReadOnlySpan<LoopServer> failed, LoopServer? bound, out LoopServer? wanted)
    {
        wanted = bound;
        if (bound is not null)
            return bound.TryAcquireSlot() ? bound : null;
        for (var i = 0; i < MaxPickAttempts; i++)
        {
            var next = (LoopServer?)_balancer?.Pick(hash, failed);
            if (_overflow is not null && next is not { HasFreeSlot: true })
                next = (LoopServer?)_overflow.Pick(hash, failed);
            if (next is null)
                return null;
            if (next.TryAcquireSlot())
                return next;
            // Only a hashing algorithm picks a server that has no free slot. The session must then wait for that particular server.
            wanted = next.HasFreeSlot ? null : next;
            if (wanted is not null)
                return null;
        }

        return null;
    }

    /// <summary>Queues an exchange after <see cref="TryAcquire"/> found no slot.</summary>
    /// <returns>
    /// The server, if a slot became free while the exchange was being queued. Null if the exchange is queued or there is no server to wait
    /// for.
    /// </returns>
    public LoopServer? EnqueueOrAcquire(Exchange exchange, ReadOnlySpan<LoopServer> failed, LoopServer? wanted)
    {
        if (wanted is null && backend.ServerCount == 0)
            return null;
        // The backend's queue would soon offer a retry the failed server again, because its slots are released the fastest.
        if (!failed.IsEmpty)
            wanted ??= FindShortestQueue(failed);
        var ticket = exchange.Ticket ??= new QueueTicket(exchange);
        ticket.Since = backend.Loop.Now;
        var position = (wanted?.Queue ?? _backendQueue!).Add(ticket);
        // A slot may have been released just before the exchange became visible as a waiter.
        var server = TryAcquire(exchange.Hash, failed, wanted, out _);
        if (server is not null)
            ticket.Cancel();
        else if (wanted is not null)
            exchange.Search.ServerQueue = position;
        else
            exchange.Search.BackendQueue = position;
        return server;
    }

    /// <summary>Releases a server slot, or hands it to a waiter.</summary>
    public void Release(LoopServer server)
    {
        var latest = backend.IsRetired ? server.Load.Locals[backend.Loop.Index] ?? server : server;
        var servesAny = server.AcceptsNewSessions || latest.AcceptsNewSessions;
        // Do not hand over the slot if maxconn has been lowered and the server is now above it.
        if (HasWaiters(server, servesAny) && server.Load.Open <= latest.MaxConnections && TryHandOverSlot(server, servesAny))
            return;
        server.Load.Release();
        // Check again: a session may have been queued just before the release, without seeing the free slot.
        if (HasWaiters(server, servesAny) && latest.TryAcquireSlot() && !TryHandOverSlot(server, servesAny))
            server.Load.Release();
    }

    /// <summary>
    /// Gives a server slot to the first session that waits on this loop. The slot may have been released on any loop.
    /// </summary>
    /// <param name="isReserved">True to consider only sessions without a pass.</param>
    public void Grant(LoopServer server, bool isReserved)
    {
        var next = server.Queue.GetFirst(isReserved);
        for (var any = _backendQueue?.GetFirst(isReserved); any is not null && (next is null || any.Rank < next.Rank); any = any.Next)
        {
            if (any.Backend.FindOwn(server) is not { AcceptsNewSessions: true })
                continue;
            next = any;
            break;
        }

        if (next?.Backend.FindOwn(server) is { } own)
        {
            GrantSlotTo(own, next);
            return;
        }

        // The oldest waiter has left, or its configuration lacks the server. Another handover could come back here for ever.
        server.Load.Release();
        foreach (var local in server.Load.Locals)
            local?.Backend.Loop.Post(local.DispatchCallback);
    }

    private static void GrantSlotTo(LoopServer server, QueueTicket ticket)
    {
        ticket.Cancel();
        ticket.Exchange.OnSlotGranted(server);
    }

    private LoopServer? FindShortestQueue(ReadOnlySpan<LoopServer> failed)
    {
        LoopServer? best = null;
        foreach (var server in backend.Pool)
        {
            if (server.AcceptsNewSessions && !failed.Contains(server)
                && (best is null || server.Load.Waiting.Count < best.Load.Waiting.Count))
            {
                best = server;
            }
        }

        return best;
    }

    private bool HasWaiters(LoopServer server, bool servesAny) => server.Load.Waiting.Count > 0 || (servesAny && QueueState!.Count > 0);

    /// <summary>Hands a slot to the loop with the first waiter. Returns false if there is no waiter.</summary>
    private bool TryHandOverSlot(LoopServer server, bool servesAny) =>
        (backend.WaitingRoom is not null && server.Load.TakeReservedTurn() && TryHandOverSlot(server, servesAny, isReserved: true))
        || TryHandOverSlot(server, servesAny, isReserved: false);

    private bool TryHandOverSlot(LoopServer server, bool servesAny, bool isReserved)
    {
        var target = -1;
        var lowest = long.MaxValue;
        for (var i = 0; i < QueueState!.Loops; i++)
        {
            var rank = Math.Min(
                server.Load.Waiting.GetFirstRank(i, isReserved), servesAny ? QueueState.GetFirstRank(i, isReserved) : long.MaxValue);
            if (rank < lowest && server.Load.Locals[i] is not null)
                (target, lowest) = (i, rank);
        }

        if (target < 0)
            return false;
        server.Load.Locals[target]!.GetGrant(isReserved).Schedule(backend.Loop);
        return true;
    }

    /// <summary>Moves the waiters of a removed server to the backend's queue.</summary>
    public void RequeueWaiters(LoopServer removed)
    {
        for (var next = removed.Queue.First; next is { } ticket;)
        {
            next = ticket.Next;
            if (ticket.Backend != backend)
                continue;
            ticket.Cancel();
            _backendQueue!.Add(ticket);
        }
    }

    /// <summary>Gives the free slots to the sessions that wait on this loop, whichever configuration they belong to.</summary>
    public void DispatchWaiting()
    {
        foreach (var server in backend.KnownServers)
        {
            while (server.Queue.First is { } ticket && ticket.Backend.FindOwn(server) is { } own && own.TryAcquireSlot())
                GrantSlotTo(own, ticket);
        }

        SlotDispatcher? full = null;
        for (var ticket = _backendQueue?.First; ticket is not null;)
        {
            var slots = ticket.Backend.Slots;
            var hash = ticket.Exchange.Hash;
            if (slots != full && (slots.TryAcquire(hash, [], null, out _) ?? slots.TryAcquireAnySlot()) is { } free)
            {
                GrantSlotTo(free, ticket);
                // The session may have changed the queue.
                ticket = _backendQueue?.First;
                continue;
            }

            full = slots;
            ticket = ticket.Next;
        }
    }

    // Acquires a slot on any server, for a session in the backend's queue. Such a session may use another server if the one that its hash
    // selects is full.
    private LoopServer? TryAcquireAnySlot()
    {
        foreach (var server in backend.Pool)
        {
            if (server.AcceptsNewSessions && server.TryAcquireSlot())
                return server;
        }

        return null;
    }
}
