using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Gossip;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Tests.Gossip;

public sealed class ReportComparerTests
{
    private static readonly ClusterMessages.ForeignVip Foreign = new("v9", "10.0.0.9", "vrrp3", 100);

    public static TheoryData<string, Func<ClusterMessages.NodeReport, ClusterMessages.NodeReport>> News => new()
    {
        { "epoch", report => report with { Epoch = 8 } },
        { "weight", report => report with { Weight = 50 } },
        { "drained", report => report with { Drained = true } },
        { "incarnation", report => report with { Incarnation = 2 } },
        { "failed backends", report => report with { FailedBackends = ["app", "mail"] } },
        { "owned", report => report with { Owned = [new ClusterMessages.OwnedVip("v1", 6, "")] } },
        { "unreachable", report => report with { Load = report.Load! with { Unreachable = [] } } },
        { "idle", report => report with { Load = report.Load! with { Idle = ["v2"] } } },
        { "failed tracks", report => report with { FailedTracks = null } },
        { "absent", report => report with { Absent = [new Absence("h4", "10.0.0.4:4053", 0, false)] } },
        { "foreign", report => report with { Foreign = [Foreign with { Priority = 101 }] } },
        { "problems", report => report with { Problems = [new("disk", "/var/log", false, "full", 0)] } },
        { "relay", report => report with { Relay = [new("v1", "v1", 1, 1, "")] } },
        { "kept", report => report with { Kept = ["v1"] } },
    };

    [Theory]
    [MemberData(nameof(News))]
    public void Reports_that_differ_in_a_significant_field_are_not_equivalent(
        string what, Func<ClusterMessages.NodeReport, ClusterMessages.NodeReport> change) =>
        Assert.False(change(Report()).IsEquivalentTo(Report()), what);

    [Fact]
    public void Counter_differences_do_not_count_as_a_change()
    {
        var later = Report() with
        {
            Version = 2,
            Load = new ClusterMessages.NodeLoad(9, 9, 9, ["h3"], []),
            Wire = new ClusterMessages.NodeWire(1, 60),
        };
        Assert.True(later.IsEquivalentTo(Report()));
    }

    [Fact]
    public void Snapshots_differ_only_if_a_node_report_differs_significantly()
    {
        var before = Snapshots.Of(2);
        var report = before.Reports["h2"];
        ClusterSnapshot With(ClusterMessages.NodeReport now) => before with { Reports = before.Reports.SetItem("h2", now) };

        Assert.True(With(report with { Version = report.Version + 1, Wire = new ClusterMessages.NodeWire(1, 60) }).IsEquivalentTo(before));
        Assert.False(With(report with { Drained = true }).IsEquivalentTo(before));
    }

    [Fact]
    public void Health_state_counts_as_a_change_and_check_duration_does_not()
    {
        Assert.True(Health("up", 7).IsEquivalentTo(Health("up", 1) with { Version = 2 }));
        Assert.False(Health("down", 1).IsEquivalentTo(Health("up", 1)));
        Assert.False((Health("up", 1) with { Servers = [] }).IsEquivalentTo(Health("up", 1)));
    }

    // Creates new list instances, as deserialization does.
    private static ClusterMessages.NodeReport Report() => new(
        "h2",
        1,
        1,
        1,
        7,
        "h1",
        100,
        false,
        ["app"],
        [new ClusterMessages.OwnedVip("v1", 5, "")],
        new ClusterMessages.NodeLoad(1, 2, 3, ["h3"], []),
        ["gateway"])
    {
        Foreign = [Foreign],
        Kept = [],
    };

    private static ClusterMessages.HealthReport Health(string state, double took) =>
        new("h2", 1, 1, "app", ImmutableArray.Create(new ClusterMessages.ServerHealth("s1", state, "L4OK", "", took, 0)));
}
