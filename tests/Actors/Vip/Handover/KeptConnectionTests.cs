using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Model.Vips;
using HaActors.Net.Relay;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Vip.Handover;

/// <summary>h2 has taken v1 without an order, and h1 keeps three connections to port 80.</summary>
public sealed class KeptConnectionTests : VirtualTimeTest
{
    private static readonly VipSettings Vip = Samples.Vip("v1") with { DrainTimeout = TimeSpan.FromSeconds(4) };

    private static readonly ClusterSnapshot Cluster = Snapshots.Of(2).Owning("h2", "v1")
        .Reporting("h2", report => report with { Relay = [new RelayEndpoint("v1", "v1", 12, 12, "")] });

    private readonly IActorRef _actor;

    public KeptConnectionTests()
    {
        _actor = Start(HandoverActor.Props(new(Samples.Settings("h1", [Vip]) with { Frontends = [] }), Services.Moving));
        _actor.Tell(Cluster);
        ((FakeHandover)Services.Handover).Connections = 3;
        Services.Redundancy.Open(Vip, 100);
        Lan.Join("h2").Open(Vip, 200);
        Advance(TimeSpan.FromSeconds(2));
    }

    private ConnectionRelay Relay => Services.Moves.Relay;

    [Theory]
    [InlineData(80, false)]
    [InlineData(443, true)]
    public void Status_lists_them_and_warns_only_if_another_program_has_them_after_the_timeout(int frontendPort, bool warns)
    {
        Relay.AddFrontendPorts([frontendPort]);
        Assert.True(Assert.Single(ListProblems()).IsExpected);

        Advance(Vip.DrainTimeout);

        Assert.Equal(warns, ListProblems().Any(row => !row.IsExpected && row.Text.Contains("ha.vips.v1.drain-timeout = 0s")));
        Assert.Equal(0, Relay.ResetConnections);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 3)]
    public void Pin_resets_them_after_the_timeout_unless_a_drill_has_set_it(bool isDrill, int resets)
    {
        var pinned = OperatorIntent.Empty.With(IntentKey.Pin, "v1", "h2");

        _actor.Tell(Cluster with { Intent = isDrill ? pinned.With(IntentKey.DrillPin, "v1", "(none)") : pinned });
        Advance(Vip.DrainTimeout * 2);

        Assert.Equal(resets, Relay.ResetConnections);
    }

    [Fact]
    public void Rename_keeps_them()
    {
        Relay.Configure([Vip with { Name = "web" }], TimeSpan.FromSeconds(3));

        Assert.Equal(new VipConnections("web", 3), Assert.Single(Relay.Connections));
    }

    [Fact]
    public void Reload_with_a_timeout_of_zero_resets_them()
    {
        Relay.Configure([Vip with { DrainTimeout = TimeSpan.Zero }], TimeSpan.FromSeconds(3));

        Assert.Equal(3, Relay.ResetConnections);
    }

    private IEnumerable<StatusMessages.ProblemRow> ListProblems()
    {
        var snapshot = Cluster.Reporting("h1", report => report with { Kept = Relay.Draining, Connections = Relay.Connections });
        return FormerOwnerProblems.Find(new(Samples.Settings("h1", [Vip]), snapshot, SegmentSnapshot.Empty, Clock));
    }
}
