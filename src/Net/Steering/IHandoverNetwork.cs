using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>
/// The system operations that let TCP connections survive a planned move. The previous owner keeps receiving for an address that it no
/// longer announces, and the new owner forwards to it the packets of connections that it did not see start. Outlives the actor system.
/// Callable from any thread; calls return immediately, complete on a worker thread and never throw.
/// </summary>
public interface IHandoverNetwork : IDisposable
{
    /// <summary>Previous owner: keeps receiving for a VIP's addresses, even when they are no longer on the interface.</summary>
    /// <param name="lifetime">The time after which the kernel stops this automatically, even if the process has died.</param>
    /// <returns>The addresses at which the new owner can reach this node; null on failure, which has been logged.</returns>
    Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime);

    /// <summary>Previous owner: undoes <see cref="KeepAddressesAsync"/>.</summary>
    /// <param name="abort">True to reset the remaining connections, so their clients notice immediately.</param>
    Task StopKeepingAsync(VipSettings vip, bool abort);

    /// <summary>Previous owner: counts this node's open TCP connections to a VIP's addresses.</summary>
    Task<int> CountConnectionsAsync(VipSettings vip);

    /// <summary>
    /// New owner: forwards a VIP's TCP packets to another node, except those of this node's existing and future connections.
    /// </summary>
    /// <param name="lifetime">How long a new connection is remembered.</param>
    /// <param name="isOwner">
    /// True if this node already accepts new connections. Otherwise its connections are looked up again, because one may have ended and its
    /// client reused the port for a connection to the current owner.
    /// </param>
    /// <returns>False on failure, which has been logged.</returns>
    Task<bool> RedirectAsync(VipSettings vip, Neighbour to, TimeSpan lifetime, bool isOwner);

    /// <summary>New owner: undoes <see cref="RedirectAsync"/>.</summary>
    Task StopRedirectAsync(VipSettings vip);

    /// <summary>Undoes all state of planned moves. The state of spread VIPs remains.</summary>
    Task ResetAsync();

    /// <summary>
    /// Distributes the packets of a spread VIP, which this node receives through <see cref="KeepAddressesAsync"/>, to the holders of their
    /// slots. The rules apply whenever packets arrive here, so a new owner needs no preparation.
    /// </summary>
    /// <returns>Null on success. Otherwise the error, and this node handles all packets itself.</returns>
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
