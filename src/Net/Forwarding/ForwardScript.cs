using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Steering;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The nft script that makes the kernel forward connections to servers. Its table replaces the previous one in a single transaction. Only a
/// connection's first packet passes the rules and conntrack handles the rest, so existing connections keep their server.
/// </summary>
internal sealed class ForwardScript
{
    /// <summary>The table's name, in the inet family.</summary>
    public const string Table = "haactors_forward";

    /// <summary>The hash seed. Its value is arbitrary, but must be the same on all nodes.</summary>
    public const string Seed = "seed 0x48415350";

    private const string Flags = "tcp flags & (fin | syn | rst | ack)";

    private readonly StringBuilder _text = new();
    private readonly ImmutableArray<(FrontendSettings Frontend, ForwardMatch Match)> _matches;
    private readonly ImmutableArray<ServerPool> _pools;
    private readonly List<(string Backend, string Server)> _servers = [];

    /// <param name="flags">The table flags; see <see cref="Nft.Flags"/>.</param>
    /// <param name="pools">The pools of the frontends' backends. A backend without a pool has no usable server.</param>
    public ForwardScript(string flags, ImmutableArray<FrontendSettings> frontends, IReadOnlyDictionary<string, ServerPool> pools)
    {
        Frontends = [.. frontends.Select(frontend => frontend.Name)];
        // Binds to a specific address take precedence over wildcard binds on the same port.
        _matches =
        [
            .. frontends.SelectMany(frontend => ForwardMatch.ForFrontend(frontend).Select(match => (frontend, match)))
                .OrderBy(pair => pair.match.Address is null),
        ];
        _pools = [.. frontends.Select(frontend => frontend.Backend).Distinct().Where(pools.ContainsKey).Select(name => pools[name])];
        _text.Append($"add table inet {Table}{flags}\ndelete table inet {Table}\nadd table inet {Table}{flags}\n");
        foreach (var pool in _pools)
        {
            foreach (var family in ReachableServers(pool).GroupBy(server => IsV4(server.Endpoint)))
                WriteServers(pool, family);
        }

        WriteBinds();
        WriteSourceNat();
        WriteRejectRules();
        WriteRelayTags();
        if (_matches.Any(pair => pair.Match.Protocol == "udp"))
            WriteClosedPortRules();
    }

    /// <summary>The frontends, in the order of their counters f0, f1 …</summary>
    public ImmutableArray<string> Frontends { get; }

    /// <summary>The servers, in the order of their counters s0, s1 …</summary>
    public IReadOnlyList<(string Backend, string Server)> Servers => _servers;

    /// <summary>True if connections that began on another node can continue on this one.</summary>
    public bool CanTakeOverFlows => _pools.Any(IsStateless) || _matches.Any(pair => IsReplicated(pair.Frontend, pair.Match));

    public override string ToString() => _text.ToString();

    private void WriteServers(ServerPool pool, IGrouping<bool, PoolServer> family)
    {
        var first = _servers.Count;
        var ip = family.Key ? "ip" : "ip6";
        var chain = ChainOf(pool, family.Key);
        _text.Append($"add chain inet {Table} {chain}\n");
        foreach (var server in family)
        {
            var name = $"s{_servers.Count}";
            _text.Append($"add counter inet {Table} {name}\nadd chain inet {Table} {name}\n");
            if (StickySet.Of(pool, server) is { } clients)
            {
                _text.Append($"add set inet {Table} {clients.Declaration}\n");
                AddRule(chain, $"{clients.Match} goto {name}");
                AddRule(name, clients.Update);
            }

            var target = pool.Balancing.KeepsPort ? $"{server.Endpoint.Address}" : $"{server.Endpoint}";
            AddRule(name, $"meta l4proto {{ tcp, udp }} counter name {name} dnat {ip} to {target}");
            _servers.Add((pool.Name, server.Name));
        }

        var open = pool.Servers.Where(server => IsV4(server.Endpoint) == family.Key).ToArray();
        if (open.Length == 0)
            return;
        var schedule = pool.Balance == BalanceAlgorithm.Source
            ? ServerSchedule.BuildHashTable([.. open.Select(server => (server.Name, server.Weight))])
            : ServerSchedule.BuildRoundRobinCycle([.. open.Select(server => server.Weight)]);
        var number = pool.Balance switch
        {
            BalanceAlgorithm.Source => $"jhash {ip} saddr mod {schedule.Length} {Seed}",
            BalanceAlgorithm.Random => $"numgen random mod {schedule.Length}",
            _ => $"numgen inc mod {schedule.Length}",
        };
        AddRule(
            chain,
            schedule.Length == 1
                ? $"goto s{first}"
                : $"{number} vmap {{ {string.Join(", ", schedule.Select((turn, i) => $"{i} : goto s{first + turn}"))} }}");
    }

    private void WriteBinds()
    {
        for (var i = 0; i < Frontends.Length; i++)
            _text.Append($"add counter inet {Table} f{i}\n");
        foreach (var chain in (string[])["binds", "given"])
            _text.Append($"add chain inet {Table} {chain}\n");
        foreach (var (frontend, match) in _matches)
        {
            if (PoolOf(frontend) is not { } pool || !ReachableServers(pool).Any(server => IsV4(server.Endpoint) == match.IsV4))
                continue;
            // A connection that conntrack does not know may belong to the proxy, which served the frontend before a reload.
            var isStateless = IsStateless(pool);
            if (isStateless && match.Protocol == "tcp")
                AddRule("binds", $"{match.BeforeNat} {Flags} != syn socket wildcard 0 accept");
            var rule = $"{match.BeforeNat}{(isStateless || match.Protocol == "udp" ? "" : $" {Flags} == syn")} counter name "
                + $"f{Frontends.IndexOf(frontend.Name)} goto {ChainOf(pool, match.IsV4)}";
            AddRule("binds", rule);
            // This node's health checks must reach the intended server, whose port a wildcard bind may also cover.
            if (match.Address is not null)
                AddRule("given", rule);
        }

        // Run before the NAT chains of Docker and other programs (priority -100). At equal priority, the chain that was loaded last would
        // get the connections to a port that both use.
        AddBaseChain("in", "type nat hook prerouting priority -101");
        AddRule("in", "fib daddr type local jump binds");
        // Traffic from this host to its own addresses.
        AddBaseChain("own", "type nat hook output priority -101");
        AddRule("own", "fib daddr type local jump given");
    }

    /// <summary>
    /// Masquerades connections so that replies return through this node, unless the servers must see the client's address.
    /// </summary>
    private void WriteSourceNat()
    {
        AddBaseChain("out", "type nat hook postrouting priority 100");
        foreach (var (frontend, match) in _matches)
        {
            if (PoolOf(frontend) is not { Balancing.SourceClient: false } pool)
                continue;
            // The port alone would also match connections that other programs translate, such as those to a Kubernetes service.
            var servers = ReachableServers(pool).Where(server => IsV4(server.Endpoint) == match.IsV4)
                .Select(server => server.Endpoint.Address);
            // Random ports avoid those of connections that the previous owner had not replicated yet.
            if (IsReplicated(frontend, match))
                AddRule("out", $"ct status dnat {match.AfterNat} snat {match.Ip} to {match.Address} fully-random");
            else if (match.Address is not null)
                AddRule("out", $"ct status dnat {match.AfterNat} masquerade");
            else if (string.Join(", ", servers.Distinct()) is { Length: > 0 } addresses)
                AddRule("out", $"ct status dnat {match.AfterNat} {match.Ip} daddr {{ {addresses} }} masquerade");
        }

        foreach (var pool in _pools.Where(pool => pool.Balancing.SourceClient))
        {
            foreach (var server in pool.Servers.Concat(pool.BoundOnly))
                WriteReplyRule(pool, server.Endpoint);
        }
    }

    /// <summary>
    /// Translates replies of connections taken over from another node, where a reply may be the first packet that this node sees. The
    /// reply's source must become the address that the client connected to, which is known only if the frontend has a single bind.
    /// </summary>
    private void WriteReplyRule(ServerPool pool, IPEndPoint server)
    {
        var binds = _matches.Where(pair =>
            pair.Frontend.Backend == pool.Name && pair.Match.Protocol == "tcp" && pair.Match.IsV4 == IsV4(server))
            .Select(pair => pair.Match)
            .ToArray();
        if (binds is [{ Address: { } address } bind] && int.TryParse(bind.Ports, out var port))
        {
            AddRule(
                "out",
                $"{bind.Ip} saddr {server.Address} tcp sport {server.Port} {Flags} != syn snat {bind.Ip} to "
                + $"{new IPEndPoint(address, port)}");
        }
    }

    /// <summary>
    /// Rejects new connections that were not translated because they have no server. Without these rules, they could reach another local
    /// program that listens on the port.
    /// </summary>
    private void WriteRejectRules()
    {
        AddBaseChain("refuse", "type filter hook input priority 0");
        AddRule("refuse", "ct status dnat accept");
        AddRule("refuse", "ct direction reply accept");
        foreach (var (_, match) in _matches)
            AddRule("refuse", $"{match.BeforeNat} {(match.Protocol == "tcp" ? $"{Flags} == syn reject with tcp reset" : "reject")}");
        // A packet that conntrack considers invalid is not translated. This host would reply with a reset and end a connection that
        // continues through another node.
        foreach (var (_, match) in _matches.Where(pair => pair.Match.Protocol == "tcp" && IsStateless(PoolOf(pair.Frontend))))
        {
            AddRule("refuse", $"{match.BeforeNat} ct state invalid socket wildcard 0 accept");
            AddRule("refuse", $"{match.BeforeNat} ct state invalid drop");
        }
    }

    private void WriteRelayTags()
    {
        var stateless = _matches.Where(pair => pair.Match.Protocol == "tcp" && IsStateless(PoolOf(pair.Frontend))).ToArray();
        if (stateless.Length > 0)
            AddBaseChain("tag", RelayTags.Hook);
        foreach (var (_, match) in stateless)
            AddRule("tag", $"{match.BeforeNat} meta priority none meta priority set {RelayTags.Stateless}");
    }

    private void WriteClosedPortRules() => _text.Append(ClosedPortRules.Build(
    [
        .. from pool in _pools
           where !pool.Balancing.SourceClient && _matches.Any(pair => pair.Frontend.Backend == pool.Name && pair.Match.Protocol == "udp")
           from server in pool.Servers.Concat(pool.BoundOnly)
           select server.Endpoint,
    ]));

    private void AddBaseChain(string chain, string hook) => _text.Append($"add chain inet {Table} {chain} {{ {hook}; policy accept; }}\n");

    private void AddRule(string chain, string rule) => _text.Append($"add rule inet {Table} {chain} {rule}\n");

    private ServerPool? PoolOf(FrontendSettings frontend) => _pools.FirstOrDefault(pool => pool.Name == frontend.Backend);

    private string ChainOf(ServerPool pool, bool isV4) => $"b{_pools.IndexOf(pool)}_{(isV4 ? 4 : 6)}";

    /// <summary>
    /// True if connections can continue through any node, because the server is chosen by source hash and sees the client's address. If
    /// either condition fails, forwarding a connection that conntrack does not know is useless, because the server would not recognize it.
    /// </summary>
    public static bool IsStateless(ServerPool? pool) => pool is { Balance: BalanceAlgorithm.Source, Balancing.SourceClient: true };

    /// <summary>
    /// The servers that can get new connections: first those that the balancing algorithm selects from, then those that only sticky clients
    /// reach.
    /// </summary>
    private static IEnumerable<PoolServer> ReachableServers(ServerPool pool) =>
        pool.Servers.Concat(pool.BoundOnly.Where(server => StickySet.Of(pool, server) is not null));

    private static bool IsReplicated(FrontendSettings frontend, ForwardMatch match) =>
        frontend.Kernel is { ReplicatesConnections: true } && match.Protocol == "tcp";

    private static bool IsV4(IPEndPoint endpoint) => endpoint.AddressFamily == AddressFamily.InterNetwork;
}
