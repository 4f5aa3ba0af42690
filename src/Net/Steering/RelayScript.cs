using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Steering;

/// <summary>
/// The nft rules, for one address family, that reset a segment only after every node has failed to recognize it.
/// <code>
/// from a client    local connection: deliver    otherwise: send a copy to each peer that has not just returned this flow
/// from a peer      local connection: deliver    otherwise: return it to that peer
/// returned         by all peers: deliver, so that the kernel resets it    otherwise: drop
/// </code>
/// Peers are asked in parallel and only the sender's list matters, so neither a silent node nor differing lists delay another node's
/// connections. The rules run before the host's packet filter, and do not turn connection tracking on.
/// </summary>
internal sealed class RelayScript
{
    /// <summary>Above this many unrecognized segments a second, a VIP counts as flooded and passes new flows at a limited rate.</summary>
    public const int MaxUnrecognizedRate = 2000;

    // Bounds a flood while a silent peer returns nothing. The burst lets the connections of a busy VIP move together.
    private const string MaxNewFlows = "20000/second burst 50000 packets";

    private const int MaxComparedAddresses = 6;
    private const int MaxFlows = 262_144;
    private const string Syn = "tcp flags & (syn | ack) == syn";
    private const string NotSyn = "tcp flags & (syn | ack) != syn";

    private static readonly string FloodShare = $"limit rate {MaxUnrecognizedRate / 2}/second burst 100 packets";

    private readonly StringBuilder _declarations = new();
    private readonly StringBuilder _rules = new();
    private readonly string _table;
    private readonly RelayPlan _plan;
    private readonly SentinelSocket _sentinel;
    private readonly RelayExits _exits;

    /// <param name="table">The family and name of an existing, flushed table.</param>
    /// <param name="isTracking">Whether the host uses connection tracking.</param>
    public RelayScript(string table, RelayPlan plan, SentinelSocket sentinel, RelayExits exits, bool isTracking)
    {
        _table = table;
        _plan = plan;
        _sentinel = sentinel;
        _exits = exits;

        // A NAT chain sees only packets without a conntrack entry. It stops the DNAT rule of a container from adopting a peer's
        // connection. The filter chain follows DNAT, so a translated connection no longer has the VIP as its destination there.
        AddChain("links");
        if (isTracking)
        {
            AddBaseChain("untracked", "nat hook prerouting priority -110");
            AddRule("untracked", $"{NotSyn} goto links");
        }

        AddBaseChain("in", "filter hook prerouting priority -90");
        AddAddressSet("vips", plan.Links.SelectMany(link => link.Vips));
        AddAddressSet("held", plan.Held);
        AddAddressSet("moved", plan.Held.Where(vip => plan.Moved.Contains(vip.Name)));
        AddChain("deliver", "fib daddr type local accept", "drop");
        WriteFloodGuard();
        foreach (var (number, link) in plan.Links.Index().Where(link => AddressesOf(link.Item.Vips).Any()))
            WriteLink(number, link);

        // A peer's reply to a client on this node has a source address that is also local here, which IPv4 would reject.
        foreach (var address in IsV4 ? MatchesFor("vips") : [])
        {
            AddRule("in", $"ip saddr {address} iif != lo {NotSyn} fib saddr type local socket wildcard 0 "
                + $"{RelayExits.CopyToLoopback(IsV4)} drop");
        }
    }

    /// <summary>All sets, with the elements that they must have. Packets fill the others.</summary>
    public Dictionary<string, string[]> Sets { get; } = [];

    public bool IsEmpty => Sets["vips"].Length == 0;

    private bool IsV4 => _sentinel.IsV4;

    private string Ip => IsV4 ? "ip" : "ip6";

    private string Ttl => IsV4 ? "ip ttl" : "ip6 hoplimit";

    private string AddressType => IsV4 ? "ipv4_addr" : "ipv6_addr";

    private string Flow => $"{Ip} saddr . tcp sport . {Ip} daddr . tcp dport";

    private string IsTcpError => new FlowHash(IsV4).IsTcpError;

    private string MarkFlooded => $"update @flooded {{ {Ip} daddr }}";

    public override string ToString() => $"{_declarations}{_rules}";

    /// <summary>
    /// During a flood, new flows are passed at a limited rate. Real clients get shares of their own: they retransmit a dropped segment, and
    /// they have just sent a SYN if their segment completes a SYN cookie.
    /// </summary>
    private void WriteFloodGuard()
    {
        AddDynamicSet("flooded", AddressType, "3s");
        AddFlowSet("passed", "1m");
        AddFlowSet("opening", "1s");
        AddFlowSet("dropped", "2s");
        AddFlowSet("unrecognized", "1s");
        AddChain(
            "admit",
            $"limit rate over {MaxNewFlows} {MarkFlooded}",
            $"{Ip} daddr != @flooded return",
            $"{Flow} @opening limit rate {MaxNewFlows} delete @opening {{ {Flow} }} return",
            $"{Flow} @dropped {Flow} != @unrecognized {FloodShare} return",
            $"{FloodShare} return",
            $"{MarkFlooded} add @dropped {{ {Flow} }}",
            "drop");
    }

    private void WriteLink(int n, RelayLink link)
    {
        var listed = link.Peers.Where(peer => peer.State != RelayPeerState.Left).ToArray();
        AddAddressSet($"link{n}", link.Vips);
        foreach (var address in MatchesFor($"link{n}"))
            AddRule("in", $"{Ip} daddr {address} goto link{n}");
        AddRule("links", $"{Ip} daddr @link{n} goto link{n}");

        // tproxy does not find a local client's link-local connection, which is bound to another interface than lo.
        if (!IsV4 && link.Vips.SelectMany(vip => vip.RelayedAddresses()).Any(prefix => prefix.Address.IsIPv6LinkLocal))
            AddRule($"link{n}", "iif lo ip6 daddr fe80::/10 accept");

        // The first rule is a shortcut for nearly all packets. A node that merely routes a segment to the owner leaves it alone.
        AddChain(
            $"link{n}",
            $"{_sentinel.IsTcp} tcp flags & syn == 0 {Ttl} != {RelayTags.QueryTtl} {Ttl} != {RelayTags.ReturnTtl} meta priority none "
                + $"{Ip} daddr @held goto find{n}",
            $"{Ttl} {RelayTags.Ttls} jump relayed{n}",
            $"meta l4proto != tcp goto other{n}",
            $"{Syn} goto syn{n}",
            $"jump tagged{n}",
            $"fib daddr type local goto find{n}");

        AddChain($"tagged{n}", $"meta priority {RelayTags.Recognized} accept");
        if (listed.Any(peer => peer.State == RelayPeerState.Silent))
            AddRule($"tagged{n}", $"meta priority {RelayTags.Stateless} accept");

        // Every node gets an ICMP error. Those without the quoted connection ignore it.
        AddChain($"all{n}", [.. listed.Select(peer => Ask(link, peer))]);
        AddChain($"errors{n}", $"jump all{n}", $"jump resort{n}");
        AddChain($"other{n}", $"{IsTcpError} fib daddr type local limit rate 1000/second burst 1000 packets goto errors{n}");
        AddChain($"syn{n}", $"iif lo {Ip} daddr @moved {Ip} saddr != @vips goto local{n}");
        AddRule($"syn{n}", $"{Ip} daddr @flooded add @opening {{ {Flow} }}");
        AddChain($"local{n}", $"jump all{n}", "drop");

        WriteUnknownSegments(n, link, listed);
        WriteQueries(n, link);
        WriteReturns(n, listed);
    }

    private void WriteUnknownSegments(int n, RelayLink link, RelayPeer[] listed)
    {
        var resorts = link.Vips.Where(vip => _plan.LastResorts.GetValueOrDefault(vip.Name)?.NextHop(IsV4) is not null).ToArray();
        AddAddressSet($"resorts{n}", resorts);
        AddChain($"resort{n}");
        foreach (var vip in resorts)
        {
            var copy = _exits.CopyTo(_plan.LastResorts[vip.Name].NextHop(IsV4)!, link.Interface, IsV4);
            foreach (var address in AddressesOf([vip]))
                AddRule($"resort{n}", $"{Ip} daddr {address} {copy}");
        }

        AddChain($"last{n}", $"jump resort{n}", "drop");

        var hasReceiver = listed.Length == 0 ? $"{Ip} daddr @resorts{n} " : "";
        AddChain($"find{n}", $"{hasReceiver}{_sentinel.IsUnknown} goto unknown{n}");
        AddChain(
            $"unknown{n}",
            $"{Ttl} {RelayTags.ReturnTtl} drop",
            $"{Flow} != @passed jump admit",
            $"update @passed {{ {Flow} }}",
            $"{Ip} daddr @resorts{n} {ReturnedByAll(listed)} goto last{n}");

        // This packet cannot be delivered any more (see SentinelSocket), but a returned copy can.
        if (listed is [var first, ..])
            AddRule($"unknown{n}", $"{ReturnedByAll(listed)} {Ask(link, first)} drop");
        foreach (var peer in listed)
            AddRule($"unknown{n}", $"{Flow} != @{ReturnedBy(peer)} {Ask(link, peer)}");
        AddRule($"unknown{n}", "drop");
    }

    private void WriteQueries(int n, RelayLink link)
    {
        AddChain($"relayed{n}", $"{Ttl} {RelayTags.QueryTtl} jump query{n}");
        AddChain(
            $"query{n}",
            $"{IsTcpError} goto deliver",
            "meta l4proto != tcp accept",
            $"{Syn} {Ip} daddr @moved drop",
            $"{Syn} goto deliver",
            $"meta priority {RelayTags.Recognized} fib daddr type local accept",
            $"{_sentinel.IsUnknown} goto back{n}",
            "goto deliver");
        AddChain($"back{n}");
        foreach (var peer in link.Peers)
            AddRule($"back{n}", $"ether saddr {peer.Mac} {_exits.CopyTo(peer.Mac, link.Interface, IsV4, RelayTags.ReturnTtl)}");
        AddRule($"back{n}", "drop");
    }

    private void WriteReturns(int n, RelayPeer[] listed)
    {
        foreach (var peer in listed)
        {
            // The entry is short-lived and never refreshed, because the client may reuse its port for a connection to this peer.
            AddFlowSet(ReturnedBy(peer), "1s");
            AddRule($"relayed{n}", $"ether saddr {peer.Mac} add @{ReturnedBy(peer)} {{ {Flow} }} goto returned{n}");
        }

        AddChain($"returned{n}", $"{ReturnedByAll(listed)} goto unrecognized{n}", "drop");
        AddChain(
            $"unrecognized{n}",
            $"{Ip} daddr @resorts{n} goto last{n}",
            $"{Flow} @passed delete @passed {{ {Flow} }}",
            $"update @unrecognized {{ {Flow} }}",
            $"limit rate over {MaxUnrecognizedRate}/second burst {MaxUnrecognizedRate} packets {MarkFlooded}",
            $"fib saddr type local meta priority set {RelayTags.Recognized} {RelayExits.CopyToLoopback(IsV4)} drop",
            "goto deliver");
    }

    private string Ask(RelayLink link, RelayPeer peer) =>
        peer == RelayPeer.Unheard ? "counter" : _exits.CopyTo(peer.Mac, link.Interface, IsV4, RelayTags.QueryTtl);

    private static string ReturnedBy(RelayPeer peer) => $"returned_{peer.Mac.Value:x12}";

    private string ReturnedByAll(RelayPeer[] peers) => string.Join(' ', peers.Select(peer => $"{Flow} @{ReturnedBy(peer)}"));

    private IEnumerable<string> AddressesOf(IEnumerable<VipSettings> vips) =>
        from vip in vips
        from prefix in vip.RelayedAddresses()
        where prefix.Address.AddressFamily == (IsV4 ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6)
        select prefix.Address.ToString();

    // The kernel compares a few IPv4 addresses faster than it searches a set.
    private string[] MatchesFor(string set) => IsV4 && Sets[set].Length <= MaxComparedAddresses ? Sets[set] : [$"@{set}"];

    private void AddAddressSet(string name, IEnumerable<VipSettings> vips)
    {
        Sets[name] = [.. AddressesOf(vips).Distinct()];
        _declarations.Append($"add set {_table} {name} {{ type {AddressType}; }}\n");
    }

    private void AddFlowSet(string name, string timeout) =>
        AddDynamicSet(name, $"{AddressType} . inet_service . {AddressType} . inet_service", timeout);

    private void AddDynamicSet(string name, string type, string timeout)
    {
        if (!Sets.TryAdd(name, []))
            return;
        _declarations.Append($"add set {_table} {name} {{ type {type}; flags dynamic,timeout; timeout {timeout}; size {MaxFlows}; }}\n");
    }

    private void AddBaseChain(string chain, string hook) =>
        _declarations.Append($"add chain {_table} {chain} {{ type {hook}; policy accept; }}\n");

    private void AddChain(string chain, params string[] rules)
    {
        _declarations.Append($"add chain {_table} {chain}\n");
        foreach (var rule in rules)
            AddRule(chain, rule);
    }

    private void AddRule(string chain, string rule) => _rules.Append($"add rule {_table} {chain} {rule}\n");
}
