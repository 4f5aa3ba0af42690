using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Tests.Vip;

/// <summary>Which priority a node asks for, and when it has a move prepared.</summary>
public sealed class DesiredStateTests
{
    private static readonly byte First = RankPriority.Planned(0, 3);
    private static readonly byte Second = RankPriority.Planned(1, 3);
    private static readonly byte Third = RankPriority.Planned(2, 3);
    private static readonly byte Holding = OwnerPriority.Holding;
    private static readonly VipMessages.SetPreference FirstOfThree = new(First, First, "plan") { UntilPrepared = Second, Owner = "h2" };
    private static readonly VipMessages.SetPreference ThirdOfThree = new(Third, Holding, "plan");
    private static readonly VipMessages.SetPreference NotRanked = new(null, Holding, "not ranked");

    /// <summary>First of the ranking, and Master.</summary>
    private static DesiredState Owner => DesiredState.Nothing.Placed(FirstOfThree).Entered(VipState.Backup, false).Prepared(isAgreed: true).Entered(VipState.Master, false);

    [Fact]
    public void First_of_the_ranking_prepares_the_move_before_it_goes_above_the_owner()
    {
        var desired = DesiredState.Nothing.Placed(FirstOfThree).Entered(VipState.Backup, false);
        Assert.Equal((Second, Preparation.Asked), Of(desired));
        Assert.Equal((First, Preparation.Agreed), Of(desired.Prepared(isAgreed: true)));
    }

    [Fact]
    public void First_of_the_ranking_that_serves_worse_than_the_owner_stays_below_it()
    {
        var waiting = DesiredState.Nothing.Placed(FirstOfThree).Entered(VipState.Backup, false).Placed(FirstOfThree with { MustWait = true });

        // The answer to what was asked before.
        Assert.Equal((Second, Preparation.NotAsked), Of(waiting.Prepared(isAgreed: true)));
        Assert.Equal((Second, Preparation.Asked), Of(waiting.Placed(FirstOfThree)));
    }

    [Fact]
    public void Node_that_cannot_take_part_yet_prepares_nothing()
    {
        var desired = DesiredState.Nothing.Placed(FirstOfThree);
        Assert.Equal((Second, Preparation.NotAsked), Of(desired));
        Assert.Equal((Second, Preparation.NotAsked), Of(desired.Entered(VipState.Initialize, false)));
    }

    [Fact]
    public void Node_that_comes_back_prepares_after_the_preempt_delay()
    {
        var desired = DesiredState.Nothing.Placed(FirstOfThree).Entered(VipState.Backup, isDelayed: true);
        Assert.Equal((Second, Preparation.NotAsked), Of(desired));
        Assert.Equal((Second, Preparation.Asked), Of(desired.Undelayed()));
    }

    [Fact]
    public void Node_that_was_cut_off_prepares_anew_and_waits_for_the_owners_name()
    {
        var desired = Owner.Entered(VipState.Initialize, false);
        Assert.Equal((Second, Preparation.NotAsked), Of(desired));

        desired = desired.Entered(VipState.Backup, false);

        Assert.Equal((Second, Preparation.Asked), Of(desired));
        Assert.True(desired.WasCutOff);
    }

    [Fact]
    public void Node_that_lost_the_vip_to_a_better_one_need_not_wait_for_the_owners_name()
    {
        var relieved = Owner.Placed(NotRanked).Entered(VipState.Backup, false).Entered(VipState.Initialize, false);
        var desired = relieved.Placed(FirstOfThree).Entered(VipState.Backup, false);
        Assert.Equal((Second, Preparation.Asked), Of(desired));
        Assert.False(desired.WasCutOff);
    }

    [Fact]
    public void Master_that_is_no_longer_first_stays_above_all_others_until_it_is_relieved()
    {
        var desired = Owner.Placed(ThirdOfThree);
        Assert.Equal((Holding, Preparation.NotAsked), Of(desired));
        Assert.Equal((Third, Preparation.NotAsked), Of(desired.Entered(VipState.Backup, false)));
        Assert.Equal((Holding, Preparation.NotAsked), Of(desired.Unrelieved()));
    }

    [Fact]
    public void Owner_that_has_to_yield_falls_back_to_its_rank_after_the_timeout()
    {
        var desired = Owner.Placed(ThirdOfThree with { YieldsOnTimeout = true });

        Assert.Equal((Holding, Preparation.NotAsked), Of(desired));
        Assert.Equal((Third, Preparation.NotAsked), Of(desired.Unrelieved()));
        Assert.Equal((Holding, Preparation.NotAsked), Of(desired.Unrelieved().Placed(ThirdOfThree)));
    }

    [Theory]
    [InlineData("h2", false)]
    [InlineData(null, true)]
    public void First_node_stays_below_every_owner_without_the_agreement_of_a_known_one(string? owner, bool isAgreed)
    {
        var desired = DesiredState.Nothing.Placed(FirstOfThree with { Owner = owner }).Entered(VipState.Backup, false).Prepared(isAgreed);

        Assert.Equal((OwnerPriority.Claiming, Preparation.NotAgreed), Of(desired));
        Assert.Equal(owner is not null, desired.IsRetryPending);
    }

    [Fact]
    public void Agreement_expires_and_is_requested_again()
    {
        var expired = DesiredState.Nothing.Placed(FirstOfThree).Entered(VipState.Backup, false).Prepared(isAgreed: true).PreparationTimedOut();

        Assert.Equal((OwnerPriority.Claiming, Preparation.NotAgreed), Of(expired));
        Assert.Equal((Second, Preparation.Asked), Of(expired.Retried()));
    }

    [Fact]
    public void Agreement_does_not_carry_over_to_another_owner()
    {
        var agreed = DesiredState.Nothing.Placed(FirstOfThree).Entered(VipState.Backup, false).Prepared(isAgreed: true);

        Assert.Equal((Second, Preparation.Asked), Of(agreed.Placed(FirstOfThree with { Owner = "h3" })));
    }

    [Fact]
    public void Successor_of_a_dead_owner_is_protected_like_any_owner() => Assert.Equal(
        (Holding, Preparation.NotAsked),
        Of(DesiredState.Nothing.Placed(ThirdOfThree).Entered(VipState.Backup, false).Entered(VipState.Master, false)));

    [Fact]
    public void Successor_keeps_its_rank_until_a_better_one_has_had_time_to_take_over()
    {
        var successor = DesiredState.Nothing.Placed(ThirdOfThree).Entered(VipState.Backup, false)
            .Entered(VipState.Master, false, isFailover: true);

        Assert.Equal((Third, Preparation.NotAsked), Of(successor));
        Assert.Equal((Holding, Preparation.NotAsked), Of(successor.ElectionClosed()));
    }

    [Fact]
    public void Relief_is_asked_for_once_the_move_is_prepared_and_only_once()
    {
        var desired = DesiredState.Nothing.Placed(FirstOfThree with { IsRelief = true }).Entered(VipState.Backup, false);
        Assert.False(desired.Order!.IsRelief);
        desired = desired.Prepared(isAgreed: true);
        Assert.True(desired.Order!.IsRelief);
        Assert.Same(desired.Order, (desired = desired.Entered(VipState.Master, false)).Order);

        // Another has taken the VIP while this node could not be heard.
        Assert.False(desired.Entered(VipState.Backup, false).Prepared(isAgreed: true).Order!.IsRelief);
    }

    [Fact]
    public void Same_place_by_another_plan_changes_nothing() => Assert.Equal("plan", Owner.Placed(FirstOfThree with { Cause = "plan 2" }).Order?.Cause);

    [Fact]
    public void Vip_that_is_released_stays_so()
    {
        var desired = Owner.Released("shutdown");
        Assert.Equal(new VipOrder(null, "shutdown"), desired.Order);
        Assert.Equal(desired.Order, desired.Entered(VipState.Initialize, false).Placed(ThirdOfThree).Order);
    }

    private static (byte? Priority, Preparation Preparation) Of(DesiredState desired) => (desired.Order?.Priority, desired.Preparation);
}
