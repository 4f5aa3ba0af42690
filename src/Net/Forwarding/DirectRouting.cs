using System.Collections.Immutable;
using HaActors.Net.Forwarding.Diagnosis;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire;

namespace HaActors.Net.Forwarding;

/// <summary>The frontends with direct routing and their active tables (<see cref="DirectScript"/>). Used by one thread.</summary>
internal sealed class DirectRouting(Nft nft)
{
    private readonly SortedDictionary<string, FrontendSettings> _open = new(StringComparer.Ordinal);
    private readonly HashSet<string> _frontends = [];
    private readonly HashSet<DirectTarget> _finished = [];      // no longer serving, and without connections
    private Dictionary<DirectTarget, string> _renamed = [];

    public ImmutableArray<FrontendSettings> OpenFrontends => [.. _open.Values];

    /// <summary>The names of all frontends that have had rules.</summary>
    public IReadOnlyCollection<string> Frontends => _frontends;

    /// <summary>The servers that have rules.</summary>
    public IEnumerable<(string Backend, string Server)> Servers =>
        ListTargets().Select(each => (each.Target.Backend, ServerOf(each.Target)));

    /// <summary>The scripts of the tables in the kernel.</summary>
    public ImmutableArray<DirectScript> Active { get; private set; } = [];

    /// <summary>The usable servers that the last <see cref="Prepare"/> left out, because packets cannot reach them directly.</summary>
    public ImmutableArray<(string Backend, PoolServer Server)> Excluded { get; private set; } = [];

    /// <summary>True if the last <see cref="Poll"/> found connections to a server or bind that no longer gets new ones.</summary>
    public bool HasFormerConnections =>
        ListTargets().Any(each => !each.Script.Serving.Contains(each.Target) && !_finished.Contains(each.Target));

    public void Open(FrontendSettings frontend) => _open[frontend.Name] = frontend;

    /// <returns>True if the frontend was open.</returns>
    public bool Close(string frontend) => _open.Remove(frontend);

    public bool IsOpen(string frontend) => _open.ContainsKey(frontend);

    public bool Uses(string backend) => _open.Values.Any(frontend => frontend.Backend == backend);

    /// <summary>
    /// Builds the scripts for the current state. The scripts still include the servers and binds of connections that may still be open.
    /// </summary>
    /// <exception cref="LinuxException">The routes cannot be read.</exception>
    public ImmutableArray<DirectScript> Prepare(IReadOnlyDictionary<string, ServerPool> pools)
    {
        Excluded = FindExcluded(pools);
        if (_open.Count == 0 && Active.IsEmpty)
            return [];
        var neighbours = pools.Values.Where(pool => Uses(pool.Name)).ToDictionary(
            pool => pool.Name,
            pool => pool with
            {
                Servers = RemoveExcluded(pool.Name, pool.Servers),
                BoundOnly = RemoveExcluded(pool.Name, pool.BoundOnly),
            });
        return
        [
            .. from family in DirectFlows.Families
               let active = Active.FirstOrDefault(script => script.Family == family)
               let former = (active?.Routes ?? []).Where(route => route.Match.Protocol == "tcp" && !_finished.Contains(route.Target))
               let script = new DirectScript(nft.Flags, family, OpenFrontends, neighbours, former)
               where active is not null || !script.IsEmpty
               select script,
        ];

        ImmutableArray<PoolServer> RemoveExcluded(string backend, ImmutableArray<PoolServer> servers) =>
            servers.RemoveAll(server => Excluded.Contains((backend, server)));
    }

    /// <summary>Call after the scripts have been loaded. After the tables have been removed, call with an empty array.</summary>
    public void OnLoaded(ImmutableArray<DirectScript> scripts, IReadOnlyDictionary<string, ServerPool> pools)
    {
        Active = scripts;
        _finished.Clear();
        _frontends.UnionWith(_open.Keys);
        var before = _renamed;
        _renamed = [];
        foreach (var (_, target) in ListTargets().Where(each => !each.Script.Serving.Contains(each.Target)))
        {
            var present = pools.TryGetValue(target.Backend, out var pool) ? ServerEndpoints.List(pool) : [];
            _renamed[target] = present.FirstOrDefault(server => server.Endpoint.Address.Equals(target.Address)).Name
                ?? before.GetValueOrDefault(target, target.Server);
        }
    }

    /// <summary>Returns the server that has a target's address now.</summary>
    public string ServerOf(DirectTarget target) => _renamed.GetValueOrDefault(target, target.Server);

    /// <summary>True if a route has appeared for an excluded server, for example because its interface has come up.</summary>
    public bool HasNewNeighbour(IReadOnlyDictionary<string, ServerPool> pools)
    {
        try
        {
            return !Excluded.IsEmpty && !FindExcluded(pools).SequenceEqual(Excluded);
        }
        catch (LinuxException)
        {
            return false;
        }
    }

    /// <summary>Counts the connections and flows to local addresses, and records the targets that the next script can omit.</summary>
    /// <exception cref="LinuxException">A set cannot be read.</exception>
    public List<(DirectTarget Target, long Sessions, long UdpFlows)> Poll(IReadOnlySet<WireAddress> localAddresses)
    {
        var counts = new List<(DirectTarget, long, long)>();
        foreach (var (script, target) in ListTargets())
        {
            var (all, here) = (0, 0);
            DirectFlows.Visit(nft.Objects, script.Family, target.OpenSet, flow =>
            {
                all++;
                here += localAddresses.Contains(flow.Local) ? 1 : 0;
            });
            var flows = 0;
            if (script.Serving.Contains(target))
                DirectFlows.Visit(nft.Objects, script.Family, target.UdpSet, flow => flows += localAddresses.Contains(flow.Local) ? 1 : 0);
            counts.Add((target, here, flows));
            if (all == 0 && !script.Serving.Contains(target) && CountFlows(script, target.ClosingSet) == 0)
                _finished.Add(target);
        }

        return counts;
    }

    /// <summary>
    /// Forgets the matching flows, so their next packets go to another server, which resets TCP connections. Flows are kept if their server
    /// is still a candidate of the hash, because the hash would send most of them to the same server again.
    /// </summary>
    /// <returns>The number of flows that were open.</returns>
    /// <exception cref="LinuxException">A set cannot be read.</exception>
    public int Kill(SessionFilter filter)
    {
        var ended = 0;
        foreach (var (script, target) in ListTargets())
        {
            var server = ServerOf(target);
            var isHashed = script.Hashed.Contains(new DirectTarget(target.Frontend, target.Backend, server, target.Address));
            if (isHashed || (filter.Frontend ?? target.Frontend) != target.Frontend
                || (filter.Backend ?? target.Backend) != target.Backend || (filter.Server ?? server) != server)
            {
                continue;
            }

            string[] sets = script.Serving.Contains(target) ? [target.OpenSet, target.UdpSet] : [target.OpenSet];
            var count = sets.Sum(set => CountFlows(script, set));
            var commands = sets.Append(target.ClosingSet).Select(set => $"flush set {script.Family} {DirectFlows.Table} {set}\n");
            if (nft.TryRun(string.Concat(commands), out _))
                ended += count;
        }

        return ended;
    }

    /// <summary>Forgets the UDP flows and the sticky clients of a server.</summary>
    public void ForgetUdpFlows(ServerPool pool, PoolServer server)
    {
        foreach (var script in Active)
        {
            var table = $"{script.Family} {DirectFlows.Table}";
            foreach (var target in script.Serving.Where(target => target.Backend == pool.Name && target.Server == server.Name))
                _ = nft.Run($"{StickySet.Of(pool, server)?.Flush(table)}flush set {table} {target.UdpSet}\n");
        }
    }

    private IEnumerable<(DirectScript Script, DirectTarget Target)> ListTargets() =>
        Active.SelectMany(script => script.Targets.Select(target => (script, target)));

    private int CountFlows(DirectScript script, string set)
    {
        var count = 0;
        DirectFlows.Visit(nft.Objects, script.Family, set, _ => count++);
        return count;
    }

    // Finds the servers that direct routing cannot reach. Configuration validation misses them, because it sees neither routes nor servers
    // discovered at run time.
    private ImmutableArray<(string Backend, PoolServer Server)> FindExcluded(IReadOnlyDictionary<string, ServerPool> pools)
    {
        if (_open.Count == 0)
            return [];
        using var topology = new Topology();
        return
        [
            .. from pool in pools.Values
               let users = _open.Values.Where(frontend => frontend.Backend == pool.Name).ToArray()
               where users.Length > 0
               from server in pool.Servers.Concat(pool.BoundOnly)
               where !topology.IsNeighbour(server.Endpoint.Address) || !users.Any(frontend => frontend.HasPort(server.Endpoint.Port))
               select (pool.Name, server),
        ];
    }
}
