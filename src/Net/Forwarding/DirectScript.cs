using System.Collections.Immutable;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Steering;
using HaActors.Net.Steering.Flows;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The nft script for direct routing in one address family. <c>dup</c> sends a copy of a packet to the server's MAC address, and the
/// original is dropped. As in IPVS, this happens at the input hook: only for local addresses, after reassembly and after the host's packet
/// filter. Sets remember each flow's server and survive updates (<see cref="TableUpdate"/>). An unknown flow gets its server from a hash
/// that is the same on all nodes, so it can continue through any of them.
/// </summary>
internal sealed class DirectScript
{
    // The capacity of each flow set. When a set is full, new flows are not recorded, and the hash selects the server for each of their
    // packets.
    private const int MaxFlows = 65_536;

    // The timeouts of IPVS for SYN_RECV, ESTABLISHED, FIN_WAIT and UDP (net/netfilter/ipvs/ip_vs_proto_tcp.c, ip_vs_proto_udp.c).
    private const string NewTimeout = "1m";
    private const string IdleTimeout = "15m";
    private const string ClosingTimeout = "2m";
    private const string UdpTimeout = "5m";

    private const string Syn = "tcp flags & (fin | syn | rst | ack) == syn";
    private const string Ends = "tcp flags & (fin | rst) != 0";

    private readonly StringBuilder _text = new();
    private readonly string _table;
    private readonly bool _isV4;

    /// <param name="flags">The table flags; see <see cref="Link.Nftables.Nft.Flags"/>.</param>
    /// <param name="family">ip or ip6.</param>
    /// <param name="open">The frontends that accept new connections.</param>
    /// <param name="pools">Their pools, with only the servers that are neighbours.</param>
    /// <param name="former">The targets that may still have connections, with the TCP binds at which those arrive.</param>
    public DirectScript(
        string flags,
        string family,
        ImmutableArray<FrontendSettings> open,
        IReadOnlyDictionary<string, ServerPool> pools,
        IEnumerable<(DirectTarget Target, ForwardMatch Match)> former)
    {
        (Family, _table, _isV4) = (family, $"{family} {DirectFlows.Table}", family == "ip");
        var services = open.Select(frontend => CreateService(frontend, pools.GetValueOrDefault(frontend.Backend)))
            .Where(service => service.Matches.Length > 0).ToArray();
        Routes =
        [
            .. services.SelectMany(service => service.Servers.SelectMany(server => service.Matches.Select(match => (server.Target, match))))
                .Concat(former).Distinct(),
        ];
        Targets = [.. Routes.Select(route => route.Target).Distinct()];
        Serving = [.. services.SelectMany(service => service.Servers).Select(server => server.Target)];
        Hashed = [.. services.SelectMany(service => service.Servers).Where(server => server.IsHashed).Select(server => server.Target)];
        IsEmpty = services.Length == 0 && Targets.IsEmpty;

        _text.Append($"add table {_table}{flags}\ndelete table {_table}\nadd table {_table}{flags}\n");
        // The priority of IPVS: after filter chains (0), and before conntrack stores the connection.
        _text.Append($"add chain {_table} in {{ type filter hook input priority 98; policy accept; }}\n");
        _text.Append($"add chain {_table} tag {{ {RelayTags.Hook}; policy accept; }}\n");
        AddChain("refuse", "meta l4proto tcp reject with tcp reset", "reject");
        foreach (var target in Targets)
            WriteTarget(target);
        WriteKnownConnections();
        foreach (var (index, service) in services.Index())
            WriteService($"frontend{index}", service);
        WriteErrors();
    }

    /// <summary>ip or ip6.</summary>
    public string Family { get; }

    /// <summary>True if the table has nothing to forward or refuse.</summary>
    public bool IsEmpty { get; }

    /// <summary>All pairs of a target and a bind whose packets may be sent to that target.</summary>
    public ImmutableArray<(DirectTarget Target, ForwardMatch Match)> Routes { get; }

    public ImmutableArray<DirectTarget> Targets { get; }

    /// <summary>The usable servers of open frontends, including drained ones. Other targets only keep their TCP connections.</summary>
    public ImmutableHashSet<DirectTarget> Serving { get; }

    /// <summary>The targets that the hash selects.</summary>
    public ImmutableHashSet<DirectTarget> Hashed { get; }

    private string HopLimit => _isV4 ? "ip ttl" : "ip6 hoplimit";

    private string Connection => FlowOf("tcp");

    public override string ToString() => _text.ToString();

    private Service CreateService(FrontendSettings frontend, ServerPool? pool)
    {
        var servers =
            from server in pool is null ? [] : pool.Servers.Concat(pool.BoundOnly)
            where server.Endpoint.AddressFamily == (_isV4 ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6)
            select new Server(
                new DirectTarget(frontend.Name, frontend.Backend, server.Name, server.Endpoint.Address),
                server.Weight,
                pool!.Servers.Contains(server),
                StickySet.Of(pool, server));
        return new Service(
            [.. ForwardMatch.ForFrontend(frontend).Where(match => match.IsV4 == _isV4)], [.. servers],
            pool?.Balance == BalanceAlgorithm.Source);
    }

    private void WriteTarget(DirectTarget target)
    {
        var number = Targets.IndexOf(target);
        AddFlowSet(target.OpenSet);
        AddFlowSet(target.ClosingSet);
        // dup decrements the TTL without checking it, and a server that lacks the address may route the packet back.
        AddChain($"send{number}", "meta priority set none", $"{HopLimit} > 1 dup to {target.Address}", "drop");
        // Each set update has its own rule, because nftables skips the rest of a rule when an update finds the set full.
        AddChain(
            $"closing{number}",
            Forget(target.OpenSet),
            $"update @{target.ClosingSet} {{ {Connection} timeout {ClosingTimeout} }}",
            $"goto send{number}");
        AddChain(
            $"open{number}",
            $"{Ends} goto closing{number}",
            $"update @{target.OpenSet} {{ {Connection} timeout {IdleTimeout} }}",
            $"goto send{number}");
    }

    /// <summary>
    /// Writes the rules for known connections. They come first, so a connection keeps its server even if another frontend has taken over
    /// the bind.
    /// </summary>
    private void WriteKnownConnections()
    {
        foreach (var (index, routes) in Routes.Where(route => route.Match.Protocol == "tcp").GroupBy(route => route.Match).Index())
        {
            var targets = routes.Select(route => (route.Target, Number: Targets.IndexOf(route.Target))).ToArray();
            // A SYN starts a new connection, even with the addresses and ports of a known one.
            AddChain($"forget{index}", [.. targets.SelectMany(one => new[] { Forget(one.Target.OpenSet), Forget(one.Target.ClosingSet) })]);
            AddChain(
                $"known{index}",
                [
                    $"{Syn} goto forget{index}",
                    .. targets.Select(one => $"{Connection} @{one.Target.OpenSet} goto open{one.Number}"),
                    .. targets.Select(one => $"{Connection} @{one.Target.ClosingSet} goto closing{one.Number}"),
                ]);
            var sets = targets.SelectMany(one => new[] { one.Target.OpenSet, one.Target.ClosingSet });
            AddChain(
                $"tag{index}",
                [
                    .. sets.Select(set => $"{Connection} @{set} meta priority set {RelayTags.Recognized} accept"),
                    $"meta priority none meta priority set {RelayTags.Stateless}",
                ]);
            AddRule("in", $"{routes.Key.BeforeNat} jump known{index}");
            AddRule("tag", $"{routes.Key.BeforeNat} goto tag{index}");
        }
    }

    private void WriteService(string chain, Service service)
    {
        // Two kinds of packet are not forwarded. A connection with a local socket belongs to the proxy, which served the frontend before a
        // reload. A client on this machine has the bind address as its source. The server also has that address, so its replies would never
        // reach the client.
        AddChain(chain, "tcp flags & (fin | syn | rst | ack) != syn socket wildcard 0 accept", "iif lo goto refuse");
        foreach (var server in service.Servers)
            WriteServer(chain, server);
        foreach (var server in service.Servers.Where(server => server.Clients is not null))
        {
            // Only new flows use the stick table. A connection that began on another node must follow the hash.
            foreach (var isNew in (string[])[Syn, "meta l4proto udp"])
                AddRule(chain, $"{isNew} {server.Clients!.Match} goto new{Targets.IndexOf(server.Target)}");
        }

        var hashed = service.Servers.Where(server => server.IsHashed).ToArray();
        var numbers = hashed.Select(server => Targets.IndexOf(server.Target)).ToArray();
        var slots = ServerSchedule.BuildHashTable([.. hashed.Select(server => (server.Target.Server, server.Weight))])
            .Select((turn, slot) => $"{slot} : goto new{numbers[turn]}");
        var key = service.IsBySource ? $"{Family} saddr" : $"{Family} saddr . th sport";
        AddRule(chain, numbers switch
        {
            [] => "goto refuse",
            [var only] => $"goto new{only}",
            _ => $"jhash {key} mod {ServerSchedule.Slots} {ForwardScript.Seed} vmap {{ {string.Join(", ", slots)} }}",
        });
        foreach (var match in service.Matches)
            AddRule("in", $"{match.BeforeNat} goto {chain}");
    }

    private void WriteServer(string frontendChain, Server server)
    {
        var (target, number) = (server.Target, Targets.IndexOf(server.Target));
        var (chain, refresh) = ($"new{number}", $"update @{target.UdpSet} {{ {FlowOf("udp")} timeout {UdpTimeout} }}");
        AddFlowSet(target.UdpSet);
        _text.Append($"add counter {_table} {target.Counter}\n");
        AddChain(chain, $"{Ends} goto closing{number}", $"counter name {target.Counter}");
        if (server.Clients is { } clients)
        {
            _text.Append($"add set {_table} {clients.Declaration}\n");
            foreach (var isNew in (string[])[Syn, "meta l4proto udp"])
                AddRule(chain, $"{isNew} {clients.Update}");
        }

        AddRule(chain, $"update @{target.OpenSet} {{ {Connection} timeout {NewTimeout} }}");
        AddRule(chain, refresh);
        AddRule(chain, $"goto send{number}");
        AddRule(frontendChain, $"{FlowOf("udp")} @{target.UdpSet} {refresh} goto send{number}");
    }

    /// <summary>
    /// Writes the rules for ICMP errors. Routers send "packet too big" to the source of a server's reply, which is the bind address. Every
    /// server gets a copy of the error, and servers that do not have the connection ignore it.
    /// </summary>
    private void WriteErrors()
    {
        var tooBig = _isV4 ? "icmp type destination-unreachable icmp code 4" : "icmpv6 type packet-too-big";
        foreach (var (index, routes) in Routes.GroupBy(route => route.Match.Address).Index())
        {
            AddChain($"errors{index}", [.. routes.Select(route => $"dup to {route.Target.Address}").Distinct()]);
            AddRule("in", $"{Family} daddr {routes.Key} {tooBig} {HopLimit} > 1 limit rate 1000/second burst 100 packets "
                + $"jump errors{index}");
        }
    }

    private string FlowOf(string protocol) => $"{Family} saddr . {protocol} sport . {Family} daddr . {protocol} dport";

    private string Forget(string set) => $"{Connection} @{set} delete @{set} {{ {Connection} }}";

    private void AddFlowSet(string name)
    {
        var endpoint = $"{(_isV4 ? "ipv4_addr" : "ipv6_addr")} . inet_service";
        _text.Append($"add set {_table} {name} {{ type {endpoint} . {endpoint}; flags dynamic,timeout; size {MaxFlows}; }}\n");
    }

    private void AddChain(string chain, params string[] rules)
    {
        _text.Append($"add chain {_table} {chain}\n");
        foreach (var rule in rules)
            AddRule(chain, rule);
    }

    private void AddRule(string chain, string rule) => _text.Append($"add rule {_table} {chain} {rule}\n");

    /// <summary>The binds and servers of an open frontend that belong to this script's address family.</summary>
    private sealed record Service(ForwardMatch[] Matches, Server[] Servers, bool IsBySource);

    /// <param name="IsHashed">False for a server that is drained or on standby.</param>
    private sealed record Server(DirectTarget Target, int Weight, bool IsHashed, StickySet? Clients);
}
