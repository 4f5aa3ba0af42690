using System.Collections.Immutable;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Steering;

/// <summary>
/// The nft script that distributes the packets of a spread VIP. Its rules run at the interface's ingress hook, before those of
/// <see cref="RelayScript"/>. A packet that another node has already distributed is accepted regardless of the local table, because
/// the tables may briefly differ.
/// </summary>
/// <param name="table">The table name.</param>
/// <param name="device">The interface name.</param>
/// <param name="activeSet">
/// Which of the two connection sets is active, 0 or 1. The other is for the next generation (<see cref="SlotRouting.Generation"/>).
/// </param>
internal sealed class SlotScript(string table, string device, VipSpread spread, SlotRouting routing, int activeSet)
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

    private readonly StringBuilder _text = new();

    /// <summary>
    /// Returns the script that creates a VIP's table or replaces its rules in one transaction. Known connections are kept while slots are
    /// being reassigned.
    /// </summary>
    /// <param name="flags">The table flags; see <see cref="Nft.Flags"/>.</param>
    public string BuildFull(string flags, ImmutableArray<IpPrefix> addresses)
    {
        _text.Append($"add table netdev {table}{flags}\nadd set netdev {table} nodes {{ type ether_addr; }}\n");
        foreach (var map in (string[])[Holders, PreviousHolders])
        {
            _text.Append(
                CultureInfo.InvariantCulture, $"add map netdev {table} {map} {{ typeof numgen inc mod {SlotRouting.Count} : verdict; }}\n");
        }

        _text.Append(
            $"add chain netdev {table} ingress {{ type filter hook ingress device \"{device}\" priority {Priority}; "
            + $"policy accept; }}\nflush chain netdev {table} ingress\n");
        foreach (var chain in (string[])["here", "learn", .. routing.Nodes.SelectMany((_, i) => (string[])[$"to{i}", $"ask{i}"])])
            _text.Append($"add chain netdev {table} {chain}\nflush chain netdev {table} {chain}\n");
        ReplaceElements(
            "set", "nodes", routing.Nodes.Select(node => node.Mac).Where(mac => mac != default).Distinct().Select(mac => mac.ToString()));
        ReplaceElements("map", Holders, FormatSlotElements(routing.Holders, HolderChain));
        ReplaceElements("map", PreviousHolders, FormatSlotElements(routing.PreviousHolders, PreviousHolderChain));
        foreach (var family in addresses.GroupBy(address => address.Address.AddressFamily))
        {
            WriteFamilyRules(
                new Family(family.Key == AddressFamily.InterNetwork), string.Join(", ", family.Select(address => address.Address)));
        }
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
            WriteElements("add", HashesSetName(known), group.Select(flow => $"{FlowHash.Compute(flow)}").Distinct());
        }

        return _text.ToString();
    }

    private void WriteFamilyRules(Family family, string addresses)
    {
        var (ip, known, next, hash) =
            (family.Ip, family.KnownFlowsSetName(activeSet), family.KnownFlowsSetName(1 - activeSet), new FlowHash(family.IsV4));
        foreach (var set in (string[])[known, next])
        {
            AddSet(set, $"type {family.Type} . inet_service . {family.Type} . inet_service", isEmptied: routing.IsStable || set == next);
            AddSet(HashesSetName(set), FlowHash.SetType, isEmptied: routing.IsStable || set == next);
        }

        // nftables stops evaluating a rule if it updates a set that is full, so hashes are updated in separate rules that have no verdict.
        string[] learning = routing.EndsGeneration ? [known, next] : [known];
        var begin = string.Join(' ', learning.Select(Remember));
        var beginHash = string.Join(' ', learning.Select(RememberHash));
        for (var i = 0; i < routing.Nodes.Length; i++)
        {
            AddRule($"ask{i}", $"meta protocol {ip} {TcpSyn} {beginHash}");
            AddRule($"ask{i}", $"meta protocol {ip} {TcpSyn} {begin} accept");
            AddRule($"ask{i}", $"{family.Flow} @{known} {RememberHash(known)}");
            AddRule($"ask{i}", $"{family.Flow} @{known} {Remember(known)} accept");
            AddRule($"ask{i}", $"{hash.IsError} {hash.OfError} @{HashesSetName(known)} accept");
            AddRule($"ask{i}", $"meta protocol {ip} goto to{i}");
            if (routing.Nodes[i].NextHop(family.IsV4) is { } gateway)
                AddRule($"to{i}", $"meta protocol {ip} fwd {ip} to {gateway} device \"{device}\"");
        }

        AddRule("learn", $"meta protocol {ip} {TcpSyn} {begin} {beginHash}");
        AddRule("here", $"meta l4proto tcp {FormatSlotLookup($"{ip} saddr", "tcp sport", PreviousHolders)}");
        AddRule("here", $"{hash.IsTcpError} {FormatSlotLookup(hash.QuotedClient, hash.QuotedClientPort, PreviousHolders)}");
        foreach (var chain in (string[])[family.Client, family.Error])
            _text.Append($"add chain netdev {table} {chain}\nflush chain netdev {table} {chain}\n");
        WriteDispatch(family.Client, "", $"{ip} saddr", "tcp sport");
        AddRule(family.Client, "goto here");
        WriteDispatch(family.Error, hash.QuotedProtocol, hash.QuotedClient, hash.QuotedClientPort);
        AddRule(family.Error, "goto here");

        var to = $"{ip} daddr {{ {addresses} }}";
        AddRule("ingress", $"{(family.IsV4 ? "ip ttl" : "ip6 hoplimit")} {RelayTags.Ttls} accept");
        AddRule("ingress", $"{to} meta l4proto {{ tcp, udp }} ether saddr @nodes goto here");
        AddRule("ingress", $"{to} meta l4proto {{ tcp, udp }} goto {family.Client}");
        AddRule("ingress", $"{to} {hash.IsError} ether saddr @nodes goto here");
        AddRule("ingress", $"{to} {hash.IsError} goto {family.Error}");

        string Remember(string set) => $"update @{set} {{ {family.Flow} }}";

        string RememberHash(string set) => $"update @{HashesSetName(set)} {{ {hash.OfPacket} }}";
    }

    private void AddSet(string name, string type, bool isEmptied)
    {
        _text.Append(CultureInfo.InvariantCulture, $"add set netdev {table} {name} {{ {type}; flags dynamic,timeout;"
            + $" timeout {(long)routing.FlowTimeout.TotalSeconds}s; size {MaxFlows}; }}\n");
        if (isEmptied)
            _text.Append($"flush set netdev {table} {name}\n");
    }

    private static string HashesSetName(string set) => $"{set}_hashes";

    // UDP is always hashed by client address alone, because only a datagram's first fragment has a port.
    private void WriteDispatch(string chain, string protocol, string address, string port)
    {
        if (spread == VipSpread.Connections)
            AddRule(chain, $"{(protocol.Length > 0 ? $"{protocol} 6" : "meta l4proto tcp")} {FormatSlotLookup(address, port, Holders)}");
        var rest = spread != VipSpread.Connections ? "" : protocol.Length > 0 ? $"{protocol} 17 " : "meta l4proto udp ";
        AddRule(chain, $"{rest}jhash {address} {Hash} vmap @{Holders}");
    }

    private string FormatSlotLookup(string address, string port, string map) =>
        $"jhash {(spread == VipSpread.Connections ? $"{address} . {port}" : address)} {Hash} vmap @{map}";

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

        public string Flow => $"{Ip} saddr . tcp sport . {Ip} daddr . tcp dport";
    }
}
