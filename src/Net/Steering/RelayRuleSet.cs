using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Steering;

/// <summary>Collects the sets, chains and rules of one table of the relay, and names the expressions of its address family.</summary>
/// <param name="table">The family and name of an existing, flushed table.</param>
internal sealed class RelayRuleSet(string table, bool isV4, RelayExits exits)
{
    public const string Syn = "tcp flags & (syn | ack) == syn";
    public const string NotSyn = "tcp flags & (syn | ack) != syn";

    private const int MaxComparedAddresses = 6;
    private const int MaxFlows = 262_144;

    private readonly StringBuilder _declarations = new();
    private readonly StringBuilder _rules = new();

    /// <summary>All sets, with the elements that they must have. Packets fill the others.</summary>
    public Dictionary<string, string[]> Sets { get; } = [];

    public bool IsV4 => isV4;

    public AddressFamily Family => isV4 ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6;

    public string Ip => isV4 ? "ip" : "ip6";

    public string Ttl => isV4 ? "ip ttl" : "ip6 hoplimit";

    public string AddressType => isV4 ? "ipv4_addr" : "ipv6_addr";

    public string Flow => $"{Ip} saddr . tcp sport . {Ip} daddr . tcp dport";

    /// <summary>Matches a packet that a node has copied, even if a router has forwarded it since.</summary>
    public string IsCopy => $"{Ttl} {RelayTags.RoutedTtls}";

    public string IsOriginal => $"{Ttl} != {RelayTags.RoutedTtls}";

    public override string ToString() => $"{_declarations}{_rules}";

    /// <summary>The statements that send a copy to a peer.</summary>
    public string CopyTo(RelayLink link, RelayPeer peer, int ttl = RelayTags.QueryTtl) => exits.CopyTo(peer.Mac, link.Interface, isV4, ttl);

    public IEnumerable<string> AddressesOf(IEnumerable<VipSettings> vips) =>
        from vip in vips
        from prefix in vip.RelayedAddresses()
        where prefix.Address.AddressFamily == Family
        select prefix.Address.ToString();

    // The kernel compares a few IPv4 addresses faster than it searches a set.
    public string[] MatchesFor(string set) => isV4 && Sets[set].Length <= MaxComparedAddresses ? Sets[set] : [$"@{set}"];

    /// <summary>One match for each address of the binds in this family.</summary>
    /// <param name="address">Such as <c>daddr</c>.</param>
    /// <param name="port">Such as <c>udp dport</c>.</param>
    public IEnumerable<string> MatchBinds(IEnumerable<IPEndPoint> binds, string address, string port) =>
        from bind in binds
        where bind.AddressFamily == Family
        let unscoped = new IPAddress(bind.Address.GetAddressBytes())
        group bind.Port by bind.IsOnAllAddresses() ? "" : $" {Ip} {address} {unscoped}" into ports
        select $"{port} {{ {string.Join(", ", ports.Distinct())} }}{ports.Key}";

    public void AddAddressSet(string name, IEnumerable<VipSettings> vips)
    {
        Sets[name] = [.. AddressesOf(vips).Distinct()];
        _declarations.Append($"add set {table} {name} {{ type {AddressType}; }}\n");
    }

    public void AddFlowSet(string name, string timeout) =>
        AddDynamicSet(name, $"{AddressType} . inet_service . {AddressType} . inet_service", timeout);

    public void AddDynamicSet(string name, string type, string timeout)
    {
        if (Sets.TryAdd(name, []))
            _declarations.Append($"add set {table} {name} {{ type {type}; flags dynamic,timeout; timeout {timeout}; size {MaxFlows}; }}\n");
    }

    public void AddBaseChain(string chain, string hook) =>
        _declarations.Append($"add chain {table} {chain} {{ type {hook}; policy accept; }}\n");

    public void AddChain(string chain, params IEnumerable<string> rules)
    {
        _declarations.Append($"add chain {table} {chain}\n");
        foreach (var rule in rules)
            AddRule(chain, rule);
    }

    public void AddRule(string chain, string rule) => _rules.Append($"add rule {table} {chain} {rule}\n");
}
