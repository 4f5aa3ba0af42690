using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>
/// The system operations that let TCP connections survive a planned move. The previous owner keeps accepting packets for an address that it
/// no longer announces. If the new owner receives a packet of a connection that it does not know, it forwards the packet to the previous
/// owner. Outlives the actor system. Callable from any thread; calls return immediately, complete on a worker thread and never throw.
/// </summary>
public interface IHandoverNetwork : IDisposable
{
    /// <summary>
    /// Called on the previous owner. Keeps accepting packets for a VIP's addresses, even when they are no longer on the interface.
    /// </summary>
    /// <param name="lifetime">The time after which the kernel stops this automatically, even if the process has died.</param>
    /// <returns>The addresses at which the new owner can reach this node; null on failure, which has been logged.</returns>
    Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime);

    /// <summary>Called on the previous owner. Undoes <see cref="KeepAddressesAsync"/>.</summary>
    /// <param name="abort">True to reset the remaining connections, so their clients notice immediately.</param>
    Task StopKeepingAsync(VipSettings vip, bool abort);

    /// <summary>Called on the previous owner. Counts this node's open TCP connections to a VIP's addresses.</summary>
    Task<int> CountConnectionsAsync(VipSettings vip);

    /// <summary>
    /// Called on the new owner. Forwards a VIP's TCP packets to another node, except those of this node's existing and future connections.
    /// </summary>
    /// <param name="lifetime">How long a new connection is remembered.</param>
    /// <param name="isOwner">
    /// True if this node already accepts new connections. If false, this node's connections are looked up again, because a remembered one
    /// may have ended and its client may have reused the port for a connection to the current owner.
    /// </param>
    /// <returns>False on failure, which has been logged.</returns>
    Task<bool> RedirectAsync(VipSettings vip, Neighbour to, TimeSpan lifetime, bool isOwner);

    /// <summary>Called on the new owner. Undoes <see cref="RedirectAsync"/>.</summary>
    Task StopRedirectAsync(VipSettings vip);

    /// <summary>Undoes all changes made for planned moves. The changes made for spread VIPs (those served by all nodes) remain.</summary>
    Task ResetAsync();

    /// <summary>
    /// Distributes the packets of a spread VIP (one served by all nodes). Each packet is hashed to a slot and sent to the node that holds
    /// that slot. This node accepts the packets because of <see cref="KeepAddressesAsync"/>. The rules apply whenever packets arrive here,
    /// so a new owner needs no preparation.
    /// </summary>
    /// <returns>Null on success. On failure, returns the error, and this node then handles all packets itself.</returns>
    Task<string?> SpreadAsync(VipSettings vip, SlotRouting routing);

    /// <summary>
    /// Immediately reassigns the slots of an unresponsive node to their successors (<see cref="SlotRouting.Successors"/>). A full routing
    /// update must follow. Allocates little and takes no lock.
    /// </summary>
    /// <param name="node">The node's addresses.</param>
    void FailOverSlots(ImmutableArray<IPAddress> node);

    /// <summary>Undoes <see cref="SpreadAsync"/> and <see cref="KeepAddressesAsync"/>.</summary>
    Task StopSpreadAsync(VipSettings vip);
}

/// <summary>A node on a VIP's network segment.</summary>
/// <param name="Address">Its own IPv4 address on the segment, or null.</param>
/// <param name="LinkLocal">Its link-local IPv6 address on the segment, or null.</param>
public sealed record Neighbour(IPAddress? Address, IPAddress? LinkLocal)
{
    /// <summary>Its MAC address on the segment; default if unknown.</summary>
    public MacAddress Mac { get; init; }
}
