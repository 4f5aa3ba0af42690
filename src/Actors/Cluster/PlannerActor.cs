using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Makes the plans while this node is the cluster's leader, and takes operators' orders on every node: those of other nodes it
/// passes on to the leader's planner. One per node, created by the guardian, which feeds it pictures and carries its plans to the
/// gossip actor.
/// </summary>
public sealed class PlannerActor : ReceiveActor, IWithTimers
{
    // A world that never comes to rest shall not put off the plan for ever.
    private const int LongestHoldDownFactor = 10;

    private const string NoPicture = "this node knows nothing of a cluster yet";

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly PendingOrders _orders = new();
    private readonly NodeTimings _timings;
    private readonly TimeProvider _time;
    private readonly OutsideNodes _outside;
    private readonly FlapScores _flaps;
    private readonly MoveBudget _budget;
    private readonly Dictionary<string, ImmutableArray<SpreadMessages.SlotShare>> _slots = [];
    private ServiceSettings _settings;
    private ClusterPicture? _picture;
    private Plan _result = Plan.None;
    private ImmutableHashSet<string> _present = [];     // when this node planned last
    private ImmutableHashSet<string> _missed = [];      // out of reach then
    private string? _planned;
    private string? _awaited;
    private long _planSince;
    private long _unsettledSince;
    private long _changedAt;

    public PlannerActor(ServiceSettings settings, NodeTimings timings, TimeProvider time, OutsideNodes outside)
    {
        (_settings, _timings, _time, _outside) = (settings, timings, time, outside);
        (_flaps, _budget) = (new FlapScores(settings.Placement, time), new MoveBudget(settings.Placement, time));
        _unsettledSince = time.GetTimestamp();

        Receive<ClusterPicture>(PictureChanged);
        Receive<SpreadMessages.SlotsDealt>(dealt => _slots[dealt.Vip] = dealt.Shares);
        Receive<ReloadMessages.BackendsReplaced>(replaced => _settings = replaced.Next);
        Receive<PlanNow>(_ => Waited());
        Receive<AdminMessages.MoveVip>(MoveVip);
        Receive<AdminMessages.ReleaseVip>(ReleaseVip);
        Receive<AdminMessages.DrainNode>(DrainNode);
        Receive<ClusterMessages.PinVip>(Pin);
        Receive<ClusterMessages.UnpinVip>(Unpin);
        Receive<ClusterMessages.DrainNode>(Drain);
        Receive<OrderTimedOut>(TimedOut);
        Receive<RepeatOrders>(_ => TellLeader());
        Receive<AdminMessages.ExplainVip>(explain => Sender.Tell(Explain(explain.Vip)));
        Receive<AdminMessages.WhatIf>(question => Sender.Tell(Imagine(question)));
        Receive<ClusterMessages.Unreadable>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, NodeTimings timings, TimeProvider time, OutsideNodes outside) =>
        Akka.Actor.Props.Create(() => new PlannerActor(settings, timings, time, outside));

    private bool HasWaited => _time.GetElapsedTime(_unsettledSince) > _timings.ReportTimeout;

    private bool MayHoldLonger => _time.GetElapsedTime(_changedAt) < _settings.Placement.HoldDown * LongestHoldDownFactor;

    private void PictureChanged(ClusterPicture picture)
    {
        if (_picture is null || _picture.IsSettled() || !_picture.View.Nodes.Keys.SequenceEqual(picture.View.Nodes.Keys))
            _unsettledSince = _time.GetTimestamp();

        if (_picture is not null)
        {
            // A plan made here may not have been round through the gossip actor yet.
            picture = picture.With(_picture.Plan);
            _flaps.Observe(_picture, picture);
        }

        if (_picture?.Plan.Stamp != picture.Plan.Stamp)
            _planSince = _time.GetTimestamp();

        _picture = picture;
        AnswerOrders();
        if (!PlanningRules.MayPlan(picture, HasWaited))
        {
            // Whoever becomes leader plans once, in case its predecessor died before it could.
            (_planned, _awaited, _present) = (null, null, []);
            Timers.Cancel(nameof(PlanNow));
            Timers.Cancel(nameof(MoveInterval));
            return;
        }

        var trigger = TriggerOf(picture);
        // A plan that lost to one of another leader's at the same time has to be made again, upon the winner.
        if (trigger == _planned && _result.Stamp == picture.Plan.Stamp)
        {
            _awaited = null;
            Timers.Cancel(nameof(PlanNow));
        }
        else if (!_present.IsSupersetOf(UpIn(picture)) && PlanningRules.IsComplete(picture, _settings))
        {
            // The last node that was missing has come.
            MakePlan();
        }
        else if (trigger != _awaited)
        {
            HoldDown(trigger);
        }
    }

    private void HoldDown(string trigger)
    {
        if (_awaited is null)
            _changedAt = _time.GetTimestamp();

        _awaited = trigger;
        if (!Timers.IsTimerActive(nameof(PlanNow)) || MayHoldLonger)
            Timers.StartSingleTimer(nameof(PlanNow), PlanNow.Instance, _settings.Placement.HoldDown);
    }

    private void Waited()
    {
        // A first plan without the seeds that are about to join gives their share to others, who hand it over only in steps of max-moves.
        if (_awaited is { } trigger && _picture?.Plan == Plan.None && _outside.AreComing && MayHoldLonger)
            HoldDown(trigger);
        else
            MakePlan();
    }

    private void MakePlan()
    {
        if (_picture is { } picture && PlanningRules.MayPlan(picture, HasWaited))
        {
            Timers.Cancel(nameof(PlanNow));
            MakePlan(picture, PlanOrders.Of(picture.Plan));
        }
    }

    private void MakePlan(ClusterPicture picture, PlanOrders orders)
    {
        var input = InputFrom(picture, orders) with { MostMoves = _budget.Left };
        var decision = PlacementPlanner.Decide(input);
        var plan = decision.Plan;
        _result = plan;
        if (decision.Deferred > 0)
        {
            _log.Info("{0} moves wait for ha.placement.move-interval", decision.Deferred);
            Timers.StartSingleTimer(nameof(MoveInterval), PlanNow.Instance, MoveInterval);
        }

        if (!ReferenceEquals(plan, input.Last))
        {
            Publish(picture, input.Last, plan);
            _budget.Spend(decision.Moves);
        }

        _present = [.. UpIn(picture)];
        _missed = [.. input.Nodes.Where(node => !node.Reachable).Select(node => node.Name)];
        (_planned, _awaited) = (TriggerOf(_picture!), null);
    }

    private string TriggerOf(ClusterPicture picture) => PlanningRules.Trigger(InputFrom(picture, PlanOrders.Of(picture.Plan)), _settings.Revision, _missed);

    private void Publish(ClusterPicture picture, Plan last, Plan plan)
    {
        foreach (var (vip, ranking) in plan.Rankings)
        {
            if (!last.Rankings.TryGetValue(vip, out var before) || before != ranking)
                Tell(plan.Epoch, vip, ranking);
        }

        _picture = picture.With(plan);
        _planSince = _time.GetTimestamp();
        Context.Parent.Tell(new GossipMessages.PlanMade(plan));
    }

    private void Tell(long epoch, string vip, VipRanking ranking)
    {
        if (ranking.Nodes.IsEmpty)
            _log.Warning("Plan {0}: {1}: {2}", epoch, vip, ranking.Reason);
        else
            _log.Info("Plan {0}: {1} ranked {2}: {3}", epoch, vip, string.Join(' ', ranking.Nodes), ranking.Reason);
    }

    private static IEnumerable<string> UpIn(ClusterPicture picture) => picture.View.Nodes.Values.Where(node => node.IsUp).Select(node => node.Name);

    private TimeSpan MoveInterval => _settings.Placement.MoveInterval;

    private PlannerInput InputFrom(ClusterPicture picture, PlanOrders orders) =>
        PlanningRules.InputFrom(picture, _settings, orders, _flaps, _time.GetElapsedTime(_planSince) < _timings.HandOverLimit) with { Now = _time.GetUtcNow() };

    private void MoveVip(AdminMessages.MoveVip move) => Pass(
        move.Vip,
        picture => PlanningRules.RefuseMove(picture, _settings, move.Vip, move.Node),
        plan => plan.Pins.GetValueOrDefault(move.Vip) == move.Node,
        $"{move.Vip} is pinned to {move.Node}",
        new ClusterMessages.PinVip(move.Vip, move.Node));

    private void ReleaseVip(AdminMessages.ReleaseVip release) => Pass(
        release.Vip,
        picture => picture.Plan.Pins.ContainsKey(release.Vip) ? null : $"{release.Vip} is not pinned",
        plan => !plan.Pins.ContainsKey(release.Vip),
        $"{release.Vip} is released",
        new ClusterMessages.UnpinVip(release.Vip));

    private void DrainNode(AdminMessages.DrainNode drain) => Pass(
        drain.Node,
        picture => PlanningRules.RefuseDrain(picture, drain.Node, drain.Drain),
        plan => plan.Drains.Contains(drain.Node) == drain.Drain,
        $"{drain.Node} is {(drain.Drain ? "drained" : "no longer drained")}",
        new ClusterMessages.DrainNode(drain.Node, drain.Drain));

    private void Pass(string subject, Func<ClusterPicture, string?> refuse, Func<Plan, bool> isIn, string done, IClusterMessage order)
    {
        if (_picture?.View.Leader is null)
        {
            Sender.Tell(new AdminMessages.ChangeResult(false, "the cluster has no leader now, so nobody can plan"));
        }
        else if (refuse(_picture) is { } rule)
        {
            Sender.Tell(new AdminMessages.ChangeResult(false, rule));
        }
        else
        {
            _orders.Add(subject, isIn, done, Sender, order);
            Timers.StartSingleTimer((nameof(OrderTimedOut), subject), new OrderTimedOut(subject), _timings.MoveTimeout);
            AnswerOrders();
            TellLeader();
        }
    }

    // Again and again: whoever seems to lead may be dead, or not know yet that it leads. An order that is followed changes nothing.
    private void TellLeader()
    {
        if (_picture?.View.Leader is { } leader)
        {
            foreach (var order in _orders.Untold)
                Context.OnNode(leader).Tell(order);
        }

        if (_orders.Untold.Count == 0)
            Timers.Cancel(nameof(RepeatOrders));
        else if (!Timers.IsTimerActive(nameof(RepeatOrders)))
            Timers.StartPeriodicTimer(nameof(RepeatOrders), RepeatOrders.Instance, _timings.ReportInterval);
    }

    private void Pin(ClusterMessages.PinVip pin) => Follow(
        picture => PlanningRules.RefuseMove(picture, _settings, pin.Vip, pin.Node),
        orders => orders with { Pins = orders.Pins.SetItems(VipUnits.With(pin.Vip, _settings.Vips).Select(vip => KeyValuePair.Create(vip, pin.Node))) });

    private void Unpin(ClusterMessages.UnpinVip unpin) => Follow(_ => null, orders => orders with { Pins = orders.Pins.RemoveRange(VipUnits.With(unpin.Vip, _settings.Vips)) });

    private void Drain(ClusterMessages.DrainNode drain) => Follow(
        picture => PlanningRules.RefuseDrain(picture, drain.Node, drain.Drain),
        orders => orders with { Drains = drain.Drain ? orders.Drains.Add(drain.Node) : orders.Drains.Remove(drain.Node) });

    private void Follow(Func<ClusterPicture, string?> refuse, Func<PlanOrders, PlanOrders> change)
    {
        if (_picture is { } picture && PlanningRules.MayPlan(picture, HasWaited) && refuse(picture) is null
            && PlanOrders.Of(picture.Plan) is var orders && change(orders) is var changed && changed != orders)
        {
            MakePlan(picture, changed);
            AnswerOrders();
        }
    }

    private void AnswerOrders()
    {
        // A node that has just joined may not know the plan yet, and would say done of what is not.
        if (!_picture!.IsSettled() && !HasWaited)
            return;

        foreach (var subject in _orders.Answer(_picture!.Plan))
            Timers.Cancel((nameof(OrderTimedOut), subject));
    }

    private void TimedOut(OrderTimedOut timeout) =>
        _orders.Refuse(timeout.Subject, $"the leader made no plan with it within {_timings.MoveTimeout.TotalSeconds:0.#} s");

    private sealed record OrderTimedOut(string Subject) : INodeMessage;

    private sealed class RepeatOrders : INodeMessage
    {
        public static readonly RepeatOrders Instance = new();
    }

    private AdminMessages.ExplainTable Explain(string vip) => _picture is { } picture
        ? Explanation.Of(vip, InputFrom(picture, PlanOrders.Of(picture.Plan)), SpreadMembers.Counted(vip, picture, _slots.GetValueOrDefault(vip, [])))
        : new AdminMessages.ExplainTable([], NoPicture);

    private AdminMessages.WhatIfTable Imagine(AdminMessages.WhatIf question) => _picture is { } picture
        ? WhatIf.Answer(question.Change, question.Node, InputFrom(picture, PlanOrders.Of(picture.Plan)))
        : new AdminMessages.WhatIfTable([], NoPicture);

    private sealed class PlanNow : INodeMessage
    {
        public static readonly PlanNow Instance = new();
    }
}
