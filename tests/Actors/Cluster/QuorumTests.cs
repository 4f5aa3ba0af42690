using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Tests.Placement.Solver;

namespace HaActors.Actors.Tests.Cluster;

public sealed class QuorumTests
{
    private static readonly Plan First = PlacementPlanner.CreatePlan(PlannerInputs.Of(3, 3));

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(2, 1, true)]
    [InlineData(2, 2, false)]
    [InlineData(2, 3, false)]
    public void Leader_creates_a_placement_plan_only_if_a_majority_recognizes_it_as_leader(int leaderOfH2, int leaderOfH3, bool mayPlan)
    {
        var snapshot = Following(Following(Snapshots.Of(3), "h2", leaderOfH2), "h3", leaderOfH3);

        Assert.Equal(mayPlan, PlanningPolicy.MayPlan(snapshot, waited: true));
    }

    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(2, 2, true)]
    [InlineData(4, 2, false)]
    [InlineData(4, 3, true)]
    public void Exactly_half_of_the_members_elect_no_leader(int members, int votes, bool isElected)
    {
        var snapshot = Snapshots.Of(members);
        for (var node = 2; node <= members; node++)
            snapshot = Following(snapshot, $"h{node}", leader: node <= votes ? 1 : 2);

        Assert.Equal(isElected, Quorum.FindLeader(snapshot) is not null);
    }

    [Theory]
    [InlineData(1, ReachableShare.Minority)]
    [InlineData(2, ReachableShare.Half)]
    [InlineData(3, ReachableShare.Majority)]
    internal void Majority_of_four_seeds_needs_three_reachable_nodes(int reachable, ReachableShare share)
    {
        var seeds = Snapshots.Of(4).View.Nodes.Values.Select(node => node.Endpoint);

        Assert.Equal(share, Quorum.GetReachableShare(Snapshots.Of(reachable), [.. seeds]));
    }

    [Fact]
    public void Plan_from_a_node_that_is_not_the_leader_is_rejected()
    {
        var snapshot = Following(Following(Snapshots.Of(3, First, leader: 2), "h2", 2), "h3", 3);

        Assert.True(Quorum.IsEndorsedByLeader(snapshot, First with { Epoch = 2, Leader = AddressOf(2) }));
        Assert.False(Quorum.IsEndorsedByLeader(snapshot, First with { Epoch = 2, Leader = AddressOf(3) }));
    }

    [Fact]
    public void Plan_of_a_former_leader_is_accepted_if_the_current_leader_uses_it() =>
        Assert.True(Quorum.IsEndorsedByLeader(Snapshots.Of(3, First, leader: 2), First));

    [Fact]
    public void Leader_creates_no_plan_until_it_has_received_all_operator_commands_known_to_its_peers()
    {
        var drained = OperatorIntent.Empty.With(IntentKey.Drain, "h3", OperatorIntent.Drained);
        var snapshot = Snapshots.Of(3).Reporting("h2", report => report with { IntentDigest = drained.Digest });

        Assert.False(PlanningPolicy.MayPlan(snapshot, waited: false));
        Assert.True(PlanningPolicy.MayPlan(snapshot with { Intent = drained }, waited: false));
    }

    [Theory]
    [InlineData(true, ReachableShare.MajorityOfRemaining)]
    [InlineData(false, ReachableShare.Half)]
    internal void Node_that_left_gracefully_no_longer_counts_towards_the_quorum(bool hasLeft, ReachableShare share)
    {
        var snapshot = Snapshots.Of(1).With(AbsenceTable.Empty.WithLocalEntry("h2", "127.77.0.12:1", hasLeft, DateTimeOffset.UnixEpoch));

        Assert.Equal(share, Quorum.GetReachableShare(snapshot, ["127.77.0.11:1", "127.77.0.12:1"]));
    }

    private static string AddressOf(int node) => Snapshots.Of(3).View.Nodes[$"h{node}"].Address.ToString();

    private static ClusterSnapshot Following(ClusterSnapshot snapshot, string node, int leader) =>
        snapshot.Reporting(node, report => report with { Leader = AddressOf(leader) });
}
