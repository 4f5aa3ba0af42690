using System.Collections.Immutable;
using Akka.Cluster;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;
using HaActors.Net.Model.Vips;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Placement;

public sealed class FlapScoresTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public void Node_lost_three_times_in_a_row_is_flapping_until_its_score_decays()
    {
        var flaps = new FlapScores(new PlacementSettings(), _clock);
        for (var i = 0; i < 3; i++)
        {
            Assert.Empty(flaps.Nodes);
            Lose(flaps);
            _clock.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.Equal(["h2"], flaps.Nodes);
        _clock.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(["h2"], flaps.Nodes);
        _clock.Advance(TimeSpan.FromSeconds(40));
        Assert.Empty(flaps.Nodes);
    }

    [Fact]
    public void Infrequent_losses_do_not_count_as_flapping()
    {
        var flaps = new FlapScores(new PlacementSettings(), _clock);
        for (var i = 0; i < 20; i++)
        {
            Lose(flaps);
            _clock.Advance(TimeSpan.FromMinutes(2));
            Assert.Empty(flaps.Nodes);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Vip_handover_by_a_stopping_node_does_not_count_as_flapping(bool stopping)
    {
        var flaps = new FlapScores(new PlacementSettings(), _clock);
        var plan = PlacementPlanner.CreatePlan(PlannerInputs.Of(3, 3));
        var owner = plan.Owner("v1");
        var before = Snapshots.Of(3, plan).Reporting(owner, report => report with { Drained = stopping });
        var after = before.Owning(owner).Owning(plan.Rankings["v1"].Nodes[1], "v1");
        for (var i = 0; i < 5; i++)
            flaps.Observe(before, after);

        Assert.Equal(stopping ? [] : ["v1"], flaps.Vips);
    }

    [Fact]
    public void Graceful_leave_does_not_count_as_flapping()
    {
        var flaps = new FlapScores(new PlacementSettings(), _clock);
        for (var i = 0; i < 10; i++)
            flaps.Observe(Snapshots.Of(3), Snapshots.Of(3).With("h2", node => node with { Status = MemberStatus.Leaving }));

        Assert.Empty(flaps.Nodes);
    }

    [Fact]
    public void Repeated_backend_failures_count_as_flapping()
    {
        var flaps = new FlapScores(new PlacementSettings(), _clock);
        for (var i = 0; i < 3; i++)
            flaps.Observe(Snapshots.Of(3), Snapshots.Of(3).Reporting("h3", report => report with { FailedBackends = ["app"] }));

        Assert.Equal(["h3"], flaps.Nodes);
    }

    [Fact]
    public void Only_unplanned_owner_changes_count_as_vip_flapping()
    {
        var flaps = new FlapScores(new PlacementSettings(), _clock);
        var plan = Plan.None with
        {
            Epoch = 1,
            Leader = "l",
            Rankings = Plan.None.Rankings.Add("v1", new VipRanking(["h1", "h2"], "")).Add("v2", new VipRanking(["h2", "h1"], "")),
        };
        for (var i = 0; i < 3; i++)
        {
            var before = Snapshots.Of(2, plan).Owning("h1", "v1", "v2");
            flaps.Observe(before, before.Owning("h1").Owning("h2", "v1", "v2"));
        }

        Assert.Equal(["v1"], flaps.Vips);
    }

    [Fact]
    public void Threshold_of_0_disables_flap_detection()
    {
        var flaps = new FlapScores(new PlacementSettings { FlapThreshold = 0 }, _clock);
        for (var i = 0; i < 10; i++)
            Lose(flaps);

        Assert.Empty(flaps.Nodes);
    }

    [Fact]
    public void Peer_whose_reports_arrive_is_not_blamed_for_the_view_of_a_returning_node()
    {
        var flaps = new FlapScores(new PlacementSettings { FlapThreshold = 1 }, _clock);

        Lose(flaps, heard: ["h2", "h3"]);

        Assert.Empty(flaps.Nodes);
    }

    [Fact]
    public void Node_that_hears_no_majority_blames_no_peer()
    {
        var flaps = new FlapScores(new PlacementSettings { FlapThreshold = 1 }, _clock);

        Lose(flaps, heard: []);

        Assert.Empty(flaps.Nodes);
    }

    private void Lose(FlapScores flaps) => Lose(flaps, heard: ["h3"]);

    private void Lose(FlapScores flaps, string[] heard)
    {
        var whole = Snapshots.Of(3) with { ReceivedAt = heard.ToImmutableDictionary(node => node, _ => _clock.GetTimestamp()) };
        var split = whole.With("h2", node => node with { Reachable = false });
        flaps.Observe(whole, split);
        flaps.Observe(split, whole);
    }
}
