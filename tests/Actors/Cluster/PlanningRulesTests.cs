using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Cluster;

public sealed class PlanningRulesTests
{
    private static readonly Plan Plan = PlacementPlanner.Make(Worlds.Of(3, 3) with
    {
        Owners = ImmutableDictionary<string, string>.Empty.Add("v1", "h1").Add("v2", "h2").Add("v3", "h3"),
    });

    [Fact]
    public void Stopping_node_s_claim_gives_way_to_anybody_else_s()
    {
        var picture = Pictures.Of(3, Plan).Owning("h1", "v1", "v2");
        Assert.Equal("h2", picture.Owners()["v2"]);
        picture = picture.Reporting("h2", report => report with { Drained = true });
        Assert.Equal("h1", picture.Owners()["v2"]);
    }

    [Fact]
    public void Cluster_is_complete_when_every_seed_and_every_former_member_is_there()
    {
        var settings = Samples.Settings("h1", Samples.Vips(2)) with { Seeds = ["127.77.0.11:1", "127.77.0.12:1"] };
        var absent = AbsenceTable.Empty.Saying("h3", "127.77.0.13:1", true, DateTimeOffset.UnixEpoch);

        Assert.False(PlanningRules.IsComplete(Pictures.Of(1), settings));
        Assert.True(PlanningRules.IsComplete(Pictures.Of(2), settings));
        Assert.False(PlanningRules.IsComplete(Pictures.Of(2).With(absent), settings));
        Assert.True(PlanningRules.IsComplete(Pictures.Of(3).With(absent), settings));
        Assert.False(PlanningRules.IsComplete(Pictures.Of(2), settings with { Seeds = [] }));
    }

    [Fact]
    public void Cluster_is_not_complete_before_each_required_backend_has_a_usable_server_or_has_failed()
    {
        var vips = Samples.Vips(1).Select(vip => vip with { Requires = ["app"] });
        var settings = Samples.Settings("h1", [.. vips]) with { Seeds = ["127.77.0.11:1"] };
        var picture = Pictures.Of(1);

        Assert.False(PlanningRules.IsComplete(picture, settings));
        Assert.False(PlanningRules.IsComplete(picture.With(Said("starting")), settings));
        Assert.False(PlanningRules.IsComplete(picture.With(Said("down")), settings));
        Assert.True(PlanningRules.IsComplete(picture.With(Said("up")), settings));
        Assert.True(PlanningRules.IsComplete(picture.Reporting("h1", report => report with { FailedBackends = ["app"] }), settings));
        Assert.True(PlanningRules.IsComplete(picture, settings with { Backends = [Samples.Backend with { Servers = [] }] }));
    }

    private static ClusterMessages.HealthReport Said(string state) =>
        new("h1", 1, 1, "app", [new ClusterMessages.ServerVerdict("s1", state, "L4OK", "", 1, 0)]);

    [Theory]
    [InlineData(false, "h2")]
    [InlineData(true, "h1")]
    public void Young_move_counts_as_done_unless_it_is_to_a_node_that_stops(bool stopping, string owner)
    {
        var picture = Pictures.Of(3, Plan).Owning("h1", "v1", "v2").Owning("h2").Reporting("h2", report => report with { Drained = stopping });
        Assert.Equal(owner, InputFrom(picture, moving: true).Owners["v2"]);
    }

    [Fact]
    public void Node_without_a_link_for_an_address_is_not_to_get_it()
    {
        // h2 has lost v2 to h1 with the link, and h1 is to be emptied: h2 could have v1, which stands on another interface.
        var picture = Pictures.Of(3, Plan).Owning("h1", "v1", "v2").Owning("h2").Idle("h2", "v2");
        var input = InputFrom(picture).With("h1", node => node with { Drained = true });

        var plan = PlacementPlanner.Make(input);

        Assert.Equal(("h2", "h3"), (plan.Owner("v1"), plan.Owner("v2")));
        Assert.Contains("h2 has no link for it", PlanningRules.RefuseMove(picture, Settings, "v2", "h2"));
        Assert.Null(PlanningRules.RefuseMove(picture, Settings, "v1", "h2"));
    }

    [Fact]
    public void Link_of_an_address_that_goes_is_worth_a_new_plan()
    {
        var picture = Pictures.Of(3, Plan);
        Assert.NotEqual(PlanningRules.Trigger(InputFrom(picture), 1, []), PlanningRules.Trigger(InputFrom(picture.Idle("h2", "v2")), 1, []));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void New_owner_triggers_a_plan_only_without_preemption(bool preempt)
    {
        var before = InputFrom(Pictures.Of(3, Plan)) with { Vips = [.. Settings.Vips.Select(vip => vip with { Preempt = preempt })] };
        var after = before with { Owners = before.Owners.SetItem("v1", "h2") };

        Assert.Equal(preempt, PlanningRules.Trigger(before, 1, []) == PlanningRules.Trigger(after, 1, []));
    }

    private static ServiceSettings Settings => Samples.Settings("h1", Samples.Vips(3));

    private static PlannerInput InputFrom(ClusterPicture picture, bool moving = false) =>
        PlanningRules.InputFrom(picture, Settings, PlanOrders.Of(Plan), new FlapScores(new PlacementSettings(), new HandClock()), moving);
}
