using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Spread;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Spread;

/// <summary>The slots as h1 assigns them. It owns the VIP and shares it with h2.</summary>
public sealed class SlotStateMachineTests
{
    private static readonly long Stamp =
        SlotTable.ComputeHash(SlotTable.Assign(new Dictionary<string, int> { ["h1"] = 100, ["h2"] = 100 }));

    private static readonly SlotState Shared = Step(SlotState.Initial).State.DropHistory();

    [Fact]
    public void Unchanged_input_recomputes_no_slots_until_the_state_is_invalidated()
    {
        var steady = Step(Shared).State;

        Assert.True(Step(steady) is { Shares: null, HasMoved: false, NewlySilent: [] });
        Assert.True(Step(steady.Invalidate()) is { Shares.Length: 2, HasMoved: false });
    }

    [Theory]
    [InlineData(PeerCondition.Dead, 0.9, true)]
    [InlineData(PeerCondition.Dead, 1, false)]
    [InlineData(PeerCondition.Stalled, 60, true)]
    internal void Packets_are_forwarded_to_an_unresponsive_peer_as_long_as_it_may_still_have_connections(
        PeerCondition peer, double seconds, bool getsPackets)
    {
        var first = Step(Shared, peer);
        Assert.True(first is { HasMoved: true, NewlySilent: ["h2"] });
        Assert.DoesNotContain("h2", first.State.Assignment!.Targets);

        var later = Step(first.State, peer, seconds);

        Assert.Empty(later.NewlySilent);
        Assert.Equal(getsPackets, later.State.Assignment!.Fallbacks.Contains("h2"));
    }

    [Fact]
    public void Peer_suspected_of_failure_gets_no_slots_until_it_confirms_that_it_was_suspected()
    {
        Assert.Contains("h2", Shared.Assignment!.Targets);

        var returned = Step(Step(Shared, PeerCondition.Stalled).State).State;

        Assert.DoesNotContain("h2", returned.Assignment!.Targets);
    }

    private static SlotStep Step(SlotState state, PeerCondition peer = PeerCondition.Serving, double seconds = 0) => SlotStateMachine.Step(
        state,
        new SlotInput("h1", Samples.Vip("web"), Serving(Serving(Snapshots.Of(2).Owning("h1", "web"), 1), 2), (_, _) => peer)
        {
            Now = TimeSpan.FromSeconds(seconds),
            SuspicionId = 7,
            SuspicionGrace = TimeSpan.FromSeconds(1),
        });

    private static ClusterSnapshot Serving(ClusterSnapshot snapshot, int node) => snapshot.Reporting($"h{node}", report => report with
    {
        Seats = [new ClusterMessages.SpreadMember("web", new NodeRoute(report.Node, $"10.77.0.1{node}", ""), node) { Table = Stamp }],
    });
}
