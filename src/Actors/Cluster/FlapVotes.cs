namespace HaActors.Actors.Cluster;

/// <summary>Combines the members' opinions on which nodes are flapping, so that the planner and every status agree. Pure.</summary>
internal static class FlapVotes
{
    /// <summary>True if the node says so itself, or most of its peers do. A single peer may only have a bad path to it.</summary>
    public static bool IsFlapping(this ClusterSnapshot snapshot, string node)
    {
        var voters = snapshot.Reports.Values.Where(report => report.Flapping is not null && !snapshot.Stale.Contains(report.Node)).ToList();
        var agreeing = voters.FindAll(report => report.Flapping!.Value.Contains(node));
        return agreeing.Exists(report => report.Node == node) || agreeing.Count * 2 > voters.Count(report => report.Node != node);
    }
}
