using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>Finds the nodes that are reported to operators as missing.</summary>
internal static class AbsentNodes
{
    /// <summary>
    /// Returns failed members and configured seeds that were never seen. Such seeds are named by their address and have no timestamp.
    /// Returns nothing if this node is outside the cluster, because it then cannot know which nodes are missing.
    /// </summary>
    public static IEnumerable<Absence> Find(ServiceSettings settings, ClusterSnapshot snapshot)
    {
        if (!snapshot.View.SelfIsUp)
            return [];

        var known = snapshot.View.Nodes.Values.Select(node => $"{node.Address.Host}:{node.Address.Port}")
            .Concat(snapshot.Absent.Entries.Values.Select(entry => entry.Address)).ToHashSet();
        return snapshot.Absent.Lost.Where(lost => !snapshot.View.Nodes.ContainsKey(lost.Node))
            .Concat(settings.Seeds.Where(seed => !known.Contains(seed)).Select(seed => new Absence(seed, seed, 0, false)));
    }
}
