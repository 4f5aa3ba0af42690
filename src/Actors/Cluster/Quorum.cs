using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Model;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Computes the majorities that decide which node may plan VIP placement, and which side of a partition keeps its VIPs when the partition
/// heals.
/// </summary>
internal static class Quorum
{
    /// <summary>
    /// The node that more than half of the full members report as their leader, or null. Akka elects a leader in each node's own view,
    /// so two nodes that cannot reach each other may both consider themselves the leader.
    /// </summary>
    public static Address? FindLeader(ClusterSnapshot snapshot)
    {
        if (snapshot.View.Leader is not { } leader)
            return null;

        var name = leader.ToString();
        var members = snapshot.View.Nodes.Values.Where(node => node.IsFullMember).ToList();
        return members.Count(Follows) * 2 > members.Count ? leader : null;

        bool Follows(NodeMember node) => node.Address.Equals(snapshot.View.Self)
            || (snapshot.HasCurrentReport(node.Name) && snapshot.HasReported(node) && snapshot.Reports[node.Name].Leader == name);
    }

    /// <summary>
    /// True if the plan was made or adopted by the leader that a majority of nodes follows. Also true if that leader is this node.
    /// </summary>
    public static bool IsEndorsedByLeader(ClusterSnapshot snapshot, Plan plan) =>
        FindLeader(snapshot) is { } leader
        && (snapshot.View.IsLeader
            || plan.Leader == leader.ToString()
            || snapshot.View.Nodes.Values.Any(node =>
                node.Address.Equals(leader) && snapshot.HasReported(node) && snapshot.Reports[node.Name].PlanStamp.Matches(plan.Stamp)));

    /// <summary>
    /// Returns the share of the cluster that this node can reach. The cluster consists of the members, the seeds and the failed nodes. A
    /// node that left gracefully or was removed with "node forget" is not counted. However, the result is <see
    /// cref="ReachableShare.Majority"/> only if the reachable nodes are a majority even when all seeds are counted.
    /// </summary>
    public static ReachableShare GetReachableShare(ClusterSnapshot snapshot, ImmutableArray<string> seeds)
    {
        if (!snapshot.Roster.IsEmpty)
            seeds = [.. snapshot.Roster.Select(member => member.Endpoint)];
        var members = snapshot.View.Nodes.Values;
        var site = seeds.Except(snapshot.Absent.Entries.Values.Where(absent => absent.IsExpected).Select(absent => absent.Address))
            .Concat(snapshot.Absent.Lost.Where(lost => !snapshot.View.Nodes.ContainsKey(lost.Node)).Select(lost => lost.Address))
            .Concat(members.Select(node => node.Endpoint))
            .ToHashSet();
        var reached = snapshot.View.SelfIsUp ? members.Count(node => node.Reachable) : 0;
        return reached * 2 > site.Union(seeds).Count() ? ReachableShare.Majority
            : reached * 2 > site.Count ? ReachableShare.MajorityOfRemaining
            : reached > 0 && reached * 2 == site.Count ? ReachableShare.Half
            : ReachableShare.Minority;
    }
}

/// <summary>The fraction of the cluster's nodes that this node can reach; see <see cref="Quorum.GetReachableShare"/>.</summary>
internal enum ReachableShare
{
    Minority,

    /// <summary>Exactly half, as for one node of a pair.</summary>
    Half,

    /// <summary>
    /// The reachable nodes are a majority only if the seed nodes that have left are not counted. Those seed nodes may be running again on
    /// the other side of a partition.
    /// </summary>
    MajorityOfRemaining,

    Majority,
}
