using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy;

/// <summary>The liveness of another node, as observed on one local interface.</summary>
/// <param name="Addresses">That node's own addresses on the segment, IPv4 first.</param>
/// <param name="Phase">
/// <see cref="PeerPhase.Alive"/>, <see cref="PeerPhase.Stalled"/> or <see cref="PeerPhase.Dead"/>; <see cref="PeerPhase.Gone"/> if the node
/// is stalled and its connections have closed since its last heartbeat; or <see cref="PeerPhase.Unproven"/> if it has never answered a
/// probe, so that a failure of its host would not be detectable.
/// </param>
public sealed record NodeLiveness(ImmutableArray<IPAddress> Addresses, PeerPhase Phase)
{
    /// <summary>The name of the local interface.</summary>
    public string Interface { get; init; } = "";

    /// <summary>The source address of the node's heartbeats.</summary>
    public MacAddress Mac { get; init; }

    /// <summary>True if no other host on the interface replies either, so that the fault is probably the local node's own.</summary>
    public bool IsLinkIsolated { get; init; }

    /// <summary>True if the node's heartbeats arrive although it has not replied to a probe, as when this node's frames are lost.</summary>
    public bool IsHeardUnproven { get; init; }

    /// <summary>True while the node reports that it does not receive the local node's heartbeats.</summary>
    public bool MissesThisNode { get; init; }

    /// <summary>The other nodes whose heartbeats the node receives.</summary>
    public ImmutableArray<MacAddress> Hears { get; init; } = [];

    /// <summary>The VIPs that the node could serve. It lists them only while its cluster is incomplete.</summary>
    public RouterIdSet Offers { get; init; }

    /// <summary>True once when a one-way partition ends, in which only the local node's own frames were lost.</summary>
    public bool HearsThisNodeAgain { get; init; }

    /// <summary>True if the node no longer serves traffic.</summary>
    public bool HasEnded => Phase is PeerPhase.Gone or PeerPhase.Dead;
}
