using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Canaries;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Core;
using HaActors.Proxy.Stick;

namespace HaActors.Proxy.Backends;

/// <summary>The state of a backend that all event loops share: the load and counters of its current and recent servers.</summary>
internal sealed class SharedBackend(string name, ImmutableArray<EventLoop> loops)
{
    // The maximum number of removed servers whose state is kept. A limit is needed because service discovery can produce any number of
    // server names. The state is not discarded at once, because the loops may still be using it.
    private const int MaxRemovedServers = 256;

    // A pseudo-server whose name no real server can have. It accumulates the counts of discarded servers, so that the backend's totals
    // never decrease.
    private const string DiscardedServers = "(removed)";

    private readonly Dictionary<string, SharedServer> _servers = [];
    private readonly StrongBox<bool> _wasUsed = new();      // true once any server has been used
    private SharedServer[] _sortedServers = [];                     // sorted by name
    private ImmutableArray<ServerCounters> _cachedCounters = [];    // reused until a counter changes
    private readonly RateMeter _rate = new();
    private readonly RateMeter _requestRate = new();
    private readonly RateMeter _visitRate = new();
    private ExchangeReader _exchanges;
    private long _plans;
    private (string Server, long Sessions)[] _oldSessions = [];
    private FailoverPolicy? _failover;      // created for the first pool with server-failover
    private readonly SharedQueueState _waiting = new(loops.Length);
    private readonly ImmutableArray<CounterCell> _cells = [.. loops.Select(_ => new CounterCell(ExchangeCounter.Count))];

    /// <summary>Null unless the active pool has canaries.</summary>
    public CanaryCounter? Canary { get; private set; }

    public bool HasSessions => _servers.Values.Any(server => server.Load.Open > 0);

    /// <summary>Converts a pool to the form that the event loops use. A server that is added again keeps its counters.</summary>
    /// <param name="stick">The backend's stick table, or null if it has none.</param>
    /// <param name="isRetired">True for the pool of a replaced configuration, which does not say which servers are removed.</param>
    public PoolPlan CreatePlan(ServerPool pool, StickTable? stick, bool isRetired = false)
    {
        ImmutableArray<PlannedServer> servers =
        [
            .. pool.Servers.Select(server => PlanServer(server, stick, false)),
            .. pool.BoundOnly.Select(server => PlanServer(server, stick, true)),
        ];
        ImmutableArray<PlannedServer> restarting = [.. pool.Restarting.Select(server => PlanServer(server, null, true))];
        var failover = pool.Balancing.Failover is null ? null : _failover ??= new FailoverPolicy();
        var discarded = isRetired ? [] : DiscardRemovedServers(pool);
        if (!discarded.IsEmpty)
            stick?.RetainServers(_servers.Keys.Concat(pool.Members.Select(server => server.Name)).ToHashSet());
        if (_sortedServers.Length != _servers.Count || !discarded.IsEmpty)
        {
            _sortedServers = [.. _servers.OrderBy(server => server.Key, StringComparer.Ordinal).Select(server => server.Value)];
            _cachedCounters = [];
        }

        if (!isRetired)
        {
            if (Canary?.Step != pool.Canary)
                Canary = pool.Canary is null ? null : new CanaryCounter(name, pool.Canary);
            Canary?.Canaries = [.. servers.Where(server => server.Settings.IsCanary).Select(server => server.Load.Record)];
        }

        var canary = pool.Canary is null ? null : Canary ?? new CanaryCounter(name, pool.Canary);
        var byCanary = pool.Servers.ToLookup(server => server.IsCanary && canary is not null);
        var hashes = pool.Balance is BalanceAlgorithm.Source or BalanceAlgorithm.Uri or BalanceAlgorithm.Header
            or BalanceAlgorithm.UrlParameter;
        return new PoolPlan(
            pool,
            _waiting,
            _cells,
            servers,
            stick,
            hashes ? CreateHashTable(byCanary[false].Where(server => !server.Overflow)) : null,
            hashes ? CreateHashTable(pool.Servers.Where(server => server.Overflow)) : null)
        {
            Discarded = discarded,
            Restarting = restarting,
            Failover = failover,
            Canary = canary,
            CanaryTable = hashes && canary is not null ? CreateHashTable(byCanary[true]) : null,
        };
    }

    /// <summary>Gives the failover policy, which all configurations share, the servers of the active one.</summary>
    public void SetFailoverServers(PoolPlan plan) => _failover?.SetServers(
        [.. plan.Servers.Where(server => plan.Failover is not null && !server.OnlyBound).Select(server => server.Load.Record)],
        Environment.TickCount64);

    /// <summary>Sets <see cref="ServerLoad.IsDrained"/>, which the sessions of all configurations share.</summary>
    public void SetDrained(ImmutableArray<string> drained)
    {
        var names = drained.ToHashSet();
        foreach (var (server, shared) in _servers)
            shared.Load.IsDrained = names.Contains(server);
    }

    /// <summary>Replaces the sessions that old workers have on the servers. Returns true if they have changed.</summary>
    public bool SetOldSessions(IEnumerable<(string Server, long Sessions)> sessions)
    {
        var previous = _oldSessions;
        _oldSessions = [.. sessions];
        // One change per server, so that no slot appears free or taken in between.
        var changes = _oldSessions.Concat(previous.Select(each => (each.Server, Sessions: -each.Sessions)));
        foreach (var (server, change) in changes.AggregateBy(each => each.Server, 0L, (sum, each) => sum + each.Sessions))
            GetOrAddServer(server).Load.AddOldSessions(change);
        return !previous.SequenceEqual(_oldSessions);
    }

    /// <summary>Samples the rates. Called once a second.</summary>
    public void SampleRates()
    {
        _requestRate.Sample(_cells.Sum(ExchangeCounter.Requests));
        _visitRate.Sample(_cells.Sum(ExchangeCounter.Visits));
        _failover?.OnSecond(_requestRate.Current, Environment.TickCount64);
        if (!Volatile.Read(ref _wasUsed.Value))
            return;
        long total = 0;
        foreach (var server in _sortedServers)
            total += server.SampleRate();

        _rate.Sample(total);
    }

    /// <param name="loop">The index of the event loop on whose thread the call runs.</param>
    public void ResetPeaks(int loop)
    {
        _rate.ResetPeak();
        _waiting.ResetPeak();
        ExchangeCounter.ResetMaxTimes(_cells[loop], 0);
        foreach (var server in _sortedServers)
            server.ResetPeaks(loop);
    }

    /// <summary>Returns the current counters, with servers sorted by name.</summary>
    public BackendCounters ReadCounters(CacheCounters? cache = null) => new(name, _waiting.Count)
    {
        Cache = cache,
        WaitingRoom = _waiting.Room?.Read(loops[0].Clock(), _waiting.Count + _sortedServers.Sum(server => server.Load.Waiting.Count)),
        Servers = ReadServers(),
        PeakWaiting = _waiting.Peak,
        Rate = _rate.Current,
        // The backend of a login service has requests but no visits.
        RequestRate = Math.Max(_requestRate.Current, _visitRate.Current),
        PeakRate = _rate.Peak,
        Exchanges = _exchanges.Read(_cells, 0),
    };

    private ImmutableArray<ServerCounters> ReadServers()
    {
        if (!Volatile.Read(ref _wasUsed.Value) && _cachedCounters.Length == _sortedServers.Length)
            return _cachedCounters;
        ImmutableArray<ServerCounters> servers = [.. _sortedServers.Select(server => server.ReadCounters())];
        if (!servers.SequenceEqual(_cachedCounters))
            _cachedCounters = servers;
        return _cachedCounters;
    }

    private static MaglevTable CreateHashTable(IEnumerable<PoolServer> servers) =>
        new([.. servers.Select(server => (server.Name, server.Weight))]);

    /// <summary>
    /// Discards the state of the servers that were removed longest ago. A server is kept if it has sessions or was part of the previous
    /// <c>PoolPlan</c>.
    /// </summary>
    private ImmutableArray<string> DiscardRemovedServers(ServerPool pool)
    {
        var previousPlan = _plans++ - 1;
        if (_servers.Count <= pool.Members.Length + MaxRemovedServers)
            return [];

        var removed = _servers.ExceptBy(pool.Members.Select(server => server.Name).Append(DiscardedServers), each => each.Key)
            .Where(each => each.Value.LastPlan < previousPlan && each.Value.Load.Open == 0)
            .OrderByDescending(each => each.Value.LastPlan).Skip(MaxRemovedServers / 2).ToList();
        foreach (var (server, shared) in removed)
        {
            _servers.Remove(server);
            GetOrAddServer(DiscardedServers).AddCountsOf(shared);
        }

        return [.. removed.Select(each => each.Key)];
    }

    private SharedServer GetOrAddServer(string server) =>
        _servers.TryGetValue(server, out var known) ? known : _servers[server] = new SharedServer(name, server, loops.Length, _wasUsed);

    private PlannedServer PlanServer(PoolServer server, StickTable? stick, bool onlyBound)
    {
        var shared = GetOrAddServer(server.Name);
        shared.LastPlan = _plans;
        return new PlannedServer(server, onlyBound, shared.Load, stick?.GetOrAddServerId(server.Name) ?? -1, shared.Cells);
    }
}
