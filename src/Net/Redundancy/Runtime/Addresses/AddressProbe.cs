using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// Tells a host that has an address from a router that only answers for it. Linux's proxy ARP ignores a probe without a sender address
/// (RFC 5227 section 2.1.1). A proxy that does answer it also answers a probe for the sender's own address.
/// </summary>
internal static class AddressProbe
{
    private const uint NoSender = 0;

    /// <param name="linkLocal">The sender of an IPv6 probe.</param>
    /// <returns>Length of the frame.</returns>
    public static int Write(Span<byte> frame, MacAddress mac, WireAddress linkLocal, WireAddress target) => target.IsV6
        ? NeighbourAdvert.WriteMulticastSolicitation(frame, mac, linkLocal, target)
        : ArpFrame.WriteRequest(frame, mac, NoSender, MacAddress.Broadcast, target.V4);

    /// <summary>Whether the claim answers a probe of this node, and so reaches no other host.</summary>
    public static bool IsReply(in AddressClaim claim, EngineLink link) =>
        claim.ReplyTo == NoSender || (!claim.ReplyTo.IsNone && link.IsOwnAddress(claim.ReplyTo));

    /// <summary>False for a reply that a proxy may have sent.</summary>
    public static bool ShowsHolder(in AddressClaim claim) =>
        claim.Address.IsV6 ? !claim.IsTentative : claim.ReplyTo.IsNone || claim.ReplyTo == NoSender;
}
