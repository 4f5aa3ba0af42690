using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>Finds the nodes that are reported to operators as missing.</summary>
internal static class AbsentNodes
{
    /// <summary>
    /// Returns failed members, and the expected nodes that no running member has seen. The latter have no timestamp.
    /// Returns nothing if this node is outside the cluster, because it then cannot know which nodes are missing.
    /// </summary>
    public static IEnumerable<Absence> Find(NodeConfiguration settings, ClusterSnapshot snapshot)
    {
        if (!snapshot.View.SelfIsUp)
            return [];

        var known = snapshot.View.Nodes.Values.Select(node => $"{node.Address.Host}:{node.Address.Port}")
            .Concat(snapshot.Absent.Entries.Values.Select(entry => entry.Address)).ToHashSet();
        var expected = snapshot.Roster.IsEmpty ? settings.Seeds.Select(seed => new KnownMember(seed, seed)) : snapshot.Roster;
        var unseen = expected.Where(node => !known.Contains(node.Endpoint) && !snapshot.Absent.Entries.ContainsKey(node.Name))
            .Select(node => new Absence(node.Name, node.Endpoint, 0, false));
        return snapshot.Absent.Lost.Concat(unseen).Where(absent => !snapshot.View.Nodes.ContainsKey(absent.Node));
    }
}
