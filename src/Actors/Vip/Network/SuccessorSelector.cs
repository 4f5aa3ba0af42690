using System.Collections.Immutable;
using HaActors.Actors.Cluster;

namespace HaActors.Actors.Vip.Network;

/// <summary>
/// Finds the successor when a VIP's owner disconnects: the first node in the ranking that is still connected. Remembers a disconnected node
/// until it reports again, so that two simultaneous failures yield the right successor. Owned by one actor.
/// </summary>
internal sealed class SuccessorSelector
{
    // The version of each disconnected node's last report before its connection closed. A node that is still alive reconnects and sends a
    // report with a different version.
    private readonly Dictionary<string, long> _disconnected = [];

    /// <summary>Clears the nodes that have reported since they disconnected, or have left.</summary>
    public void Update(ClusterSnapshot snapshot)
    {
        foreach (var (node, version) in _disconnected)
        {
            if (!snapshot.View.Nodes.ContainsKey(node) || snapshot.Reports.GetValueOrDefault(node)?.Version != version)
                _disconnected.Remove(node);
        }
    }

    /// <summary>Records that the connection to a node has closed.</summary>
    /// <returns>The VIPs for which this node is the next owner in the ranking, in name order.</returns>
    public ImmutableArray<string> OnDisconnected(string node, ClusterSnapshot snapshot, string self)
    {
        _disconnected[node] = snapshot.Reports.GetValueOrDefault(node)?.Version ?? 0;
        return
        [
            .. snapshot.Owners()
                .Where(owned => _disconnected.ContainsKey(owned.Value) && SuccessorOf(snapshot, owned.Key) == self)
                .Select(owned => owned.Key)
                .Order(StringComparer.Ordinal),
        ];
    }

    private string? SuccessorOf(ClusterSnapshot snapshot, string vip) =>
        snapshot.Plan.Rankings.GetValueOrDefault(vip)?.Nodes.FirstOrDefault(node =>
            !_disconnected.ContainsKey(node) && snapshot.HasCurrentReport(node));
}
