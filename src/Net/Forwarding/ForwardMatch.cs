using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Model;

namespace HaActors.Net.Forwarding;

/// <summary>An nft match for packets to some ports of one address, or of all the node's addresses.</summary>
/// <param name="Address">Null for all addresses of the family except loopback, where the node's resolver may listen.</param>
/// <param name="Protocol">tcp or udp.</param>
/// <param name="Ports">Separated by commas.</param>
internal sealed record ForwardMatch(IPAddress? Address, bool IsV4, string Protocol, string Ports)
{
    public string Ip => IsV4 ? "ip" : "ip6";

    private string Family => IsV4 ? "ipv4" : "ipv6";

    private string Loopback => IsV4 ? "127.0.0.0/8" : "::1";

    /// <summary>Matches packets as they arrive.</summary>
    public string BeforeNat => $"{Ip} daddr {Address?.ToString() ?? $"!= {Loopback}"} {Protocol} dport {{ {Ports} }}";

    /// <summary>Matches packets by their connection's original destination, after DNAT.</summary>
    public string AfterNat =>
        $"meta nfproto {Family} meta l4proto {Protocol} {(Address is null ? "" : $"ct original {Ip} daddr {Address} ")}ct original "
        + $"proto-dst {{ {Ports} }}";

    /// <summary>The matches for all binds of a frontend.</summary>
    public static IEnumerable<ForwardMatch> ForFrontend(FrontendSettings frontend) =>
        ForBinds(frontend.Binds, "tcp").Concat(ForBinds(frontend.Kernel?.UdpBinds ?? [], "udp"));

    private static IEnumerable<ForwardMatch> ForBinds(ImmutableArray<IPEndPoint> binds, string protocol) =>
        from bind in binds
        group bind.Port by bind.Address into ports
        select new ForwardMatch(
            ports.Key.Equals(IPAddress.Any) || ports.Key.Equals(IPAddress.IPv6Any) ? null : ports.Key,
            ports.Key.AddressFamily == AddressFamily.InterNetwork,
            protocol,
            string.Join(", ", ports.Distinct()));
}
