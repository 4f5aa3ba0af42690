using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;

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

    private static readonly TimeSpan ReturnPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeTimings _timings;
    private readonly TimeProvider _time;
    private readonly OutsideNodes _outside;
    private readonly FlapScores _flaps;
    private readonly MoveBudget _budget;
    private readonly SiteLosses _losses;
    private readonly SharedOutages _shared;
    private readonly NewVipTracker _newVips;
    private readonly Dictionary<string, ImmutableArray<SpreadMessages.SlotShare>> _slots = [];
    private readonly HashSet<string> _unreached = [];       // the VIPs that have not arrived where this node's plans have sent them
    private ImmutableHashSet<string> _flapping = [];        // as last published
    private long? _awaitingReturnSince;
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
        _shared = new SharedOutages(time);
        _newVips = new NewVipTracker(time);
        _unsettledSince = time.GetTimestamp();

        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<GossipMessages.UnchangedSnapshot>(_ => _flaps.Outages.OnRunning());
        Receive<HealthMessages.IsolationChanged>(changed => RecordOwnOutage(_flaps.Outages.SetIsolated(changed.IsIsolated)));
        Receive<VipMessages.VipStateChanged>(changed =>
            RecordOwnOutage(_flaps.Outages.SetLinkDown(changed.Vip, changed.Trigger == TransitionCause.LinkDown)));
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
        if (_snapshot is not null)
            _newVips.OnReloaded(changed, _snapshot);
        _slots.Retain(changed.NextSpreadVips);
        foreach (var vip in changed.Vips.Removed)
            _flaps.Outages.SetLinkDown(vip.Name, isDown: false);
    }

    private void RecordOwnOutage(bool hasBegun)
    {
        if (!hasBegun)
            return;
        _flaps.RecordOutage(_settings.Node.Name);
        PublishFlapping();
    }

    private void PublishFlapping()
    {
        var flapping = _flaps.Nodes;
        if (!flapping.SetEquals(_flapping))
            Context.Parent.Tell(new GossipMessages.FlappingChanged([.. flapping.Order(StringComparer.Ordinal)]));
        _flapping = flapping;
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        if (_snapshot is null || PlanningPolicy.IsInSync(_snapshot) || !_snapshot.View.Nodes.Keys.SequenceEqual(snapshot.View.Nodes.Keys))
            _unsettledSince = _time.GetTimestamp();

        _flaps.Outages.OnRunning();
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
        PublishFlapping();
        _unreached.RemoveWhere(vip => snapshot.Owners().TryGetValue(vip, out var owner) && snapshot.RankOf(vip, owner) == 0);
        _shared.Observe(_settings, snapshot);
        _newVips.Observe(_settings, snapshot);
        // The leader's plan may be unchanged, so another node cannot wait for it. That node may be the leader after the next failure.
        if (!snapshot.View.IsLeader && !_newVips.Names.IsEmpty)
            _newVips.End(FindArrivedVips(snapshot, InputFrom(snapshot)));
        if (new[] { _losses.NextDue, _shared.NextDue, _newVips.NextDue }.Min() is { } due)
            Timers.StartSingleTimer(nameof(LossDue), new LossDue(), due);
        if (!PlanningPolicy.MayPlan(snapshot, SyncTimedOut))
        {
            // Reset the planning state, so that this node always makes a plan when it next becomes leader. The previous leader may have
            // failed before it could make a plan that was due.
            (_plannedTrigger, _pendingTrigger, _upAtLastPlan) = (null, null, []);
            _awaitingReturnSince = null;
            Timers.Cancel(nameof(PlanNow));
            Timers.Cancel(nameof(MoveInterval));
            return;
        }

        var trigger = GetReplanKey(snapshot);
        if (snapshot.Plan.Epoch > 0 && !PlanConstraints.From(snapshot.Intent).AreFollowedBy(snapshot.Plan))
        {
            // The plan does not yet reflect a drain or pin. An operator is waiting for it, so the hold-down is skipped.
            MakePlan(snapshot);
        }
        else if (trigger == _plannedTrigger && _result.Stamp == snapshot.Plan.Stamp)
        {
            // Nothing has changed, and no other leader's plan has replaced the last one made here.
            _pendingTrigger = null;
            _awaitingReturnSince = null;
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
        if (_snapshot is not { } snapshot || !PlanningPolicy.MayPlan(snapshot, SyncTimedOut))
            return;

        _awaitingReturnSince ??= _time.GetTimestamp();
        if (_time.GetElapsedTime(_awaitingReturnSince.Value) < _timings.ReportTimeout && PlanningPolicy.AwaitsReturn(InputFrom(snapshot)))
            Timers.StartSingleTimer(nameof(PlanNow), PlanNow.Instance, ReturnPollInterval);
        else
            MakePlan(snapshot);
    }

    private void MakePlan(ClusterSnapshot snapshot)
    {
        Timers.Cancel(nameof(PlanNow));
        _awaitingReturnSince = null;
        var input = InputFrom(snapshot) with { MaxMoves = _budget.Remaining };
        var decision = PlacementPlanner.Decide(input);
        var plan = decision.Plan;
        _result = plan;
        _newVips.End(FindArrivedVips(snapshot, input));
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
        // If two nodes report a VIP, the new ranking can make the other one count as its owner. The first node then needs a further plan.
        if (input.Terms.Any(term => _snapshot!.TermOf(term.Key) != term.Value))
            _plannedTrigger = null;
    }

    private string GetReplanKey(ClusterSnapshot snapshot)
    {
        var input = InputFrom(snapshot);
        var arrived = FindArrivedVips(snapshot, input).Order(StringComparer.Ordinal);
        return $"{PlanningPolicy.BuildReplanKey(input, _settings.Revision, _unreachableAtLastPlan)}|{string.Join(',', arrived)}";
    }

    // A node whose catalog is still missing counts as having every VIP.
    private static IEnumerable<string> FindArrivedVips(ClusterSnapshot snapshot, PlannerInput input) =>
        !input.NewVips.IsEmpty && CatalogComparison.IsComplete(snapshot) ? NewVipPlanning.FindArrived(input) : [];

    private void Publish(ClusterSnapshot snapshot, Plan last, Plan plan)
    {
        foreach (var (vip, ranking) in plan.Rankings)
        {
            if (!last.Rankings.TryGetValue(vip, out var before) || before != ranking)
                LogRanking(plan.Epoch, vip, ranking);
            if (ranking.Nodes is [var first, ..] && first != before?.Nodes.FirstOrDefault())
                _unreached.Add(vip);
        }

        _unreached.IntersectWith(plan.Rankings.Keys);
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
        var constraints = PlanConstraints.From(snapshot.Intent);
        var input = PlanningPolicy.InputFrom(snapshot, _settings, constraints, _flaps, isMoving, _losses, _unreached);
        return input with
        {
            Now = _time.GetUtcNow(),
            Frozen = input.Frozen.Union(_shared.FindRecovering(_settings, snapshot)),
            NewVips = _newVips.Names,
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

    private AdminMessages.WhatIfTable Simulate(AdminMessages.WhatIf query)
    {
        if (_snapshot is null)
            return new AdminMessages.WhatIfTable([], NoSnapshotError);

        var input = InputFrom(WhatIfSimulator.MarkReplacedOwners(_snapshot, _settings.Node.Name));
        return WhatIfSimulator.Simulate(query.Change, query.Node, WhatIfSimulator.WithSettings(input, query.Settings));
    }

    private sealed record LossDue : INodeMessage;

    private sealed class PlanNow : INodeMessage
    {
        public static readonly PlanNow Instance = new();
    }
}
