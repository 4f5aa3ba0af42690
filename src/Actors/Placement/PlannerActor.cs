using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;

namespace HaActors.Actors.Placement;

/// <summary>
/// Makes the VIP placement plans while a majority of the nodes regards this node as the leader. A plan is derived from the state set by
/// operator commands, the members and the current owners. One per node, created by the guardian, which sends this actor the cluster
/// snapshots and forwards its plans to the gossip actor.
/// </summary>
internal sealed class PlannerActor : ReceiveActor, IWithTimers
{
    // Limits the total delay of a plan to this multiple of the hold-down time, so that continuous changes cannot postpone the plan forever.
    private const int MaxHoldDownFactor = 10;

    private const string NoSnapshotError = "this node has not joined a cluster yet";

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeTimings _timings;
    private readonly TimeProvider _time;
    private readonly OutsideNodes _outside;
    private readonly FlapScores _flaps;
    private readonly MoveBudget _budget;
    private readonly SiteLosses _losses;
    private readonly Dictionary<string, ImmutableArray<SpreadMessages.SlotShare>> _slots = [];
    private NodeConfiguration _settings;
    private ClusterSnapshot? _snapshot;
    private Plan _result = Plan.None;
    private ImmutableHashSet<string> _upAtLastPlan = [];
    private ImmutableHashSet<string> _unreachableAtLastPlan = [];
    private string? _plannedTrigger;
    private string? _pendingTrigger;
    private long _planSince;
    private long _unsettledSince;
    private long _changedAt;

    public PlannerActor(NodeConfiguration settings, NodeTimings timings, TimeProvider time, OutsideNodes outside)
    {
        (_settings, _timings, _time, _outside) = (settings, timings, time, outside);
        (_flaps, _budget) = (new FlapScores(settings.Placement, time), new MoveBudget(settings.Placement, time));
        _losses = new SiteLosses(time);
        _unsettledSince = time.GetTimestamp();

        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<SpreadMessages.SlotsAssigned>(dealt => _slots[dealt.Vip] = dealt.Shares);
        Receive<SettingsChanged>(OnSettingsChanged);
        Receive<LossDue>(_ => OnSnapshot(_snapshot!));
        Receive<PlanNow>(_ => OnPlanTimer());
        Receive<AdminMessages.ExplainVip>(explain => Sender.Tell(Explain(explain.Vip)));
        Receive<AdminMessages.WhatIf>(query => Sender.Tell(Simulate(query)));
        Receive<GuardianMessages.GetPauseOutlook>(_ => Sender.Tell(
            _snapshot is { } known ? new PauseReview(_settings, known, InputFrom(known)).Evaluate() : PauseReview.Unsettled));
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodeConfiguration settings, NodeTimings timings, TimeProvider time, OutsideNodes outside) =>
        Akka.Actor.Props.Create(() => new PlannerActor(settings, timings, time, outside));

    private bool SyncTimedOut => _time.GetElapsedTime(_unsettledSince) > _timings.ReportTimeout;

    private bool CanExtendHoldDown => _time.GetElapsedTime(_changedAt) < _settings.Placement.HoldDown * MaxHoldDownFactor;

    // The snapshot that follows a reload starts the next plan.
    private void OnSettingsChanged(SettingsChanged changed)
    {
        _settings = changed.Next;
        _flaps.Configure(_settings.Placement);
        _budget.Configure(_settings.Placement);
        _slots.Retain(changed.NextSpreadVips);
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        if (_snapshot is null || PlanningPolicy.IsInSync(_snapshot) || !_snapshot.View.Nodes.Keys.SequenceEqual(snapshot.View.Nodes.Keys))
            _unsettledSince = _time.GetTimestamp();

        if (_snapshot is not null)
        {
            // Keep the newer plan: the snapshot from the gossip actor may not contain the plan that this actor has just made.
            snapshot = snapshot.With(_snapshot.Plan);
            _flaps.Observe(_snapshot, snapshot);
        }

        if (_snapshot?.Plan.Stamp != snapshot.Plan.Stamp)
            _planSince = _time.GetTimestamp();

        _snapshot = snapshot;
        _losses.Observe(_settings, snapshot).ForEach(_flaps.RecordFailure);
        if (_losses.NextDue is { } due)
            Timers.StartSingleTimer(nameof(LossDue), new LossDue(), due);
        if (!PlanningPolicy.MayPlan(snapshot, SyncTimedOut))
        {
            // Reset the planning state, so that this node always makes a plan when it next becomes leader. The previous leader may have
            // failed before it could make a plan that was due.
            (_plannedTrigger, _pendingTrigger, _upAtLastPlan) = (null, null, []);
            Timers.Cancel(nameof(PlanNow));
            Timers.Cancel(nameof(MoveInterval));
            return;
        }

        var trigger = GetReplanKey(snapshot);
        if (snapshot.Plan.Epoch > 0 && !PlanConstraints.From(snapshot.Intent).AreFollowedBy(snapshot.Plan))
        {
            // The plan does not yet reflect a drain or pin. An operator is waiting for it, so the hold-down is skipped.
            MakePlan();
        }
        else if (trigger == _plannedTrigger && _result.Stamp == snapshot.Plan.Stamp)
        {
            // Nothing has changed, and no other leader's plan has replaced the last one made here.
            _pendingTrigger = null;
            Timers.Cancel(nameof(PlanNow));
        }
        else if (!_upAtLastPlan.IsSupersetOf(UpNodes(snapshot)) && PlanningPolicy.HaveAllNodesReported(snapshot, _settings))
        {
            // A node has joined and no other expected node is missing, so plan now instead of waiting for the hold-down.
            MakePlan();
        }
        else if (trigger != _pendingTrigger)
        {
            StartHoldDown(trigger);
        }
    }

    private void StartHoldDown(string trigger)
    {
        if (_pendingTrigger is null)
            _changedAt = _time.GetTimestamp();

        _pendingTrigger = trigger;
        if (!Timers.IsTimerActive(nameof(PlanNow)) || CanExtendHoldDown)
            Timers.StartSingleTimer(nameof(PlanNow), PlanNow.Instance, _settings.Placement.HoldDown);
    }

    private void OnPlanTimer()
    {
        // Wait for seed nodes that are about to join. Otherwise the first plan would give their VIPs to other nodes, and only max-moves
        // VIPs could be moved back at a time.
        if (_pendingTrigger is { } trigger && _snapshot?.Plan == Plan.None && _outside.AreJoining && CanExtendHoldDown)
            StartHoldDown(trigger);
        else
            MakePlan();
    }

    private void MakePlan()
    {
        if (_snapshot is { } snapshot && PlanningPolicy.MayPlan(snapshot, SyncTimedOut))
        {
            Timers.Cancel(nameof(PlanNow));
            MakePlan(snapshot);
        }
    }

    private void MakePlan(ClusterSnapshot snapshot)
    {
        var input = InputFrom(snapshot) with { MaxMoves = _budget.Remaining };
        var decision = PlacementPlanner.Decide(input);
        var plan = decision.Plan;
        _result = plan;
        if (decision.Deferred > 0)
        {
            _log.Info("{0} VIP moves are waiting for ha.placement.move-interval to elapse", decision.Deferred);
            Timers.StartSingleTimer(nameof(MoveInterval), PlanNow.Instance, MoveInterval);
        }

        if (!ReferenceEquals(plan, input.Last))
        {
            Publish(snapshot, input.Last, plan);
            _budget.RecordMoves(decision.Moves);
        }

        _upAtLastPlan = [.. UpNodes(snapshot)];
        _unreachableAtLastPlan = [.. input.Nodes.Where(node => !node.Reachable).Select(node => node.Name)];
        (_plannedTrigger, _pendingTrigger) = (GetReplanKey(_snapshot!), null);
    }

    private string GetReplanKey(ClusterSnapshot snapshot) =>
        PlanningPolicy.BuildReplanKey(InputFrom(snapshot), _settings.Revision, _unreachableAtLastPlan);

    private void Publish(ClusterSnapshot snapshot, Plan last, Plan plan)
    {
        foreach (var (vip, ranking) in plan.Rankings)
        {
            if (!last.Rankings.TryGetValue(vip, out var before) || before != ranking)
                LogRanking(plan.Epoch, vip, ranking);
        }

        _snapshot = snapshot.With(plan);
        _planSince = _time.GetTimestamp();
        Context.Parent.Tell(new GossipMessages.PlanMade(plan));
    }

    private void LogRanking(long epoch, string vip, VipRanking ranking)
    {
        if (ranking.Nodes.IsEmpty)
            _log.Warning("Plan {0}: {1}: {2}", epoch, vip, ranking.Reason);
        else
            _log.Info("Plan {0}: {1} ranked {2}: {3}", epoch, vip, string.Join(' ', ranking.Nodes), ranking.Reason);
    }

    private static IEnumerable<string> UpNodes(ClusterSnapshot snapshot) =>
        snapshot.View.Nodes.Values.Where(node => node.IsUp).Select(node => node.Name);

    private TimeSpan MoveInterval => _settings.Placement.MoveInterval;

    private PlannerInput InputFrom(ClusterSnapshot snapshot)
    {
        var isMoving = _time.GetElapsedTime(_planSince) < _timings.HandoverTimeout;
        return PlanningPolicy.InputFrom(snapshot, _settings, PlanConstraints.From(snapshot.Intent), _flaps, isMoving, _losses) with
        {
            Now = _time.GetUtcNow(),
        };
    }

    private AdminMessages.ExplainTable Explain(string vip)
    {
        if (_snapshot is not { } snapshot)
            return new AdminMessages.ExplainTable([], NoSnapshotError);

        var table = PlacementExplanation.Build(
            vip,
            InputFrom(snapshot),
            SpreadMembers.WithConnectionCounts(vip, snapshot, _slots.GetValueOrDefault(vip, [])),
            snapshot.RouteOf(vip, snapshot.Owners().GetValueOrDefault(vip)));
        var takeovers = _settings.Vips.Where(each => each.Name == vip).SelectMany(each => TakeoverExplanation.BuildRows(each, snapshot));
        return table with { Rows = table.Rows.AddRange(takeovers) };
    }

    private AdminMessages.WhatIfTable Simulate(AdminMessages.WhatIf query) => _snapshot is { } snapshot
        ? WhatIfSimulator.Simulate(query.Change, query.Node, WhatIfSimulator.WithSettings(InputFrom(snapshot), query.Settings))
        : new AdminMessages.WhatIfTable([], NoSnapshotError);

    private sealed record LossDue : INodeMessage;

    private sealed class PlanNow : INodeMessage
    {
        public static readonly PlanNow Instance = new();
    }
}
