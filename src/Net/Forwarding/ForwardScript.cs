using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The rules by which Linux passes connections on to servers, as text for nft: a table that replaces the former one in one transaction. Only the first packet of a
/// connection meets them; connection tracking does the rest, so that those that are there keep their server.
/// </summary>
internal sealed class ForwardScript
{
    /// <summary>Of family inet.</summary>
    public const string Table = "haactors_forward";

    // Any number will do, if all nodes have the same.
    private const string Seed = "seed 0x48415350";

    private const string Flags = "tcp flags & (fin | syn | rst | ack)";

    private readonly StringBuilder _text = new();
    private readonly ImmutableArray<(FrontendSettings Frontend, ForwardMatch Match)> _matches;
    private readonly ImmutableArray<ServerPool> _pools;
    private readonly List<(string Backend, string Server)> _servers = [];

    /// <param name="flags">Of the table, see <see cref="Link.Nft.Flags"/>.</param>
    /// <param name="pools">Of the frontends' backends; one that is missing has no usable server.</param>
    public ForwardScript(string flags, ImmutableArray<FrontendSettings> frontends, IReadOnlyDictionary<string, ServerPool> pools)
    {
        Frontends = [.. frontends.Select(frontend => frontend.Name)];
        // Ports of one address go before the same ports of all.
        _matches = [.. frontends.SelectMany(frontend => ForwardMatch.Of(frontend).Select(match => (frontend, match))).OrderBy(pair => pair.match.Address is null)];
        _pools = [.. frontends.Select(frontend => frontend.Backend).Distinct().Where(pools.ContainsKey).Select(name => pools[name])];
        _text.Append($"add table inet {Table}{flags}\ndelete table inet {Table}\nadd table inet {Table}{flags}\n");
        foreach (var pool in _pools)
        {
            foreach (var family in pool.Servers.GroupBy(server => IsV4(server.Endpoint)))
                WriteServers(pool, family);
        }

        WriteBinds();
        WriteSources();
        WriteRefusals();
    }

    /// <summary>Counter f0 counts the connections of the first, f1 those of the second.</summary>
    public ImmutableArray<string> Frontends { get; }

    /// <summary>The same of counters s0, s1 …</summary>
    public IReadOnlyList<(string Backend, string Server)> Servers => _servers;

    /// <summary>Whether connections go on here that began at another node.</summary>
    public bool TakesOver => _pools.Any(GoesOn);

    public override string ToString() => _text.ToString();

    private void WriteServers(ServerPool pool, IGrouping<bool, PoolServer> family)
    {
        var first = _servers.Count;
        var ip = family.Key ? "ip" : "ip6";
        foreach (var server in family)
        {
            var name = $"s{_servers.Count}";
            _text.Append($"add counter inet {Table} {name}\nadd chain inet {Table} {name}\n");
            Rule(name, $"meta l4proto {{ tcp, udp }} counter name {name} dnat {ip} to {server.Endpoint}");
            _servers.Add((pool.Name, server.Name));
        }

        var chain = ChainOf(pool, family.Key);
        _text.Append($"add chain inet {Table} {chain}\n");
        var turns = pool.Balance == BalanceAlgorithm.Source
            ? ServerTurns.Hashed([.. family.Select(server => (server.Name, server.Weight))])
            : ServerTurns.Cycle([.. family.Select(server => server.Weight)]);
        var number = pool.Balance switch
        {
            BalanceAlgorithm.Source => $"jhash {ip} saddr mod {turns.Length} {Seed}",
            BalanceAlgorithm.Random => $"numgen random mod {turns.Length}",
            _ => $"numgen inc mod {turns.Length}",
        };
        Rule(chain, turns.Length == 1 ? $"goto s{first}" : $"{number} vmap {{ {string.Join(", ", turns.Select((turn, i) => $"{i} : goto s{first + turn}"))} }}");
    }

    private void WriteBinds()
    {
        for (var i = 0; i < Frontends.Length; i++)
            _text.Append($"add counter inet {Table} f{i}\n");
        foreach (var chain in (string[])["binds", "given"])
            _text.Append($"add chain inet {Table} {chain}\n");
        foreach (var (frontend, match) in _matches)
        {
            if (PoolOf(frontend) is not { } pool || !pool.Servers.Any(server => IsV4(server.Endpoint) == match.IsV4))
                continue;
            // What Linux does not know may be the proxy's, too, which had the frontend before a reload.
            var goesOn = GoesOn(pool);
            if (goesOn && match.Protocol == "tcp")
                Rule("binds", $"{match.Arriving} {Flags} != syn socket wildcard 0 accept");
            var rule = $"{match.Arriving}{(goesOn || match.Protocol == "udp" ? "" : $" {Flags} == syn")} counter name f{Frontends.IndexOf(frontend.Name)} goto {ChainOf(pool, match.IsV4)}";
            Rule("binds", rule);
            // A check of this node must reach the very server that it is for, whose port may be served on all addresses.
            if (match.Address is not null)
                Rule("given", rule);
        }

        // Before the NAT chains of Docker and others (-100): at equal priority, the chain that was loaded last would get a shared port.
        Hook("in", "type nat hook prerouting priority -101");
        Rule("in", "fib daddr type local jump binds");
        // What this machine itself sends to its own addresses.
        Hook("own", "type nat hook output priority -101");
        Rule("own", "fib daddr type local jump given");
    }

    /// <summary>Servers see this node's address, so that their answers come back here, unless they are to see the client's.</summary>
    private void WriteSources()
    {
        Hook("out", "type nat hook postrouting priority 100");
        foreach (var (frontend, match) in _matches)
        {
            if (PoolOf(frontend) is not { Balancing.SourceClient: false } pool)
                continue;
            // The port alone would also match connections that other programs translate, such as those to a Kubernetes service.
            var servers = pool.Servers.Where(server => IsV4(server.Endpoint) == match.IsV4).Select(server => server.Endpoint.Address);
            if (match.Address is not null)
                Rule("out", $"ct status dnat {match.Begun} masquerade");
            else if (string.Join(", ", servers.Distinct()) is { Length: > 0 } addresses)
                Rule("out", $"ct status dnat {match.Begun} {match.Ip} daddr {{ {addresses} }} masquerade");
        }

        foreach (var pool in _pools.Where(pool => pool.Balancing.SourceClient))
        {
            foreach (var server in pool.Servers.Concat(pool.BoundOnly))
                WriteAnswers(pool, server.Endpoint);
        }
    }

    /// <summary>
    /// An answer of a server may be the first that this node sees of a connection, which another node had: it has to come from where the client connected to. That
    /// is known if there is one such place.
    /// </summary>
    private void WriteAnswers(ServerPool pool, IPEndPoint server)
    {
        var places = _matches.Where(pair => pair.Frontend.Backend == pool.Name && pair.Match.Protocol == "tcp" && pair.Match.IsV4 == IsV4(server)).Select(pair => pair.Match).ToArray();
        if (places is [{ Address: { } address } place] && int.TryParse(place.Ports, out var port))
            Rule("out", $"{place.Ip} saddr {server.Address} tcp sport {server.Port} {Flags} != syn snat {place.Ip} to {new IPEndPoint(address, port)}");
    }

    /// <summary>What begins here in spite of the rules has no server. Another program of this machine may listen on that port.</summary>
    private void WriteRefusals()
    {
        Hook("refuse", "type filter hook input priority 0");
        Rule("refuse", "ct status dnat accept");
        Rule("refuse", "ct direction reply accept");
        foreach (var (_, match) in _matches)
            Rule("refuse", $"{match.Arriving} {(match.Protocol == "tcp" ? $"{Flags} == syn reject with tcp reset" : "reject")}");
        // A packet that tracking cannot place is not translated. This machine would answer it with a reset, and end a connection that goes on through another node.
        foreach (var (_, match) in _matches.Where(pair => pair.Match.Protocol == "tcp" && GoesOn(PoolOf(pair.Frontend))))
        {
            Rule("refuse", $"{match.Arriving} ct state invalid socket wildcard 0 accept");
            Rule("refuse", $"{match.Arriving} ct state invalid drop");
        }
    }

    private void Hook(string chain, string hook) => _text.Append($"add chain inet {Table} {chain} {{ {hook}; policy accept; }}\n");

    private void Rule(string chain, string rule) => _text.Append($"add rule inet {Table} {chain} {rule}\n");

    private ServerPool? PoolOf(FrontendSettings frontend) => _pools.FirstOrDefault(pool => pool.Name == frontend.Backend);

    private string ChainOf(ServerPool pool, bool isV4) => $"b{_pools.IndexOf(pool)}_{(isV4 ? 4 : 6)}";

    /// <summary>
    /// A connection that Linux does not know is nobody's, as its server would not know it either. But where each client has its server and that sees the client
    /// alone, it goes on through whichever node.
    /// </summary>
    public static bool GoesOn(ServerPool? pool) => pool is { Balance: BalanceAlgorithm.Source, Balancing.SourceClient: true };

    private static bool IsV4(IPEndPoint endpoint) => endpoint.AddressFamily == AddressFamily.InterNetwork;
}
