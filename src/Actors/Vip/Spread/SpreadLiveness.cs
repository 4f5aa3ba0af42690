using System.Net;
using HaActors.Actors.Cluster;
using HaActors.Net.Redundancy;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Spread;

/// <summary>
/// Tracks whether other nodes still have their connections and can accept new ones. The decision is based on heartbeats, because they come
/// from the peer's process and do not depend on the cluster. If the heartbeats stop while the cluster connection is open, the process has
/// stalled. If the connection has closed too, the process has ended.
/// </summary>
internal sealed class SpreadLiveness(TimeProvider time, TimeSpan stallTimeout)
{
    private readonly Dictionary<IPAddress, (PeerPhase Phase, long Since)> _phases = [];
    private readonly Dictionary<string, long> _closedAt = [];

    public void Update(NodeLiveness life)
    {
        foreach (var address in life.Addresses)
        {
            if (!_phases.TryGetValue(address, out var known) || known.Phase != life.Phase)
                _phases[address] = (life.Phase, time.GetTimestamp());
        }
    }

    /// <summary>The cluster connection to a node has closed.</summary>
    public void OnConnectionClosed(string node) => _closedAt[node] = time.GetTimestamp();

    public PeerCondition ConditionOf(string node, Neighbour? at, ClusterSnapshot snapshot) =>
        !IsAlive(node, at, snapshot) ? PeerCondition.Dead : HasStalled(at) ? PeerCondition.Stalled : PeerCondition.Serving;

    /// <summary>True if the node may still have its connections.</summary>
    private bool IsAlive(string node, Neighbour? at, ClusterSnapshot snapshot)
    {
        var member = snapshot.View.Nodes.GetValueOrDefault(node);
        var isConnected = member is not null
            && (!_closedAt.TryGetValue(node, out var closed) || snapshot.ReceivedAt.GetValueOrDefault(node) > closed);
        return StateOf(at)?.Phase switch
        {
            PeerPhase.Alive => true,
            PeerPhase.Dead or PeerPhase.Gone => false,
            PeerPhase.Stalled => isConnected,
            _ => isConnected && member!.Reachable,
        };
    }

    /// <summary>True if the node's process has stalled for so long that new clients must go elsewhere.</summary>
    private bool HasStalled(Neighbour? at) => StateOf(at) is (PeerPhase.Stalled, var since) && time.GetElapsedTime(since) >= stallTimeout;

    private (PeerPhase Phase, long Since)? StateOf(Neighbour? at) =>
        (at?.Address is { } address && _phases.TryGetValue(address, out var state))
        || (at?.LinkLocal is { } local && _phases.TryGetValue(local, out state))
            ? state
            : null;
}
