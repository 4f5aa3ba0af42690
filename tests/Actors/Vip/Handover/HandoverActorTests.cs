using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Tests.Cluster;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Handover;

/// <summary>Whom a node asks for a VIP that it is to take, and when it does not.</summary>
public sealed class HandoverActorTests : ActorTest
{
    [Fact]
    public void Awaited_owner_is_asked_as_soon_as_its_name_is_heard()
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(2)), Services.Moving, Timings with { HandoverAskLimit = TimeSpan.FromMilliseconds(50) }));
        var picture = Picture(2, Ranking("h1", "h2"));
        handover.Tell(picture);

        handover.Tell(new HandoverMessages.PrepareToTake("v1", AwaitOwner: true));
        handover.Tell(new HandoverMessages.PrepareToTake("v2", AwaitOwner: false));
        Assert.Equal("v2", Expect<HandoverMessages.MayTake>().Vip);     // v1 still waits
        handover.Tell(picture.Owning("h1").Owning("h2", "v1"));

        // The owner is asked and does not answer: it is a plain move then.
        Assert.Equal("v1", Expect<HandoverMessages.MayTake>().Vip);
    }

    [Fact]
    public void Owner_outside_of_the_cluster_hears_when_packets_are_sent_to_it()
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings));

        handover.Tell(new HandoverMessages.HandOverReady("v1", HandoverMessages.HandOverReady.Unasked, new KeeperRoute("h9", "10.77.0.19", "")));

        Assert.Equal(new HandoverMessages.OfferTaken("v1", "h1"), Expect<HandoverMessages.OfferTaken>());
        Assert.Contains("redirect v1 to 10.77.0.19", Handover.Calls);
    }

    [Fact]
    public void Taker_that_lost_the_vip_at_once_is_not_asked_for_it()
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings with { HandoverAskLimit = Patience * 4 }));
        var picture = Picture(3, Ranking("h1", "h2", "h3"));
        handover.Tell(picture);
        handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Master, 254, default, "startup"));
        handover.Tell(new HandoverMessages.VipTaken("v1", "h3", null));
        foreach (var _ in Enumerable.Range(0, 2))
        {
            picture = picture.Reporting("h3", report => report);
            handover.Tell(picture);
        }

        handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Backup, 254, default, "higher priority heard"));
        handover.Tell(new HandoverMessages.PrepareToTake("v1", AwaitOwner: false));

        // Asked, h3 would not answer here, nor anybody in its stead.
        Assert.Equal("v1", Expect<HandoverMessages.MayTake>().Vip);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Owner_goes_on_sending_to_a_stand_in_until_it_has_lost_the_vip(bool isLost)
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(2)), Services.Moving, Timings with { HandoverAskLimit = Patience * 4 }));
        handover.Tell(Picture(2, Ranking("h1", "h2")).Owning("h1").Owning("h2", "v1"));
        handover.Tell(new HandoverMessages.PrepareToTake("v1", AwaitOwner: false));
        handover.Tell(new HandoverMessages.HandOverReady("v1", 1, new KeeperRoute("h2", "10.77.0.12", "")));
        Assert.Equal("v1", Expect<HandoverMessages.MayTake>().Vip);
        handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Master, 254, default, "preempted"));

        handover.Tell(new HandoverMessages.VipTaken("v1", "h2", null));
        if (isLost)
            handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Backup, 254, default, "higher priority heard"));

        // What comes behind it is answered when all that was said before is done.
        handover.Tell(new HandoverMessages.PrepareToTake("v2", AwaitOwner: false));
        Assert.Equal("v2", Expect<HandoverMessages.MayTake>().Vip);
        Assert.Equal(isLost, Handover.Calls.Contains("direct v1"));
    }

    [Fact]
    public async Task Packets_go_to_a_former_owner_only_as_long_as_it_reports_that_it_keeps_connections()
    {
        // Its own word that it has none left went to nobody: this node was cut off then.
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(2)), Services.Moving, Timings));
        var picture = Picture(3, Ranking("h1", "h2", "h3"));
        handover.Tell(picture);
        handover.Tell(new HandoverMessages.HandOverReady("v1", HandoverMessages.HandOverReady.Unasked, new KeeperRoute("h2", "10.77.0.12", "")));
        handover.Tell(new HandoverMessages.HandOverReady("v2", HandoverMessages.HandOverReady.Unasked, new KeeperRoute("h3", "10.77.0.13", "")));
        Assert.Equal("v1", Expect<HandoverMessages.OfferTaken>().Vip);
        Assert.Equal("v2", Expect<HandoverMessages.OfferTaken>().Vip);

        Report("h2", ["v1"]);
        Report("h2", []);
        Report("h2", []);
        Report("h2", ["v1"]);
        Report("h2", []);
        Report("h2", []);
        Report("h3", null);
        Report("h3", null);
        Report("h3", null);
        handover.Tell(new HandoverMessages.PrepareToTake("v2", AwaitOwner: false));
        Assert.Equal("v2", Expect<HandoverMessages.MayTake>().Vip);
        Assert.DoesNotContain(Handover.Calls, call => call.StartsWith("direct", StringComparison.Ordinal));

        Report("h2", []);
        await UntilAsync(() => Handover.Calls.Contains("direct v1"));

        void Report(string node, ImmutableArray<string>? kept)
        {
            picture = picture.Reporting(node, report => report with { Kept = kept });
            handover.Tell(picture);
        }
    }

    [Fact]
    public async Task Node_that_had_the_vip_for_a_moment_only_is_not_the_last_that_is_asked()
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings with { HandoverAskLimit = Patience * 4, HandoverAskInterval = Patience * 4 }));
        handover.Tell(Picture(3, Ranking("h1", "h2", "h3")).Owning("h1").Owning("h2", "v1"));
        handover.Tell(new HandoverMessages.VipTaken("v1", "h3", null));
        handover.Tell(new HandoverMessages.PrepareToTake("v1", AwaitOwner: true));

        handover.Tell(new HandoverMessages.HandOverReady("v1", 1, null));
        handover.Tell(new HandoverMessages.HandOverReady("v1", 2, new KeeperRoute("h2", "10.77.0.12", "")));

        // Without a second question its answer would mean nothing.
        await UntilAsync(() => Handover.Calls.Contains("redirect v1 to 10.77.0.12"));
    }

    [Fact]
    public async Task Owner_that_the_reports_name_is_asked_in_place_of_one_that_has_nothing()
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings with { HandoverAskLimit = Patience * 4, HandoverAskInterval = Patience * 4 }));
        var picture = Picture(3, Ranking("h1", "h2", "h3")).Owning("h1");
        handover.Tell(picture.Owning("h3", "v1"));
        handover.Tell(new HandoverMessages.PrepareToTake("v1", AwaitOwner: true));
        handover.Tell(picture.Owning("h2", "v1"));

        handover.Tell(new HandoverMessages.HandOverReady("v1", 1, null));
        handover.Tell(new HandoverMessages.HandOverReady("v1", 2, new KeeperRoute("h2", "10.77.0.12", "")));

        await UntilAsync(() => Handover.Calls.Contains("redirect v1 to 10.77.0.12"));
    }

    [Fact]
    public void Node_that_is_stopping_declines_what_it_is_offered()
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings with { HandoverAskLimit = Patience * 4 }));
        var self = Akka.Cluster.Cluster.Get(System).SelfAddress;
        handover.Tell(Picture(1, Plan.None).With("h1", node => node with { Address = self }));

        // Both ends of the offer are this node; to prepare for it would end in MayTake.
        handover.Tell(new HandoverMessages.OfferVips([new HandoverMessages.Offer("v1", ["h1"])]));

        Assert.IsType<HandoverMessages.Offered>(Expect<INodeMessage>());
    }

    private static Plan Ranking(params string[] nodes) =>
        Plan.None with { Epoch = 1, Rankings = Plan.None.Rankings.Add("v1", new VipRanking([.. nodes], "test")) };
}
