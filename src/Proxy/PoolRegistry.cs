using System.Collections.Immutable;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Cache;
using HaActors.Proxy.Core;

namespace HaActors.Proxy;

/// <summary>The pools that the loops use, and those that wait for their revision to be committed. Not thread-safe.</summary>
internal sealed class PoolRegistry(LoopGroup loops, CacheRegistry caches)
{
    private readonly Dictionary<string, PoolPlan> _active = [];
    private readonly Dictionary<string, PoolPlan> _staged = [];

    // The backends that had a pool when the open revision began; null if none is open.
    private HashSet<string>? _previous;

    public void BeginRevision() => _previous ??= [.. _active.Keys];

    /// <summary>True if a request for the backend could get the settings of an earlier revision.</summary>
    public bool MayBeOutdated(string backend) => _previous?.Contains(backend) == true;

    public void Replace(PoolPlan plan)
    {
        var name = plan.Pool.Name;
        // Each revision reads the settings anew, so the same object means that only the state of the servers has changed.
        if (!MayBeOutdated(name) || (ReferenceEquals(_active[name].Pool.Http, plan.Pool.Http) && !_staged.ContainsKey(name)))
        {
            caches.Configure(name, plan.Pool.Http.Cache);
            Activate(plan);
            return;
        }

        if (_staged.GetValueOrDefault(name) is { Discarded.IsEmpty: false } earlier)
            plan = plan with { Discarded = [.. earlier.Discarded.Union(plan.Discarded).Except(plan.Servers.Select(NameOf))] };
        _staged[name] = plan;
        if (FollowHealth(_active[name], plan) is { } updated)
            Activate(updated);
    }

    /// <summary>Ends the open revision. Returns the change for each loop.</summary>
    public Action<EventLoop> CommitRevision()
    {
        PoolPlan[] plans = [.. _staged.Values];
        _staged.Clear();
        _previous = null;
        foreach (var plan in plans)
        {
            caches.Configure(plan.Pool.Name, plan.Pool.Http.Cache);
            SetActive(plan);
        }

        return loop => loop.Backends.SwitchRevision(plans);
    }

    private static string NameOf(PlannedServer server) => server.Settings.Name;

    /// <summary>
    /// A revision may wait seconds for first checks. Meanwhile, the servers that both revisions use alike must still leave and join the
    /// active pool. Returns null if none does, or if no server would remain.
    /// </summary>
    private static PoolPlan? FollowHealth(PoolPlan active, PoolPlan next)
    {
        var common = active.Pool.Members.IntersectBy(next.Pool.Members.Select(server => server.Membership()), server => server.Membership())
            .Select(server => server.Identity()).ToHashSet();
        // A backup must not stand in yet for a server that only the next revision takes out of service.
        if (active.Pool.Servers.Any(server => !common.Contains(server.Identity())))
            common.ExceptWith(active.Pool.Members.Where(server => server.Backup).Select(server => server.Identity()));
        var known = active.Servers.ToDictionary(NameOf);
        ImmutableArray<PlannedServer> servers =
        [
            .. active.Servers.Where(server => !common.Contains(server.Settings.Identity())),
            .. next.Servers.Where(server => common.Contains(server.Settings.Identity()))
                .Select(server => known.GetValueOrDefault(NameOf(server), server) with { OnlyBound = server.OnlyBound }),
        ];
        ImmutableArray<PoolServer> open = [.. servers.Where(server => !server.OnlyBound).Select(server => server.Settings)];
        if (open.IsEmpty || (servers.Length == known.Count && servers.All(server => known.GetValueOrDefault(NameOf(server)) == server)))
            return null;
        return active with
        {
            Pool = active.Pool with { Servers = open },
            Servers = servers,
            Table = active.Table is null ? null : CreateTable(overflow: false),
            OverflowTable = active.Table is null ? null : CreateTable(overflow: true),
            Discarded = [],
        };

        MaglevTable CreateTable(bool overflow) => SharedBackend.CreateHashTable(open.Where(server => server.Overflow == overflow));
    }

    // All pools of a backend share its failover policy, so a staged pool must not change it.
    private void SetActive(PoolPlan plan)
    {
        var now = Environment.TickCount64;
        if (plan.Failover is { } failover)
            failover.SetServers([.. plan.Servers.Where(server => !server.OnlyBound).Select(server => server.Load.Record)], now);
        else
            _active.GetValueOrDefault(plan.Pool.Name)?.Failover?.SetServers([], now);
        _active[plan.Pool.Name] = plan;
    }

    // Does not wait for the loops. It is acceptable that a connection arriving meanwhile uses a server of the previous pool.
    private void Activate(PoolPlan plan)
    {
        SetActive(plan);
        loops.Post((loop, _) => loop.Backends.Get(plan.Pool.Name).ReplacePool(plan));
    }
}
