using System.Collections.Immutable;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;

namespace HaActors.Net.Handover;

/// <summary>
/// The rules that hand out the packets to a spread VIP, as text for nft. They stand at the ingress of the interface, as those of planned moves
/// (<see cref="RedirectScript"/>). What another node has handed out is taken here whatever the own table says, as both tables may differ for a moment.
/// </summary>
/// <param name="table">Its name.</param>
/// <param name="device">Name of the interface.</param>
/// <param name="memory">Which of the two sets of connections counts, 0 or 1; the other one is for the next generation (<see cref="SlotRules.Generation"/>).</param>
internal sealed class SlotScript(string table, string device, VipSpread spread, SlotRules rules, int memory)
{
    // The seed is any number that all nodes have alike.
    private static readonly string Hash = string.Create(CultureInfo.InvariantCulture, $"mod {SlotRules.Count} seed 0x48415350");

    private const string TcpBegins = "tcp flags & (fin | syn | rst | ack) == syn";

    // By slot, for all rules alike: to whom its packets go, and who is asked for connections that are not known here.
    private const string Holders = "holders";
    private const string Formers = "formers";

    private readonly StringBuilder _text = new();

    /// <summary>Makes the table of a VIP, or gives one that is there other rules, in one transaction; connections that it knows stay known while slots change hands.</summary>
    /// <param name="flags">Of the table, see <see cref="Link.Nft.Flags"/>.</param>
    public string Install(string flags, ImmutableArray<IpPrefix> addresses)
    {
        _text.Append($"add table netdev {table}{flags}\nadd set netdev {table} nodes {{ type ether_addr; }}\n");
        foreach (var map in (string[])[Holders, Formers])
            _text.Append(CultureInfo.InvariantCulture, $"add map netdev {table} {map} {{ typeof numgen inc mod {SlotRules.Count} : verdict; }}\n");
        _text.Append($"add chain netdev {table} ingress {{ type filter hook ingress device \"{device}\" priority {RedirectScript.Priority}; policy accept; }}\nflush chain netdev {table} ingress\n");
        foreach (var chain in (string[])["here", "learn", .. rules.Nodes.SelectMany((_, i) => (string[])[$"to{i}", $"ask{i}"])])
            _text.Append($"add chain netdev {table} {chain}\nflush chain netdev {table} {chain}\n");
        Fill("set", "nodes", rules.Nodes.Select(node => node.Mac).Where(mac => mac != default).Distinct().Select(mac => mac.ToString()));
        Fill("map", Holders, Slots(rules.Holders, HolderChain));
        Fill("map", Formers, Slots(rules.Formers, FormerChain));
        foreach (var family in addresses.GroupBy(address => address.Address.AddressFamily))
            Write(new Family(family.Key == AddressFamily.InterNetwork), string.Join(", ", family.Select(address => address.Address)));
        return _text.ToString();
    }

    /// <summary>Has slots change hands in a table that is there; much shorter than all of its rules.</summary>
    /// <param name="present">The rules in force, which differ in nothing else.</param>
    public string Change(SlotRules present)
    {
        Exchange(Holders, present.Holders, rules.Holders, HolderChain);
        Exchange(Formers, present.Formers, rules.Formers, FormerChain);
        return _text.ToString();
    }

    /// <summary>Adds what this machine has already to the connections that are known.</summary>
    public string Know(IEnumerable<TcpFlow> flows)
    {
        foreach (var group in flows.GroupBy(flow => flow.Local.AddressFamily))
        {
            var known = new Family(group.Key == AddressFamily.InterNetwork).Known(memory);
            Element("add", known, group.Select(RedirectScript.ElementOf));
            Element("add", HashesOf(known), group.Select(flow => $"{FlowHash.Of(flow)}").Distinct());
        }

        return _text.ToString();
    }

    private void Write(Family family, string addresses)
    {
        var (ip, known, next, hash) = (family.Ip, family.Known(memory), family.Known(1 - memory), new FlowHash(family.IsV4));
        foreach (var set in (string[])[known, next])
        {
            AddSet(set, $"type {family.Type} . inet_service . {family.Type} . inet_service", isEmptied: rules.IsCalm || set == next);
            AddSet(HashesOf(set), FlowHash.SetType, isEmptied: rules.IsCalm || set == next);
        }

        // An update of a full set ends its rule, so hashes are updated by rules without a verdict.
        string[] learning = rules.EndsGeneration ? [known, next] : [known];
        var begin = string.Join(' ', learning.Select(Remember));
        var beginHash = string.Join(' ', learning.Select(RememberHash));
        for (var i = 0; i < rules.Nodes.Length; i++)
        {
            Rule($"ask{i}", $"meta protocol {ip} {TcpBegins} {beginHash}");
            Rule($"ask{i}", $"meta protocol {ip} {TcpBegins} {begin} accept");
            Rule($"ask{i}", $"{family.Flow} @{known} {RememberHash(known)}");
            Rule($"ask{i}", $"{family.Flow} @{known} {Remember(known)} accept");
            Rule($"ask{i}", $"{hash.IsError} {hash.OfError} @{HashesOf(known)} accept");
            Rule($"ask{i}", $"meta protocol {ip} goto to{i}");
            if (RedirectScript.GatewayOf(rules.Nodes[i], family.IsV4) is { } gateway)
                Rule($"to{i}", $"meta protocol {ip} fwd {ip} to {gateway} device \"{device}\"");
        }

        Rule("learn", $"meta protocol {ip} {TcpBegins} {begin} {beginHash}");
        Rule("here", $"meta l4proto tcp {Deal($"{ip} saddr", "tcp sport", Formers)}");
        Rule("here", $"{hash.IsTcpError} {Deal(hash.QuotedClient, hash.QuotedClientPort, Formers)}");
        foreach (var chain in (string[])[family.Client, family.Error])
            _text.Append($"add chain netdev {table} {chain}\nflush chain netdev {table} {chain}\n");
        WriteHanding(family.Client, "", $"{ip} saddr", "tcp sport");
        Rule(family.Client, "goto here");
        WriteHanding(family.Error, hash.QuotedProtocol, hash.QuotedClient, hash.QuotedClientPort);
        Rule(family.Error, "goto here");

        var to = $"{ip} daddr {{ {addresses} }}";
        Rule("ingress", $"{to} meta l4proto {{ tcp, udp }} ether saddr @nodes goto here");
        Rule("ingress", $"{to} meta l4proto {{ tcp, udp }} goto {family.Client}");
        Rule("ingress", $"{to} {hash.IsError} ether saddr @nodes goto here");
        Rule("ingress", $"{to} {hash.IsError} goto {family.Error}");

        string Remember(string set) => $"update @{set} {{ {family.Flow} }}";

        string RememberHash(string set) => $"update @{HashesOf(set)} {{ {hash.OfPacket} }}";
    }

    private void AddSet(string name, string type, bool isEmptied)
    {
        _text.Append(CultureInfo.InvariantCulture, $"add set netdev {table} {name} {{ {type}; flags dynamic,timeout;"
            + $" timeout {(long)rules.Memory.TotalSeconds}s; size {RedirectScript.MostFlows}; }}\n");
        if (isEmptied)
            _text.Append($"flush set netdev {table} {name}\n");
    }

    private static string HashesOf(string set) => $"{set}_hashes";

    // UDP goes by the client's address always: only the first fragment of a datagram has a port.
    private void WriteHanding(string chain, string protocol, string address, string port)
    {
        if (spread == VipSpread.Connections)
            Rule(chain, $"{(protocol.Length > 0 ? $"{protocol} 6" : "meta l4proto tcp")} {Deal(address, port, Holders)}");
        var rest = spread != VipSpread.Connections ? "" : protocol.Length > 0 ? $"{protocol} 17 " : "meta l4proto udp ";
        Rule(chain, $"{rest}jhash {address} {Hash} vmap @{Holders}");
    }

    private string Deal(string address, string port, string map) => $"jhash {(spread == VipSpread.Connections ? $"{address} . {port}" : address)} {Hash} vmap @{map}";

    private void Rule(string chain, string rule) => _text.Append($"add rule netdev {table} {chain} {rule}\n");

    private void Fill(string kind, string name, IEnumerable<string> elements)
    {
        _text.Append($"flush {kind} netdev {table} {name}\n");
        Element("add", name, elements);
    }

    private void Exchange(string map, ImmutableArray<int> before, ImmutableArray<int> now, Func<int, string> chainOf)
    {
        Element("delete", map, before.Index().Where(each => each.Item != SlotRules.Nobody && each.Item != now[each.Index]).Select(each => $"{each.Index}"));
        Element("add", map, Slots([.. now.Zip(before, (next, former) => next == former ? SlotRules.Nobody : next)], chainOf));
    }

    private void Element(string verb, string name, IEnumerable<string> elements)
    {
        if (string.Join(", ", elements) is { Length: > 0 } all)
            _text.Append($"{verb} element netdev {table} {name} {{ {all} }}\n");
    }

    private static IEnumerable<string> Slots(ImmutableArray<int> nodes, Func<int, string> chainOf) =>
        nodes.Index().Where(each => each.Item != SlotRules.Nobody).Select(each => $"{each.Index} : goto {chainOf(each.Item)}");

    private static string HolderChain(int node) => $"to{node}";

    private static string FormerChain(int node) => node == SlotRules.Learning ? "learn" : $"ask{node}";

    /// <summary>What differs between IPv4 and IPv6.</summary>
    private sealed record Family(bool IsV4)
    {
        public int Version => IsV4 ? 4 : 6;

        public string Ip => IsV4 ? "ip" : "ip6";

        public string Type => IsV4 ? "ipv4_addr" : "ipv6_addr";

        /// <summary>One of the two sets of connections that are known to be here.</summary>
        public string Known(int memory) => $"own{Version}_{memory}";

        public string Client => $"client{Version}";

        public string Error => $"error{Version}";

        public string Flow => $"{Ip} saddr . tcp sport . {Ip} daddr . tcp dport";
    }
}
