using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>The kernel state with which a node passes unknown TCP segments to its peers and keeps its own connections.</summary>
/// <param name="Held">The VIPs whose packets this node accepts even if their addresses are not on an interface.</param>
/// <param name="Moved">The names of the held VIPs that a peer owns. New flows go to that peer.</param>
public sealed record RelayPlan(ImmutableArray<RelayLink> Links, ImmutableArray<VipSettings> Held, ImmutableHashSet<string> Moved)
{
    public static readonly RelayPlan Empty = new([], [], []);

    /// <summary>
    /// By VIP name: a machine that has connections but does not return unknown segments. It gets the segments that no peer recognizes.
    /// </summary>
    public ImmutableDictionary<string, Neighbour> LastResorts { get; init; } = ImmutableDictionary<string, Neighbour>.Empty;

    /// <summary>The names of the owned VIPs to which no present peer has connections. The kernel gets all their packets.</summary>
    public ImmutableHashSet<string> Sole { get; init; } = [];

    /// <summary>The TCP endpoints of the HTTP frontends.</summary>
    public ImmutableArray<IPEndPoint> HttpBinds { get; init; } = [];

    /// <inheritdoc cref="Model.DatabasePorts.Of"/>
    public ImmutableDictionary<string, DatabasePorts> DatabasePorts { get; init; } = [];

    /// <summary>Null without HTTP/3.</summary>
    public QuicRouting? Quic { get; init; }

    /// <summary>Whether the host forwards IPv4.</summary>
    internal bool IsForwarding { get; init; }

    internal ImmutableArray<IPAddress> OwnAddresses { get; init; } = [];
}

/// <summary>VIPs whose segments travel between the nodes on one interface.</summary>
public sealed record RelayLink(string Interface, ImmutableArray<VipSettings> Vips, ImmutableArray<RelayPeer> Peers)
{
    public IEnumerable<RelayPeer> Present => Peers.Where(peer => peer.State == RelayPeerState.Present);

    public bool HasAbsentPeer => Peers.Any(peer => peer.IsAbsent);

    /// <summary>True if every absent peer has outlasted the separate grace time of the HTTP frontends.</summary>
    public bool IsHttpGraceOver { get; init; }

    internal bool HoldsWebClients => HasAbsentPeer && !IsHttpGraceOver;

    internal bool HasStrictRpFilter { get; init; }
}

/// <summary>The way to a peer and back.</summary>
public readonly record struct RelayPath(string Interface, MacAddress Peer);

/// <summary>Another node on a <see cref="RelayLink"/>.</summary>
public sealed record RelayPeer(MacAddress Mac, RelayPeerState State)
{
    /// <summary>Stands for the nodes that a new process has not heard yet. It gets no segments, so none is reset.</summary>
    public static readonly RelayPeer Unheard = new(default, RelayPeerState.Silent);

    /// <summary>If set, the peer may be behind a router, and counts only if this address is on a local network.</summary>
    public IPAddress? UnverifiedAddress { get; init; }

    /// <summary>True to send it a test segment; see <see cref="RelayResult.Probes"/>.</summary>
    public bool IsProbed { get; init; }

    /// <summary>True if it may have connections, but cannot be expected to return a segment.</summary>
    public bool IsAbsent => State is RelayPeerState.Silent or RelayPeerState.Indirect;
}

/// <summary>Whether a node may have connections.</summary>
public enum RelayPeerState
{
    Present,

    /// <summary>The node does not respond, but may return with its connections.</summary>
    Silent,

    /// <summary>The node gets no unknown segments. Those that it sends are still returned to it.</summary>
    Left,

    /// <summary>The node is running, but the path to it is cut in at least one direction.</summary>
    Indirect,
}

/// <summary>The outcome of applying a <see cref="RelayPlan"/>.</summary>
/// <param name="Interfaces">This node's addresses, by interface name. Empty if the kernel cannot relay.</param>
/// <param name="Unheld">The names of the VIPs that could not be held.</param>
/// <param name="Error">Why the plan is not completely applied, or null.</param>
public sealed record RelayResult(ImmutableDictionary<string, Neighbour> Interfaces, ImmutableHashSet<string> Unheld, string? Error = null)
{
    /// <summary>The result on a node without the required kernel features.</summary>
    public static readonly RelayResult Unsupported = new(ImmutableDictionary<string, Neighbour>.Empty, []) { IsSupported = false };

    public bool IsSupported { get; private init; } = true;

    /// <summary>For each peer that has just been probed: whether it returned an earlier probe in the last few seconds.</summary>
    public ImmutableDictionary<RelayPath, bool> Probes { get; init; } = ImmutableDictionary<RelayPath, bool>.Empty;
}
