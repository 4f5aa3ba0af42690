using System.Collections.Immutable;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Status;

/// <summary>
/// What this node observes on the segments of its VIPs, independently of its cluster connections. Addresses are in text form.
/// </summary>
/// <param name="OwnAddresses">This node's address on each interface where it sends heartbeats.</param>
/// <param name="Peers">The senders of heartbeats with this cluster's name, one entry per interface.</param>
/// <param name="Owners">For each VIP, the owner whose adverts this node follows as a Backup.</param>
/// <param name="Rivals">For each VIP, the IP or MAC address of a conflicting host that claims it while this node is its Master.</param>
public sealed record SegmentSnapshot(
    ImmutableArray<string> OwnAddresses,
    ImmutableArray<HeartbeatPeer> Peers,
    ImmutableDictionary<string, ObservedOwner> Owners,
    ImmutableDictionary<string, string> Rivals)
{
    /// <summary>The snapshot of a node that does not take part in any election.</summary>
    public static readonly SegmentSnapshot Empty = new([], [], [], []);

    /// <summary>The addresses that are missing from <see cref="OwnAddresses"/> because their links are down.</summary>
    public ImmutableArray<string> UnlinkedAddresses { get; init; } = [];

    /// <summary>For each owned VIP that has a provider, a value that changes whenever another node advertises the VIP, even once.</summary>
    public ImmutableDictionary<string, long> RivalAdverts { get; init; } = [];

    /// <summary>For each VIP, a router outside the cluster that advertises other addresses with its id.</summary>
    public ImmutableDictionary<string, string> IdClashes { get; init; } = [];

    /// <summary>The new VIPs that are not advertised because of their entry in <see cref="IdClashes"/>.</summary>
    public ImmutableArray<string> TakenIds { get; init; } = [];

    /// <summary>For each new VIP that is not advertised because another host has one of its addresses, that address and host.</summary>
    public ImmutableDictionary<string, (string Address, string Mac)> TakenAddresses { get; init; } = [];

    /// <summary>The VIPs on whose IPv6 addresses this node cannot reply.</summary>
    public ImmutableDictionary<string, (string Interface, bool IsOwned)> WithoutV6Route { get; init; } = [];

    /// <summary>For each VIP, the last owner since the start that has never sent a heartbeat, such as a keepalived.</summary>
    public ImmutableDictionary<string, string> FormerRouters { get; init; } = [];

    /// <summary>For each VIP in <see cref="Owners"/>, how this node would react if the owner's host fell silent.</summary>
    public ImmutableDictionary<string, TakeoverReason> Takeovers { get; init; } = [];

    /// <summary>The owned VIPs that the gateway sends to no owner, despite announcements.</summary>
    public ImmutableArray<string> Misdirected { get; init; } = [];

    /// <summary>The VIPs whose packets may not reach this node, because a gateway has yet to reply.</summary>
    public ImmutableArray<string> Unconfirmed { get; init; } = [];

    /// <summary>The interfaces on which neither the peers nor a gateway or other host reply.</summary>
    public ImmutableArray<string> IsolatedInterfaces { get; init; } = [];
}

/// <summary>How a peer's heartbeats arrive.</summary>
public enum HeartbeatReception
{
    /// <summary>All or nearly all heartbeats arrive.</summary>
    Good,

    /// <summary>Heartbeats arrive with repeated gaps.</summary>
    Lossy,

    /// <summary>No heartbeats arrive: the peer is dead, stalled or cut off.</summary>
    Silent,

    /// <summary>Heartbeats arrive, but they report that the peer does not receive this node's heartbeats.</summary>
    OneWay,
}

/// <summary>A sender of heartbeats.</summary>
/// <param name="Addresses">Its own addresses on one interface; the first identifies it.</param>
public sealed record HeartbeatPeer(ImmutableArray<string> Addresses, HeartbeatReception Reception)
{
    /// <summary>
    /// The <see cref="TimeProvider.GetTimestamp"/> at which the peer fell silent or, if it is not silent, at which its heartbeats started
    /// or resumed.
    /// </summary>
    public long Since { get; init; }

    /// <summary>True if its heartbeats arrive, and list this node as heard.</summary>
    public bool IsTwoWay { get; init; }

    /// <summary>The timestamp since which <see cref="IsTwoWay"/> holds; null while it does not.</summary>
    public long? TwoWaySince { get; init; }

    /// <summary>True if its host has never replied to a probe, so that it may receive nothing.</summary>
    public bool IsUnproven { get; init; }

    public bool IsSilent => Reception == HeartbeatReception.Silent;
}

/// <summary>The source of a VIP's advertisements.</summary>
public sealed record ObservedOwner(string Address)
{
    /// <summary><see cref="TimeProvider.GetTimestamp"/> when it was first observed as the owner.</summary>
    public long Since { get; init; }

    /// <summary>True if its heartbeats have resumed since its last advert. It may have restarted without the VIP.</summary>
    public bool IsUnproven { get; init; }
}
