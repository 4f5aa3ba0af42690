using System.Collections.Immutable;
using HaActors.Net.Certificates;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Core;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Http;
using HaActors.Proxy.Stick;

namespace HaActors.Proxy;

/// <summary>The backends of a data plane: those of the active configuration, and those that sessions still use. Not thread-safe.</summary>
internal sealed class PoolRegistry(LoopGroup loops, CacheRegistry caches, StickTableRegistry stick, LiveCertificates certificates)
{
    private readonly SortedDictionary<string, SharedBackend> _shared = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<CompiledBackend>> _retired = [];
    private Dictionary<string, CompiledBackend> _active = [];

    public IReadOnlyDictionary<string, SharedBackend> Shared => _shared;

    public ImmutableDictionary<string, ServerPool> Pools => _active.ToImmutableDictionary(each => each.Key, each => each.Value.Pool);

    public CompiledBackend? Find(string backend) => _active.GetValueOrDefault(backend);

    /// <summary>Adds the backends to a compilation. Compiles only those that have changed, or that refer to a changed one.</summary>
    /// <param name="admitsAlike">True if the frontends admit the same requests to a backend as before.</param>
    public void Compile(ImmutableDictionary<string, ServerPool> pools, Compilation next, Func<ServerPool, bool> admitsAlike)
    {
        var unchanged = _active.Values
            .Where(known => pools.TryGetValue(known.Pool.Name, out var pool) && known.HasPolicyOf(pool, next.Comparer)).ToList();
        var changedSites = _active.Values.Except(unchanged).Select(known => known.Pool.Site).OfType<string>().ToHashSet();
        unchanged.RemoveAll(known => !next.Comparer.AreEqual(known.Pool.Members, pools[known.Pool.Name].Members) && !MayFollow(known.Pool));
        do
            next.Replaced.UnionWith(pools.Keys.Concat(_active.Keys).Except(unchanged.Select(known => known.Pool.Name)));
        while (unchanged.RemoveAll(known => !next.IsUnchanged(known.Inputs)) > 0);

        foreach (var (name, pool) in pools)
            next.Backends[name] = next.Replaced.Contains(name) ? new CompiledBackend(pool, loops.All) : _active[name];
        foreach (var name in next.Replaced)
            next.Backends.GetValueOrDefault(name)?.Compile(next, certificates);

        // A held request may reach new servers only if it has passed the guards that they are meant to be behind.
        bool MayFollow(ServerPool pool) =>
            pool.Balancing.Failover is not null && !changedSites.Contains(pool.Site ?? "") && admitsAlike(pool);
    }

    /// <summary>Makes compiled backends the active ones. Adds what each loop must do for that.</summary>
    public void Activate(ImmutableDictionary<string, ServerPool> pools, Compilation next, List<Action<EventLoop>> changes)
    {
        foreach (var name in next.Replaced)
        {
            var backend = next.Backends.GetValueOrDefault(name);
            var table = stick.UpdateTable(name, backend?.Pool.Balancing.Stick);
            caches.Configure(name, backend?.Pool.Http.Cache);
            if (Find(name) is { } former)
                Retire(former, changes);
            if (backend is null)
                continue;
            backend.Stick = table;
            if (!_shared.ContainsKey(name))
                _shared[name] = new SharedBackend(name, [.. loops.All]);
        }

        foreach (var (name, backend) in next.Backends)
        {
            if (backend.Pool.Balancing.Stick?.TableOf is { } owner)
                backend.Stick = next.Backends.GetValueOrDefault(owner)?.Stick;
            // Another path's table can be replaced while this backend stays.
            var formerTables = backend.SharedTables;
            var sharing = backend.Pool.Http.Route?.SharedTables ?? [];
            backend.SharedTables = [.. sharing.Select(other => next.Backends.GetValueOrDefault(other)?.Stick).OfType<StickTable>()];
            var hasChanged = next.Replaced.Contains(name) || !backend.SharedTables.SequenceEqual(formerTables);
            if (hasChanged || !next.Comparer.AreEqual(backend.Pool, backend.WithOwnSettings(pools[name])))
                SetServers(backend, pools[name], changes);
        }

        _active = next.Backends;
    }

    /// <summary>Does not wait for the loops, so a connection that arrives meanwhile may use a server of the previous pool.</summary>
    public void SetServers(ServerPool servers)
    {
        List<Action<EventLoop>> changes = [];
        SetServers(_active[servers.Name], servers, changes);
        loops.Post((loop, _) => changes.ForEach(change => change(loop)));
    }

    public void RefreshCertificates()
    {
        foreach (var backend in _active.Values.Where(backend => backend.TryLoadTls(certificates)))
            SetServers(backend.Pool);
    }

    /// <summary>Forgets the replaced and removed backends that no session uses any more.</summary>
    public void Prune()
    {
        foreach (var (name, retired) in _retired)
        {
            retired.RemoveAll(backend => Array.TrueForAll(backend.Loops, local => local.IsReleased));
            if (retired.Count > 0)
                continue;
            if (_active.ContainsKey(name) || (!_shared[name].HasSessions && _shared.Remove(name)))
                _retired.Remove(name);
        }
    }

    private void Retire(CompiledBackend backend, List<Action<EventLoop>> changes)
    {
        _retired.TryAdd(backend.Pool.Name, []);
        _retired[backend.Pool.Name].Add(backend);
        changes.Add(loop =>
        {
            backend.Loops[loop.Index].Retire();
            loop.Frontends.Retired.Add(backend.Loops[loop.Index]);
        });
    }

    private void SetServers(CompiledBackend backend, ServerPool servers, List<Action<EventLoop>> changes)
    {
        var shared = _shared[servers.Name];
        if (KeepAliveChange.Between(Find(servers.Name)?.Pool.Unresponsive ?? [], servers) is { } keepAlive)
            changes.Add(loop => loop.Backends.WatchUnresponsiveServers(keepAlive));
        // A waiting session of an earlier configuration must not reach a drained server or a former primary either.
        foreach (var retired in _retired.GetValueOrDefault(servers.Name) ?? [])
        {
            var followed = retired.SetServers(retired.Pool.WithHealthOf(servers), shared, isRetired: true);
            changes.Add(loop => retired.Loops[loop.Index].ReplacePool(followed));
        }

        var plan = backend.SetServers(servers, shared, isRetired: false);
        shared.SetFailoverServers(plan);
        shared.SetDrained(servers.Drained);
        changes.Add(loop => backend.Loops[loop.Index].ReplacePool(plan));
        if (!servers.Drained.IsEmpty)
            changes.Add(loop => loop.Layers.Get<HeldSlots>().OnDrain());
    }
}
