using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>
/// The system operations that pass the packets of VIPs between nodes. Outlives the actor system. Callable from any thread; calls return
/// immediately, complete in order on a worker thread and never throw.
/// </summary>
public interface IHandoverNetwork : IDisposable
{
    /// <summary>Replaces the state that lets TCP connections survive the moves of their VIPs.</summary>
    Task<RelayResult> RelayAsync(RelayPlan plan);

    /// <summary>Counts this node's open TCP and QUIC connections to a VIP's addresses.</summary>
    Task<int> CountConnectionsAsync(VipSettings vip);

    /// <summary>Counts this node's open TCP connections to a VIP's addresses, except those to the given ports.</summary>
    Task<int> CountOtherConnectionsAsync(VipSettings vip, IReadOnlySet<int> ports);

    /// <summary>Resets this node's TCP and QUIC connections to a VIP's addresses.</summary>
    Task AbortConnectionsAsync(VipSettings vip);

    /// <summary>Returns the names of the VIPs to which this node has connections on the given ports.</summary>
    /// <param name="needsListener">True to search the connections only if a program listens on such a port, which is far cheaper.</param>
    Task<ImmutableHashSet<string>> FindDatabaseVipsAsync(IReadOnlyList<(VipSettings Vip, DatabasePorts Ports)> vips, bool needsListener);

    /// <summary>Resets this node's TCP connections to the given ports of a VIP.</summary>
    Task AbortDatabaseSessionsAsync(VipSettings vip, DatabasePorts ports);

    /// <summary>Adds a VIP's addresses to lo, so that this node serves them without owning them.</summary>
    /// <param name="lifetime">The time after which the kernel stops this automatically, even if the process has died.</param>
    /// <returns>The addresses at which the owner can reach this node; null on failure, which has been logged.</returns>
    Task<Neighbour?> KeepAddressesAsync(VipSettings vip, TimeSpan lifetime);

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

    /// <summary>Its next-hop address for a family, without a scope; null if it has none.</summary>
    internal string? NextHop(bool isV4) =>
        (isV4 ? Address : LinkLocal) is { } address ? new IPAddress(address.GetAddressBytes()).ToString() : null;
}
