using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Wire;

namespace HaActors.Net.Model.Vips;

/// <summary>The redundancy protocol that decides on the wire who owns a virtual address.</summary>
public enum RedundancyProtocol
{
    /// <summary>VRRP version 3, RFC 9568.</summary>
    Vrrp3,

    /// <summary>VRRP version 2, RFC 3768, the default of keepalived.</summary>
    Vrrp2,

    /// <summary>CARP version 2, as used by ucarp, FreeBSD and OpenBSD.</summary>
    Carp,
}

/// <summary>Whether a silent host is replaced before the protocol's timeout.</summary>
public enum FastTakeover
{
    /// <summary>Only where a false takeover is harmless.</summary>
    Auto,
    On,
    Off,
}

/// <summary>Which nodes serve the clients of a virtual address.</summary>
public enum VipSpread
{
    /// <summary>Only its owner.</summary>
    None,

    /// <summary>All healthy nodes. Each client stays on one node.</summary>
    Clients,

    /// <summary>All healthy nodes. Each TCP connection may go to a different node.</summary>
    Connections,
}

/// <summary>
/// A validated <c>ha.vips.NAME</c> entry: a virtual router and its floating addresses. Immutable; a reload creates a new value.
/// </summary>
/// <param name="Name">Key of the entry, unique in the cluster.</param>
/// <param name="Id">Virtual router id (vrid), 1-255, unique per interface and family.</param>
/// <param name="Addresses">
/// 1-255 addresses. The first determines the family of the virtual router. Adverts carry the addresses of that family, and addresses of the
/// other family move with them (keepalived's virtual_ipaddress_excluded).
/// </param>
/// <param name="Interface">Name of the network interface that carries the addresses on this node.</param>
/// <param name="AdvertInterval">
/// VRRP version 3: 10 ms-40.95 s in steps of 10 ms (RFC 9568 section 5.2.7: 12 bits of centiseconds). Version 2: 1-255 whole seconds. CARP:
/// advbase, 1-254 whole seconds.
/// </param>
/// <param name="Preempt">Whether a higher-priority node takes the address from a live lower-priority owner.</param>
/// <param name="PreemptDelay">
/// How long a higher-priority node waits after it returns before it preempts, 0-1000 s (keepalived preempt_delay). A planned promotion does
/// not wait.
/// </param>
/// <param name="Home">The node that is preferred when balance allows it; null for none.</param>
/// <param name="Eligible">Names of the nodes that may own it; empty for all nodes.</param>
/// <param name="Weight">How much the VIP counts towards a node's share, 1-100.</param>
/// <param name="Requires">Backends that must have a usable server, as seen from a node, for that node to be a suitable owner.</param>
/// <param name="Garp">When and how often gratuitous ARP is sent.</param>
public sealed record VipSettings(
    string Name,
    byte Id,
    ImmutableArray<IpPrefix> Addresses,
    string Interface,
    RedundancyProtocol Protocol,
    TimeSpan AdvertInterval,
    bool Preempt,
    TimeSpan PreemptDelay,
    string? Home,
    ImmutableArray<string> Eligible,
    int Weight,
    ImmutableArray<string> Requires,
    GarpSettings Garp)
{
    /// <summary>The maximum number of addresses. A VRRP advert counts them in one byte (RFC 9568 section 5.2.5).</summary>
    public const int MaxAddresses = 255;

    /// <summary>
    /// The interval at which a change is advertised, and from which the backups of a released VIP compute Skew_Time. Zero if
    /// <see cref="AdvertInterval"/> is used for that too.
    /// </summary>
    public TimeSpan ElectionInterval { get; init; }

    public FastTakeover FastTakeover { get; init; }

    /// <summary>True if the configuration has no id, so that <see cref="Id"/> comes from the first address.</summary>
    public bool HasDerivedId { get; init; }

    /// <summary>Whether the VIP, while it is new to the cluster, waits until its addresses and its derived id are free.</summary>
    public bool ListensFirst { get; init; }

    /// <summary>The password that authenticates adverts; null for VRRP version 3, which has no authentication.</summary>
    public Password? Password { get; init; }

    /// <summary>The labels of some IPv4 addresses (keepalived's label): <c>INTERFACE:NAME</c>, up to 15 characters.</summary>
    public ImmutableArray<(IPAddress Address, string Label)> Labels { get; init; } = [];

    /// <summary>The addresses that are not on <see cref="Interface"/>, each with its own interface (keepalived's dev).</summary>
    public ImmutableArray<(IPAddress Address, string Interface)> AddressInterfaces { get; init; } = [];

    /// <summary>
    /// How many addresses a VRRP advert lists at most, 1-255. The others move with them (keepalived's virtual_ipaddress_excluded).
    /// </summary>
    public int AdvertisedAddresses { get; init; } = MaxAddresses;

    /// <summary>The routes that the owner has, in the order in which it adds them.</summary>
    public ImmutableArray<VipRoute> Routes { get; init; } = [];

    /// <summary>The routing rules that the owner has. Each has a priority.</summary>
    public ImmutableArray<VipRule> Rules { get; init; } = [];

    /// <summary>Names of the tracks that it depends on.</summary>
    public ImmutableArray<string> Track { get; init; } = [];

    /// <summary>
    /// An anti-affinity group. VIPs with the same value are kept on different nodes as long as there are enough nodes. Null for no
    /// constraint.
    /// </summary>
    public string? Apart { get; init; }

    /// <summary>
    /// A sync group (keepalived's vrrp_sync_group). VIPs with the same value are always on one node, and share <see cref="Requires"/>,
    /// <see cref="Track"/>, <see cref="Eligible"/>, <see cref="Home"/>, <see cref="Preempt"/> and <see cref="Apart"/>. Null for an
    /// independent VIP.
    /// </summary>
    public string? Together { get; init; }

    /// <summary>
    /// The nodes that receive adverts by unicast (keepalived's unicast_peer), in the family of the first address. The list may include this
    /// node. If empty, adverts are multicast.
    /// </summary>
    public ImmutableArray<IPAddress> UnicastPeers { get; init; } = [];

    /// <summary>
    /// The lowest TTL or hop limit accepted in an advert from a unicast peer, 1-255. This node sends 255; keepalived sends 64 over IPv6.
    /// </summary>
    public byte UnicastMinTtl { get; init; } = 1;

    /// <summary>The checksum of sent adverts, for VRRP version 3 over IPv4.</summary>
    public VrrpChecksum Checksum { get; init; }

    /// <summary>Whether the virtual router uses IPv6.</summary>
    public bool IsV6 => Addresses is [var first, ..] && first.Address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>
    /// True if the addresses are the permanent addresses of <see cref="Home"/>. That node uses priority 255 regardless of the cluster's VIP
    /// placement and load balance (RFC 9568 section 6.1, IPvX address owner).
    /// </summary>
    public bool AddressOwner { get; init; }

    /// <summary>True if this node is the address owner.</summary>
    public bool IsAddressOwner { get; init; }

    /// <summary>
    /// Whether the owner accepts packets to the addresses (RFC 9568 section 6.1, Accept_Mode). If false, it drops all except neighbour
    /// discovery. An address owner always accepts them.
    /// </summary>
    public bool Accept { get; init; } = true;

    /// <summary>Null to use the interface's own MAC address.</summary>
    public VirtualMacSettings? VirtualMac { get; init; }

    /// <summary>The virtual router's MAC address. It is defined even if the VIP does not use a virtual MAC.</summary>
    public MacAddress RouterMac => MacAddress.ForVirtualRouter(Id, IsV6 && Protocol != RedundancyProtocol.Carp);

    /// <summary>The delay from process start until the VIP joins the election, 0-1000 s (keepalived vrrp_startup_delay).</summary>
    public TimeSpan StartupDelay { get; init; }

    /// <summary>The programs to run on state changes.</summary>
    public VipNotifySettings Notify { get; init; } = VipNotifySettings.None;

    /// <summary>
    /// How long the previous owner keeps serving its TCP connections after an ordered move, 0 s-24 h. With 0 they end at any move.
    /// </summary>
    public TimeSpan DrainTimeout { get; init; }

    /// <summary>True unless <see cref="DrainTimeout"/> is written. The sessions of a database then end at any move.</summary>
    public bool HasDefaultDrain { get; init; }

    /// <summary>Whether the owner serves all clients or distributes them across the nodes.</summary>
    public VipSpread Spread { get; init; }

    /// <summary>The hosting provider that must route the addresses to the owner. Null if ARP or a routing daemon moves them.</summary>
    public ProviderSettings? Provider { get; init; }

    /// <summary>
    /// The interface over which a new owner forwards packets of existing connections to the previous owner; null if none is configured.
    /// </summary>
    public string? HandoverInterface { get; init; }

    /// <summary>True if a move takes so long, or costs so much, that the VIP is not moved merely to balance the nodes.</summary>
    public bool IsSlowToMove { get; init; }

    /// <summary>
    /// Whether the previous owner must keep connections after a planned move. When traffic is spread, connections stay on their nodes
    /// automatically.
    /// </summary>
    public bool MovesConnections => DrainTimeout > TimeSpan.Zero && Spread == VipSpread.None;

    /// <summary>A provider's network does not follow announcements.</summary>
    public bool ProbesGateway => Garp.ProbesGateway && Provider is null;

    /// <summary>Whether a node asks its peers before it resets a TCP segment for this VIP.</summary>
    public bool IsRelayed => DrainTimeout > TimeSpan.Zero && Accept;

    /// <summary>The interface on which the nodes pass segments to each other. Null at a provider, whose network drops them.</summary>
    public string? RelayInterface => HandoverInterface ?? (Provider is null ? Interface : null);

    /// <summary>
    /// The addresses that a node can keep on lo. Link-local addresses are excluded, because packets for them cannot be received through
    /// another interface. The addresses of an address owner are excluded, because its peers must be able to reach it.
    /// </summary>
    public ImmutableArray<IpPrefix> MovableAddresses() => AddressOwner ? [] : Addresses.RemoveAll(prefix => prefix.Address.IsIPv6LinkLocal);

    /// <summary>
    /// The addresses whose segments the nodes pass to each other. A connection to a link-local address is bound to that address's
    /// interface, so the segments must arrive there.
    /// </summary>
    public ImmutableArray<IpPrefix> RelayedAddresses() => RelayInterface == Interface && VirtualMac is null && Spread == VipSpread.None
        ? Addresses
        : Addresses.RemoveAll(prefix => prefix.Address.IsIPv6LinkLocal);

    /// <summary>The IPv6 addresses whose clients the node reaches through a subnet of its own.</summary>
    public IEnumerable<IpPrefix> V6Subnets() => Addresses.Where(prefix =>
        prefix is { Length: < 128, Address: { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false } }
        && OtherInterfaceOf(prefix.Address) is null);

    /// <summary>The interfaces of <see cref="AddressInterfaces"/>.</summary>
    public IEnumerable<string> OtherInterfaces() => AddressInterfaces.Select(entry => entry.Interface).Distinct();

    public IEnumerable<string> AllInterfaces() => OtherInterfaces().Prepend(Interface);

    /// <summary>The entry of <see cref="AddressInterfaces"/> for one of the addresses, or null.</summary>
    public string? OtherInterfaceOf(IPAddress address) => AddressInterfaces.FirstOrDefault(each => each.Address.Equals(address)).Interface;

    /// <summary>The interface that has one of the addresses on the owner.</summary>
    public string LinkOf(IPAddress address) => OtherInterfaceOf(address) ?? VirtualMac?.Link ?? Interface;

    /// <summary>The label of one of the addresses, or null.</summary>
    public string? LabelOf(IPAddress address) => Labels.FirstOrDefault(entry => entry.Address.Equals(address)).Label;
}
