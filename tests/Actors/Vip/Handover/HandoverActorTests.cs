using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Redundancy;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Handover;

/// <summary>Which peer a node sends its handover request to before it takes a VIP, and when it sends none.</summary>
public sealed class HandoverActorTests : ActorTest
{
    [Fact]
    public void Handover_is_requested_as_soon_as_the_owner_is_known()
    {
        var handover = Start(
            HandoverActor.Props(
                Samples.Settings("h1", Samples.Vips(2)),
                Services.Moving,
                Timings with { HandoverRequestTimeout = TimeSpan.FromMilliseconds(50) }));
        var snapshot = CreateSnapshot(2, Ranking("h1", "h2"));
        handover.Tell(snapshot);

        handover.Tell(new HandoverMessages.PrepareTakeover("v1", AwaitOwner: true));
        handover.Tell(new HandoverMessages.PrepareTakeover("v2", AwaitOwner: false));
        Assert.Equal("v2", Expect<HandoverMessages.TakeoverPrepared>().Vip);     // v1 still waits
        handover.Tell(snapshot.Owning("h1").Owning("h2", "v1"));

        // The owner does not reply to the request, so this becomes a plain move.
        Assert.Equal("v1", Expect<HandoverMessages.TakeoverPrepared>().Vip);
    }

    [Fact]
    public void Vip_offer_from_an_owner_outside_the_cluster_is_acknowledged_once_the_redirect_to_that_owner_is_installed()
    {
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings));

        handover.Tell(
            new HandoverMessages.HandOverReady("v1", HandoverMessages.HandOverReady.Unsolicited, new NodeRoute("h9", "10.77.0.19", "")));

        Assert.Equal(new HandoverMessages.OfferTaken("v1", "h1"), Expect<HandoverMessages.OfferTaken>());
        Assert.Contains("redirect v1 to 10.77.0.19", Handover.Calls);
    }

    [Fact]
    public void Handover_request_is_not_sent_to_a_node_that_owned_the_vip_only_briefly()
    {
        var handover = Start(
            HandoverActor.Props(
                Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings with { HandoverRequestTimeout = TestTimeout * 4 }));
        var snapshot = CreateSnapshot(3, Ranking("h1", "h2", "h3"));
        handover.Tell(snapshot);
        handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Master, 254, default, "startup"));
        handover.Tell(new HandoverMessages.VipTaken("v1", "h3", null));
        foreach (var _ in Enumerable.Range(0, 2))
        {
            snapshot = snapshot.Reporting("h3", report => report);
            handover.Tell(snapshot);
        }

        handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Backup, 254, default, "higher priority heard"));
        handover.Tell(new HandoverMessages.PrepareTakeover("v1", AwaitOwner: false));

        // A request to h3 would get no reply in this test.
        Assert.Equal("v1", Expect<HandoverMessages.TakeoverPrepared>().Vip);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Late_ownership_announcement_from_the_previous_owner_removes_the_redirect_only_if_the_node_has_lost_the_vip(bool isLost)
    {
        var handover = Start(
            HandoverActor.Props(
                Samples.Settings("h1", Samples.Vips(2)), Services.Moving, Timings with { HandoverRequestTimeout = TestTimeout * 4 }));
        handover.Tell(CreateSnapshot(2, Ranking("h1", "h2")).Owning("h1").Owning("h2", "v1"));
        handover.Tell(new HandoverMessages.PrepareTakeover("v1", AwaitOwner: false));
        handover.Tell(new HandoverMessages.HandOverReady("v1", 1, new NodeRoute("h2", "10.77.0.12", "")));
        Assert.Equal("v1", Expect<HandoverMessages.TakeoverPrepared>().Vip);
        handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Master, 254, default, "preempted"));

        handover.Tell(new HandoverMessages.VipTaken("v1", "h2", null));
        if (isLost)
            handover.Tell(new VipMessages.VipStateChanged("v1", VipState.Backup, 254, default, "higher priority heard"));

        // The next request gets its reply only after all earlier messages have been processed.
        handover.Tell(new HandoverMessages.PrepareTakeover("v2", AwaitOwner: false));
        Assert.Equal("v2", Expect<HandoverMessages.TakeoverPrepared>().Vip);
        Assert.Equal(isLost, Handover.Calls.Contains("direct v1"));
    }

    [Fact]
    public async Task Redirect_lasts_only_while_the_previous_owner_reports_open_connections()
    {
        // The previous owner's message that it has no connections left was lost, because this node was cut off.
        var handover = Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(2)), Services.Moving, Timings));
        var snapshot = CreateSnapshot(3, Ranking("h1", "h2", "h3"));
        handover.Tell(snapshot);
        handover.Tell(
            new HandoverMessages.HandOverReady("v1", HandoverMessages.HandOverReady.Unsolicited, new NodeRoute("h2", "10.77.0.12", "")));
        handover.Tell(
            new HandoverMessages.HandOverReady("v2", HandoverMessages.HandOverReady.Unsolicited, new NodeRoute("h3", "10.77.0.13", "")));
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
        handover.Tell(new HandoverMessages.PrepareTakeover("v2", AwaitOwner: false));
        Assert.Equal("v2", Expect<HandoverMessages.TakeoverPrepared>().Vip);
        Assert.DoesNotContain(Handover.Calls, call => call.StartsWith("direct", StringComparison.Ordinal));

        Report("h2", []);
        await UntilAsync(() => Handover.Calls.Contains("direct v1"));

        void Report(string node, ImmutableArray<string>? kept)
        {
            snapshot = snapshot.Reporting(node, report => report with { Kept = kept });
            handover.Tell(snapshot);
        }
    }

    [Fact]
    public async Task Handover_request_goes_to_the_actual_owner_after_a_transient_owner_declines()
    {
        var handover = Start(
            HandoverActor.Props(
                Samples.Settings("h1", Samples.Vips(1)),
                Services.Moving,
                Timings with { HandoverRequestTimeout = TestTimeout * 4, HandoverRetryInterval = TestTimeout * 4 }));
        handover.Tell(CreateSnapshot(3, Ranking("h1", "h2", "h3")).Owning("h1").Owning("h2", "v1"));
        handover.Tell(new HandoverMessages.VipTaken("v1", "h3", null));
        handover.Tell(new HandoverMessages.PrepareTakeover("v1", AwaitOwner: true));

        handover.Tell(new HandoverMessages.HandOverReady("v1", 1, null));
        handover.Tell(new HandoverMessages.HandOverReady("v1", 2, new NodeRoute("h2", "10.77.0.12", "")));

        // Without a second request, the owner's reply would be ignored.
        await UntilAsync(() => Handover.Calls.Contains("redirect v1 to 10.77.0.12"));
    }

    [Fact]
    public async Task Handover_request_goes_to_the_reported_owner_after_a_former_owner_declines()
    {
        var handover = Start(
            HandoverActor.Props(
                Samples.Settings("h1", Samples.Vips(1)),
                Services.Moving,
                Timings with { HandoverRequestTimeout = TestTimeout * 4, HandoverRetryInterval = TestTimeout * 4 }));
        var snapshot = CreateSnapshot(3, Ranking("h1", "h2", "h3")).Owning("h1");
        handover.Tell(snapshot.Owning("h3", "v1"));
        handover.Tell(new HandoverMessages.PrepareTakeover("v1", AwaitOwner: true));
        handover.Tell(snapshot.Owning("h2", "v1"));

        handover.Tell(new HandoverMessages.HandOverReady("v1", 1, null));
        handover.Tell(new HandoverMessages.HandOverReady("v1", 2, new NodeRoute("h2", "10.77.0.12", "")));

        await UntilAsync(() => Handover.Calls.Contains("redirect v1 to 10.77.0.12"));
    }

    [Fact]
    public void Stopping_node_declines_vips_that_are_offered_to_it()
    {
        var handover = Start(
            HandoverActor.Props(
                Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings with { HandoverRequestTimeout = TestTimeout * 4 }));
        var self = Akka.Cluster.Cluster.Get(System).SelfAddress;
        handover.Tell(CreateSnapshot(1, Plan.None).With("h1", node => node with { Address = self }));

        // This node is both sender and receiver of the offer. Preparing the move would result in TakeoverPrepared.
        handover.Tell(new HandoverMessages.OfferVips([new HandoverMessages.Offer("v1", ["h1"])]));

        Assert.IsType<HandoverMessages.OffersCompleted>(Expect<INodeMessage>());
    }

    private static Plan Ranking(params string[] nodes) =>
        Plan.None with { Epoch = 1, Rankings = Plan.None.Rankings.Add("v1", new VipRanking([.. nodes], "test")) };
}
