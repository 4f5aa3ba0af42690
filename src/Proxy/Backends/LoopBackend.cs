using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Balance;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Core;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Stick;
using HaActors.Proxy.Tls;
using HaActors.Proxy.Waiting;

namespace HaActors.Proxy.Backends;

/// <summary>
/// A backend of one configuration on one loop. Only its usable servers change; a reload that changes anything else creates a successor,
/// which shares its queues, slots and counters. Used by sessions of both modes; changed only on the loop's thread.
/// </summary>
internal sealed class LoopBackend(EventLoop loop, string name) : IRuleBackend
{
    // Picking a server is retried, because another event loop may take a connection slot that appeared to be free.
    private const int MaxPickAttempts = 4;

    private readonly Dictionary<string, LoopServer> _known = [];
    private LoopServer[] _pool = [];
    private LoopServer[] _spares = [];
    private byte[] _hashParameter = [];
    private SharedStickTables _sharedTables;
    private Balancer? _balancer;
    private Balancer? _overflow;
    private SharedQueueState? _queueState;
    private WaitQueue? _backendQueue;

    public string Name => name;

    public EventLoop Loop => loop;

    /// <summary>The backend's counters, indexed by <see cref="ExchangeCounter"/>.</summary>
    public CounterCell Counters { get => field ??= new(ExchangeCounter.Count); private set; }

    /// <summary>The backend's configured settings, such as its balancing algorithm.</summary>
    public BackendPolicy Settings { get => field ??= new ServerPool(name, BalanceAlgorithm.RoundRobin, []); private set; }

    /// <summary>The number of servers that accept new sessions.</summary>
    public int ServerCount { get; private set; }

    /// <summary>The servers that accept new sessions.</summary>
    public ReadOnlySpan<LoopServer> ActiveServers => _pool.AsSpan(0, ServerCount);

    /// <summary>See <see cref="ServerPool.Restarting"/>. These servers are not in the pool.</summary>
    public LoopServer[] Restarting { get; private set; } = [];

    /// <summary>Null without <c>server-failover</c>.</summary>
    public FailoverPolicy? FailoverPolicy { get; private set; }

    public FailoverSelector FailoverSelector => field ??= new FailoverSelector(this);

    /// <summary>Mode http: the header for <see cref="BalanceAlgorithm.Header"/>, in lower case.</summary>
    public byte[] HashHeader { get; private set; } = [];

    /// <summary>Mode http: null without cookie persistence.</summary>
    public CookiePersistence? Cookie { get; private set; }

    /// <summary>The backend's HTTP processing, or null if it has none.</summary>
    public HttpRules? Http { get; private set; }

    /// <summary>The stick table, or null if there is none.</summary>
    public StickTable? Stick { get; private set; }

    /// <summary>Null without <see cref="Stick"/>.</summary>
    public StickRule? StickRule { get; private set; }

    /// <summary>True once a reload has replaced or removed the backend. It then serves only the sessions that began before.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>True after <see cref="Release"/>. Any thread may read it.</summary>
    public bool IsReleased { get; private set; }

    /// <summary>Sessions in the backend's queue, across all loops.</summary>
    public int Waiting => _queueState?.Count ?? 0;

    /// <inheritdoc cref="SharedQueueState.Room"/>
    public WaitingRoom? WaitingRoom => _queueState?.Room;

    /// <summary>Returns null if the backend has never had a pool.</summary>
    public WaitingRoom? GetOrAddWaitingRoom() => _queueState?.GetOrAddRoom();

    /// <summary>Returns the sessions in the queues of the backend and its servers, across all loops.</summary>
    /// <param name="slots">Receives the sum of the servers' <c>maxconn</c>.</param>
    public long CountQueued(out long slots)
    {
        long queued = Waiting;
        slots = 0;
        foreach (var server in _pool)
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
        foreach (var server in _pool)
            count += server.Load.Abandoned;
        return count;
    }

    /// <summary>
    /// Replaces the servers for new sessions and dispatches queued sessions if slots are now free. Existing sessions keep their server.
    /// </summary>
    public void ReplacePool(PoolPlan plan)
    {
        if (IsReleased)
            return;
        _queueState = plan.Waiting;
        _backendQueue = _queueState.QueueOf(loop.Index);
        Counters = plan.Cells[loop.Index];
        var former = _pool;
        foreach (var server in former)
            (server.InPool, server.AcceptsNewSessions, server.StickId) = (false, false, -1);
        var pool = plan.Pool;
        (Settings, Stick, Http) = (pool, plan.Stick, plan.Http[loop.Index]);
        _sharedTables = new SharedStickTables(plan.SharedTables);
        StickRule = plan.StickRules.IsEmpty ? null : plan.StickRules[loop.Index];
        LoopServer[] first =
            [.. plan.Servers.Where(each => !each.Settings.Overflow && !each.OnlyBound).Select(each => GetOrCreateServer(each, plan.Tls))];
        LoopServer[] overflow =
            [.. plan.Servers.Where(each => each.Settings.Overflow && !each.OnlyBound).Select(each => GetOrCreateServer(each, plan.Tls))];
        _pool = [.. first, .. overflow, .. plan.Servers.Where(each => each.OnlyBound).Select(each => GetOrCreateServer(each, plan.Tls))];
        _balancer = Balancer.Create(pool, first, plan.Table, _balancer?.Next ?? 0);
        _overflow = overflow.Length == 0 ? null : Balancer.Create(pool, overflow, plan.OverflowTable, _overflow?.Next ?? 0);
        ServerCount = first.Length + overflow.Length;
        FailoverPolicy = plan.Failover;
        _spares = [.. _pool.Where(server => server.Settings!.IsSpare).OrderBy(server => server.Settings!.Backup)];
        Restarting = [.. plan.Restarting.Select(each => GetOrCreateServer(each, plan.Tls))];
        foreach (var server in Restarting)
            server.InPool = false;
        HashHeader = Encoding.ASCII.GetBytes(pool.Http.HashHeader.ToLowerInvariant());
        _hashParameter = Encoding.ASCII.GetBytes($"{pool.Http.HashParameter}=");
        Cookie = pool.Http.Cookie is null ? null : new CookiePersistence(pool.Http.Cookie, pool.Http.Route?.SharedCookies ?? []);
        // Stagger the loops, so they do not all start with the same server.
        if (former.Length == 0)
        {
            for (var i = 0; i < loop.Index % Math.Max(first.Length, 1); i++)
                _balancer.Pick(0, []);
        }

        foreach (var removed in former.Where(server => !server.InPool))
        {
            // The backend's queue leads to any server, and a mail user must not get another.
            if (pool.Balance != BalanceAlgorithm.User)
                RequeueWaiters(removed);
            removed.StopReuse();
        }

        foreach (var server in plan.Discarded)
            _known.Remove(server);
        DispatchWaiting();
    }

    public void Retire()
    {
        IsRetired = true;
        foreach (var server in _pool)
            server.StopReuse();
    }

    /// <summary>Frees what tunnels and responses in progress do not need. Call it once no other session can reach the backend.</summary>
    public void Release()
    {
        IsReleased = true;
        Http = null;
        Stick = null;
        _sharedTables = default;
        StickRule = null;
        var route = Settings.Http.Route is { } full ? new RouteSettings(full.Target) : null;
        var http = Settings.Http with { Rules = [], ResponseRules = [], ErrorFiles = [], ServerErrorPages = [], Route = route };
        Settings = Settings with { Http = http };
    }

    /// <summary>
    /// Finds a server by name for session persistence. The search includes servers that accept only sessions already bound to them. Returns
    /// null if the server is not in the pool.
    /// </summary>
    public LoopServer? FindByName(string server) => _known.TryGetValue(server, out var local) && local.InPool ? local : null;

    /// <summary>Like <see cref="FindByName"/>, but looks up a key in the stick table, which must exist.</summary>
    /// <param name="needsRefresh">True if calling <see cref="StoreStickEntry"/> with the same server would update the entry.</param>
    /// <param name="hasEntry">True if the table has the key, even if its server is not in the pool.</param>
    public LoopServer? FindByStickKey(ReadOnlySpan<byte> key, out bool needsRefresh, out bool hasEntry)
    {
        var number = Stick!.Find(key, StickTable.UnixNow, out needsRefresh);
        hasEntry = number >= 0;
        foreach (var server in hasEntry ? _pool : [])
        {
            if (server.StickId == number)
                return server;
        }

        needsRefresh = true;
        return _sharedTables.Find(key, this, ref hasEntry);
    }

    /// <summary>Stores a key's server in the stick table, if the backend still has one.</summary>
    public void StoreStickEntry(ReadOnlySpan<byte> key, LoopServer server)
    {
        if (Stick is not { } table || server.StickId < 0 || key.Length != table.KeyLength)
            return;
        _sharedTables.Move(key, table, server.Name);
        table.Put(key, server.StickId, StickTable.UnixNow);
    }

    /// <summary>Like <see cref="FindByName"/>, but matches the server's cookie value.</summary>
    public LoopServer? FindByCookie(ReadOnlySpan<byte> value)
    {
        foreach (var server in _pool)
        {
            if (value.SequenceEqual(server.Cookie))
                return server;
        }

        return null;
    }

    /// <summary>Like <see cref="FindByName"/>, but matches the server's host.</summary>
    public LoopServer? FindByHost(string host)
    {
        foreach (var server in _pool)
        {
            if (host.Equals(server.Settings!.Host, StringComparison.OrdinalIgnoreCase))
                return server;
        }

        return null;
    }

    /// <summary>True if another server accepts new sessions and is not a suspect.</summary>
    public bool HasTrustedServer(LoopServer except, ReadOnlySpan<LoopServer> tried)
    {
        foreach (var server in ActiveServers)
        {
            if (server != except && server.Record.Fault == ServerFault.None && !tried.Contains(server))
                return true;
        }

        return false;
    }

    /// <summary>True if a server has completed a handshake for the name, even one that is down now.</summary>
    public bool HasAccepted(RequestHost host)
    {
        foreach (var server in _known.Values)
        {
            if (server.Load.AcceptedHosts.Contains(host))
                return true;
        }

        return false;
    }

    /// <summary>Returns the server that stands in while no regular one accepts connections, or null.</summary>
    public LoopServer? FindSpare(ReadOnlySpan<LoopServer> tried)
    {
        LoopServer? best = null;
        foreach (var server in _spares)
        {
            if (tried.Contains(server))
                continue;
            var sharesLoad = !server.Settings!.Backup || (Settings.Balancing.AllBackups && best is { Settings.Backup: true });
            if (best is null || (sharesLoad && server.OpenSessions < best.OpenSessions))
                best = server;
        }

        return best;
    }

    /// <summary>The open sessions of all servers across all loops, for the log.</summary>
    public long OpenSessions
    {
        get
        {
            long sum = 0;
            foreach (var server in _pool)
                sum += server.Load.Open;
            return sum;
        }
    }

    /// <summary>Hashes the balancing key of a request. Returns 0 if the algorithm has no key.</summary>
    /// <param name="request">With the changes of rules, which count only for a query parameter.</param>
    public ulong HashRequest(scoped in MessageView request) => Settings.Balance switch
    {
        BalanceAlgorithm.UrlParameter => ParameterBalancer.Hash(request.Query, _hashParameter),
        BalanceAlgorithm.Uri => StableHash.Compute(request.Request!.Path(request.Bytes)),
        BalanceAlgorithm.Header when request.Request!.TryGetValue(request.Bytes, HashHeader, out var value) => StableHash.Compute(value),
        BalanceAlgorithm.Source or BalanceAlgorithm.Header => StableHash.Compute(request.Source),
        _ => 0,
    };

    /// <summary>Acquires a server slot, which must be released with <see cref="LoopServer.ReleaseSlot"/>.</summary>
    /// <param name="failed">The servers that have failed for this session, which are skipped.</param>
    /// <param name="bound">The server required by persistence, or null.</param>
    /// <param name="wanted">
    /// Receives the server that the session must wait for because it has no free slot; null if any server will do.
    /// </param>
    /// <returns>Null if there is no server, or all eligible ones are full.</returns>
    public LoopServer? TryAcquireSlot(ulong hash, ReadOnlySpan<LoopServer> failed, LoopServer? bound, out LoopServer? wanted)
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

    /// <summary>Queues an exchange after <see cref="TryAcquireSlot"/> found no slot.</summary>
    /// <returns>
    /// The server, if a slot became free while the exchange was being queued. Null if the exchange is queued or there is no server to wait
    /// for.
    /// </returns>
    public LoopServer? EnqueueOrAcquire(Exchange exchange, ReadOnlySpan<LoopServer> failed, LoopServer? wanted)
    {
        if (wanted is null && ServerCount == 0)
            return null;
        // The backend's queue would soon offer a retry the failed server again, because its slots are released the fastest.
        if (!failed.IsEmpty)
            wanted ??= FindShortestQueue(failed);
        var ticket = exchange.Ticket ??= new QueueTicket(exchange);
        ticket.Since = loop.Now;
        var position = (wanted?.Queue ?? _backendQueue!).Add(ticket);
        // A slot may have been released just before the exchange became visible as a waiter.
        var server = TryAcquireSlot(exchange.Hash, failed, wanted, out _);
        if (server is not null)
            ticket.Cancel();
        else if (wanted is not null)
            exchange.Search.ServerQueue = position;
        else
            exchange.Search.BackendQueue = position;
        return server;
    }

    /// <summary>Releases a server slot, or hands it to a waiter.</summary>
    public void ReleaseSlot(LoopServer server)
    {
        var latest = IsRetired ? server.Load.Locals[loop.Index] ?? server : server;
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
    public void GrantSlot(LoopServer server, bool isReserved)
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

    /// <summary>Returns this configuration's object for a server of any configuration, or null.</summary>
    private LoopServer? FindOwn(LoopServer server)
    {
        if (server.Backend == this)
            return server;
        return _known.TryGetValue(server.Name, out var own) && own.Load == server.Load ? own : null;
    }

    private static void GrantSlotTo(LoopServer server, QueueTicket ticket)
    {
        ticket.Cancel();
        ticket.Exchange.OnSlotGranted(server);
    }

    private LoopServer? FindShortestQueue(ReadOnlySpan<LoopServer> failed)
    {
        LoopServer? best = null;
        foreach (var server in _pool)
        {
            if (server.AcceptsNewSessions && !failed.Contains(server)
                && (best is null || server.Load.Waiting.Count < best.Load.Waiting.Count))
            {
                best = server;
            }
        }

        return best;
    }

    private bool HasWaiters(LoopServer server, bool servesAny) => server.Load.Waiting.Count > 0 || (servesAny && _queueState!.Count > 0);

    /// <summary>Hands a slot to the loop with the first waiter. Returns false if there is no waiter.</summary>
    private bool TryHandOverSlot(LoopServer server, bool servesAny) =>
        (WaitingRoom is not null && server.Load.TakeReservedTurn() && TryHandOverSlot(server, servesAny, isReserved: true))
        || TryHandOverSlot(server, servesAny, isReserved: false);

    private bool TryHandOverSlot(LoopServer server, bool servesAny, bool isReserved)
    {
        var target = -1;
        var lowest = long.MaxValue;
        for (var i = 0; i < _queueState!.Loops; i++)
        {
            var rank = Math.Min(
                server.Load.Waiting.GetFirstRank(i, isReserved), servesAny ? _queueState.GetFirstRank(i, isReserved) : long.MaxValue);
            if (rank < lowest && server.Load.Locals[i] is not null)
                (target, lowest) = (i, rank);
        }

        if (target < 0)
            return false;
        var there = server.Load.Locals[target]!;
        // Post the handover even if the waiter is on this event loop, because the session that releases the slot has not finished closing.
        there.Backend.Loop.Post(isReserved ? there.GrantReservedSlotCallback : there.GrantSlotCallback);
        return true;
    }

    // Moves the waiters of a removed server to the backend's queue.
    private void RequeueWaiters(LoopServer removed)
    {
        for (var next = removed.Queue.First; next is { } ticket;)
        {
            next = ticket.Next;
            if (ticket.Backend != this)
                continue;
            ticket.Cancel();
            _backendQueue!.Add(ticket);
        }
    }

    /// <summary>Gives the free slots to the sessions that wait on this loop, whichever configuration they belong to.</summary>
    public void DispatchWaiting()
    {
        foreach (var server in _known.Values)
        {
            while (server.Queue.First is { } ticket && ticket.Backend.FindOwn(server) is { } own && own.TryAcquireSlot())
                GrantSlotTo(own, ticket);
        }

        LoopBackend? full = null;
        for (var ticket = _backendQueue?.First; ticket is not null;)
        {
            var backend = ticket.Backend;
            var hash = ticket.Exchange.Hash;
            if (backend != full && (backend.TryAcquireSlot(hash, [], null, out _) ?? backend.TryAcquireAnySlot()) is { } free)
            {
                GrantSlotTo(free, ticket);
                // The session may have changed the queue.
                ticket = _backendQueue?.First;
                continue;
            }

            full = backend;
            ticket = ticket.Next;
        }
    }

    // Acquires a slot on any server, for a session in the backend's queue. Such a session may use another server if the one that its hash
    // selects is full.
    private LoopServer? TryAcquireAnySlot()
    {
        foreach (var server in _pool)
        {
            if (server.AcceptsNewSessions && server.TryAcquireSlot())
                return server;
        }

        return null;
    }

    private LoopServer GetOrCreateServer(PlannedServer planned, TlsConnector? tls)
    {
        if (!_known.TryGetValue(planned.Settings.Name, out var server))
        {
            _known[planned.Settings.Name] = server =
                new LoopServer(this, planned.Settings.Name, planned.Load, planned.Cells[loop.Index], loop.Index);
            if (!IsRetired || planned.Load.Locals[loop.Index] is null)
                planned.Load.Locals[loop.Index] = server;
        }

        server.Apply(planned.Settings, planned.Settings.SkipsTls ? null : tls);
        server.StickId = planned.Number;
        server.InPool = true;
        server.AcceptsNewSessions = !planned.OnlyBound;
        return server;
    }
}
