using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Model;

/// <summary>The settings of a frontend in mode kernel, where Linux forwards connections to the servers.</summary>
/// <param name="UdpBinds">The UDP endpoints, in addition to the TCP endpoints in <see cref="FrontendSettings.Binds"/>.</param>
public sealed record KernelSettings(ImmutableArray<IPEndPoint> UdpBinds)
{
    /// <summary>
    /// Packets go to the server's MAC address without translation, and the server replies directly to the client (keepalived
    /// <c>lb_kind DR</c>). False for NAT.
    /// </summary>
    public bool IsDirect { get; init; }

    /// <summary>TCP connections have the VIP as their source and a conntrack entry on every node, so they survive a failover.</summary>
    public bool ReplicatesConnections { get; init; }
}
