using HaActors.Actors.Placement;
using HaActors.Actors.Vip.Ownership;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Tests.Vip.Ownership;

/// <summary>Which priority a node requests, and when it prepares a move.</summary>
public sealed class OwnershipStateTests
{
    private static readonly byte First = RankPriority.ForPlannedRank(0, 3);
    private static readonly byte Second = RankPriority.ForPlannedRank(1, 3);
    private static readonly byte Third = RankPriority.ForPlannedRank(2, 3);
    private static readonly byte Holding = OwnerPriority.Holding;
    private static readonly Assignment FirstOfThree = new(VipRole.First, Second, "plan") { Owner = "h2" };
    private static readonly Assignment ThirdOfThree = new(VipRole.Successor, Third, "plan");
    private static readonly Assignment NotRanked = new(VipRole.Unranked, 0, "not ranked");

    /// <summary>First of the ranking, and Master.</summary>
    private static OwnershipState Owner =>
        OwnershipState.Initial.With(FirstOfThree)
            .OnBackup()
            .OnPrepared(isAgreed: true)
            .OnMaster();

    [Fact]
    public void Top_ranked_backup_raises_its_priority_only_after_the_owner_agrees_to_the_handover()
    {
        var state = OwnershipState.Initial.With(FirstOfThree).OnBackup();
        Assert.Equal((Second, OwnershipPhase.Requested), Of(state));
        Assert.Equal((First, OwnershipPhase.Agreed), Of(state.OnPrepared(isAgreed: true)));
    }

    [Fact]
    public void Agreement_outlasts_the_report_that_the_owner_has_yielded_but_not_another_owner()
    {
        var state = OwnershipState.Initial.With(FirstOfThree).OnBackup().OnPrepared(isAgreed: true);

        state = state.With(FirstOfThree with { Owner = null });

        Assert.Equal((First, OwnershipPhase.Agreed), Of(state));
        Assert.Equal((Second, OwnershipPhase.Requested), Of(state.With(FirstOfThree with { Owner = "h3" })));
        Assert.Equal(OwnershipPhase.NotAgreed, state.OnTimeout().Phase);
    }

    [Fact]
    public void Top_ranked_backup_that_is_not_ready_keeps_a_lower_priority_and_requests_no_handover()
    {
        var waiting = OwnershipState.Initial.With(FirstOfThree)
            .OnBackup()
            .With(FirstOfThree with { Role = VipRole.Waiting });

        // A late reply to the earlier request.
        Assert.Equal((Second, OwnershipPhase.Standby), Of(waiting.OnPrepared(isAgreed: true)));
        Assert.Equal((Second, OwnershipPhase.Requested), Of(waiting.With(FirstOfThree)));
    }

    [Fact]
    public void Node_requests_no_handover_before_it_enters_the_backup_state()
    {
        var state = OwnershipState.Initial.With(FirstOfThree);
        Assert.Equal((Second, OwnershipPhase.Stopped), Of(state));
        Assert.Equal((Second, OwnershipPhase.Stopped), Of(state.OnStopped()));
    }

    [Fact]
    public void Returning_node_requests_the_handover_after_the_preempt_delay()
    {
        var state = OwnershipState.Initial.With(FirstOfThree).OnBackup(isDelayed: true);
        Assert.Equal((Second, OwnershipPhase.Delayed), Of(state));
        Assert.Equal((Second, OwnershipPhase.Requested), Of(state.OnTimeout()));
    }

    [Fact]
    public void Former_master_that_returns_as_backup_is_marked_as_cut_off_from_the_network_and_requests_a_handover()
    {
        var state = Owner.OnStopped();
        Assert.Equal((Second, OwnershipPhase.Stopped), Of(state));

        state = state.OnBackup();

        Assert.Equal((Second, OwnershipPhase.Requested), Of(state));
        Assert.True(state.IsReturning);
    }

    [Fact]
    public void Preempted_master_is_not_marked_as_cut_off_from_the_network_when_it_requests_the_vip_again()
    {
        var relieved = Owner.With(NotRanked).OnBackup().OnStopped();
        var state = relieved.With(FirstOfThree).OnBackup();
        Assert.Equal((Second, OwnershipPhase.Requested), Of(state));
        Assert.False(state.IsReturning);
    }

    [Fact]
    public void Demoted_master_keeps_a_high_priority_until_it_becomes_backup()
    {
        var state = Owner.With(ThirdOfThree);
        Assert.Equal((Holding, OwnershipPhase.Owning), Of(state));
        Assert.Equal((Third, OwnershipPhase.Standby), Of(state.OnBackup()));
        Assert.Equal((Holding, OwnershipPhase.Owning), Of(state.OnTimeout()));
    }

    [Fact]
    public void Master_that_must_yield_lowers_its_priority_after_the_handover_timeout()
    {
        var state = Owner.With(ThirdOfThree with { Tenure = Tenure.UntilTimeout });

        Assert.Equal((Holding, OwnershipPhase.Owning), Of(state));
        Assert.Equal((Third, OwnershipPhase.Yielding), Of(state.OnTimeout()));
        Assert.Equal((Holding, OwnershipPhase.Owning), Of(state.OnTimeout().With(ThirdOfThree)));
    }

    [Theory]
    [InlineData("h2", false)]
    [InlineData(null, true)]
    public void Top_ranked_backup_stays_below_master_priority_unless_a_known_owner_agrees_to_the_handover(string? owner, bool isAgreed)
    {
        var state = OwnershipState.Initial.With(FirstOfThree with { Owner = owner })
            .OnBackup()
            .OnPrepared(isAgreed);

        Assert.Equal((OwnerPriority.Claiming, OwnershipPhase.NotAgreed), Of(state));
        Assert.Equal(owner is not null, state.HasTimeout);
    }

    [Fact]
    public void Handover_agreement_expires_and_is_requested_again()
    {
        var expired = OwnershipState.Initial.With(FirstOfThree)
            .OnBackup()
            .OnPrepared(isAgreed: true)
            .OnTimeout();

        Assert.Equal((OwnerPriority.Claiming, OwnershipPhase.NotAgreed), Of(expired));
        Assert.Equal((Second, OwnershipPhase.Requested), Of(expired.OnTimeout()));
    }

    [Fact]
    public void Handover_is_requested_again_when_the_vip_owner_changes()
    {
        var agreed = OwnershipState.Initial.With(FirstOfThree).OnBackup().OnPrepared(isAgreed: true);

        Assert.Equal((Second, OwnershipPhase.Requested), Of(agreed.With(FirstOfThree with { Owner = "h3" })));
    }

    [Fact]
    public void Backup_that_becomes_master_raises_its_priority_to_hold_the_vip() => Assert.Equal(
        (Holding, OwnershipPhase.Owning),
        Of(
            OwnershipState.Initial.With(ThirdOfThree)
                .OnBackup()
                .OnMaster()));

    [Fact]
    public void New_master_raises_its_priority_only_after_the_failover_election_has_ended()
    {
        var successor = OwnershipState.Initial.With(ThirdOfThree).OnBackup()
            .OnMaster(isFailover: true);

        Assert.Equal((Third, OwnershipPhase.Elected), Of(successor));
        Assert.Equal((Holding, OwnershipPhase.Owning), Of(successor.OnTimeout()));
    }

    [Fact]
    public void Top_ranked_node_that_takes_over_by_failover_gets_full_priority_only_after_the_election()
    {
        var waiting = OwnershipState.Initial.With(FirstOfThree with { Role = VipRole.Waiting }).OnBackup();

        var master = waiting.OnMaster(isFailover: true);

        Assert.Equal((OwnerPriority.Claiming, OwnershipPhase.Elected), Of(master));
        Assert.Equal((First, OwnershipPhase.Owning), Of(master.OnTimeout()));
    }

    [Fact]
    public void Forced_preemption_is_requested_once_after_the_move_is_prepared()
    {
        var state = OwnershipState.Initial.With(FirstOfThree with { IsForcedMove = true }).OnBackup();
        Assert.False(state.ForcesPreemption);
        state = state.OnPrepared(isAgreed: true);
        Assert.True(state.ForcesPreemption);
        state = state.OnMaster();

        // Another node took the VIP while this node was cut off.
        Assert.False(state.OnBackup().OnPrepared(isAgreed: true).ForcesPreemption);
    }

    [Fact]
    public void New_plan_with_the_same_rank_issues_no_new_command() =>
        Assert.Equal("plan", Owner.With(FirstOfThree with { Cause = "plan 2" }).Assignment?.Cause);

    [Fact]
    public void Released_vip_is_not_reactivated_by_a_later_state_or_rank_change()
    {
        var state = Owner.OnReleased();
        Assert.Null(state.Priority);
        Assert.Null(state.OnStopped().With(ThirdOfThree).Priority);
    }

    private static (byte? Priority, OwnershipPhase Phase) Of(OwnershipState state) =>
        (state.Priority, state.Phase);
}
