using HaActors.Net.Redundancy;
using HaActors.Net.Steering;

namespace HaActors.Net.Relay;

/// <summary>A peer on one link before the grace time is applied, and the evidence for its state.</summary>
/// <param name="Heard">Null if none of its heartbeats has arrived.</param>
/// <param name="Report">Null if it is known only from heartbeats.</param>
internal sealed record ObservedPeer(RelayPeer Peer, NodeLiveness? Heard, RelayMember? Report)
{
    public DepartedNode Identity => new(Report?.Name, Heard?.Addresses ?? []);

    public string Name => Report?.Name ?? Peer.Mac.ToString();

    /// <summary>Whether frames with the nodes' own addresses pass in both directions, so that a lost probe indicates a filter.</summary>
    public bool IsTestable => Peer.State == RelayPeerState.Present && Heard?.Phase != PeerPhase.Unproven;

    /// <summary>True if it must have its rules. A node sends reports earlier than that.</summary>
    public bool HasStarted => Report is not null && (Report.IsPaused || Heard?.Phase == PeerPhase.Alive);
}
