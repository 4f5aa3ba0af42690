using HaActors.Actors.Messages;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Tests.Vip;

/// <summary>Which priority a node requests, and when it prepares a move.</summary>
public sealed class DesiredStateTests
{
    private static readonly byte First = RankPriority.ForPlannedRank(0, 3);
    private static readonly byte Second = RankPriority.ForPlannedRank(1, 3);
    private static readonly byte Third = RankPriority.ForPlannedRank(2, 3);
    private static readonly byte Holding = OwnerPriority.Holding;
    private static readonly VipMessages.SetPreference FirstOfThree = new(First, First, "plan") { UntilPrepared = Second, Owner = "h2" };
    private static readonly VipMessages.SetPreference ThirdOfThree = new(Third, Holding, "plan");
    private static readonly VipMessages.SetPreference NotRanked = new(null, Holding, "not ranked");

    /// <summary>First of the ranking, and Master.</summary>
    private static DesiredState Owner =>
        DesiredState.Initial.WithPreference(FirstOfThree)
            .OnStateEntered(VipState.Backup, false)
            .OnPrepared(isAgreed: true)
            .OnStateEntered(VipState.Master, false);

    [Fact]
    public void Top_ranked_backup_raises_its_priority_only_after_the_owner_agrees_to_the_handover()
    {
        var desired = DesiredState.Initial.WithPreference(FirstOfThree).OnStateEntered(VipState.Backup, false);
        Assert.Equal((Second, PreparationState.Requested), Of(desired));
        Assert.Equal((First, PreparationState.Agreed), Of(desired.OnPrepared(isAgreed: true)));
    }

    [Fact]
    public void Top_ranked_backup_that_is_not_ready_keeps_a_lower_priority_and_requests_no_handover()
    {
        var waiting = DesiredState.Initial.WithPreference(FirstOfThree)
            .OnStateEntered(VipState.Backup, false)
            .WithPreference(FirstOfThree with { MustWait = true });

        // A late reply to the earlier request.
        Assert.Equal((Second, PreparationState.NotRequested), Of(waiting.OnPrepared(isAgreed: true)));
        Assert.Equal((Second, PreparationState.Requested), Of(waiting.WithPreference(FirstOfThree)));
    }

    [Fact]
    public void Node_requests_no_handover_before_it_enters_the_backup_state()
    {
        var desired = DesiredState.Initial.WithPreference(FirstOfThree);
        Assert.Equal((Second, PreparationState.NotRequested), Of(desired));
        Assert.Equal((Second, PreparationState.NotRequested), Of(desired.OnStateEntered(VipState.Initialize, false)));
    }

    [Fact]
    public void Returning_node_requests_the_handover_after_the_preempt_delay()
    {
        var desired = DesiredState.Initial.WithPreference(FirstOfThree).OnStateEntered(VipState.Backup, isDelayed: true);
        Assert.Equal((Second, PreparationState.NotRequested), Of(desired));
        Assert.Equal((Second, PreparationState.Requested), Of(desired.OnPreemptDelayElapsed()));
    }

    [Fact]
    public void Former_master_that_returns_as_backup_is_marked_as_cut_off_from_the_network_and_requests_a_handover()
    {
        var desired = Owner.OnStateEntered(VipState.Initialize, false);
        Assert.Equal((Second, PreparationState.NotRequested), Of(desired));

        desired = desired.OnStateEntered(VipState.Backup, false);

        Assert.Equal((Second, PreparationState.Requested), Of(desired));
        Assert.True(desired.WasCutOff);
    }

    [Fact]
    public void Preempted_master_is_not_marked_as_cut_off_from_the_network_when_it_requests_the_vip_again()
    {
        var relieved = Owner.WithPreference(NotRanked).OnStateEntered(VipState.Backup, false).OnStateEntered(VipState.Initialize, false);
        var desired = relieved.WithPreference(FirstOfThree).OnStateEntered(VipState.Backup, false);
        Assert.Equal((Second, PreparationState.Requested), Of(desired));
        Assert.False(desired.WasCutOff);
    }

    [Fact]
    public void Demoted_master_keeps_a_high_priority_until_it_becomes_backup()
    {
        var desired = Owner.WithPreference(ThirdOfThree);
        Assert.Equal((Holding, PreparationState.NotRequested), Of(desired));
        Assert.Equal((Third, PreparationState.NotRequested), Of(desired.OnStateEntered(VipState.Backup, false)));
        Assert.Equal((Holding, PreparationState.NotRequested), Of(desired.OnHandoverTimeout()));
    }

    [Fact]
    public void Master_that_must_yield_lowers_its_priority_after_the_handover_timeout()
    {
        var desired = Owner.WithPreference(ThirdOfThree with { YieldsOnTimeout = true });

        Assert.Equal((Holding, PreparationState.NotRequested), Of(desired));
        Assert.Equal((Third, PreparationState.NotRequested), Of(desired.OnHandoverTimeout()));
        Assert.Equal((Holding, PreparationState.NotRequested), Of(desired.OnHandoverTimeout().WithPreference(ThirdOfThree)));
    }

    [Theory]
    [InlineData("h2", false)]
    [InlineData(null, true)]
    public void Top_ranked_backup_stays_below_master_priority_unless_a_known_owner_agrees_to_the_handover(string? owner, bool isAgreed)
    {
        var desired = DesiredState.Initial.WithPreference(FirstOfThree with { Owner = owner })
            .OnStateEntered(VipState.Backup, false)
            .OnPrepared(isAgreed);

        Assert.Equal((OwnerPriority.Claiming, PreparationState.NotAgreed), Of(desired));
        Assert.Equal(owner is not null, desired.IsRetryPending);
    }

    [Fact]
    public void Handover_agreement_expires_and_is_requested_again()
    {
        var expired = DesiredState.Initial.WithPreference(FirstOfThree)
            .OnStateEntered(VipState.Backup, false)
            .OnPrepared(isAgreed: true)
            .OnPreparationTimeout();

        Assert.Equal((OwnerPriority.Claiming, PreparationState.NotAgreed), Of(expired));
        Assert.Equal((Second, PreparationState.Requested), Of(expired.OnRetryDue()));
    }

    [Fact]
    public void Handover_is_requested_again_when_the_vip_owner_changes()
    {
        var agreed = DesiredState.Initial.WithPreference(FirstOfThree).OnStateEntered(VipState.Backup, false).OnPrepared(isAgreed: true);

        Assert.Equal((Second, PreparationState.Requested), Of(agreed.WithPreference(FirstOfThree with { Owner = "h3" })));
    }

    [Fact]
    public void Backup_that_becomes_master_raises_its_priority_to_hold_the_vip() => Assert.Equal(
        (Holding, PreparationState.NotRequested),
        Of(
            DesiredState.Initial.WithPreference(ThirdOfThree)
                .OnStateEntered(VipState.Backup, false)
                .OnStateEntered(VipState.Master, false)));

    [Fact]
    public void New_master_raises_its_priority_only_after_the_failover_election_has_ended()
    {
        var successor = DesiredState.Initial.WithPreference(ThirdOfThree).OnStateEntered(VipState.Backup, false)
            .OnStateEntered(VipState.Master, false, isFailover: true);

        Assert.Equal((Third, PreparationState.NotRequested), Of(successor));
        Assert.Equal((Holding, PreparationState.NotRequested), Of(successor.OnElectionClosed()));
    }

    [Fact]
    public void Top_ranked_node_that_takes_over_by_failover_gets_full_priority_only_after_the_election()
    {
        var waiting = DesiredState.Initial.WithPreference(FirstOfThree with { MustWait = true }).OnStateEntered(VipState.Backup, false);

        var master = waiting.OnStateEntered(VipState.Master, false, isFailover: true);

        Assert.Equal((OwnerPriority.Claiming, PreparationState.NotRequested), Of(master));
        Assert.Equal((First, PreparationState.NotRequested), Of(master.OnElectionClosed()));
    }

    [Fact]
    public void Forced_preemption_is_requested_once_after_the_move_is_prepared()
    {
        var desired = DesiredState.Initial.WithPreference(FirstOfThree with { IsRelief = true }).OnStateEntered(VipState.Backup, false);
        Assert.False(desired.Command!.IsRelief);
        desired = desired.OnPrepared(isAgreed: true);
        Assert.True(desired.Command!.IsRelief);
        Assert.Same(desired.Command, (desired = desired.OnStateEntered(VipState.Master, false)).Command);

        // Another node took the VIP while this node was cut off.
        Assert.False(desired.OnStateEntered(VipState.Backup, false).OnPrepared(isAgreed: true).Command!.IsRelief);
    }

    [Fact]
    public void New_plan_with_the_same_rank_issues_no_new_command() =>
        Assert.Equal("plan", Owner.WithPreference(FirstOfThree with { Cause = "plan 2" }).Command?.Cause);

    [Fact]
    public void Released_vip_is_not_reactivated_by_a_later_state_or_rank_change()
    {
        var desired = Owner.OnReleased("shutdown");
        Assert.Equal(new VipCommand(null, "shutdown"), desired.Command);
        Assert.Equal(desired.Command, desired.OnStateEntered(VipState.Initialize, false).WithPreference(ThirdOfThree).Command);
    }

    private static (byte? Priority, PreparationState Preparation) Of(DesiredState desired) =>
        (desired.Command?.Priority, desired.Preparation);
}
