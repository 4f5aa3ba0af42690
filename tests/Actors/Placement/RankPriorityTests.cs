using HaActors.Actors.Placement;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Tests.Placement;

public sealed class RankPriorityTests
{
    [Theory]
    [InlineData(0, 1, 254)]
    [InlineData(0, 3, 254)]
    [InlineData(1, 3, 214)]
    [InlineData(2, 3, 174)]
    [InlineData(4, 5, 102)]
    [InlineData(63, 64, 128)]
    [InlineData(255, 256, 101)]
    public void Rank_in_a_plan_maps_to_the_expected_vrrp_priority(int rank, int nodes, byte priority) =>
        Assert.Equal(priority, RankPriority.ForPlannedRank(rank, nodes));

    [Theory]
    [InlineData(0, 3, 100)]
    [InlineData(1, 3, 60)]
    [InlineData(63, 64, 37)]
    public void Fallback_rank_maps_to_the_expected_vrrp_priority(int rank, int nodes, byte priority) =>
        Assert.Equal(priority, RankPriority.ForFallbackRank(rank, nodes));

    [Fact]
    public void Every_priority_from_a_plan_is_higher_than_every_fallback_priority()
    {
        for (var nodes = 1; nodes <= 256; nodes++)
        {
            Assert.True(RankPriority.ForPlannedRank(nodes - 1, nodes) > RankPriority.ForFallbackRank(0, nodes));
        }
    }

    [Fact]
    public void Backup_priority_stays_below_the_range_reserved_for_masters() => Assert.All(
        Enumerable.Range(2, 255),
        nodes => Assert.InRange(RankPriority.ForPlannedRank(1, nodes), RankPriority.LowestPlanned, OwnerPriority.MaxBackup));

    [Theory]
    [InlineData(4)]
    [InlineData(256)]
    public void Lowest_fallback_priority_is_greater_than_1(int nodes) =>
        Assert.True(RankPriority.ForFallbackRank(nodes - 1, nodes) > 1);

    [Fact]
    public void Planned_priorities_are_distinct_and_descending_for_up_to_149_nodes()
    {
        for (var nodes = 2; nodes <= 149; nodes++)
        {
            var priorities = Enumerable.Range(0, nodes).Select(rank => RankPriority.ForPlannedRank(rank, nodes)).ToList();
            Assert.Equal(priorities.Distinct().OrderDescending(), priorities);
        }
    }
}
