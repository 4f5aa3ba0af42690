using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>
/// The nft rules that send copies of packets to other nodes. A copy is tagged and sent to lo, whose ingress hook puts it on the wire. It
/// therefore needs no route and no ARP, and passes a firewall that allows only known connections to leave.
/// </summary>
/// <param name="interfaces">This node's addresses, by interface name.</param>
internal sealed class RelayExits(IReadOnlyDictionary<string, Neighbour> interfaces)
{
    private readonly List<string> _exits = [];

    /// <summary>The statement that sends a copy to this node through lo, where source addresses are not validated.</summary>
    public static string CopyToLoopback(bool isV4) => $"dup to {(isV4 ? "127.0.0.112" : "::1")}";

    /// <summary>Returns the statements that send a copy to a peer.</summary>
    public string CopyTo(MacAddress peer, string device, bool isV4, int ttl)
    {
        // nft writes "ether" fields only on Ethernet devices, and lo is not one.
        var addresses = $"@ll,0,48 set {peer.Value} @ll,48,48 set {interfaces[device].Mac.Value}";
        if (ttl == RelayTags.ReturnTtl)
            addresses = $"{(isV4 ? "ip" : "ip6")} dscp set {RelayTags.ReturnDscp} {addresses}";
        return Add($"{(isV4 ? "ip ttl" : "ip6 hoplimit")} set {ttl} {addresses} fwd to \"{device}\"", isV4);
    }

    /// <summary>Returns the statements that send a copy to a next hop, as a router would.</summary>
    public string CopyTo(string gateway, string device, bool isV4)
    {
        var ttl = isV4 ? "ip ttl" : "ip6 hoplimit";
        var forward = $"fwd {(isV4 ? "ip" : "ip6")} to {gateway} device \"{device}\"";
        return $"{ttl} > 2 {Add(forward, isV4)}";
    }

    /// <param name="table">The family and name of an existing, flushed table.</param>
    public string BuildScript(string table) => $$"""
        add chain {{table}} exits
        add chain {{table}} ingress { type filter hook ingress device "lo" priority -200; policy accept; }
        add rule {{table}} ingress meta priority != none meta priority {{RelayTags.Exits}} goto exits
        {{string.Concat(_exits.Select((exit, number) => BuildRule(table, exit, number)))}}add rule {{table}} exits drop

        """;

    private static string BuildRule(string table, string exit, int number) =>
        $"add rule {table} exits meta priority {RelayTags.Exit(number)} meta priority set none {exit}\n";

    private string Add(string exit, bool isV4)
    {
        if (!_exits.Contains(exit))
            _exits.Add(exit);
        return $"meta priority set {RelayTags.Exit(_exits.IndexOf(exit))} {CopyToLoopback(isV4)}";
    }
}
