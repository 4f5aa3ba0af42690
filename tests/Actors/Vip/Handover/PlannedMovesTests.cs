using HaActors.Actors.Model;
using HaActors.Actors.Vip.Handover;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Handover;

public sealed class PlannedMovesTests
{
    [Fact]
    public void Ownership_announcement_of_a_node_is_trusted_until_the_node_has_sent_two_status_reports()
    {
        // The first report may have been in flight when the node took the VIP.
        var moves = new PlannedMoves { Snapshot = Snapshots.Of(3) };
        moves.SetAnnouncedOwner("v1", "h2", null);
        moves.CountReports(TimeProvider.System);
        Report("h3");
        Report("h2");
        Assert.Equal("h2", moves.AnnouncedOwnerOf("v1")?.Node);
        Report("h3");
        Assert.Equal("h2", moves.AnnouncedOwnerOf("v1")?.Node);
        Report("h2");
        Assert.Null(moves.AnnouncedOwnerOf("v1"));

        void Report(string node)
        {
            moves.Snapshot = moves.Snapshot!.Reporting(node, report => report);
            moves.CountReports(TimeProvider.System);
        }
    }

    [Fact]
    public void Backlog_of_old_reports_does_not_end_a_redirect()
    {
        var moves = new PlannedMoves { Snapshot = Snapshots.Of(2).Reporting("h2", report => report with { Kept = [] }) };
        moves.Set(Samples.Vips(1)[0], HandoverState.Initial with { Route = new NodeRoute("h2", "10.77.0.12", "") });

        for (var count = 0; count < 10; count++)
        {
            var (report, at) = (moves.Snapshot.Reports["h2"], moves.Snapshot.ReceivedAt["h2"]);
            moves.Snapshot = moves.Snapshot.With(report with { Version = report.Version + 1 }, at + 1);
            Assert.Empty(moves.FindIdlePreviousOwners(TimeProvider.System));
        }
    }

    [Fact]
    public void Completed_connection_drain_is_announced_again_when_a_node_joins_or_restarts()
    {
        var (moves, route) = EndedKeeping();
        var before = moves.Snapshot!.View.Nodes.Values;
        Assert.Empty(moves.KeepingEndsToResend(before));

        Assert.Equal([new("v1", route)], moves.KeepingEndsToResend(Snapshots.Of(2).View.Nodes.Values));

        moves.Snapshot = moves.Snapshot.With("h3", node => node with { Incarnation = 2 });
        Assert.Equal([new("v1", route)], moves.KeepingEndsToResend(before));
    }

    [Fact]
    public void Completed_connection_drain_is_not_announced_again_once_the_node_has_regained_the_vip()
    {
        var (moves, _) = EndedKeeping();
        moves.Set(Samples.Vips(1)[0], HandoverState.Initial with { IsMaster = true });
        Assert.Empty(moves.KeepingEndsToResend([]));
    }

    private static (PlannedMoves, NodeRoute) EndedKeeping()
    {
        var (moves, route) = (new PlannedMoves { Snapshot = Snapshots.Of(3) }, new NodeRoute("h2", "10.77.0.12", ""));
        moves.Set(Samples.Vips(1)[0], HandoverState.Initial);
        moves.OnKeepingEnded("v1", route);
        return (moves, route);
    }
}
