using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip;
using HaActors.Actors.Vip.Network;
using HaActors.Actors.Vip.Ownership;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip;

/// <summary>The requests of a VIP actor to the network and handover actors, in order.</summary>
public sealed class VipActorTests : VirtualTimeTest
{
    private static readonly byte First = RankPriority.ForPlannedRank(0, 3);
    private static readonly byte Second = RankPriority.ForPlannedRank(1, 3);
    private static readonly Assignment FirstOfThree = new(VipRole.First, Second, "plan") { Owner = "h2" };

    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan Delay = TimeSpan.FromMinutes(1);

    private readonly Queue<object> _calls = [];

    [Fact]
    public void Network_actor_is_notified_of_each_priority_change_and_of_the_vip_release()
    {
        var vip = StartVip();

        vip.Tell(FirstOfThree);
        Assert.Equal(new Opened(Second), Next());
        vip.Tell(Stepped(VipState.Backup));
        Assert.Equal(new HandoverMessages.PrepareTakeover("v1", AwaitOwner: false), Next());
        vip.Tell(new HandoverMessages.TakeoverPrepared("v1"));
        Assert.Equal(new Opened(First), Next());
        vip.Tell(new VipMessages.ReleaseVips("shutdown"));
        Assert.Equal(new NetworkMessages.Withdraw("v1", "shutdown"), Next());
    }

    [Fact]
    public void Handover_request_is_repeated_and_the_owner_is_not_preempted_if_it_does_not_reply()
    {
        var vip = StartVip();

        vip.Tell(Stepped(VipState.Backup));
        vip.Tell(FirstOfThree);

        for (var attempt = 0; attempt < 3; attempt++)
        {
            Assert.IsType<HandoverMessages.PrepareTakeover>(Next());
            Assert.Equal(new Opened(Second), Next());
            Assert.Empty(Calls());
            Advance(Timings.HandoverTimeout);
            Assert.Equal(new Opened(OwnerPriority.Claiming), Next());
            Advance(FirstRetryDelay * (1 << attempt));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void With_preempt_off_the_engine_preempts_only_for_a_forced_move(bool isRelief)
    {
        var vip = StartVip(preempt: false);

        vip.Tell(Stepped(VipState.Backup));
        vip.Tell(FirstOfThree with { IsForcedMove = isRelief });
        vip.Tell(new HandoverMessages.TakeoverPrepared("v1"));

        Assert.Equal(new Opened(First, IsForced: isRelief), Calls().Last());
    }

    [Fact]
    public void Preempt_delay_starts_when_the_node_returns_to_the_backup_state()
    {
        var vip = StartVip(preemptDelay: Delay);

        vip.Tell(FirstOfThree);
        Assert.Equal(new Opened(Second), Next());
        Advance(Delay);
        vip.Tell(Stepped(VipState.Backup, isReturn: true));

        Advance(Delay - Tick);
        Assert.Empty(Calls());
        Advance(Tick);
        Assert.IsType<HandoverMessages.PrepareTakeover>(Next());
    }

    [Fact]
    public void Preempt_delay_continues_across_a_reload()
    {
        var vip = StartVip(preemptDelay: Delay);

        // After a reload, the first message to the new actor is the current state.
        vip.Tell(Stepped(VipState.Backup, isReturn: true));
        vip.Tell(FirstOfThree);

        // A request to prepare the move would have arrived first.
        Assert.Equal(new Opened(Second), Next());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Expired_or_inapplicable_preempt_delay_does_not_delay_the_move(bool isReturn)
    {
        var vip = StartVip(preemptDelay: Delay);

        vip.Tell(Stepped(VipState.Backup, isReturn, ago: isReturn ? Delay : default));
        vip.Tell(FirstOfThree);

        Assert.IsType<HandoverMessages.PrepareTakeover>(Next());
    }

    private IActorRef StartVip(TimeSpan preemptDelay = default, bool preempt = true)
    {
        var vip = Samples.Vip("v1") with { PreemptDelay = preemptDelay, Preempt = preempt };
        return Start(VipActor.Props(vip, TestActor, TestActor, Clock, Timings.HandoverTimeout));
    }

    private VipMessages.VipTransitioned Stepped(VipState to, bool isReturn = false, TimeSpan ago = default) =>
        new(new VipTransition("v1", to, to, First, null, "test", Clock.GetTimestamp() - ago.Ticks) { IsReturn = isReturn });

    private Queue<object> Calls()
    {
        foreach (var call in Received<object>().Where(message => message is not VipMessages.VipActorStarted))
            _calls.Enqueue(call is NetworkMessages.Advertise request ? new Opened(request.Priority, request.ForcesPreemption) : call);
        return _calls;
    }

    private object Next() => Calls().Dequeue();

    private sealed record Opened(byte Priority, bool IsForced = false) : INodeMessage;
}
