using System.Net;
using HaActors.Net.Steering;

namespace HaActors.Actors.Model;

/// <summary>
/// A node that still serves connections of a VIP after a move, with its addresses on the VIP's segment. Sent between nodes.
/// </summary>
/// <param name="Node">The node's name.</param>
/// <param name="Address">Its IPv4 address, or empty.</param>
/// <param name="LinkLocal">Its IPv6 link-local address, or empty.</param>
public sealed record NodeRoute(string Node, string Address, string LinkLocal)
{
    public static NodeRoute From(string node, Neighbour neighbour) =>
        new(
            node,
            neighbour.Address?.ToString() ?? "",
            neighbour.LinkLocal is { } local ? new IPAddress(local.GetAddressBytes()).ToString() : "");

    /// <summary>Returns null if the received values are not a valid address.</summary>
    public Neighbour? ToNeighbour() =>
        TryRead(Address, out var address) && TryRead(LinkLocal, out var linkLocal) && (address ?? linkLocal) is not null
            ? new Neighbour(address, linkLocal)
            : null;

    private static bool TryRead(string text, out IPAddress? address)
    {
        address = null;
        return text.Length == 0 || IPAddress.TryParse(text, out address);
    }
}
