using System.Collections.Immutable;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>The interface of a spread VIP.</summary>
internal sealed record SlotLink(string Name, int Index, MacAddress Mac);

/// <summary>
/// The nft script that distributes the packets of a spread VIP. Its rules run at the interface's ingress hook, before those of
/// <see cref="RelayScript"/>. A packet that another node has already distributed is accepted regardless of the local table, because
/// the tables may briefly differ.
/// </summary>
/// <param name="table">The table name.</param>
/// <param name="activeSet">
/// Which of the two connection sets is active, 0 or 1. The other is for the next generation (<see cref="SlotRouting.Generation"/>).
/// </param>
internal sealed class SlotScript(string table, SlotLink link, VipSpread spread, SlotRouting routing, int activeSet)
{
    // The seed is arbitrary, but must be the same on all nodes.
    private static readonly string Hash = string.Create(CultureInfo.InvariantCulture, $"mod {SlotRouting.Count} seed 0x48415350");

    // The size of a set of this node's own connections.
    private const int MaxFlows = 262_144;

    // The chain priority: after the raw (-300) chains and before the filter (0) chains of other tables.
    private const int Priority = -200;

    private const string TcpSyn = "tcp flags & (fin | syn | rst | ack) == syn";

    // The names of two nftables maps that all rules share. One maps a slot to the node that gets its packets, and the other to the node
    // that gets the packets of unknown connections.
    private const string Holders = "holders";
    private const string PreviousHolders = "formers";

    // A lookup passes the slot through meta priority, because nftables 1.0.2 and older mishandle verdict maps with a key of type integer.
    // Every path clears it again, since RelayTags uses it too.
    private const string ClearSlot = "meta priority set none";

    private readonly StringBuilder _text = new();

    private IEnumerable<MacAddress> NodeMacs => routing.Nodes.Select(node => node.Mac).Where(mac => mac != default).Distinct();

    /// <summary>
    /// Returns the script that creates a VIP's table or replaces its rules in one transaction. Known connections are kept while slots are
    /// being reassigned.
    /// </summary>
    /// <param name="flags">The table flags; see <see cref="Nft.Flags"/>.</param>
    public string BuildFull(string flags, ImmutableArray<IpPrefix> addresses)
    {
        _text.Append($"add table netdev {table}{flags}\nadd set netdev {table} nodes {{ type ether_addr; }}\n");
        foreach (var map in (string[])[Holders, PreviousHolders])
            _text.Append($"add map netdev {table} {map} {{ type classid : verdict; }}\n");
        _text.Append(
            $"add chain netdev {table} ingress {{ type filter hook ingress device \"{link.Name}\" priority {Priority}; "
            + $"policy accept; }}\nflush chain netdev {table} ingress\n");
        AddEmptyChain("here");
        foreach (var chain in (string[])["learn", .. routing.Nodes.SelectMany((_, i) => (string[])[$"to{i}", $"ask{i}"])])
        {
            AddEmptyChain(chain);
            AddRule(chain, ClearSlot);
        }

        ReplaceElements("set", "nodes", NodeMacs.Select(mac => mac.ToString()));
        ReplaceElements("map", Holders, FormatSlotElements(routing.Holders, HolderChain));
        ReplaceElements("map", PreviousHolders, FormatSlotElements(routing.PreviousHolders, PreviousHolderChain));
        foreach (var family in addresses.GroupBy(address => address.Address.AddressFamily))
        {
            WriteFamilyRules(
                new Family(family.Key == AddressFamily.InterNetwork), string.Join(", ", family.Select(address => address.Address)));
        }

        AddRule("here", ClearSlot);
        return _text.ToString();
    }

    /// <summary>Returns a script that only reassigns slots in an existing table, which is much shorter than a full one.</summary>
    /// <param name="present">The active routing. It may differ from the new one only in its slot assignments.</param>
    public string BuildUpdate(SlotRouting present)
    {
        UpdateMap(Holders, present.Holders, routing.Holders, HolderChain);
        UpdateMap(PreviousHolders, present.PreviousHolders, routing.PreviousHolders, PreviousHolderChain);
        return _text.ToString();
    }

    /// <summary>Returns the script that adds this host's existing connections to the known ones.</summary>
    public string AddKnownFlows(IEnumerable<TcpFlow> flows)
    {
        foreach (var group in flows.GroupBy(flow => flow.Local.AddressFamily))
        {
            var known = new Family(group.Key == AddressFamily.InterNetwork).KnownFlowsSetName(activeSet);
            WriteElements("add", known, group.Select(flow => $"{flow.Client} . {flow.ClientPort} . {flow.Local} . {flow.LocalPort}"));
        }

        return _text.ToString();
    }

    private void WriteFamilyRules(Family family, string addresses)
    {
        var ip = family.Ip;
        var known = family.KnownFlowsSetName(activeSet);
        var next = family.KnownFlowsSetName(1 - activeSet);
        foreach (var set in (string[])[known, next])
            AddSet(set, $"type {family.Type} . inet_service . {family.Type} . inet_service", isEmptied: routing.IsStable || set == next);

        var begin = routing.EndsGeneration ? $"{Remember(known)} {Remember(next)}" : Remember(known);
        for (var i = 0; i < routing.Nodes.Length; i++)
        {
            AddRule($"ask{i}", $"meta protocol {ip} {TcpSyn} {begin} accept");
            AddRule($"ask{i}", $"{family.Flow} @{known} {Remember(known)} accept");
            AddRule($"ask{i}", $"meta protocol {ip} goto to{i}");
            if (routing.Nodes[i].NextHop(family.IsV4) is { } gateway)
                AddRule($"to{i}", $"meta protocol {ip} fwd {ip} to {gateway} device {link.Index}");
        }

        // UDP is always hashed by client address alone, because only a datagram's first fragment has a port.
        var client = $"{ip} saddr";
        var connection = spread == VipSpread.Connections ? $"{client} . tcp sport" : client;
        AddRule("learn", $"meta protocol {ip} {TcpSyn} {begin}");
        AddRule("here", $"meta protocol {ip} meta l4proto tcp {FormatSlotLookup(connection, PreviousHolders)}");
        AddEmptyChain(family.Client);
        AddRule(family.Client, $"meta l4proto tcp {FormatSlotLookup(connection, Holders)}");
        AddRule(family.Client, $"meta l4proto udp {FormatSlotLookup(client, Holders)}");
        AddRule(family.Client, "goto here");

        var to = $"{ip} daddr {{ {addresses} }}";
        AddRule("ingress", $"{family.Ttl} {RelayTags.Ttls} accept");
        AddRule("ingress", $"{to} meta l4proto {{ tcp, udp }} ether saddr @nodes goto here");
        AddRule("ingress", $"{to} meta l4proto {{ tcp, udp }} goto {family.Client}");
        WriteErrorRules(family, to);

        string Remember(string set) => $"update @{set} {{ {family.Flow} }}";
    }

    /// <summary>
    /// Every node gets an ICMP error about a TCP connection, and those without the connection ignore it. Finding the one node would need a
    /// concatenation of raw fields, which nftables 1.0.2 rejects. A copy has TTL 1, so it is never passed on. Other errors, and those of
    /// a flood, go to the holder of the client's address.
    /// </summary>
    private void WriteErrorRules(Family family, string to)
    {
        var errors = new FlowHash(family.IsV4);
        AddEmptyChain(family.Copies);
        AddRule(family.Copies, $"{family.Ttl} set 1 @ll,48,48 set {link.Mac.Value} meta pkttype set host");
        foreach (var mac in NodeMacs)
            AddRule(family.Copies, $"@ll,0,48 set {mac.Value} dup to {link.Index}");
        AddRule(family.Copies, $"@ll,0,48 set {link.Mac.Value}");

        AddEmptyChain(family.Error);
        AddRule(family.Error, $"{errors.IsTcpError} limit rate 1000/second burst 1000 packets goto {family.Copies}");
        AddRule(family.Error, "ether saddr @nodes accept");
        AddRule(family.Error, FormatSlotLookup(errors.QuotedClient, Holders));
        AddRule(family.Error, ClearSlot);
        AddRule("ingress", $"{to} {errors.IsError} {family.Ttl} > 1 goto {family.Error}");
    }

    private void AddSet(string name, string type, bool isEmptied)
    {
        _text.Append(CultureInfo.InvariantCulture, $"add set netdev {table} {name} {{ {type}; flags dynamic,timeout;"
            + $" timeout {(long)routing.FlowTimeout.TotalSeconds}s; size {MaxFlows}; }}\n");
        if (isEmptied)
            _text.Append($"flush set netdev {table} {name}\n");
    }

    private static string FormatSlotLookup(string key, string map) => $"meta priority set jhash {key} {Hash} meta priority vmap @{map}";

    private void AddEmptyChain(string chain) => _text.Append($"add chain netdev {table} {chain}\nflush chain netdev {table} {chain}\n");

    private void AddRule(string chain, string rule) => _text.Append($"add rule netdev {table} {chain} {rule}\n");

    private void ReplaceElements(string kind, string name, IEnumerable<string> elements)
    {
        _text.Append($"flush {kind} netdev {table} {name}\n");
        WriteElements("add", name, elements);
    }

    private void UpdateMap(string map, ImmutableArray<int> before, ImmutableArray<int> now, Func<int, string> chainOf)
    {
        WriteElements(
            "delete",
            map,
            before.Index().Where(each => each.Item != SlotRouting.NoNode && each.Item != now[each.Index]).Select(each => $"{each.Index}"));
        WriteElements(
            "add", map, FormatSlotElements([.. now.Zip(before, (next, former) => next == former ? SlotRouting.NoNode : next)], chainOf));
    }

    private void WriteElements(string verb, string name, IEnumerable<string> elements)
    {
        if (string.Join(", ", elements) is { Length: > 0 } all)
            _text.Append($"{verb} element netdev {table} {name} {{ {all} }}\n");
    }

    private static IEnumerable<string> FormatSlotElements(ImmutableArray<int> nodes, Func<int, string> chainOf) =>
        nodes.Index().Where(each => each.Item != SlotRouting.NoNode).Select(each => $"{each.Index} : goto {chainOf(each.Item)}");

    private static string HolderChain(int node) => $"to{node}";

    private static string PreviousHolderChain(int node) => node == SlotRouting.Learning ? "learn" : $"ask{node}";

    /// <summary>What differs between IPv4 and IPv6.</summary>
    private sealed record Family(bool IsV4)
    {
        public int Version => IsV4 ? 4 : 6;

        public string Ip => IsV4 ? "ip" : "ip6";

        public string Type => IsV4 ? "ipv4_addr" : "ipv6_addr";

        /// <summary>The name of one of the two sets of known local connections.</summary>
        public string KnownFlowsSetName(int activeSet) => $"own{Version}_{activeSet}";

        public string Client => $"client{Version}";

        public string Error => $"error{Version}";

        public string Copies => $"copies{Version}";

        public string Ttl => IsV4 ? "ip ttl" : "ip6 hoplimit";

        public string Flow => $"{Ip} saddr . tcp sport . {Ip} daddr . tcp dport";
    }
}
