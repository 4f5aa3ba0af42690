using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Relay;
using HaActors.Tests.Fakes;
using static HaActors.Actors.Messages.HandoverMessages;
using static HaActors.Actors.Messages.OutsideOwnerMessages;

namespace HaActors.Actors.Tests.Vip.Handover;

/// <summary>When h1 may take or release a VIP.</summary>
public sealed class HandoverActorTests : VirtualTimeTest
{
    private static readonly NodeRoute Outside = new("h9", "10.77.0.19", "");

    private static readonly ClusterSnapshot Cluster = Snapshots.Of(2, Plan.None, 1).Owning("h1")
        .Reporting("h2", report => report with { Relay = [new RelayEndpoint("v1", "v1", 12, 12, "")] });

    private readonly IActorRef _actor;

    public HandoverActorTests()
    {
        _actor = StartActor();
        _actor.Tell(Cluster);
    }

    private FakeHandover Kernel => (FakeHandover)Services.Handover;

    private string? LastResort => Kernel.Plan.LastResorts.GetValueOrDefault("v1")?.Address?.ToString();

    [Fact]
    public void Takeover_waits_until_the_owner_is_known_and_the_rules_are_installed()
    {
        _actor.Tell(new PrepareTakeover("v1", AwaitOwner: true));
        Assert.Empty(Received<TakeoverPrepared>());

        Kernel.BlockedCallPrefix = "relay";
        _actor.Tell(Cluster.Owning("h2", "v1"));
        Assert.Empty(Received<TakeoverPrepared>());

        Kernel.Release();
        ExpectMsg(new TakeoverPrepared("v1"), TimeSpan.FromMinutes(1));
        Assert.Equal(12ul, Assert.Single(Kernel.Plan.Links[0].Peers).Mac.Value);
    }

    [Fact]
    public void Owner_outside_the_cluster_is_acknowledged_once_segments_are_passed_to_it()
    {
        _actor.Tell(new BeginForwarding("v1", Outside), TestActor);
        _actor.Tell(Cluster);

        Assert.Equal([new Forwarding("v1", "h1")], Received<Forwarding>());
        Assert.Equal(Outside.Address, LastResort);
    }

    [Fact]
    public void Owner_outside_the_cluster_gets_segments_across_a_reload_until_its_drain_ends()
    {
        _actor.Tell(new BeginForwarding("v1", Outside), TestActor);
        var reloaded = StartActor();
        reloaded.Tell(new EndForwarding("v1", "h8"));
        Assert.Equal(Outside.Address, LastResort);

        reloaded.Tell(new EndForwarding("v1", Outside.Node));
        Assert.Null(LastResort);
    }

    [Fact]
    public void Owner_outside_the_cluster_is_forgotten_after_the_drain_timeout()
    {
        _actor.Tell(new BeginForwarding("v1", Outside), TestActor);
        Advance(Samples.Vips(1)[0].DrainTimeout);
        _actor.Tell(Cluster);
        Assert.NotNull(LastResort);

        Advance(TimeSpan.FromSeconds(6));
        _actor.Tell(Cluster);
        Assert.Null(LastResort);
    }

    [Fact]
    public void Owner_outside_the_cluster_is_forgotten_when_it_joins()
    {
        _actor.Tell(new BeginForwarding("v1", Outside with { Node = "h3" }), TestActor);
        Assert.NotNull(LastResort);

        _actor.Tell(Snapshots.Of(3, Plan.None, 1));
        Assert.Null(LastResort);
    }

    [Fact]
    public void Connections_continue_after_a_failed_backend_has_moved_the_vip()
    {
        var vip = Samples.Vips(1)[0] with { Requires = ["db"] };
        var actor = Start(HandoverActor.Props(new(Samples.Settings("h1", [vip])), Services.Moving));
        var moved = Cluster.Owning("h2", "v1").Reporting("h1", report => report with { FailedBackends = ["db"] });
        actor.Tell(Cluster);
        Kernel.Connections = 1;
        Services.Redundancy.Open(vip, 100);

        Lan.Join("h2").Open(vip, 200);
        actor.Tell(moved);
        Advance(TimeSpan.FromSeconds(15));
        actor.Tell(moved);

        Assert.NotEmpty(Services.Moves.Relay.DrainingAddresses);
        Assert.True(Kernel.Holds("v1"));
        Assert.DoesNotContain("abort v1", Kernel.Calls);
    }

    private IActorRef StartActor() => Start(HandoverActor.Props(new(Samples.Settings("h1", Samples.Vips(1))), Services.Moving));
}
