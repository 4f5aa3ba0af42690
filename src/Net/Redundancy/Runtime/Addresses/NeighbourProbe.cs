using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Addresses;

/// <summary>
/// An ARP request or neighbour solicitation sent to a neighbour from a VIP address. It teaches the neighbour our MAC address (RFC 826, the
/// sender of a request; RFC 4861 section 7.2.3), and a reply to that MAC address confirms it.
/// </summary>
internal readonly record struct NeighbourProbe(NeighbourEntry Neighbour, WireAddress Address)
{
    /// <summary>Each probe of a VIP takes one bit in a 64-bit mask.</summary>
    public const int MaxPerVip = 64;

    // The maximum number of probes for all VIPs together. All VIPs may take over at the same time, and each probe takes about 10 us to send
    // and delays all adverts.
    private const int MaxPerNode = 512;
    private const int MinPerVip = 2;

    /// <summary>Builds one VIP's share of the probes. Gateways come first, with a probe for each address.</summary>
    public static NeighbourProbe[] Create(IEnumerable<WireAddress> addresses, IReadOnlyList<NeighbourEntry> neighbours, int vipCount) =>
    [
        .. (from neighbour in neighbours
            from address in addresses
            where address.IsV6 == neighbour.Address.IsV6 && address != neighbour.Address
            select new NeighbourProbe(neighbour, address)).Take(Math.Clamp(MaxPerNode / vipCount, MinPerVip, MaxPerVip)),
    ];
}
