using static HaActors.Net.Common.QuicConnectionId;

namespace HaActors.Net.Steering;

/// <summary>
/// The rules of <see cref="RelayScript"/> for HTTP/3. A packet's connection ID names its node, so no peer needs to be asked.
/// <code>
/// this node            deliver; return a copy if this node has given up the address
/// a peer in the list   send it there; deliver it if that peer returns it
/// any other            a long header begins a connection, like any datagram; otherwise deliver
/// </code>
/// The proxy responds to an unknown ID with a stateless reset. It must therefore never get the packet of a connection that a peer may have.
/// </summary>
internal sealed class QuicRules(RelayRuleSet rules, QuicRouting routing)
{
    private const int UdpHeaderLength = 8;

    private static readonly string IsShort = $"@th,64,8 & {LongHeaderBit} == 0";
    private static readonly string IsLong = $"@th,64,8 & {LongHeaderBit} != 0";

    private string CopyToLoopback => RelayExits.CopyToLoopback(rules.IsV4);

    /// <summary>Call it before other rules are added to the link's chain.</summary>
    public void WriteLink(int n, RelayLink link)
    {
        foreach (var bind in MatchBinds("daddr", "dport"))
            rules.AddRule($"link{n}", $"{bind} {rules.Ttl} != {RelayTags.OnwardTtl} jump quic{n}");

        var chain = $"quic{n}";
        rules.AddChain(chain, RouteById(routing.Node, $"quic_own{n}"));
        rules.AddRule(chain, "fib daddr type != local return");
        WriteOwn(n, link);
        List<RelayPeer> unnamed = [];
        var peers = link.IsHttpGraceOver ? link.Present : link.Peers.Where(peer => peer.State != RelayPeerState.Left);
        foreach (var (i, peer) in peers.Index())
        {
            if (routing.Peers.TryGetValue(peer.Mac, out var name))
            {
                rules.AddChain(chain, RouteById(name, $"quic_peer{n}_{i}"));
                WritePeer($"quic_peer{n}_{i}", n, link, peer);
            }
            else
            {
                unnamed.Add(peer);
            }
        }

        rules.AddChain(chain, $"{IsLong} return", $"{rules.IsCopy} drop");
        // Reading the tag fails in a fragment that ends before it.
        if (unnamed.Count == 0)
            rules.AddRule(chain, $"{TagAt(InShortHeader)} != {TagOf(routing.Node)} accept");
        foreach (var peer in unnamed.Where(peer => peer != RelayPeer.Unheard))
            rules.AddRule(chain, rules.CopyTo(link, peer));
        rules.AddRule(chain, "drop");
    }

    /// <summary>A peer's reply to a client on this node has a source address that is also local here, which IPv4 would reject.</summary>
    public void WriteReplies()
    {
        foreach (var bind in rules.IsV4 ? MatchBinds("saddr", "sport") : [])
        {
            rules.AddRule(
                RelayScript.Input, $"{bind} ip saddr @vips iif != lo fib saddr type local fib daddr type local {CopyToLoopback} drop");
        }
    }

    private static string TagAt(int offset) => $"@th,{(UdpHeaderLength + offset) * 8},32";

    private static string[] RouteById(string node, string chain) =>
        [$"{IsShort} {TagAt(InShortHeader)} {TagOf(node)} goto {chain}", $"{IsLong} {TagAt(InLongHeader)} {TagOf(node)} goto {chain}"];

    private IEnumerable<string> MatchBinds(string address, string port) => rules.MatchBinds(routing.Binds, address, $"udp {port}");

    private void WriteOwn(int n, RelayLink link)
    {
        var chain = $"quic_own{n}";
        rules.AddChain(chain, $"{rules.IsOriginal} accept", $"fib daddr type != local goto back{n}");
        if (rules.IsV4 && link.HasStrictRpFilter)
            rules.AddRule(chain, $"iif != lo fib saddr . iif oif missing {CopyToLoopback} drop");
        rules.AddRule(chain, "accept");
    }

    private void WritePeer(string chain, int n, RelayLink link, RelayPeer peer)
    {
        rules.AddChain(
            chain,
            $"{rules.Ttl} {RelayTags.ReturnTtl} ether saddr {peer.Mac} goto deliver{n}",
            $"{rules.IsCopy} drop",
            rules.CopyTo(link, peer));
        foreach (var other in peer.State == RelayPeerState.Indirect ? link.Present : [])
            rules.AddRule(chain, rules.CopyTo(link, other, RelayTags.OnwardTtl));
        rules.AddRule(chain, "drop");
    }
}
