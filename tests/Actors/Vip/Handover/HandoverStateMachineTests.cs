using HaActors.Actors.Model;
using HaActors.Actors.Vip.Handover;
using static HaActors.Actors.Vip.Handover.HandoverEffect;
using static HaActors.Actors.Vip.Handover.HandoverEvent;

namespace HaActors.Actors.Tests.Vip.Handover;

public sealed class HandoverStateMachineTests
{
    private static readonly NodeRoute ToH1 = new("h1", "10.77.0.11", "");
    private static readonly NodeRoute ToH2 = new("h2", "10.77.0.12", "");

    private HandoverState _state = HandoverState.Initial;

    [Fact]
    public void New_owner_waits_for_the_handover_reply_and_redirects_existing_connections_to_the_previous_owner()
    {
        Assert.Equal(
            [new SendRequest("h1", 1), new StartTimer(new ReplyOverdue(1)), new StartTimer(new TakeoverTimedOut(1))],
            Step(new TakeRequested("h1", false)));
        Assert.Equal([new Redirect(1, ToH1, IsOwner: false)], Step(new OwnerReplied(1, ToH1)));
        Assert.Equal([new StartTimer(new TakeoverTimedOut(1)), new AllowTakeover(null)], Step(new Routed(1, true)));
        Assert.Equal([new BroadcastNewOwner(null)], Step(new BecameMaster(false)));
        Assert.Equal([new StopRedirect()], Step(new PreviousOwnerDone("h1", null)));
        Assert.Equal(HandoverState.Initial with { IsMaster = true, Attempts = 1 }, _state);
    }

    [Fact]
    public void Previous_owner_serves_existing_connections_until_the_connection_count_is_zero_twice_in_a_row()
    {
        Step(new BecameMaster(false));
        Assert.Equal([new KeepConnections(7)], Step(new HandoverRequested(7, "h2")));
        Assert.Equal([new SendReply("h2", 7, ToH1), new StartTimer(new KeepingTimedOut(7))], Step(new Kept(7, ToH1)));
        Assert.Equal([new StartTimer(new DrainTimedOut(7)), new CountConnections(7)], Step(new LeftMaster()));
        Assert.Equal([new CountConnections(7)], Step(new Counted(7, 0)));
        Assert.Equal(
            [new BroadcastKeepingEnded(null), new StopKeepingConnections(false)],
            Step(new Counted(7, 0)).Where(effect => effect is not Log));
        Assert.Null(_state.Keeping);
    }

    [Theory]
    [InlineData("h3", true)]
    [InlineData("h1", false)]
    public void Handover_reply_includes_the_previous_owner_unless_the_vip_moves_back_to_that_node(string newOwner, bool isNamed)
    {
        _state = HandoverState.Initial with { IsMaster = true, Route = ToH1 };
        Step(new HandoverRequested(7, newOwner));

        Assert.Contains(new SendReply(newOwner, 7, ToH2 with { Onward = isNamed ? ToH1 : null }), Step(new Kept(7, ToH2)));
    }

    [Fact]
    public void Owner_redirects_to_the_next_node_in_the_redirect_chain_when_the_previous_owner_fails()
    {
        _state = HandoverState.Initial with { IsMaster = true, Route = ToH2 with { Onward = ToH1 } };

        Assert.Equal([new Redirect(0, ToH1, IsOwner: true)], Step(new NodeLost("h2")));
    }

    [Fact]
    public void Owner_does_not_redirect_to_an_earlier_owner_that_has_finished_draining()
    {
        _state = HandoverState.Initial with { IsMaster = true, Route = ToH2 with { Onward = ToH1 } };
        Assert.Empty(Step(new PreviousOwnerDone("h1", null)));

        Assert.Equal([new StopRedirect()], Step(new NodeLost("h2")));
    }

    [Fact]
    public void Vip_offer_reuses_a_handover_that_is_already_in_progress()
    {
        Step(new TakeRequested("h1", false));
        Assert.Empty(Step(new TakeRequested("h1", true)));
        Step(new OwnerReplied(1, ToH1));
        Assert.Contains(new AllowTakeover("h1"), Step(new Routed(1, true)));
        Assert.Equal([new AllowTakeover("h1")], Step(new TakeRequested("h1", true)));
    }

    [Fact]
    public void Unknown_connections_are_redirected_to_an_owner_outside_the_cluster()
    {
        Assert.Equal([new Redirect(0, ToH1, IsOwner: false)], Step(new OwnerReplied(0, ToH1)));
        Assert.Equal([new BroadcastNewOwner(ToH1)], Step(new BecameMaster(false)));
        Assert.Equal([new StopRedirect()], Step(new PreviousOwnerDone("h1", null)));
        // This node already has the address, and took it from a different node.
        Assert.Empty(Step(new OwnerReplied(0, ToH2)));
    }

    [Fact]
    public void New_owner_repeats_its_request_until_it_gets_a_reply()
    {
        Step(new TakeRequested("h1", false));
        Assert.Equal([new SendRequest("h1", 1), new StartTimer(new ReplyOverdue(1))], Step(new ReplyOverdue(1)));
        Step(new OwnerReplied(1, ToH1));
        Assert.Empty(Step(new ReplyOverdue(1)));
    }

    [Fact]
    public void Repeated_handover_request_is_idempotent()
    {
        Step(new BecameMaster(false));
        Step(new HandoverRequested(7, "h2"));
        Assert.Empty(Step(new HandoverRequested(7, "h2")));
        var reply = Step(new Kept(7, ToH1));
        Assert.Equal(reply, Step(new HandoverRequested(7, "h2")));
        // A different node, or a new attempt by the same node, needs a new preparation.
        Assert.Equal([new KeepConnections(7)], Step(new HandoverRequested(7, "h3")));
        Assert.Equal([new KeepConnections(8)], Step(new HandoverRequested(8, "h3")));
    }

    [Fact]
    public void Node_that_takes_a_vip_back_keeps_redirecting_to_the_current_owner_after_its_own_connections_have_drained()
    {
        // This node is h1, with a route to h0 from an earlier move. h2 took the address and gives it back.
        var toH0 = new NodeRoute("h0", "10.77.0.10", "");
        Prepare(toH0);
        Step(new BecameMaster(false));
        Step(new HandoverRequested(1, "h2"));
        Step(new Kept(1, ToH1));
        Step(new LeftMaster());
        Prepare(ToH2);

        Step(new Counted(1, 0));
        var effects = Step(new Counted(1, 0));

        Assert.Equal([new BroadcastKeepingEnded(toH0), new StopKeepingConnections(false)], effects.Where(effect => effect is not Log));
        Assert.Equal(ToH2, _state.Route);
        Assert.Equal([new BroadcastNewOwner(null)], Step(new BecameMaster(false)));
        Assert.Equal(ToH2, _state.Route);
    }

    [Fact]
    public void Previous_owner_serves_its_connections_until_the_drain_timeout()
    {
        PrepareToGive();
        Step(new LeftMaster());
        Assert.Contains(new CountConnections(1), Step(new Counted(1, 3)));
        Assert.Contains(new CountConnections(1), Step(new Counted(1, 2)));
        Assert.Contains(new StopKeepingConnections(Abort: true), Step(new DrainTimedOut(1)));
        Assert.Null(_state.Keeping);
    }

    [Fact]
    public void Owner_cancels_the_handover_if_the_new_owner_does_not_take_over_in_time()
    {
        PrepareToGive();
        Assert.Contains(new StopKeepingConnections(Abort: false), Step(new KeepingTimedOut(1)));
        Assert.Null(_state.Keeping);
    }

    [Fact]
    public void Previous_owner_announces_that_its_connections_have_drained_even_after_a_temporary_failback()
    {
        PrepareToGive();
        Step(new LeftMaster());
        Step(new BecameMaster(true));
        Assert.Empty(Step(new KeepingTimedOut(1)));
        Step(new LeftMaster());
        Step(new Counted(1, 0));
        Assert.Contains(new BroadcastKeepingEnded(null), Step(new Counted(1, 0)));

        PrepareToGive();
        Step(new LeftMaster());
        Step(new BecameMaster(true));
        Assert.Equal(
            [new BroadcastKeepingEnded(null), new StopKeepingConnections(Abort: false)], Step(new DrainTimedOut(_state.Keeping!.Attempt)));
    }

    [Fact]
    public void Previous_owner_stops_draining_when_it_takes_the_vip_back()
    {
        PrepareToGive();
        Step(new LeftMaster());
        Assert.Contains(new StopKeepingConnections(Abort: false), Step(new BecameMaster(false)));
        Assert.Null(_state.Keeping);
        Assert.Empty(Step(new Counted(1, 0)));
    }

    [Fact]
    public void Previous_owner_resumes_draining_when_the_unresponsive_new_owner_returns()
    {
        PrepareToGive();
        Step(new LeftMaster());
        Step(new Counted(1, 3));
        Assert.Equal([new BroadcastNewOwner(null)], Step(new BecameMaster(OwnerDied: true)));
        Assert.Empty(Step(new Counted(1, 0)));
        Assert.Equal([new KeepConnections(1), new StartTimer(new DrainTimedOut(1)), new CountConnections(1)], Step(new LeftMaster()));
        Assert.Contains(new CountConnections(1), Step(new Counted(1, 3)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Previous_owner_stops_draining_if_the_unresponsive_new_owner_does_not_return(bool isLost)
    {
        PrepareToGive();
        Step(new LeftMaster());
        Step(new BecameMaster(OwnerDied: true));
        Assert.Contains(new StopKeepingConnections(Abort: false), Step(isLost ? new NodeLost("h2") : new DrainTimedOut(1)));
        Assert.Null(_state.Keeping);
    }

    [Fact]
    public void New_owner_repeats_the_pending_handover_step_after_an_actor_restart()
    {
        Step(new TakeRequested("h1", false));
        Assert.Equal([new SendRequest("h1", 1)], Step(new Resumed()));
        Step(new OwnerReplied(1, ToH1));
        Assert.Equal([new Redirect(1, ToH1, IsOwner: false)], Step(new Resumed()));
        Step(new Routed(1, true));
        Assert.Empty(Step(new Resumed()));
    }

    [Fact]
    public void Owner_resumes_the_handover_and_connection_counting_after_an_actor_restart()
    {
        PrepareToGive();
        Assert.Equal([new KeepConnections(1)], Step(new Resumed()));
        Step(new LeftMaster());
        Assert.Equal([new CountConnections(1)], Step(new Resumed()));
    }

    [Fact]
    public void Removing_a_vip_aborts_the_connections_that_are_still_draining()
    {
        PrepareToGive();
        Step(new LeftMaster());
        Assert.Equal(
            [new BroadcastKeepingEnded(null), new StopKeepingConnections(Abort: true)],
            Step(new Abandoned()).Where(effect => effect is not Log));
        Assert.Null(_state.Keeping);
    }

    [Fact]
    public void Redirect_is_removed_if_the_vip_is_deleted_while_it_moves_back()
    {
        PrepareToGive();
        Step(new LeftMaster());
        Prepare(ToH2);
        Assert.Contains(new StopRedirect(), Step(new Abandoned()));
        Assert.Null(_state.Route);
    }

    [Fact]
    public void Handover_reply_has_no_redirect_target_if_the_node_does_not_own_the_vip() =>
        Assert.Equal([new SendReply("h2", 3, null)], Step(new HandoverRequested(3, "h2")));

    [Theory]
    [InlineData("silent", false)]
    [InlineData("unable", true)]
    [InlineData("not the owner", false)]
    [InlineData("lost", false)]
    [InlineData("unroutable", true)]
    [InlineData("slow", false)]
    public void Failed_handover_lets_the_vip_move_only_if_the_cause_is_that_a_node_cannot_preserve_connections(
        string failure, bool isAgreed)
    {
        Step(new TakeRequested("h1", false));
        if (failure is "unroutable" or "slow")
            Step(new OwnerReplied(1, ToH1));

        var effects = Step(failure switch
        {
            "silent" or "slow" => new TakeoverTimedOut(1),
            "unable" => new OwnerReplied(1, null),
            "not the owner" => new NotOwner(1),
            "lost" => new NodeLost("h1"),
            _ => new Routed(1, false),
        });

        Assert.Contains(new AllowTakeover(null, isAgreed), effects);
        Assert.Equal((null, null), (_state.Taking, _state.Route));
    }

    [Fact]
    public void No_handover_request_is_sent_for_a_vip_without_an_owner() =>
        Assert.Equal([new AllowTakeover(null, IsAgreed: false)], Step(new TakeRequested(null, false)));

    [Fact]
    public void Vip_offer_is_accepted_once_the_redirect_to_the_owner_is_installed()
    {
        Step(new TakeRequested("h1", true));
        Step(new OwnerReplied(1, ToH1));
        Assert.Contains(new AllowTakeover("h1"), Step(new Routed(1, true)));
    }

    [Fact]
    public void Replies_to_an_earlier_handover_attempt_are_ignored()
    {
        Step(new TakeRequested("h1", false));
        Step(new TakeoverTimedOut(1));
        Step(new TakeRequested("h1", false));
        Assert.Empty(Step(new OwnerReplied(1, ToH1)));
        Assert.Empty(Step(new Routed(1, true)));
        Assert.Empty(Step(new TakeoverTimedOut(1)));
    }

    [Fact]
    public void Redirect_is_removed_if_the_owner_dies_before_the_move()
    {
        Prepare(ToH1);
        Assert.Contains(new StopRedirect(), Step(new BecameMaster(OwnerDied: true)));
        Assert.Null(_state.Route);
    }

    [Fact]
    public void Owner_cancels_the_handover_if_the_new_owner_dies_before_the_move()
    {
        Step(new BecameMaster(false));
        Step(new HandoverRequested(1, "h2"));
        Assert.Empty(Step(new NodeLost("h3")));
        Assert.Equal([new StopKeepingConnections(Abort: false)], Step(new NodeLost("h2")));
        Assert.Empty(Step(new Kept(1, ToH1)));
        Assert.Null(_state.Keeping);
    }

    [Fact]
    public void Previous_owner_keeps_its_connections_if_the_new_owner_dies_after_the_move()
    {
        Step(new BecameMaster(false));
        Step(new HandoverRequested(1, "h2"));
        Step(new Kept(1, ToH1));
        Step(new LeftMaster());
        Assert.Empty(Step(new NodeLost("h2")));
        Assert.NotNull(_state.Keeping);
    }

    [Fact]
    public void Redirect_is_removed_if_the_takeover_times_out()
    {
        Prepare(ToH1);
        Assert.Contains(new StopRedirect(), Step(new TakeoverTimedOut(1)));
        Assert.Equal((null, null), (_state.Taking, _state.Route));
    }

    [Fact]
    public void Redirect_chain_skips_an_intermediate_node_once_it_has_no_connections()
    {
        // This node is h3; h2 forwards to h1.
        Prepare(ToH2);
        Step(new BecameMaster(false));
        Assert.Equal([new Redirect(0, ToH1, IsOwner: true)], Step(new PreviousOwnerDone("h2", ToH1)));
        Assert.Equal(ToH1, _state.Route);
    }

    [Fact]
    public void Intermediate_node_of_a_redirect_chain_announces_its_next_hop_when_its_connections_end()
    {
        Prepare(ToH1);
        Step(new BecameMaster(false));
        Step(new HandoverRequested(1, "h3"));
        Step(new Kept(1, ToH2));
        Step(new LeftMaster());
        Step(new Counted(1, 0));
        var effects = Step(new Counted(1, 0));
        Assert.Contains(new BroadcastKeepingEnded(ToH1), effects);
        Assert.Contains(new StopRedirect(), effects);
    }

    [Fact]
    public void Node_that_takes_a_vip_back_announces_its_former_redirect_target_as_the_next_hop()
    {
        // This node is h2 and forwarded to h1. h3 took the address and forwards to h2, which takes it back.
        Prepare(ToH1);
        Step(new BecameMaster(false));
        Step(new HandoverRequested(1, "h3"));
        Step(new Kept(1, ToH2));
        Step(new LeftMaster());
        var route = new NodeRoute("h3", "10.77.0.13", "");
        Step(new TakeRequested("h3", false));
        Step(new OwnerReplied(2, route));
        Step(new Routed(2, true));

        var effects = Step(new BecameMaster(false));

        Assert.Contains(new BroadcastNewOwner(ToH1), effects);
        Assert.Contains(new StopKeepingConnections(Abort: false), effects);
        Assert.Equal(route, _state.Route);
    }

    [Fact]
    public void Redirect_is_removed_when_the_node_loses_the_vip_unexpectedly()
    {
        Prepare(ToH1);
        Step(new BecameMaster(false));
        Assert.Equal([new StopRedirect()], Step(new LeftMaster()));
        Assert.Null(_state.Route);
    }

    private void Prepare(NodeRoute route)
    {
        Step(new TakeRequested(route.Node, false));
        Step(new OwnerReplied(_state.Attempts, route));
        Step(new Routed(_state.Attempts, true));
    }

    private void PrepareToGive()
    {
        Step(new BecameMaster(false));
        Step(new HandoverRequested(1, "h2"));
        Step(new Kept(1, ToH1));
    }

    private HandoverEffect[] Step(HandoverEvent happened)
    {
        (_state, var effects) = HandoverStateMachine.Step(_state, happened);
        return [.. effects];
    }
}
