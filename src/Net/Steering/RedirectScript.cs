using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;

namespace HaActors.Net.Steering;

/// <summary>
/// The nft script with which a VIP's new owner forwards existing connections to the previous owner. Its rules run at the interface's
/// ingress hook (netdev family), before routing and the host's own packet filter. A packet can be passed to a neighbour there without IP
/// forwarding, routes or conntrack. Each hop decrements the TTL, so packets cannot loop forever.
/// </summary>
internal static class RedirectScript
{
    /// <summary>The name prefix of all tables that this program creates.</summary>
    public const string Prefix = "haactors_";

    // The size of the set of this node's own connections. Connections that do not fit are forwarded to the previous owner, which accepts
    // them as long as it is still serving.
    public const int MaxFlows = 262_144;

    // The chain priority: after the raw (-300) chains and before the filter (0) chains of other tables.
    public const int Priority = -200;

    // The set that identifies fragmented datagrams of this node's own connections. The fragments of one datagram arrive together.
    private const string Fragments = "fragments";
    private static readonly TimeSpan FragmentLifetime = TimeSpan.FromSeconds(2);

    /// <summary>Returns the script that creates a VIP's table, or points an existing one to another node.</summary>
    /// <param name="flags">The table flags; see <see cref="Nft.Flags"/>.</param>
    /// <param name="device">The interface name.</param>
    /// <param name="isOwner">True to keep the connections that the table already knows.</param>
    /// <param name="flows">The host's existing connections.</param>
    /// <param name="handoverDevice">The interface that leads to the other node; null if it is the same one.</param>
    public static string Build(
        string table, string flags, string device, ImmutableArray<IpPrefix> addresses, Neighbour to, TimeSpan lifetime, bool isOwner,
        IEnumerable<TcpFlow> flows, string? handoverDevice = null)
    {
        var families =
            addresses.GroupBy(address => address.Address.AddressFamily).Select(group => new Family(group.Key, [.. group])).ToArray();
        var text = new StringBuilder($"add table netdev {table}{flags}\n");
        foreach (var family in families)
        {
            AddSet(family.Set, $"type {family.Type} . inet_service . {family.Type} . inet_service", lifetime);
            AddSet(family.Hashes, FlowHash.SetType, lifetime);
        }

        AddSet(Fragments, FlowHash.SetType, FragmentLifetime);
        foreach (var group in flows.GroupBy(flow => flow.Local.AddressFamily))
        {
            var family = new Family(group.Key, []);
            text.Append($"add element netdev {table} {family.Set} {{ {string.Join(", ", group.Select(FormatSetElement))} }}\n");
            text.Append(
                $"add element netdev {table} {family.Hashes} {{ {string.Join(", ", group.Select(FlowHash.Compute).Distinct())} }}\n");
        }

        handoverDevice ??= device;
        AddChain("ingress", device);
        // If the VIP moves again, packets for its earlier owners arrive on the handover interface.
        if (handoverDevice != device)
            AddChain("handover", handoverDevice);
        return text.ToString();

        void AddChain(string chain, string input)
        {
            text.Append($"add chain netdev {table} {chain} ");
            text.Append($"{{ type filter hook ingress device \"{input}\" priority {Priority}; policy accept; }}\n");
            text.Append($"flush chain netdev {table} {chain}\n");
            foreach (var family in families.Where(family => family.GatewayTo(to) is not null))
            {
                foreach (var rule in BuildRules(family, $"counter fwd {family.Ip} to {family.GatewayTo(to)} device \"{handoverDevice}\""))
                    text.Append($"add rule netdev {table} {chain} {family.Ip} daddr {{ {family.List} }} {rule}\n");
            }
        }

        void AddSet(string name, string type, TimeSpan timeout)
        {
            text.Append($"add set netdev {table} {name} {{ {type};"
                + $" flags dynamic,timeout; timeout {(long)timeout.TotalSeconds}s; size {MaxFlows}; }}\n");
            if (!isOwner)
                text.Append($"flush set netdev {table} {name}\n");
        }
    }

    // nftables stops evaluating a rule if it updates a set that is full, so the auxiliary sets are updated in separate rules that have no
    // verdict.
    private static IEnumerable<string> BuildRules(Family family, string forward)
    {
        var hash = new FlowHash(family.IsV4);
        var flow = $"{family.Ip} saddr . tcp sport . {family.Ip} daddr . tcp dport";
        if (family.IsV4)
        {
            // Only the first fragment has ports. Routers do not fragment IPv6.
            const string datagram = $"jhash ip saddr . ip id {FlowHash.Range}";
            yield return $"ip frag-off & 0x3fff == 0x2000 {flow} @{family.Set} update @{Fragments} {{ {datagram} }}";
            yield return $"ip frag-off & 0x1fff != 0 {datagram} @{Fragments} accept";
        }

        // The SYN test also matches a SYN-ACK, which starts a connection that this node opens from the VIP. Each packet of a known
        // connection refreshes its entry, because a later move may extend the redirection by another timeout period, and a connection whose
        // entry had expired would then be redirected.
        foreach (var isOwn in (string[])["tcp flags & (fin | syn | rst) == syn", $"{flow} @{family.Set}"])
        {
            yield return $"{isOwn} update @{family.Hashes} {{ {hash.OfPacket} }}";
            yield return $"{isOwn} update @{family.Set} {{ {flow} }} accept";
        }

        yield return $"meta l4proto tcp {forward}";
        yield return $"{hash.IsTcpError} {hash.OfError} @{family.Hashes} accept";
        yield return $"{hash.IsTcpError} {forward}";
    }

    /// <summary>Formats a connection as an element of the sets of known connections.</summary>
    public static string FormatSetElement(TcpFlow flow) => $"{flow.Client} . {flow.ClientPort} . {flow.Local} . {flow.LocalPort}";

    /// <summary>A node's next-hop address for a family, or null if it has none.</summary>
    public static string? GatewayOf(Neighbour node, bool isV4) =>
        (isV4 ? node.Address : node.LinkLocal is { } local ? new IPAddress(local.GetAddressBytes()) : null)?.ToString();

    private sealed record Family(AddressFamily Number, ImmutableArray<IpPrefix> Addresses)
    {
        public bool IsV4 => Number == AddressFamily.InterNetwork;

        public string Ip => IsV4 ? "ip" : "ip6";

        public string Type => IsV4 ? "ipv4_addr" : "ipv6_addr";

        public string Set => IsV4 ? "own4" : "own6";

        public string Hashes => $"{Set}_hashes";

        public string List => string.Join(", ", Addresses.Select(address => address.Address));

        public string? GatewayTo(Neighbour to) => GatewayOf(to, IsV4);
    }
}
