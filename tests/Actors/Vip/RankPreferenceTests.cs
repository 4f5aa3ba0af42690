using HaActors.Actors.Model;
using HaActors.Actors.Vip;

namespace HaActors.Actors.Tests.Vip;

public sealed class RankPreferenceTests
{
    private static readonly VipRanking Ranking = new(["h1", "h2", "h3"], "test");

    [Fact]
    public void Top_ranked_node_uses_the_priority_of_the_second_ranked_node_until_the_vip_move_is_prepared()
    {
        var first = RankPreference.FromPlan(Plan.None, Ranking, "h1");

        // With a higher priority it would take the VIP unprepared; with a lower one it would lose a VIP that it has just acquired.
        Assert.Equal(RankPreference.FromPlan(Plan.None, Ranking, "h2").Priority, first.UntilPrepared);
    }

    [Fact]
    public void Demoted_master_has_a_priority_between_the_first_and_second_ranked_nodes()
    {
        var owner = RankPreference.FromPlan(Plan.None, Ranking, "h3");

        Assert.True(owner.WhileMaster < RankPreference.FromPlan(Plan.None, Ranking, "h1").Priority);
        Assert.True(owner.WhileMaster > RankPreference.FromPlan(Plan.None, Ranking, "h2").Priority);
    }
}
