using Akka.Actor;
using Akka.Cluster;
using HaActors.Actors.Barrier;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Serialization;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Tests.Barrier;

public sealed class BarrierActorTests : VirtualTimeTest
{
    private static readonly ClusterSnapshot Pair = Snapshots.Of(2)
        .Reporting("h1", report => report with { IntentDigest = 0 })
        .Reporting("h2", report => report with { IntentDigest = 0 });

    private readonly IActorRef _barrier;

    public BarrierActorTests() => _barrier = Start(BarrierActor.Props("h1", Timings.IntentWriteTimeout));

    [Theory]
    [InlineData(SettleOutcome.Settled, false, "")]
    [InlineData(SettleOutcome.MayLag, true, "")]
    [InlineData(SettleOutcome.WorkerSilent, true, "h2")]
    [InlineData(SettleOutcome.KernelFailed, true, "h2")]
    public void Reply_follows_both_phases_of_the_peer(SettleOutcome outcome, bool mayLag, string unconfirmed)
    {
        Assert.Null(Begin(Pair));
        Assert.Null(Send(new BarrierMessages.Applied(1, "h2", outcome)));

        var settled = Send(new BarrierMessages.Published(1, "h2"))!;

        Assert.Equal((mayLag, unconfirmed), (settled.MayLag, string.Concat(settled.Unconfirmed)));
    }

    [Theory]
    [InlineData(MemberStatus.Up)]
    [InlineData(MemberStatus.Joining)]
    public void Silent_peer_is_unconfirmed_after_two_seconds(MemberStatus status)
    {
        Begin(Pair.With("h2", node => node with { Status = status }));
        Advance(TimeSpan.FromSeconds(2) - Tick);
        Assert.Null(RunSteps());

        Advance(Tick);

        Assert.Equal("h2", Assert.Single(RunSteps()!.Unconfirmed));
    }

    [Fact]
    public void Peer_that_applies_just_in_time_is_confirmed()
    {
        Begin(Pair);
        Advance(Timings.IntentWriteTimeout - Tick);
        Send(new BarrierMessages.Applied(1, "h2", SettleOutcome.Settled));

        Advance(Tick);

        Assert.Empty(Send(new BarrierMessages.Published(1, "h2"))!.Unconfirmed);
    }

    [Fact]
    public void Peer_that_falls_silent_between_the_phases_is_unconfirmed()
    {
        Begin(Pair);
        Send(new BarrierMessages.Applied(1, "h2", SettleOutcome.Settled));

        Advance(Timings.IntentWriteTimeout);

        Assert.Equal("h2", Assert.Single(RunSteps()!.Unconfirmed));
    }

    [Fact]
    public void Unreachable_peer_is_not_awaited() => Assert.NotNull(Begin(Pair.With("h2", node => node with { Reachable = false })));

    [Fact]
    public void Peer_that_leaves_is_no_longer_awaited()
    {
        Begin(Pair);

        Assert.Empty(Send(Pair.With("h2", node => node with { Status = MemberStatus.Leaving }))!.Unconfirmed);
    }

    [Fact]
    public void Counts_may_lag_while_a_peer_lacks_an_earlier_command()
    {
        Begin(Pair.Reporting("h2", report => report with { IntentDigest = 7 }));
        Send(new BarrierMessages.Applied(1, "h2", SettleOutcome.Settled));

        Assert.True(Send(new BarrierMessages.Published(1, "h2"))!.MayLag);
    }

    [Fact]
    public void Request_is_applied_only_with_all_its_pages()
    {
        var entry = IntentEntry.CreateNext(null, new IntentKey(IntentKey.Drain, "h2"), "", 1, "h2");

        foreach (var id in new[] { 1, 2, 2 })
            _barrier.Tell(new BarrierMessages.Apply(id, "h2", [entry], Total: 2));

        Assert.True(Assert.Single(Received<BarrierStep.MergeIntent>()) is { Pass.Id: 2, Entries.Length: 2 });
    }

    [Fact]
    public void Page_of_the_longest_entries_fits_into_a_frame()
    {
        var text = new string('x', 300);
        var write = new IntentWrite(text[..63], long.MaxValue);
        var entry = new IntentEntry(text, text, text, long.MaxValue, write.Node, [.. Enumerable.Repeat(write, 16)]);
        var page = new BarrierMessages.Apply(1, write.Node, [.. Enumerable.Repeat(entry, BarrierActor.EntriesPerPage)], 1);

        Assert.InRange(new ClusterMessageSerializer(null).ToBinary(page).Length, 1, 120_000);
    }

    private BarrierMessages.Settled? Begin(ClusterSnapshot snapshot)
    {
        _barrier.Tell(snapshot);
        return Send(new BarrierMessages.Settle());
    }

    private BarrierMessages.Settled? Send(object message)
    {
        _barrier.Tell(message);
        return RunSteps();
    }

    /// <summary>Completes this node's steps. Returns the barrier's reply, or null if it still waits.</summary>
    private BarrierMessages.Settled? RunSteps()
    {
        while (HasMessages)
        {
            var message = ExpectMsg<object>();
            if (message is BarrierMessages.Settled settled)
                return settled;
            _barrier.Tell(new BarrierStep.Done((BarrierStep)message));
        }

        return null;
    }
}
