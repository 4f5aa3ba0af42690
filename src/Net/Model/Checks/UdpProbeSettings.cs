namespace HaActors.Net.Model.Checks;

/// <summary>An ICMP echo check that also fails if the server's UDP port is closed (<c>type = udp</c>).</summary>
public sealed record UdpProbeSettings : ProbeSettings;
