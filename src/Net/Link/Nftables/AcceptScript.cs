using System.Net;
using System.Net.Sockets;

namespace HaActors.Net.Link.Nftables;

/// <summary>
/// An nftables table that drops packets to virtual addresses for which the host should only reply to ARP (RFC 9568 section 6.1, Accept_Mode
/// false). The rules cover all such addresses of open VIPs, whether or not this node holds them, so becoming Master never waits for a rule
/// update. Neighbour discovery is allowed (section 6.4.3, (655)). Not thread-safe; calls may block for a few milliseconds.
/// </summary>
internal static class AcceptScript
{
    /// <summary>The table name, in the inet family.</summary>
    public const string Table = "haactors_accept";

    /// <summary>Replaces the rules with those for these addresses. An empty list removes the table.</summary>
    /// <param name="failure">The output of nft.</param>
    public static bool TryApply(Nft nft, IReadOnlyCollection<IPAddress> addresses, out string failure) =>
        nft.TryRun(Build(addresses, nft.Flags), out failure);

    /// <summary>Removes the table, including one left by a previous run.</summary>
    public static void Clear(Nft nft) => _ = nft.DeleteTable("inet", Table);

    /// <summary>Builds one transaction. The table is added first, so that deleting it cannot fail.</summary>
    /// <param name="flags">The table flags; see <see cref="Nft.Flags"/>.</param>
    internal static string Build(IReadOnlyCollection<IPAddress> addresses, string flags)
    {
        var reset = $"add table inet {Table}{flags}\ndelete table inet {Table}\n";
        return addresses.Count == 0 ? reset : $$"""
            {{reset}}add table inet {{Table}}{{flags}}
            add chain inet {{Table}} in { type filter hook input priority -1; policy accept; }
            add rule inet {{Table}} in iifname "lo" accept
            add rule inet {{Table}} in icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
            {{Rule("ip", AddressFamily.InterNetwork)}}{{Rule("ip6", AddressFamily.InterNetworkV6)}}
            """;

        string Rule(string protocol, AddressFamily family)
        {
            var chosen = addresses.Where(address => address.AddressFamily == family).Distinct().ToArray();
            return chosen.Length == 0
                ? ""
                : $"add rule inet {Table} in {protocol} daddr {{ {string.Join(", ", chosen.Select(address => $"{address}"))} }} "
                    + "counter drop\n";
        }
    }
}
