using HaActors.Actors.Tests.Cluster;
using HaActors.Actors.Vip.Handover;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Handover;

public sealed class PlannedMovesTests
{
    [Fact]
    public void Taker_s_word_counts_until_its_second_report()
    {
        // The first may have been under way when it took the VIP.
        var moves = new PlannedMoves { Picture = Pictures.Of(3) };
        moves.SetTaker("v1", "h2", null);
        moves.CountReports();
        Report("h3");
        Report("h2");
        Assert.Equal("h2", moves.TakerOf("v1")?.Node);
        Report("h3");
        Assert.Equal("h2", moves.TakerOf("v1")?.Node);
        Report("h2");
        Assert.Null(moves.TakerOf("v1"));

        void Report(string node)
        {
            moves.Picture = moves.Picture!.Reporting(node, report => report);
            moves.CountReports();
        }
    }

    [Fact]
    public void End_of_keeping_is_repeated_when_a_node_joins_or_rejoins()
    {
        var (moves, route) = EndedKeeping();
        var before = moves.Picture!.View.Nodes.Values;
        Assert.Empty(moves.EndsToRepeat(before));

        Assert.Equal([new("v1", route)], moves.EndsToRepeat(Pictures.Of(2).View.Nodes.Values));

        moves.Picture = moves.Picture.With("h3", node => node with { Incarnation = 2 });
        Assert.Equal([new("v1", route)], moves.EndsToRepeat(before));
    }

    [Fact]
    public void End_of_keeping_is_not_repeated_after_the_node_has_owned_the_vip_again()
    {
        var (moves, _) = EndedKeeping();
        moves.Set(Samples.Vips(1)[0], HandoverState.Initial with { IsMaster = true });
        Assert.Empty(moves.EndsToRepeat([]));
    }

    private static (PlannedMoves, KeeperRoute) EndedKeeping()
    {
        var (moves, route) = (new PlannedMoves { Picture = Pictures.Of(3) }, new KeeperRoute("h2", "10.77.0.12", ""));
        moves.Set(Samples.Vips(1)[0], HandoverState.Initial);
        moves.OnKeepingEnded("v1", route);
        return (moves, route);
    }
}
