using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Tests.Intent;

namespace HaActors.Actors.Tests.Cluster;

public sealed class QuorumTests
{
    private static readonly Plan First = PlacementPlanner.Make(Worlds.Of(3, 3));

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(2, 1, true)]
    [InlineData(2, 2, false)]
    [InlineData(2, 3, false)]
    public void Leader_plans_only_if_a_majority_follows_it(int leaderOfH2, int leaderOfH3, bool mayPlan)
    {
        var picture = Following(Following(Pictures.Of(3), "h2", leaderOfH2), "h3", leaderOfH3);

        Assert.Equal(mayPlan, PlanningRules.MayPlan(picture, waited: true));
    }

    [Fact]
    public void Plan_of_another_leader_is_not_endorsed()
    {
        var picture = Following(Following(Pictures.Of(3, First, leader: 2), "h2", 2), "h3", 3);

        Assert.True(Quorum.Endorses(picture, First with { Epoch = 2, Leader = AddressOf(2) }));
        Assert.False(Quorum.Endorses(picture, First with { Epoch = 2, Leader = AddressOf(3) }));
    }

    [Fact]
    public void Plan_of_a_former_leader_is_endorsed_if_the_current_one_has_it() =>
        Assert.True(Quorum.Endorses(Pictures.Of(3, First, leader: 2), First));

    [Fact]
    public void Leader_waits_for_the_intent_that_its_peers_report()
    {
        var drained = OperatorIntent.Empty.With(IntentKey.Drain, "h3", OperatorIntent.Drained);
        var picture = Pictures.Of(3).Reporting("h2", report => report with { IntentDigest = drained.Digest });

        Assert.False(PlanningRules.MayPlan(picture, waited: false));
        Assert.True(PlanningRules.MayPlan(picture with { Intent = drained }, waited: false));
    }

    [Theory]
    [InlineData(true, SiteShare.Majority)]
    [InlineData(false, SiteShare.Half)]
    internal void Node_that_left_in_order_does_not_count_for_the_majority(bool hasLeft, SiteShare share)
    {
        var picture = Pictures.Of(1).With(AbsenceTable.Empty.Saying("h2", "127.77.0.12:1", hasLeft, DateTimeOffset.UnixEpoch));

        Assert.Equal(share, Quorum.Share(picture, ["127.77.0.11:1", "127.77.0.12:1"]));
    }

    private static string AddressOf(int node) => Pictures.Of(3).View.Nodes[$"h{node}"].Address.ToString();

    private static ClusterPicture Following(ClusterPicture picture, string node, int leader) =>
        picture.Reporting(node, report => report with { Leader = AddressOf(leader) });
}
