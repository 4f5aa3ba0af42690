using System.Collections.Immutable;
using System.Net;

namespace HaActors.Net.Relay;

/// <summary>The cluster's state, as far as <see cref="ConnectionRelay"/> needs it.</summary>
/// <param name="Members">The other members.</param>
/// <param name="Switching">The VIPs that a provider may still route to this node.</param>
/// <param name="Foreign">The VIPs that a router outside the cluster owns.</param>
public sealed record RelayCluster(ImmutableArray<RelayMember> Members, ImmutableHashSet<string> Switching, ImmutableHashSet<string> Foreign)
{
    public static readonly RelayCluster Empty = new([], [], []);

    public DrainLimit DrainLimit { get; init; }

    /// <summary>The VIPs whose connections the leader is about to compare with those of a returning node.</summary>
    public ImmutableHashSet<string> Compared { get; init; } = [];

    /// <summary>The node that an operator has pinned each VIP to, unless that is this node.</summary>
    public ImmutableDictionary<string, string> Pins { get; init; } = [];
}

/// <summary>Which drains end at their timeout. A move that no operator has ordered must not cost connections.</summary>
public enum DrainLimit
{
    /// <summary>Those of the VIPs that an operator has moved away.</summary>
    Moved,

    /// <summary>This node is being upgraded.</summary>
    None,

    /// <summary>This node is drained or stopping, and has to become empty.</summary>
    All,
}

/// <summary>Another cluster member.</summary>
/// <param name="Endpoints">Empty if the node does not relay; null until its report has arrived.</param>
/// <param name="ReportedAt">When its last report arrived, on the relay's monotonic clock.</param>
public sealed record RelayMember(
    string Name, ImmutableArray<RelayEndpoint>? Endpoints, bool IsReachable, bool IsStopping, TimeSpan ReportedAt)
{
    /// <summary>The names of the VIPs that it owns, drains or spreads; null if they are unknown.</summary>
    public ImmutableHashSet<string>? Vips { get; init; }

    /// <summary>The VIPs that it owns, unless it only stands in during a shared outage.</summary>
    public ImmutableHashSet<string> Owned { get; init; } = [];

    /// <summary>See <see cref="ConnectionRelay.DatabaseVips"/>.</summary>
    public ImmutableArray<string> Databases { get; init; } = [];

    /// <summary>The VIPs that it keeps during its pause.</summary>
    public ImmutableArray<string> Stays { get; init; } = [];

    /// <summary>True if its report announces a pause; see <see cref="AnnouncedPauses"/>.</summary>
    public bool IsPaused { get; init; }
}

/// <summary>Where a node receives relayed segments on one link. Sent between nodes.</summary>
/// <param name="FirstVip">A VIP that identifies the link, because interface names differ between nodes.</param>
/// <param name="LastVip">Another one, for a peer that has not loaded the first one yet.</param>
/// <param name="HeartbeatMac">The source of its heartbeats, which differs from <paramref name="Mac"/> with a handover interface.</param>
/// <param name="Address">Its IPv4 address on the link, or empty.</param>
public sealed record RelayEndpoint(string FirstVip, string LastVip, ulong Mac, ulong HeartbeatMac, string Address);

/// <summary>A node that has left a <see cref="NodeList"/>, so that segments of its connections are now reset.</summary>
/// <param name="Name">Null if the node is known only from its heartbeats.</param>
/// <param name="Addresses">The addresses in its heartbeats; empty if none arrived.</param>
public sealed record DepartedNode(string? Name, ImmutableArray<IPAddress> Addresses);
