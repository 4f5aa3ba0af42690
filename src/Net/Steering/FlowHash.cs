namespace HaActors.Net.Steering;

/// <summary>Matches ICMP errors and the fields of the packet that they quote, in nft syntax.</summary>
/// <remarks>
/// The quoted packet starts after the 8-byte ICMP header (RFC 792, RFC 4443). It was sent by a cluster node, so it has no IP options, and
/// its destination is the client. Offsets are in bits.
/// </remarks>
internal sealed record FlowHash(bool IsV4)
{
    /// <summary>Matches the ICMP errors that TCP acts on, including those of path MTU discovery.</summary>
    public string IsError =>
        $"{(IsV4 ? "icmp type {" : "icmpv6 type { packet-too-big,")} destination-unreachable, time-exceeded, parameter-problem }}";

    /// <summary>Matches ICMP errors that quote a TCP packet.</summary>
    public string IsTcpError => $"{IsError} {(IsV4 ? "@th,136,8" : "@th,112,8")} 6";

    public string QuotedClient => IsV4 ? "@th,192,32" : "@th,256,128";
}
