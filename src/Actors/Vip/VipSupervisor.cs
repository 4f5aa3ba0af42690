using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Vip.Handover;
using HaActors.Actors.Vip.Network;
using HaActors.Actors.Vip.Ownership;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Tracking;

namespace HaActors.Actors.Vip;

/// <summary>
/// Reports each transition of the redundancy engine's state machines as one log line and one event. Owns a VIP actor per VIP and selects
/// where their priorities come from. The cluster's plan is used once this node has joined and has the members' reports; a fallback ranking
/// is used if joining takes too long. Until one of the two is selected, the engine is left unchanged. The state machines outlive the
/// actors, so this node may own VIPs before this actor learns of them. One per node, created by the guardian.
/// </summary>
public sealed class VipSupervisor : ReceiveActor, IWithTimers, IWithStash
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly VipServices _services;
    private readonly NodeTimings _timings;
    private readonly Dictionary<string, VipSettings> _vipSettings = [];
    private readonly Dictionary<string, TrackState> _tracks = [];
    private readonly StrongBox<NodeConfiguration> _latest;        // for children that restart
    private readonly Dictionary<string, IActorRef> _vips = [];
    private readonly Dictionary<string, Assignment> _assignments = [];      // the last one sent to each VIP actor
    private readonly VipStates _states;
    private readonly ServiceOffers _offers;
    private readonly HashSet<string> _renamed = [];     // lately, so that a plan may not know of it
    private NodeConfiguration _settings;
    private ImmutableDictionary<string, ImmutableArray<string>> _configuredRankings;
    private IActorRef _network = ActorRefs.Nobody;
    private IActorRef _handover = ActorRefs.Nobody;
    private IActorRef _spread = ActorRefs.Nobody;       // Nobody if there are no spread VIPs
    private ClusterSnapshot? _snapshot;
    private NetworkView _view = NetworkView.Empty;
    private int _startedVips;
    private Assigner? _assigner;
    private bool _awaitsListeners;
    private RankingSource _source = RankingSource.None;
    private bool _hasInitialStates;      // the VIP states from before this actor started have arrived
    private IActorRef? _releaseRequester;
    private string _releaseCause = "";
    private bool _isReleased;
    private int _releasedCount;

    public VipSupervisor(NodeConfiguration settings, VipServices services, NodeTimings timings)
    {
        (_settings, _services, _timings) = (settings, services, timings);
        _latest = new StrongBox<NodeConfiguration>(settings);
        _configuredRankings = FallbackRanking.Compute(settings);
        _states = new VipStates(services.Time);
        _offers = new ServiceOffers(services.Time);

        Receive<VipMessages.VipTransitioned>(OnTransition);
        Receive<VipMessages.VipStatesReported>(_ => OnInitialStatesReceived());
        Receive<VipMessages.VipActorStarted>(OnVipActorStarted);
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<VipMessages.NodeDisconnected>(OnDisconnected);
        Receive<NetworkView>(OnNetworkChanged);
        Receive<NetworkMessages.SuspectNode>(suspect => _network.Tell(suspect));
        Receive<HealthMessages.NetworkRestored>(Context.Parent.Tell);
        Receive<SpreadActor.Started>(_ => Sender.Tell(_view));
        Receive<TrafficMessages.NodeTraffic>(OnTrafficRead);
        Receive<TrafficMessages.ListenersPending>(_ => SetAwaitsListeners(true));
        Receive<TrafficMessages.ListenersReady>(_ => SetAwaitsListeners(false));
        Receive<TrackMessages.TrackChanged>(changed => OnTrackChanged(changed.State));
        Receive<IsolationWatch.CutOffChanged>(changed => SetCutOff(changed.IsCutOff));
        Receive<PlanTimedOut>(_ => OnPlanTimeout());
        Receive<HandoverMessages.PrepareTakeover>(PrepareTakeover);
        Receive<HandoverMessages.TakeoverPrepared>(may => _vips.GetValueOrDefault(may.Vip)?.Tell(may));
        Receive<VipMessages.ReleaseVips>(Release);
        Receive<HandoverMessages.DrainKeptConnections>(end => _handover.Tell(end));
        Receive<HandoverMessages.KeptConnectionsDrained>(ended => Context.Parent.Tell(ended));
        Receive<SpreadMessages.SpreadMembersChanged>(Context.Parent.Tell);
        Receive<SpreadMessages.SlotsAssigned>(Context.Parent.Tell);
        Receive<ServerMessages.ServersReplaced>(replaced => _settings = replaced.Next);
        Receive<SettingsChanged>(OnSettingsChanged);
        Receive<IsolationWatch.DeafnessConfirmed>(_ => AssignAll());
        Receive<LossSettled>(_ => AssignAll());
        Receive<RenamesReported>(_ => _renamed.Clear());
        Receive<Terminated>(ChildSupervision.Escalate);
    }

    private enum RankingSource
    {
        None,
        Fallback,
        Plan,
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    private IsolationWatch Isolation => field ??= new(Timers, _services.Time, _timings);

    private ConnectivityEvidence Evidence
    {
        get => _services.Memory.Evidence;
        set => _services.Memory.Evidence = value;
    }

    public static Props Props(NodeConfiguration settings, VipServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new VipSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart()
    {
        _handover = Context.Watch(Context.ActorOf(HandoverActor.Props(_latest, _services.Moving), "handover"));
        _network = Context.Watch(Context.ActorOf(NetworkActor.Props(_latest, _services.Network), "network"));
        StartVips(_settings.Vips);
        Timers.StartSingleTimer(nameof(PlanTimedOut), PlanTimedOut.Instance, _timings.FallbackAfter);
    }

    private void StartVips(ImmutableArray<VipSettings> vips)
    {
        if (_spread.IsNobody() && (_settings.Vips.Any(IsSpread) || _services.Spreading.Book.Vips.Count > 0))
        {
            _spread = Context.Watch(Context.ActorOf(SpreadActor.Props(_latest, _services.Spreading, _timings), "spread"));
            if (_source != RankingSource.None)
                _spread.Tell(new SpreadMessages.ElectionsJoined());
        }

        foreach (var vip in vips)
        {
            _vipSettings[vip.Name] = vip;
            _vips[vip.Name] = Context.Watch(Context.ActorOf(
                VipActor.Props(vip, _network, Self, _services.Time, _timings.HandoverTimeout),
                $"vip-{ChildSupervision.EscapeActorName(vip.Name)}-{++_startedVips}"));
        }
    }

    private void OnSettingsChanged(SettingsChanged changed)
    {
        var renamed = VipRenames.Find(_settings.Vips, changed.Next.Vips);
        _renamed.UnionWith(renamed.Values.Select(vip => vip.Name));
        if (renamed.Count > 0)
            Timers.StartSingleTimer(nameof(RenamesReported), new RenamesReported(), _timings.ReportTimeout);
        foreach (var (former, vip) in renamed)
            _services.VipPrograms.Rename(former, vip.Name);
        _latest.Value = _settings = changed.Next;
        _configuredRankings = FallbackRanking.Compute(_settings);
        _handover.Tell(changed);
        _network.Tell(changed);
        _spread.Tell(changed);
        foreach (var name in changed.Vips.Removed.Select(vip => vip.Name))
        {
            if (_vips.Remove(name, out var actor))
                Context.Stop(Context.Unwatch(actor));
            _vipSettings.Remove(name);
            _assignments.Remove(name);
            _states.Remove(name);
        }

        foreach (var vip in changed.Vips.Removed)
            _services.VipPrograms.NotifyStopped(_services.Notify, _settings.Node.Name, vip, "it was removed from the configuration");
        StartVips(_settings.Vips.RemoveAll(vip => _vips.ContainsKey(vip.Name)));
        foreach (var vip in changed.Vips.Changed)
            _vips[vip.Name].Tell(new VipMessages.ConfigureVip(_vipSettings[vip.Name] = vip));

        // The actor of a renamed VIP must know the state before its first assignment, or an owner would request a backup's priority.
        foreach (var (former, vip) in renamed)
        {
            if (_view.Vips.TryGetValue(former, out var last))
                OnTransition(new VipMessages.VipTransitioned(last with { Vip = vip.Name, From = last.To }));
        }

        // A track that has already failed keeps a new VIP from starting.
        _tracks.Retain(changed.NextTracks);
        _tracks.Values.ToList().ForEach(OnTrackChanged);
        AssignAll();
        ReplyIfReleased();
    }

    private void OnTrackChanged(TrackState track)
    {
        _tracks[track.Name] = track;
        _services.VipPrograms.OnTrackChanged(_services.Notify, _settings, track);
    }

    private void PrepareTakeover(HandoverMessages.PrepareTakeover prepare)
    {
        if (_vipSettings.TryGetValue(prepare.Vip, out var vip))
            (IsSpread(vip) ? _spread : _handover).Tell(prepare);
    }

    private void OnTransition(VipMessages.VipTransitioned stepped)
    {
        // Ignores a VIP that was removed from the configuration and is being closed.
        var step = stepped.Transition;
        if (!_vips.TryGetValue(step.Vip, out var vip))
            return;

        if (step.IsAddressRestored)
        {
            VipNotifier.OnAddressRestored(_services.Notify, _settings.Node.Name, _vipSettings[step.Vip], step.Priority);
            return;
        }

        if (step.Remark is { } warning)
        {
            _log.Warning("{0}: {1}", step.Vip, warning);
            Context.Parent.Tell(new VipMessages.VipWarning(step.Vip, warning) { IsGatewaySilent = step.IsGatewaySilent });
            return;
        }

        var before = _states.GetState(step.Vip);
        if (_states.Update(stepped) is { } changed)
        {
            if (before != changed.State)
            {
                _log.Info(
                    "{0}: {1} to {2}: {3}", step.Vip, DisplayText.Format(before ?? step.From), DisplayText.Format(step.To), step.Cause);
            }

            _handover.Tell(changed);
            Context.Parent.Tell(changed);
            if (before != changed.State)
                _services.VipPrograms.OnStateChanged(_services.Notify, _settings, _vipSettings[step.Vip], changed);
        }

        vip.Tell(stepped);
        if ((before == VipState.Master) != (step.To == VipState.Master))
            Assign(step.Vip);

        ReplyIfReleased();
    }

    private void OnVipActorStarted(VipMessages.VipActorStarted started)
    {
        if (!Sender.Equals(_vips.GetValueOrDefault(started.Vip)))
            return;

        Sender.Tell(new VipMessages.ConfigureVip(_vipSettings[started.Vip]));
        if (_view.Vips.TryGetValue(started.Vip, out var present))
            Sender.Tell(new VipMessages.VipTransitioned(present));

        _assignments.Remove(started.Vip);
        Assign(started.Vip);
    }

    private void OnInitialStatesReceived()
    {
        // The network actor may have restarted and lost the requests.
        foreach (var (name, actor) in _vips)
            actor.Tell(new VipMessages.ConfigureVip(_vipSettings[name]));
        _network.Tell(new NetworkMessages.Offer(_offers.Own));
        if (_snapshot is not null)
            _network.Tell(_snapshot);
        if (_hasInitialStates)
            return;

        _hasInitialStates = true;
        Context.Parent.Tell(VipMessages.VipStatesReported.Instance);
        Stash.UnstashAll();
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        Evidence = Evidence.With(Quorum.GetReachableShare(snapshot, _settings.Seeds));
        Evidence = Evidence with { PeakMembers = Math.Max(Evidence.PeakMembers, snapshot.View.Nodes.Count) };
        WatchForCutOff();
        _network.Tell(snapshot);
        _handover.Tell(snapshot);
        _spread.Tell(snapshot);
        // If other nodes are about to join, the node that has formed the cluster waits for a plan. Otherwise it would take all VIPs and
        // then hand most over.
        var staysAlone = snapshot.View.IsAlone && !_services.Outside.AreJoining;
        if (_source != RankingSource.Plan && snapshot.View.SelfIsUp && ((snapshot.Plan != Plan.None && snapshot.IsSettled()) || staysAlone))
            UseSource(RankingSource.Plan);
        else
            AssignAll();
    }

    private void OnNetworkChanged(NetworkView view)
    {
        var isSameEvidence = view.Peers == _view.Peers && view.Relay == _view.Relay;
        _view = view;
        if (isSameEvidence)
            return;

        _spread.Tell(view);
        WatchForCutOff();
        AssignAll();
    }

    private void OnTrafficRead(TrafficMessages.NodeTraffic traffic)
    {
        if (traffic.IsExtra)
            return;
        var hadClients = Evidence.HasClients;
        Evidence = Evidence.WithReading(traffic.BytesIn, _view.Peers);
        if (Evidence.HasClients != hadClients || Evidence.Evaluate(_view.Peers, _settings.Seeds.Length) != _assigner?.Connectivity)
            AssignAll();
    }

    private void SetAwaitsListeners(bool awaitsListeners)
    {
        if (awaitsListeners == _awaitsListeners)
            return;
        _awaitsListeners = awaitsListeners;
        AssignAll();
    }

    private void WatchForCutOff() =>
        Isolation.Observe(_snapshot is not null && ConnectivityEvidence.IsMajoritySilent(_view.Peers, _snapshot.View), Evidence.IsCutOff);

    private void SetCutOff(bool isCutOff)
    {
        Evidence = Evidence with { IsCutOff = isCutOff };
        AssignAll();
    }

    private void OnDisconnected(VipMessages.NodeDisconnected gone)
    {
        _spread.Tell(gone);
        _handover.Tell(gone);
    }

    private void OnPlanTimeout()
    {
        if (_source == RankingSource.None)
        {
            var source = _snapshot is { } snapshot && snapshot.View.SelfIsUp && snapshot.Plan != Plan.None
                ? RankingSource.Plan
                : RankingSource.Fallback;
            _log.Info(
                "No plan within {0}: placing VIPs by {1}",
                _timings.FallbackAfter,
                source == RankingSource.Plan ? "the last plan" : "fallback rankings");
            UseSource(source);
        }
    }

    private void UseSource(RankingSource source)
    {
        _source = source;
        AssignAll();
        Stash.UnstashAll();
        _spread.Tell(new SpreadMessages.ElectionsJoined());
    }

    private void AssignAll()
    {
        var snapshot = _snapshot ?? ClusterSnapshot.Empty(Self.Path.Address);
        var lastPlan = snapshot.Plan.Epoch > 0 ? snapshot.Plan : _services.Memory.Last;
        UpdateOffers(snapshot);
        _assigner = new Assigner(_settings, snapshot, lastPlan, Evidence, _view.Peers, _services.Outside.ArePresent)
        {
            AwaitsListeners = _awaitsListeners,
            GivesWay = _offers.GivesWay,
        };
        var hasIsolationChanged = Isolation.Update(_assigner.Connectivity);
        foreach (var vip in _vips.Keys)
            Assign(vip);
        if (hasIsolationChanged)
            Context.Parent.Tell(new HealthMessages.IsolationChanged(_assigner.Connectivity == Connectivity.Isolated));
    }

    private void Assign(string vip)
    {
        if (_source == RankingSource.None || _releaseRequester is not null)
            return;

        var isMaster = _states.GetState(vip) == VipState.Master;
        // A plan from the middle of a rollout ranks only the nodes that already had the new name.
        var followsPlan = _source == RankingSource.Plan && !(_renamed.Contains(vip) && _snapshot?.RankOf(vip, _settings.Node.Name) < 0);
        var assignment = _assigner!.Assign(_vipSettings[vip], _configuredRankings[vip], isMaster, followsPlan);
        if (isMaster)
            assignment = Isolation.ForOwner(assignment, _vipSettings[vip], _settings, _view, Evidence.IsCutOff);
        if (assignment.IsEquivalentTo(_assignments.GetValueOrDefault(vip)))
            return;

        _assignments[vip] = assignment;
        _vips[vip].Tell(assignment);
    }

    private void UpdateOffers(ClusterSnapshot snapshot)
    {
        var before = _offers.Own;
        _offers.Observe(_settings, snapshot, _view.Peers);
        if (!_offers.Own.SetEquals(before))
            _network.Tell(new NetworkMessages.Offer(_offers.Own));
        if (_offers.NextDue is { } due)
            Timers.StartSingleTimer(nameof(LossSettled), new LossSettled(), due);
    }

    /// <summary>Starts a graceful stop. The relay keeps the connections of the released VIPs.</summary>
    private void Release(VipMessages.ReleaseVips release)
    {
        (_releaseRequester, _releaseCause, _isReleased) = (Sender, release.Cause, false);

        // Just after a restart, this node's VIPs and their successors may not be known yet.
        if (!_hasInitialStates || (_source == RankingSource.None && _states.Masters.Any()))
        {
            Stash.Stash();
            return;
        }

        (_isReleased, _releasedCount) = (true, _states.Masters.Count());
        foreach (var actor in _vips.Values)
            actor.Tell(new VipMessages.ReleaseVips(_releaseCause));

        ReplyIfReleased();
    }

    private void ReplyIfReleased()
    {
        if (!_isReleased || !_states.AreAllStopped)
            return;

        // A VIP with a fault has already left the election, so no transition reports its stop.
        foreach (var vip in _vipSettings.Values)
            _services.VipPrograms.NotifyStopped(_services.Notify, _settings.Node.Name, vip, _releaseCause);

        _isReleased = false;
        _releaseRequester?.Tell(new VipMessages.VipsReleased(_releasedCount));
    }

    private static bool IsSpread(VipSettings vip) => vip.Spread != VipSpread.None;

    private sealed record RenamesReported : INodeMessage;

    private sealed record LossSettled : INodeMessage;

    private sealed class PlanTimedOut : INodeMessage
    {
        public static readonly PlanTimedOut Instance = new();
    }
}
