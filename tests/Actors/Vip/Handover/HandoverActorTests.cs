using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Relay;
using HaActors.Tests.Fakes;
using static HaActors.Actors.Messages.HandoverMessages;
using static HaActors.Actors.Vip.Handover.Upgrade.RedirectMessages;

namespace HaActors.Actors.Tests.Vip.Handover;

/// <summary>When h1 may take or release a VIP. h2 relays, and h3 runs release 0.2.</summary>
public sealed class HandoverActorTests : VirtualTimeTest
{
    private static readonly NodeRoute H3 = new("h3", "10.77.0.13", "");

    private static readonly ClusterSnapshot Mixed = Snapshots.Of(3, Plan.None, 1).Owning("h1").Owning("h3")
        .Reporting("h2", report => report with { Relay = [new RelayEndpoint("v1", "v1", 12, 12, "")] })
        .Reporting("h3", report => report with { Relay = null });

    private readonly IActorRef _actor;

    public HandoverActorTests()
    {
        _actor = StartActor();
        _actor.Tell(Mixed);
    }

    private FakeHandover Kernel => (FakeHandover)Services.Handover;

    private string? LastResort => Kernel.Plan.LastResorts.GetValueOrDefault("v1")?.Address?.ToString();

    [Fact]
    public void Takeover_waits_until_the_owner_is_known_and_the_rules_are_installed()
    {
        _actor.Tell(new PrepareTakeover("v1", AwaitOwner: true));
        Assert.Empty(Received<TakeoverPrepared>());

        Kernel.BlockedCallPrefix = "relay";
        _actor.Tell(Mixed.Owning("h2", "v1"));
        Assert.Empty(Received<TakeoverPrepared>());

        Kernel.Release();
        ExpectMsg(new TakeoverPrepared("v1"), TimeSpan.FromMinutes(1));
        Assert.Equal(12ul, Assert.Single(Kernel.Plan.Links[0].Peers).Mac.Value);
    }

    [Fact]
    public void Owner_of_the_previous_release_gets_unrecognized_segments_from_its_reply_until_its_drain_ends()
    {
        RequestFromH3();
        _actor.Tell(new HandOverReady("v1", 1, H3));
        Assert.Equal([new TakeoverPrepared("v1")], Received<TakeoverPrepared>());

        var reloaded = StartActor();
        Assert.Equal(H3.Address, LastResort);
        reloaded.Tell(new KeepingEnded("v1", "h3", new NodeRoute("h4", "10.77.0.14", "")));
        Assert.Equal("10.77.0.14", LastResort);
        reloaded.Tell(new KeepingEnded("v1", "h4", null));
        Assert.Null(LastResort);
    }

    [Fact]
    public void Report_replaces_a_lost_message_that_a_drain_has_ended()
    {
        RequestFromH3();
        _actor.Tell(new HandOverReady("v1", 1, H3));
        _actor.Tell(Mixed with { ReceivedAt = Mixed.ReceivedAt.SetItem("h3", Clock.GetTimestamp()) });
        Assert.NotNull(LastResort);

        Advance(TimeSpan.FromSeconds(3));
        _actor.Tell(Mixed with { ReceivedAt = Mixed.ReceivedAt.SetItem("h3", Clock.GetTimestamp()) });
        Assert.Null(LastResort);
    }

    [Fact]
    public void Owner_of_the_previous_release_is_not_preempted_without_its_reply()
    {
        RequestFromH3();
        Advance(Timings.HandoverRequestTimeout + Timings.HandoverRetryInterval);

        Assert.Equal([new TakeoverPrepared("v1", IsAgreed: false)], Received<TakeoverPrepared>());
    }

    [Fact]
    public void Stopping_node_waits_only_for_a_successor_of_the_previous_release()
    {
        _actor.Tell(new OfferVips([new Offer("v1", ["h3", "h2"])]), TestActor);
        Assert.Empty(Received<OffersCompleted>());

        _actor.Tell(new OfferTaken("v1", "h3") { Declined = true });
        Assert.Single(Received<OffersCompleted>());
    }

    [Fact]
    public void Owner_outside_the_cluster_is_acknowledged_once_segments_are_passed_to_it()
    {
        _actor.Tell(new HandOverReady("v1", HandOverReady.Unsolicited, new NodeRoute("h9", "10.77.0.19", "")), TestActor);
        _actor.Tell(Mixed);

        Assert.Equal([new OfferTaken("v1", "h1")], Received<OfferTaken>());
        Assert.Equal("10.77.0.19", LastResort);
    }

    private IActorRef StartActor() => Start(HandoverActor.Props(Samples.Settings("h1", Samples.Vips(1)), Services.Moving, Timings));

    private void RequestFromH3()
    {
        _actor.Tell(Mixed.Owning("h3", "v1"));
        _actor.Tell(new PrepareTakeover("v1", AwaitOwner: false));
        Assert.Empty(Received<TakeoverPrepared>());
    }
}
