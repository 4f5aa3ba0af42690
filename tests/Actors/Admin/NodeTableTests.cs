using System.Collections.Immutable;
using HaActors.Actors.Admin;
using HaActors.Actors.Cluster;
using HaActors.Actors.Gossip;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Admin;

public sealed class NodeTableTests
{
    [Theory]
    [InlineData(OperatorIntent.Drained, false, true)]
    [InlineData("", true, false)]
    [InlineData(null, true, true)]
    public void Drain_shows_as_soon_as_its_command_or_its_plan_has_arrived(string? command, bool isPlanned, bool isDrained)
    {
        var snapshot = Snapshots.Of(2) with
        {
            Intent = command is null ? OperatorIntent.Empty : OperatorIntent.Empty.With(IntentKey.Drain, "h2", command),
            Plan = Plan.None with { Epoch = 1, Drains = isPlanned ? ["h2"] : [] },
        };

        Assert.Equal(isDrained, Rows(snapshot).Single(row => row.Name == "h2").Drained);
    }

    [Fact]
    public void Node_table_shows_the_late_wake_ups_of_a_peers_redundancy_thread()
    {
        var snapshot = Snapshots.Of(2);
        var counters = new RedundancyCounters(0, 0, ImmutableSortedDictionary<string, long>.Empty, TimeSpan.FromMilliseconds(312.34), 7);
        var report = LocalNodeState.Initial(Samples.Settings("h2", Samples.Vips(1))).BuildReport(1, 2, Plan.None, snapshot.View, counters);

        var rows = ClusterTables.BuildNodeTable(Samples.Settings("h1", Samples.Vips(1)), snapshot.With(report), TimeProvider.System).Rows;

        Assert.Equal([("h1", 0, 0), ("h2", 7, 312.3)], rows.Select(row => (row.Name, row.LateWakeUps, row.WorstLateMs)));
    }

    [Fact]
    public void Dead_node_keeps_its_counters_and_has_no_sessions()
    {
        var snapshot = Snapshots.Of(2).Reporting("h2", report => report with { Load = new ClusterMessages.NodeLoad(7, 100, 200, [], []) });
        snapshot = snapshot.With(snapshot.Absent.WithLocalEntry("h2", "127.77.0.12:1", false, DateTimeOffset.UnixEpoch.AddDays(1)));
        var row = Row(snapshot.With(snapshot.View with { Nodes = snapshot.View.Nodes.Remove("h2") }), "h2");

        Assert.Equal((NodeStatus.Down, "1970-01-02T00:00:00.000Z"), (row.Status, row.DownSince));
        Assert.Equal((0, 100, 200), (row.Sessions, row.BytesIn, row.BytesOut));
    }

    [Fact]
    public void Seed_node_that_never_joined_is_listed_by_its_address_with_status_down()
    {
        var row = Row(Snapshots.Of(2), "127.77.0.13:1");
        Assert.Equal(("127.77.0.13:1", NodeStatus.Down, ""), (row.Address, row.Status, row.DownSince));

        var left = Snapshots.Of(2).With(AbsenceTable.Empty.WithLocalEntry("h3", "127.77.0.13:1", true, DateTimeOffset.UnixEpoch));
        Assert.Equal(["h1", "h2"], Rows(left).Select(row => row.Name));
    }

    [Fact]
    public void Node_without_a_cluster_lists_only_itself_as_joining() =>
        Assert.Equal(NodeStatus.Joining, Assert.Single(Rows(ClusterSnapshot.Empty(Snapshots.Of(2).View.Self))).Status);

    private static AdminMessages.NodeRow Row(ClusterSnapshot snapshot, string node) => Rows(snapshot).Single(row => row.Name == node);

    private static ImmutableArray<AdminMessages.NodeRow> Rows(ClusterSnapshot snapshot) => ClusterTables.BuildNodeTable(
        Samples.Settings("h1", []) with { Seeds = ["127.77.0.11:1", "127.77.0.13:1"] }, snapshot, TimeProvider.System).Rows;
}
