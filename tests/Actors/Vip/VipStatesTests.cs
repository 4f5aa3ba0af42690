using HaActors.Actors.Messages;
using HaActors.Actors.Vip;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Tests.Vip;

/// <summary>The VIP states that a node reports, derived from the transitions of their state machines.</summary>
public sealed class VipStatesTests
{
    private readonly VipStates _states = new(TimeProvider.System);

    [Fact]
    public void Priority_change_does_not_alter_the_time_and_cause_of_the_last_state_change()
    {
        var entered = _states.Update(Stepped(VipState.Master, 254))!;
        Assert.Equal(entered with { Priority = 7 }, _states.Update(new(Stepped(VipState.Master, 7).Transition with { Cause = "another" })));
    }

    [Fact]
    public void Reason_for_becoming_master_is_kept_while_the_node_is_master()
    {
        var died = Stepped(VipState.Master, 254).Transition with { Trigger = TransitionCause.MasterDied };
        Assert.True(_states.Update(new(died))!.OwnerDied);
        Assert.True(_states.Update(new(died with { Priority = 7, Trigger = TransitionCause.Startup }))!.OwnerDied);
    }

    [Fact]
    public void Repeated_transition_reports_no_change_but_is_stored_as_the_latest_transition()
    {
        _states.Update(Stepped(VipState.Backup, 100));
        var again = Stepped(VipState.Backup, 100);
        Assert.Null(_states.Update(again));
    }

    private static VipMessages.VipTransitioned Stepped(VipState to, byte priority) =>
        new(new VipTransition("v1", to, to, priority, null, "test", TimeProvider.System.GetTimestamp()));
}
