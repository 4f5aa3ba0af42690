using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Tests;

/// <summary>Builds cluster snapshots, as seen by h1, in which members h1 to hN are up and have reported.</summary>
internal static class Snapshots
{
    // Actors under test send messages to the members, so remoting dials them. Nothing listens on this loopback port.
    private const int NoPort = 1;

    /// <param name="leader">Number of the leading node.</param>
    public static ClusterSnapshot Of(int nodes, Plan? plan = null, int leader = 1)
    {
        plan ??= Plan.None;
        var addresses =
            Enumerable.Range(1, nodes).ToDictionary(i => $"h{i}", i => new Address("akka.tcp", "ha", $"127.77.0.{10 + i}", NoPort));
        var members = addresses.ToImmutableSortedDictionary(
            pair => pair.Key, pair => new NodeMember(pair.Key, 1, pair.Value, MemberStatus.Up, true), StringComparer.Ordinal);
        var view = new Membership(addresses[$"h{leader}"], addresses["h1"], members);
        var reports = members.Keys.Select(name => new ClusterMessages.NodeReport(
            name, 1, 1, 1, plan.Epoch, plan.Leader, 100, false, [],
            [.. plan.Rankings.Where(pair => pair.Value.Nodes[0] == name).Select(pair => new ClusterMessages.OwnedVip(pair.Key, 0, ""))])
        {
            Leader = $"{view.Leader}",
            Release = "0.13.0",
        });
        return reports.Aggregate(ClusterSnapshot.Empty(addresses["h1"]).With(view).With(plan), (snapshot, report) => snapshot.With(report));
    }

    public static ClusterSnapshot With(this ClusterSnapshot snapshot, string node, Func<NodeMember, NodeMember> change) =>
        snapshot.With(snapshot.View with { Nodes = snapshot.View.Nodes.SetItem(node, change(snapshot.View.Nodes[node])) });

    public static ClusterSnapshot Reporting(
        this ClusterSnapshot snapshot, string node, Func<ClusterMessages.NodeReport, ClusterMessages.NodeReport> change)
    {
        var report = snapshot.Reports[node];
        // The size of the increment has no meaning: versions are timestamps.
        return snapshot.With(
            change(report) with { Version = report.Version + 1_000_000 },
            snapshot.ReceivedAt.GetValueOrDefault(node) + TimeProvider.System.TimestampFrequency);
    }

    /// <summary>Makes the plan order the moves away from the present owners.</summary>
    public static ClusterSnapshot WithOrderedMoves(this ClusterSnapshot snapshot) => snapshot with
    {
        Plan = snapshot.Plan with
        {
            Rankings = snapshot.Plan.Rankings.SetItems(
                snapshot.Plan.Rankings.Select(each => KeyValuePair.Create(each.Key, each.Value with { Ends = snapshot.TermOf(each.Key) }))),
        },
    };

    public static ClusterSnapshot Owning(this ClusterSnapshot snapshot, string node, params string[] vips) => snapshot.Reporting(
        node, report => report with { Owned = [.. vips.Select(vip => new ClusterMessages.OwnedVip(vip, 0, ""))] });

    /// <summary>The node receives adverts from a router outside the cluster.</summary>
    public static ClusterSnapshot WithExternalMaster(this ClusterSnapshot snapshot, string node, string vip, string address) =>
        snapshot.Reporting(
            node, report => report with { Foreign = [new ClusterMessages.ForeignVip(vip, address, "vrrp3", 100)] });

    /// <summary>The node cannot take part in the election for these VIPs, for example because its link is down.</summary>
    public static ClusterSnapshot Idle(this ClusterSnapshot snapshot, string node, params string[] vips) => snapshot.Reporting(
        node, report => report with { Load = new ClusterMessages.NodeLoad(0, 0, 0, [], [.. vips]) });
}
