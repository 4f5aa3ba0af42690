using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Net.Relay;

namespace HaActors.Actors.Vip.Handover;

/// <summary>The state of VIP moves that outlives the actors. One per process.</summary>
public sealed class PlannedMoves(ConnectionRelay relay)
{
    public ConnectionRelay Relay => relay;

    /// <summary>The VIPs whose connections this node still serves after a move. Thread-safe.</summary>
    public ImmutableArray<string> Kept => relay.Draining;

    /// <inheritdoc cref="Messages.ClusterMessages.NodeReport.IsPaused"/>
    public bool IsPaused { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="Messages.ClusterMessages.NodeReport.Reclaims"/>
    public IReadOnlyList<string>? Reclaims { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <inheritdoc cref="Messages.ClusterMessages.NodeReport.Stays"/>
    public IReadOnlyList<string>? Stays { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    internal OutsideOwners OutsideOwners { get; } = new(relay);

    /// <summary>True if a provider may still route a VIP to this node, and another node remains that can claim it.</summary>
    public static bool IsSwitching(ClusterSnapshot snapshot, string vip, string self) =>
        !snapshot.IsRoutedAwayFrom(vip, self) && (!snapshot.IsStopping(self) || HasSuccessor(snapshot));

    /// <summary>True if another node keeps running.</summary>
    public static bool HasSuccessor(ClusterSnapshot snapshot) => snapshot.View.ReachablePeers.Any(node => !snapshot.IsStopping(node.Name));
}
