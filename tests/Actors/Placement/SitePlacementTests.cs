using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Actors.Tests.Serving;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Placement;

/// <summary>A VIP without requires prefers the node that serves more of its sites. h1 owns it at first.</summary>
public sealed class SitePlacementTests : VirtualTimeTest
{
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(7);

    private static readonly ClusterSnapshot Healthy =
        Snapshots.Of(2, PlacementPlanner.CreatePlan(PlannerInputs.Of(2, 1))).Failing("h1", "").Failing("h2", "");

    [Theory]
    [InlineData("abc", "", "h2")]
    [InlineData("a", "", "h2")]
    [InlineData("ab", "c", "h1")]
    [InlineData("ab", "a", "h2")]
    [InlineData("a", "a", "h1")]
    [InlineData("abc", "abc", "h1")]
    [InlineData("a", "b", "h1")]
    [InlineData("a", "bc", "h1")]
    public void Vip_moves_only_if_it_gains_a_site_and_loses_none(string first, string second, string owner) =>
        Assert.Equal(owner, OwnerAfter(Healthy.Failing("h1", first).Failing("h2", second)));

    [Fact]
    public void Server_that_dies_moves_nothing_although_the_owner_notices_first()
    {
        var planner = StartPlanner(SampleSites.Settings);

        planner.Tell(Healthy.Failing("h1", "abc"));
        Advance(TimeSpan.FromSeconds(4));
        planner.Tell(Healthy.Failing("h1", "abc").Failing("h2", "abc"));
        Advance(Settled);

        Assert.All(Received<GossipMessages.PlanMade>(), made => Assert.Equal("h1", made.Plan.Rankings["v1"].Nodes[0]));
    }

    [Theory]
    [InlineData("postgres", "h2")]
    [InlineData(null, "h1")]
    public void Service_moves_the_vip_but_a_plain_frontend_does_not(string? protocol, string owner) =>
        Assert.Equal(owner, OwnerAfter(Healthy.Failing("h1", "a"), SampleSites.OnlyFrontend(protocol)));

    [Fact]
    public void Vip_stays_if_the_move_would_trade_a_site_for_a_service()
    {
        var service = SampleSites.OnlyFrontend("postgres").Frontends[0] with { Name = "db" };
        var sites = SampleSites.Settings.Frontends[0] with { Backend = "b" };
        var settings = SampleSites.Settings with { Frontends = [sites, service], Sites = SampleSites.Settings.Sites[1..] };

        Assert.Equal("h1", OwnerAfter(Healthy.Failing("h1", "a").Failing("h2", "b"), settings));
    }

    [Theory]
    [InlineData("b", "h1")]
    [InlineData("ab", "h2")]
    public void Vip_stays_if_the_move_would_lose_a_plain_frontend(string failedOnOwner, string owner)
    {
        var plain = SampleSites.OnlyFrontend(null);
        var service = plain.Frontends[0] with { Name = "db", Backend = "b", ServiceProtocol = "postgres" };
        var settings = plain with { Frontends = plain.Frontends.Add(service) };

        Assert.Equal(owner, OwnerAfter(Healthy.Failing("h1", failedOnOwner).Failing("h2", "a"), settings));
    }

    [Fact]
    public void Switchover_moves_nothing_although_the_owner_notices_last()
    {
        var planner = StartPlanner(SampleSites.OnlyFrontend("postgres"));

        planner.Tell(Healthy.Failing("h1", "a").Failing("h2", "a"));
        Advance(Settled);
        planner.Tell(Healthy.Failing("h1", "a"));
        Advance(TimeSpan.FromSeconds(4));
        planner.Tell(Healthy);
        Advance(Settled);

        Assert.All(Received<GossipMessages.PlanMade>(), made => Assert.Equal("h1", made.Plan.Rankings["v1"].Nodes[0]));
    }

    [Fact]
    public void Node_that_has_not_checked_the_site_is_no_better() =>
        Assert.Equal("h1", OwnerAfter(Snapshots.Of(2, Healthy.Plan).Failing("h1", "a")));

    [Fact]
    public void Drained_node_is_no_better() => Assert.Equal(
        "h1", OwnerAfter(Healthy.Failing("h1", "abc") with { Intent = OperatorIntent.Empty.With(IntentKey.Drain, "h2", "drained") }));

    [Theory]
    [InlineData("ab", "h1")]
    [InlineData("abc", "h2")]
    public void Pin_holds_while_its_node_serves_any_site(string failed, string owner) => Assert.Equal(
        owner, OwnerAfter(Healthy.Failing("h1", failed) with { Intent = OperatorIntent.Empty.With(IntentKey.Pin, "v1", "h1") }));

    [Fact]
    public void Vip_with_requires_follows_only_those_backends() => Assert.Equal(
        "h1",
        OwnerAfter(
            Healthy.Failing("h1", "b"), SampleSites.Settings with { Vips = [SampleSites.Settings.Vips[0] with { Requires = ["a"] }] }));

    [Fact]
    public void Move_to_a_node_that_serves_no_site_is_refused()
    {
        Assert.Equal("h2 cannot serve a.test, b.test, c.test", Refusal("abc"));
        Assert.Null(Refusal("ab"));

        static string? Refusal(string failed) =>
            PlanningPolicy.ValidateMove(Healthy.Failing("h2", failed), SampleSites.Settings, "v1", "h2");
    }

    private IActorRef StartPlanner(NodeConfiguration settings) => Start(PlannerActor.Props(settings, Timings, Clock, Services.Outside));

    private string OwnerAfter(ClusterSnapshot snapshot, NodeConfiguration? settings = null)
    {
        StartPlanner(settings ?? SampleSites.Settings).Tell(snapshot);
        Advance(Settled);
        var plan = Received<GossipMessages.PlanMade>().LastOrDefault()?.Plan ?? snapshot.Plan;
        return plan.Rankings["v1"].Nodes[0];
    }
}
