using System.Collections.Immutable;
using HaActors.Actors.Messages;
using static HaActors.Actors.Vip.Handover.HandoverEffect;
using static HaActors.Actors.Vip.Handover.HandoverEvent;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// The planned move of a VIP, as one pure function of state and event. Every preparation ends in <see cref="AllowTakeover"/>. The new owner
/// may preempt only an owner that has replied. Connections break only if one of the two systems cannot keep them.
/// <code>
/// new owner:  TakeRequested -> SendRequest | OwnerReplied -> Redirect | Routed -> AllowTakeover | BecameMaster -> BroadcastNewOwner
/// owner:      HandoverRequested -> KeepConnections | Kept -> SendReply | LeftMaster -> CountConnections
///             Counted(0) or DrainTimedOut -> StopKeepingConnections, BroadcastKeepingEnded
/// both:       PreviousOwnerDone -> Redirect to the next, or StopRedirect
/// </code>
/// </summary>
internal static class HandoverStateMachine
{
    /// <summary>Returns the next state and the effects to perform.</summary>
    public static (HandoverState State, ImmutableArray<HandoverEffect> Effects) Step(HandoverState s, HandoverEvent e) => e switch
    {
        TakeRequested take => OnTakeRequested(s, take),
        OwnerReplied answer => OnOwnerReplied(s, answer),
        NotOwner reply => OnNotOwner(s, reply),
        Routed routed => OnRouted(s, routed),
        ReplyOverdue overdue => OnReplyOverdue(s, overdue),
        TakeoverTimedOut timeout => OnTakingTimedOut(s, timeout),
        BecameMaster became => OnBecameMaster(s, became),
        LeftMaster => OnLeftMaster(s),
        HandoverRequested asked => OnHandoverRequested(s, asked),
        Kept kept => OnKept(s, kept),
        KeepingTimedOut timeout => OnKeepingTimedOut(s, timeout),
        Counted counted => OnCounted(s, counted),
        DrainTimedOut timeout => OnDrainTimedOut(s, timeout),
        PreviousOwnerDone gone => OnPreviousOwnerDone(s, gone),
        NodeLost lost => OnNodeLost(s, lost),
        Resumed => (s, Resume(s)),
        Abandoned => Abandon(s),
        _ => (s, []),
    };

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnTakeRequested(HandoverState s, TakeRequested e)
    {
        if (s.IsMaster || e.Owner is null)
            return (s, [new AllowTakeover(e.IsOffer ? e.Owner : null, IsAgreed: false)]);

        if (s.Taking is { } taking && taking.Owner == e.Owner)
        {
            // A move to this node is already being prepared. The same preparation serves both the plan's request and the owner's offer.
            return taking.Step == TakeoverStep.Ready
                ? (s, [new AllowTakeover(e.IsOffer ? e.Owner : null)])
                : (s with { Taking = taking with { IsOffer = taking.IsOffer || e.IsOffer } }, []);
        }

        var attempt = s.Attempts + 1;
        return (
            s with { Attempts = attempt, Taking = new PendingTakeover(attempt, e.Owner, TakeoverStep.Requested, e.IsOffer, null) },
            [new SendRequest(e.Owner, attempt), new StartTimer(new ReplyOverdue(attempt)), new StartTimer(new TakeoverTimedOut(attempt))]);
    }

    // Repeats the request, because it may have been lost: a node drops every message that arrives while it reloads.
    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnReplyOverdue(HandoverState s, ReplyOverdue e) =>
        s.Taking is { Step: TakeoverStep.Requested } taking && taking.Attempt == e.Attempt
            ? (s, [new SendRequest(taking.Owner, e.Attempt), new StartTimer(e)])
            : (s, []);

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnOwnerReplied(HandoverState s, OwnerReplied e)
    {
        if (e is { Attempt: HandoverMessages.HandOverReady.Unsolicited, Route: { } outside } && s is { IsMaster: false, Taking: null })
            return (s with { Route = outside }, [new Redirect(e.Attempt, outside, IsOwner: false)]);

        if (s.Taking is not { Step: TakeoverStep.Requested } taking || taking.Attempt != e.Attempt)
            return (s, []);

        return e.Route is null
            ? (s with { Taking = null }, [AllowTakeoverFor(taking)])
            : (
                s with { Taking = taking with { Step = TakeoverStep.Routing, PreviousRoute = s.Route }, Route = e.Route },
                [new Redirect(e.Attempt, e.Route, s.IsMaster)]);
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnNotOwner(HandoverState s, NotOwner e) =>
        s.Taking is { Step: TakeoverStep.Requested } taking && taking.Attempt == e.Attempt
            ? (s with { Taking = null }, [AllowTakeoverFor(taking, isAgreed: false)])
            : (s, []);

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnRouted(HandoverState s, Routed e)
    {
        if (s.Taking is not { Step: TakeoverStep.Routing } taking || taking.Attempt != e.Attempt)
            return (s, []);

        return e.Done
            ? (s with { Taking = taking with { Step = TakeoverStep.Ready } },
                [new StartTimer(new TakeoverTimedOut(e.Attempt)), AllowTakeoverFor(taking)])
            : (s with { Taking = null, Route = null }, [AllowTakeoverFor(taking)]);
    }

    /// <summary>
    /// Handles the timeout of a move to this node. If the move was not ready yet, the owner keeps the address. If it was ready, the address
    /// did not arrive in time, so the redirect is undone.
    /// </summary>
    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnTakingTimedOut(HandoverState s, TakeoverTimedOut e)
    {
        if (s.Taking is not { } taking || taking.Attempt != e.Attempt)
            return (s, []);

        return taking.Step switch
        {
            TakeoverStep.Requested => (
                s with { Taking = null },
                [
                    new Log($"{taking.Owner} did not reply to the handover request and keeps the address"),
                    AllowTakeoverFor(taking, isAgreed: false),
                ]),
            TakeoverStep.Routing =>
                (s with { Taking = null, Route = null }, [new StopRedirect(), AllowTakeoverFor(taking, isAgreed: false)]),
            _ => Undo(s),
        };
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) Undo(HandoverState s) =>
        s.Taking?.PreviousRoute is { } former
            ? (s with { Taking = null, Route = former }, [new Redirect(0, former, s.IsMaster)])
            : (s with { Taking = null, Route = null }, [new StopRedirect()]);

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnBecameMaster(HandoverState s, BecameMaster e)
    {
        var effects = ImmutableArray.CreateBuilder<HandoverEffect>();
        var next = s with { IsMaster = true, Keeping = null, Taking = null };
        if (s.Keeping is { IsDraining: true } keeping && e.OwnerDied)
        {
            // The node that fell silent may only have stalled, and may retake the address shortly. It would then forward this node's
            // connections here again, so this node stays ready to receive them.
            next = next with { Keeping = keeping with { IsDraining = false, IsStandIn = true } };
        }
        else if (s.Keeping is not null)
        {
            // The interface has the address again, so the kernel state for kept connections is not needed.
            effects.Add(new StopKeepingConnections(Abort: false));
        }

        if (s.Taking is { } taking)
        {
            if (e.OwnerDied && taking.Step != TakeoverStep.Requested)
            {
                var undone = Undo(s with { IsMaster = true });
                next = undone.State with { Keeping = next.Keeping };
                effects.AddRange(undone.Effects);
            }

            if (taking.Step != TakeoverStep.Ready)
                effects.Add(AllowTakeoverFor(taking));
        }

        effects.Add(new BroadcastNewOwner(s.Taking is { Step: TakeoverStep.Ready } ready ? ready.PreviousRoute : next.Route));
        return (next, effects.ToImmutable());
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnLeftMaster(HandoverState s)
    {
        if (!s.IsMaster)
            return (s, []);

        var next = s with { IsMaster = false };
        if (s.Keeping is { } keeping)
        {
            ImmutableArray<HandoverEffect> effects =
                [new StartTimer(new DrainTimedOut(keeping.Attempt)), new CountConnections(keeping.Attempt)];
            return (
                next with { Keeping = keeping with { IsDraining = true, IsStandIn = false, Remaining = -1 } },
                keeping.IsStandIn ? [new KeepConnections(keeping.Attempt), .. effects] : effects);
        }

        // This node is not the owner and no node forwards packets to it, so it has nothing left to redirect.
        return s.Route is null ? (next, []) : (next with { Route = null }, [new StopRedirect()]);
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnHandoverRequested(HandoverState s, HandoverRequested e)
    {
        if (!s.IsMaster)
            return (s, [new SendReply(e.NewOwner, e.Attempt, null)]);

        if (s.Keeping is { } keeping && keeping.Attempt == e.Attempt && keeping.NewOwner == e.NewOwner)
            return (s, keeping.Route is null ? [] : ReplyFor(keeping));

        return (s with { Keeping = new OutgoingMove(e.Attempt, e.NewOwner, null, false, -1) }, [new KeepConnections(e.Attempt)]);
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnKept(HandoverState s, Kept e)
    {
        if (s.Keeping is not { } keeping || keeping.Attempt != e.Attempt)
            return (s, []);

        if (e.Route is null)
            return (s with { Keeping = null }, [new SendReply(keeping.NewOwner, e.Attempt, null)]);

        var onward = s.Route is { } route && route.Node != keeping.NewOwner ? route with { Onward = null } : null;
        var kept = keeping with { Route = e.Route with { Onward = onward } };
        return (s with { Keeping = kept }, ReplyFor(kept));
    }

    private static ImmutableArray<HandoverEffect> ReplyFor(OutgoingMove keeping) =>
        [new SendReply(keeping.NewOwner, keeping.Attempt, keeping.Route), new StartTimer(new KeepingTimedOut(keeping.Attempt))];

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnKeepingTimedOut(HandoverState s, KeepingTimedOut e) =>
        s.Keeping is { IsDraining: false, IsStandIn: false } keeping && keeping.Attempt == e.Attempt
            ? (s with { Keeping = null },
                [new Log($"{keeping.NewOwner} did not take over in time"), new StopKeepingConnections(Abort: false)])
            : (s, []);

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnCounted(HandoverState s, Counted e)
    {
        if (s.Keeping is not { IsDraining: true } keeping || keeping.Attempt != e.Attempt)
            return (s, []);

        if (e.Remaining == 0 && keeping.Remaining >= 0)
            return EndKeeping(s, abort: false, "no connections to the VIP remain on this node");

        // A count of 0 ends the drain only if it is not the first count, because the first may miss a connection that is just being opened.
        var next = s with { Keeping = keeping with { Remaining = e.Remaining } };
        return keeping.Remaining < 0 && e.Remaining > 0
            ? (next,
                [
                    new Log($"{e.Remaining} connections stay here until they end; the new owner {keeping.NewOwner} has the address"),
                    new CountConnections(e.Attempt)
                ])
            : (next, [new CountConnections(e.Attempt)]);
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnDrainTimedOut(HandoverState s, DrainTimedOut e) =>
        s.Keeping switch
        {
            { IsDraining: true } keeping when keeping.Attempt == e.Attempt =>
                EndKeeping(s, abort: true, $"the drain timeout expired with {Math.Max(0, keeping.Remaining)} connections still open"),
            // Notify the peers: the new owner may still hold the address on its side of a partition and forward unknown connections here.
            { IsStandIn: true } keeping when keeping.Attempt == e.Attempt =>
                (s with { Keeping = null }, [new BroadcastKeepingEnded(s.Route), new StopKeepingConnections(Abort: false)]),
            _ => (s, []),
        };

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) EndKeeping(HandoverState s, bool abort, string reason)
    {
        // A move back to this node is being prepared. The redirect then points to the current owner, which will keep its connections, so
        // the redirect must stay.
        if (s.Taking is { Step: not TakeoverStep.Requested } taking)
        {
            return (s with { Keeping = null, Taking = taking with { PreviousRoute = null } },
                [new Log(reason), new BroadcastKeepingEnded(taking.PreviousRoute), new StopKeepingConnections(abort)]);
        }

        var next = s with { Keeping = null, Route = null };
        ImmutableArray<HandoverEffect> effects = [new Log(reason), new BroadcastKeepingEnded(s.Route), new StopKeepingConnections(abort)];
        return (next, s.Route is null ? effects : effects.Add(new StopRedirect()));
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnPreviousOwnerDone(HandoverState s, PreviousOwnerDone e)
    {
        if (s.Route?.Node != e.PreviousOwner)
        {
            if (s.Route?.Onward?.Node == e.PreviousOwner)
                s = s with { Route = s.Route with { Onward = null } };

            return s.Taking is { } taking && taking.PreviousRoute?.Node == e.PreviousOwner
                ? (s with { Taking = taking with { PreviousRoute = e.Next } }, [])
                : (s, []);
        }

        return e.Next is null
            ? (s with { Route = null }, [new StopRedirect()])
            : (s with { Route = e.Next }, [new Redirect(0, e.Next, s.IsMaster)]);
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) OnNodeLost(HandoverState s, NodeLost e)
    {
        // Forward directly to the owner that preceded the lost node, so that the connections on that earlier owner survive.
        var onward = s.Route?.Node == e.Node && s.Route.Onward?.ToNeighbour() is not null ? s.Route.Onward : null;
        var (next, effects) = OnPreviousOwnerDone(s, new PreviousOwnerDone(e.Node, onward));
        if (next.Taking is { Step: not TakeoverStep.Ready } taking && taking.Owner == e.Node)
            (next, effects) = (next with { Taking = null }, effects.Add(AllowTakeoverFor(taking, isAgreed: false)));

        // Stop keeping connections if the intended new owner is gone. If that node had already taken the VIP, this node keeps serving its
        // connections until they end.
        return next.Keeping is { IsDraining: false } keeping && keeping.NewOwner == e.Node
            ? (next with { Keeping = null }, effects.Add(new StopKeepingConnections(Abort: false)))
            : (next, effects);
    }

    /// <summary>Repeats the pending operations with the same attempt number. A repeated request gets the same reply.</summary>
    private static ImmutableArray<HandoverEffect> Resume(HandoverState s)
    {
        HandoverEffect? taking = s.Taking switch
        {
            { Step: TakeoverStep.Requested } asked => new SendRequest(asked.Owner, asked.Attempt),
            { Step: TakeoverStep.Routing } routing => new Redirect(routing.Attempt, s.Route!, s.IsMaster),
            _ => null,
        };
        HandoverEffect? keeping = s.Keeping switch
        {
            { IsDraining: true } draining => new CountConnections(draining.Attempt),
            { } prepared => new KeepConnections(prepared.Attempt),
            _ => null,
        };
        return [.. new[] { taking, keeping }.OfType<HandoverEffect>()];
    }

    private static (HandoverState State, ImmutableArray<HandoverEffect> Effects) Abandon(HandoverState s)
    {
        var (next, effects) = s.Keeping is { } keeping
            ? EndKeeping(s, keeping.IsDraining,
                "the VIP's addresses are no longer in the configuration; its remaining connections on this node are dropped")
            : (s, []);
        return next.Route is null ? (next, effects) : (next with { Route = null }, effects.Add(new StopRedirect()));
    }

    private static AllowTakeover AllowTakeoverFor(PendingTakeover taking, bool isAgreed = true) =>
        new(taking.IsOffer ? taking.Owner : null, isAgreed);
}
