namespace HaActors.Net.Model.Checks;

/// <summary>An ICMP echo check that also fails if the server's UDP port is closed (<c>type = udp</c>).</summary>
public sealed record UdpProbeSettings : ProbeSettings
{
    /// <summary>The number of ports of one host that the checks can follow with the default of net.ipv4.icmp_ratelimit.</summary>
    public const int MaxPortsPerHost = 8;

    /// <summary>
    /// Marks the datagram to a port that was closed. Kernel forwarding makes its send fail if the host has just sent an error to a client,
    /// because silence would then prove nothing.
    /// </summary>
    public const short RetestTtl = 199;
}
