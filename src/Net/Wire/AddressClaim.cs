namespace HaActors.Net.Wire;

/// <summary>
/// A host's statement, by ARP or neighbour advertisement, that an IP address is at its MAC address. Every ARP frame makes this claim for
/// its sender (RFC 826), except probes, which have no sender address (RFC 5227 section 1.1). Reading does not allocate.
/// </summary>
/// <param name="ReplyTo">The address that the frame replies to; default if it is unsolicited.</param>
public readonly record struct AddressClaim(WireAddress Address, MacAddress Mac, WireAddress ReplyTo)
{
    /// <summary>True for a neighbour advertisement without the override flag, as a proxy sends it (RFC 4861 section 7.2.8).</summary>
    public bool IsTentative { get; private init; }

    /// <summary>True for an ARP reply to a gratuitous request. It looks like an announcement, but is sent to one host.</summary>
    public bool AnswersAnnouncement { get; private init; }

    /// <summary>Whether the frame's type can carry a claim, regardless of its content.</summary>
    public static bool IsCandidate(ReadOnlySpan<byte> frame) =>
        EthernetHeader.TryRead(frame, out var ethernet) && (ethernet.EtherType == EthernetHeader.Arp
            || (ethernet.EtherType == EthernetHeader.Ipv6
                && frame.Length > NextHeaderOffset
                && frame[NextHeaderOffset] == NeighbourAdvert.Icmp6));

    /// <summary>Reads a frame; false if it makes no claim.</summary>
    public static bool TryRead(ReadOnlySpan<byte> frame, out AddressClaim claim)
    {
        claim = default;
        if (ArpFrame.TryRead(frame, out var arp))
        {
            claim = new(
                arp.SenderIp, arp.SenderMac, arp.Operation == ArpFrame.Reply && !arp.IsGratuitous ? arp.TargetIp : default(WireAddress))
            {
                AnswersAnnouncement = arp is { Operation: ArpFrame.Reply, IsGratuitous: true } && (frame[0] & GroupBit) == 0,
            };
            return arp.SenderIp != 0;
        }

        if (!NeighbourAdvert.TryRead(frame, out var neighbour))
            return false;
        claim = new(neighbour.Target, neighbour.Mac, neighbour.IsSolicited ? neighbour.Destination : default)
        {
            IsTentative = !neighbour.IsOverride,
        };
        return true;
    }

    // Set in the first byte of a broadcast or multicast MAC address.
    private const int GroupBit = 1;

    // RFC 8200 section 3: byte 6 of the IPv6 header.
    private const int NextHeaderOffset = EthernetHeader.Size + 6;
}
