using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Balance;
using HaActors.Proxy.Backends.Canaries;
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
    private readonly Dictionary<string, LoopServer> _known = [];
    private LoopServer[] _pool = [];
    private LoopServer[] _spares = [];
    private byte[] _hashParameter = [];
    private SharedStickTables _sharedTables;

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

    /// <summary>The <see cref="ActiveServers"/>, and those that accept only sessions that are bound to them.</summary>
    public ReadOnlySpan<LoopServer> Pool => _pool;

    /// <summary>The <see cref="Pool"/>, and the servers that have left it.</summary>
    public Dictionary<string, LoopServer>.ValueCollection KnownServers => _known.Values;

    public SlotDispatcher Slots => field ??= new SlotDispatcher(this);

    /// <summary>See <see cref="ServerPool.Restarting"/>. These servers are not in the pool.</summary>
    public LoopServer[] Restarting { get; private set; } = [];

    /// <summary>Null without <c>server-failover</c>.</summary>
    public FailoverPolicy? FailoverPolicy { get; private set; }

    /// <summary>Null unless the pool has canaries.</summary>
    public CanaryCounter? Canary { get; private set; }

    /// <summary>True if a hash of the request selects the server.</summary>
    public bool Hashes { get; private set; }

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
    public int Waiting => Slots.QueueState?.Count ?? 0;

    /// <inheritdoc cref="SharedQueueState.Room"/>
    public WaitingRoom? WaitingRoom => Slots.QueueState?.Room;

    /// <summary>Returns null if the backend has never had a pool.</summary>
    public WaitingRoom? GetOrAddWaitingRoom() => Slots.QueueState?.GetOrAddRoom();

    /// <summary>
    /// Replaces the servers for new sessions and dispatches queued sessions if slots are now free. Existing sessions keep their server.
    /// </summary>
    public void ReplacePool(PoolPlan plan)
    {
        if (IsReleased)
            return;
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
        Slots.Apply(plan, first, overflow, isFirstPool: former.Length == 0);
        ServerCount = first.Length + overflow.Length;
        FailoverPolicy = plan.Failover;
        Canary = plan.Canary;
        Hashes = plan.Table is not null;
        _spares = [.. _pool.Where(server => server.Settings!.IsSpare).OrderBy(server => server.Settings!.Backup)];
        Restarting = [.. plan.Restarting.Select(each => GetOrCreateServer(each, plan.Tls))];
        foreach (var server in Restarting)
            server.InPool = false;
        HashHeader = Encoding.ASCII.GetBytes(pool.Http.HashHeader.ToLowerInvariant());
        _hashParameter = Encoding.ASCII.GetBytes($"{pool.Http.HashParameter}=");
        Cookie = pool.Http.Cookie is null ? null : new CookiePersistence(pool.Http.Cookie, pool.Http.Route?.SharedCookies ?? []);
        foreach (var removed in former.Where(server => !server.InPool))
        {
            // The backend's queue leads to any server, and a mail user must not get another.
            if (pool.Balance != BalanceAlgorithm.User)
                Slots.RequeueWaiters(removed);
            removed.StopReuse();
        }

        foreach (var server in plan.Discarded)
            _known.Remove(server);
        Slots.DispatchWaiting();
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
    public LoopServer? FindSpare(ReadOnlySpan<LoopServer> tried, bool allowsBackup)
    {
        LoopServer? best = null;
        foreach (var server in _spares)
        {
            if (tried.Contains(server) || (server.Settings!.Backup && !allowsBackup))
                continue;
            var sharesLoad = !server.Settings.Backup || (Settings.Balancing.AllBackups && best is { Settings.Backup: true });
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

    /// <summary>Returns this configuration's object for a server of any configuration, or null.</summary>
    public LoopServer? FindOwn(LoopServer server)
    {
        if (server.Backend == this)
            return server;
        return _known.TryGetValue(server.Name, out var own) && own.Load == server.Load ? own : null;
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
