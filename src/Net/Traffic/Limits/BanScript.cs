using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;

namespace HaActors.Net.Traffic.Limits;

/// <summary>
/// Builds the nftables scripts of <see cref="KernelBans"/>. Networks of one prefix length share a set, because an interval set rejects
/// elements that overlap. The sets <c>clients…</c> stop new connections, and <c>closed…</c> the open ones of mode kernel.
/// </summary>
internal static class BanScript
{
    /// <summary>The two forms in which limits ban a client by default: an IPv4 address and an IPv6 /64 network.</summary>
    public static readonly ImmutableHashSet<BanShape> ClientShapes = [new(IsV6: false, 32), new(IsV6: true, 64)];

    private const string Table = $"inet {KernelBans.Table}";
    private const string Opening = "tcp flags & (syn | ack) == syn";

    // A year, the longest ban. While the clock is decades behind, nftables would reject the remaining time of a stored ban.
    private const long MaxTimeoutSeconds = 365 * 24 * 3600;

    /// <summary>Creates the table without any bans or rules.</summary>
    public static string BuildTable(string flags) => $$"""
        add table {{Table}}{{flags}}
        delete table {{Table}}
        add table {{Table}}{{flags}}
        add chain {{Table}} in { type filter hook prerouting priority -300; policy accept; }
        add chain {{Table}} forwarded

        """;

    /// <summary>Replaces the rules. For the proxy, they drop only what begins a connection: a SYN, or QUIC's Initial packet.</summary>
    /// <param name="resets">False for Linux before 5.11, which cannot send a reset from this hook.</param>
    public static string BuildRules(BanRules rules, bool resets)
    {
        List<string> lines = [$"flush chain {Table} in", $"flush chain {Table} forwarded"];
        foreach (var shape in rules.Shapes)
        {
            var type = shape.IsV6 ? "ipv6_addr" : "ipv4_addr";
            lines.Add($"add set {Table} clients{shape.Suffix} {{ type {type}; flags timeout; }}");
            lines.Add($"add set {Table} closed{shape.Suffix} {{ type {type}; flags timeout; }}");
        }

        List<string> openings = [];
        if (!rules.Ports.IsEmpty)
            openings.Add($"{Opening} tcp dport {ListOf(rules.Ports)}");
        if (!rules.QuicPorts.IsEmpty)
            openings.Add($"udp dport {ListOf(rules.QuicPorts)} @th,64,8 & 0xb0 == 0x80");
        lines.AddRange(
            from opening in openings
            from shape in ClientShapes
            select $"add rule {Table} in {opening} {shape.Source} @clients{shape.Suffix} counter drop");
        lines.AddRange(MatchBinds("tcp", rules.Forwarded.SelectMany(frontend => frontend.Binds)));
        lines.AddRange(MatchBinds("udp", rules.Forwarded.SelectMany(frontend => frontend.Kernel!.UdpBinds)));
        if (!rules.Forwarded.IsEmpty)
            lines.AddRange(ListForwardedRules(rules, resets).Select(rule => $"add rule {Table} forwarded {rule}"));
        return $"{string.Join('\n', lines)}\n";
    }

    /// <param name="forwards">True to fill the sets that only mode kernel uses too.</param>
    public static string BuildElements(IEnumerable<NetworkBan> bans, long nowUnixMs, ClientGuard guard, bool forwards)
    {
        var text = new StringBuilder();
        foreach (var ban in bans)
        {
            var shape = BanShape.Of(ban.Network);
            var isOneClient = ClientShapes.Contains(shape);
            var isExempt = isOneClient && guard.IsAllowed(ban.Network.BaseAddress.GetAddressBytes());
            if (isOneClient || forwards)
                Replace($"clients{shape.Suffix}", ban.Network.BaseAddress, isExempt ? 0 : ban.EndUnixMs);
            if (forwards)
                Replace($"closed{shape.Suffix}", ban.Network.BaseAddress, isExempt ? 0 : ban.ClosesAllUntil);
        }

        return text.ToString();

        // The first add ensures that the delete cannot fail.
        void Replace(string set, IPAddress address, long end)
        {
            var element = $"element {Table} {set} {{ {address}";
            var seconds = Math.Clamp((end - nowUnixMs) / 1000, 1, MaxTimeoutSeconds);
            text.Append(CultureInfo.InvariantCulture, $"add {element} }}\ndelete {element} }}\n");
            if (end > nowUnixMs)
                text.Append(CultureInfo.InvariantCulture, $"add {element} timeout {seconds}s }}\n");
        }
    }

    private static IEnumerable<string> MatchBinds(string protocol, IEnumerable<IPEndPoint> binds)
    {
        foreach (var family in binds.GroupBy(bind => IsAny(bind.Address) ? null : FamilyOf(bind.Address)))
        {
            var match = family.Key is null
                ? $"{protocol} dport {ListOf(family.Select(bind => bind.Port))}"
                : $"{family.Key} daddr . {protocol} dport {ListOf(family.Select(bind => $"{Unscoped(bind.Address)} . {bind.Port}"))}";
            yield return $"add rule {Table} in {match} jump forwarded";
        }
    }

    private static IEnumerable<string> ListForwardedRules(BanRules rules, bool resets)
    {
        foreach (var family in rules.Lists.Allowed.Concat(rules.Lists.TrustedProxies).GroupBy(network => FamilyOf(network.BaseAddress)))
            yield return $"{family.Key} saddr {ListOf(family)} return";
        foreach (var shape in rules.Shapes)
        {
            yield return $"{Opening} {shape.Source} @clients{shape.Suffix} counter drop";
            yield return $"meta l4proto udp {shape.Source} @clients{shape.Suffix} counter drop";
            yield return $"meta l4proto tcp {shape.Source} @closed{shape.Suffix} counter {(resets ? "reject with tcp reset" : "drop")}";
        }
    }

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static IPAddress Unscoped(IPAddress address) => new(address.GetAddressBytes());

    private static string FamilyOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork ? "ip" : "ip6";

    private static string ListOf<T>(IEnumerable<T> items) => $"{{ {string.Join(", ", items.Distinct())} }}";
}

/// <summary>What the rules of <see cref="BanScript"/> depend on. Its parts are compared by reference.</summary>
internal sealed record BanRules(
    ImmutableHashSet<int> Ports,
    ImmutableHashSet<int> QuicPorts,
    ImmutableArray<FrontendSettings> Forwarded,
    ClientLists Lists,
    ImmutableHashSet<BanShape> Shapes);

/// <summary>The address family and prefix length of banned networks.</summary>
internal readonly record struct BanShape(bool IsV6, int Length)
{
    /// <summary>Ends the names of its sets.</summary>
    public string Suffix
    {
        get
        {
            var version = IsV6 ? "6" : "4";
            return BanScript.ClientShapes.Contains(this) ? version : $"{version}_{Length}";
        }
    }

    /// <summary>The expression for the network of a packet's sender.</summary>
    public string Source
    {
        get
        {
            var mask = Networks.ClearHostBits([.. Enumerable.Repeat(byte.MaxValue, IsV6 ? 16 : 4)], Length);
            return $"{(IsV6 ? "ip6" : "ip")} saddr & {new IPAddress(mask)}";
        }
    }

    public static BanShape Of(IPNetwork network) =>
        new(network.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6, network.PrefixLength);
}
