using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Model;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Makes the plans while a majority follows this node as its leader. A plan is derived from the operator intent, the members and the current
/// owners. One per node, created by the guardian, which feeds it pictures and carries its plans to the gossip actor.
/// </summary>
public sealed class PlannerActor : ReceiveActor, IWithTimers
{
    // A world that never comes to rest shall not put off the plan for ever.
    private const int LongestHoldDownFactor = 10;

    private const string NoPicture = "this node knows nothing of a cluster yet";

    private readonly ILoggingAdapter _log = Context.GetLogger();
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
        // Release 0.1 sends its operators' commands to the leader's planner.
        Receive<ClusterMessages.PinVip>(Context.Parent.Tell);
        Receive<ClusterMessages.UnpinVip>(Context.Parent.Tell);
        Receive<ClusterMessages.DrainNode>(Context.Parent.Tell);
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
        if (_picture is null || PlanningRules.IsInSync(_picture) || !_picture.View.Nodes.Keys.SequenceEqual(picture.View.Nodes.Keys))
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
        if (!PlanningRules.MayPlan(picture, HasWaited))
        {
            // Whoever becomes leader plans once, in case its predecessor died before it could.
            (_planned, _awaited, _present) = (null, null, []);
            Timers.Cancel(nameof(PlanNow));
            Timers.Cancel(nameof(MoveInterval));
            return;
        }

        var trigger = TriggerOf(picture);
        if (picture.Plan.Epoch > 0 && !PlanOrders.Of(picture.Intent).AreFollowedBy(picture.Plan))
        {
            // An operator is waiting.
            MakePlan();
        }
        else if (trigger == _planned && _result.Stamp == picture.Plan.Stamp)
        {
            // Nothing has changed, and no other leader's plan has replaced the last one made here.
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
            MakePlan(picture);
        }
    }

    private void MakePlan(ClusterPicture picture)
    {
        var input = InputFrom(picture) with { MostMoves = _budget.Left };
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

    private string TriggerOf(ClusterPicture picture) => PlanningRules.Trigger(InputFrom(picture), _settings.Revision, _missed);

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

    private PlannerInput InputFrom(ClusterPicture picture)
    {
        var isMoving = _time.GetElapsedTime(_planSince) < _timings.HandOverLimit;
        return PlanningRules.InputFrom(picture, _settings, PlanOrders.Of(picture.Intent), _flaps, isMoving) with { Now = _time.GetUtcNow() };
    }

    private AdminMessages.ExplainTable Explain(string vip) => _picture is { } picture
        ? Explanation.Of(vip, InputFrom(picture), SpreadMembers.Counted(vip, picture, _slots.GetValueOrDefault(vip, [])))
        : new AdminMessages.ExplainTable([], NoPicture);

    private AdminMessages.WhatIfTable Imagine(AdminMessages.WhatIf question) => _picture is { } picture
        ? WhatIf.Answer(question.Change, question.Node, InputFrom(picture))
        : new AdminMessages.WhatIfTable([], NoPicture);

    private sealed class PlanNow : INodeMessage
    {
        public static readonly PlanNow Instance = new();
    }
}
