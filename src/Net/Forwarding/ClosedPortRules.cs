using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Forwarding;

/// <summary>
/// The nft rules that repeat a server's "port unreachable" to the check of type udp. Linux sends one such error a second to each host, and
/// masqueraded clients have this node's address. While they send, the check's own datagram would hardly ever get the error.
/// </summary>
internal static class ClosedPortRules
{
    private const string Table = $"inet {ForwardScript.Table}";

    // Somewhat longer than the default of net.ipv4.icmp_ratelimit.
    private const string Lifetime = "1500ms";

    // How long a host cannot send another error.
    private const string LimitTime = "1050ms";

    // The protocol and the destination port of the packet that an error quotes, as bit offsets from the ICMP header.
    private const string ErrorV4 = "icmp type destination-unreachable icmp code 3 @th,136,8 17 @th,240,16";
    private const string ErrorV6 = "icmpv6 type destination-unreachable icmpv6 code 4 @th,112,8 17 @th,400,16";

    public static string Build(IReadOnlyCollection<IPEndPoint> servers)
    {
        var text = new StringBuilder();
        // After conntrack has matched the error to a flow, and before NAT rewrites it for the client.
        text.Append($"add chain {Table} errors {{ type filter hook prerouting priority -150; policy accept; }}\n");
        text.Append($"add chain {Table} checks {{ type filter hook output priority 0; policy accept; }}\n");
        foreach (var group in servers.GroupBy(server => (server.AddressFamily, server.Port), server => server.Address))
        {
            var isV4 = group.Key.AddressFamily == AddressFamily.InterNetwork;
            var ip = isV4 ? "ip" : "ip6";
            var port = group.Key.Port;
            var set = $"closed_{ip}_{port}";
            text.Append($"add set {Table} {set} {{ type {(isV4 ? "ipv4_addr" : "ipv6_addr")}; flags dynamic,timeout; size 65536; }}\n");
            text.Append($"add rule {Table} errors {(isV4 ? ErrorV4 : ErrorV6)} {port} iif != lo ct direction reply ");
            text.Append($"{ip} saddr {{ {string.Join(", ", group.Distinct())} }} update @{set} {{ {ip} saddr timeout {Lifetime} }}\n");
            text.Append($"add rule {Table} checks udp dport {port} udp length 8 {ip} daddr @{set} reject\n");
        }

        AppendRetestRules(text, "ip", "ipv4_addr", "icmp", "ttl");
        AppendRetestRules(text, "ip6", "ipv6_addr", "icmpv6", "hoplimit");
        return text.ToString();
    }

    /// <summary>See <see cref="UdpProbeSettings.RetestTtl"/>. The rules name no server, because they must outlast the last one.</summary>
    private static void AppendRetestRules(StringBuilder text, string ip, string addressType, string icmp, string ttl)
    {
        var set = $"limited_{ip}";
        text.Append($"add set {Table} {set} {{ type {addressType}; flags dynamic,timeout; size 65536; }}\n");
        text.Append($"add rule {Table} errors {icmp} type destination-unreachable iif != lo ct direction reply ");
        text.Append($"update @{set} {{ {ip} saddr timeout {LimitTime} }}\n");
        text.Append($"add rule {Table} checks udp length 8 {ip} {ttl} {UdpProbeSettings.RetestTtl} {ip} daddr @{set} drop\n");
    }
}
