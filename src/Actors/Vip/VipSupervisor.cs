using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip.Handover;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;
using HaActors.Net.Wire;

namespace HaActors.Actors.Vip;

/// <summary>
/// Tells the node what the redundancy engine's machines do: one log line and one event of each step. Owns a VIP actor per VIP, and decides what
/// they go by: the cluster's plan as soon as this node is a settled member, a fallback ranking when that takes too long, and before either what
/// the engine does already. The machines outlast a reload: this node may own VIPs before this actor has heard of them. One per node, created by
/// the guardian.
/// </summary>
public sealed class VipSupervisor : ReceiveActor, IWithTimers, IWithStash
{
    // How often dropped frames are reported at most: whoever sends them may never stop.
    private static readonly TimeSpan DropReportInterval = TimeSpan.FromMinutes(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly VipServices _services;
    private readonly NodeTimings _timings;
    private readonly PreferenceSelector _preferences;
    private readonly Dictionary<string, VipSettings> _known;
    private readonly Dictionary<string, IActorRef> _vips = [];
    private readonly Dictionary<string, VipMessages.SetPreference> _told = [];      // to each VIP's actor last
    private readonly Succession _succession = new();
    private readonly VipStates _states;
    private readonly HashSet<string> _offered = [];     // at a graceful stop
    private ServiceSettings _settings;
    private ImmutableSortedDictionary<string, long> _dropped;
    private IActorRef _handover = ActorRefs.Nobody;
    private IActorRef _spread = ActorRefs.Nobody;       // nobody: there are no such VIPs
    private ClusterPicture? _picture;
    private Source _source = Source.None;
    private int _others = -1;
    private IDisposable? _subscription;
    private IDisposable? _peerWatch;
    private bool _isKnown;      // what the machines did before this actor began
    private IActorRef? _releaseAsker;
    private string _releaseCause = "";
    private bool _isReleased;
    private int _releasedCount;

    public VipSupervisor(ServiceSettings settings, VipServices services, NodeTimings timings)
    {
        (_settings, _services, _timings) = (settings, services, timings);
        _known = settings.Vips.ToDictionary(vip => vip.Name);
        _preferences = new PreferenceSelector(settings, services.Memory, services.Outside);
        _states = new VipStates(services.Time);
        _dropped = services.Redundancy.Counters.DroppedByReason;

        Receive<VipMessages.VipStepped>(Stepped);
        Receive<AllTold>(_ => AllKnown());
        Receive<VipMessages.VipActorBegan>(Began);
        Receive<ClusterPicture>(PictureChanged);
        Receive<VipMessages.NodeDisconnected>(Disconnected);
        Receive<GossipMessages.ConnectionLost>(Lost);
        Receive<PeerChanged>(changed => OnPeerChanged(changed.Life));
        Receive<TrafficMessages.NodeTraffic>(OnTrafficRead);
        Receive<CutOffConfirmed>(_ => SetCutOff(true));
        Receive<CutOffEnded>(_ => SetCutOff(false));
        Receive<WaitedForPlan>(_ => StopWaiting());
        Receive<HandoverMessages.MayTake>(may => _vips[may.Vip].Tell(may));
        Receive<VipMessages.ReleaseVips>(Release);
        Receive<HandoverMessages.Offered>(_ => ReleaseUnlessMoreCame());
        Receive<HandoverMessages.EndKeptConnections>(end => _handover.Tell(end));
        Receive<HandoverMessages.KeptConnectionsEnded>(ended => Context.Parent.Tell(ended));
        Receive<SpreadMessages.SeatsChanged>(Context.Parent.Tell);
        Receive<SpreadMessages.SlotsDealt>(Context.Parent.Tell);
        Receive<ReloadMessages.BackendsReplaced>(replaced => _preferences.Settings = _settings = replaced.Next);
        Receive<ReportDrops>(_ => LogDrops());
        Receive<Terminated>(ChildSupervision.Escalate);
    }

    private enum Source
    {
        None,
        Fallback,
        Plan,
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    public static Props Props(ServiceSettings settings, VipServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new VipSupervisor(settings, services, timings));

    protected override SupervisorStrategy SupervisorStrategy() => ChildSupervision.RestartWithLimit();

    protected override void PreStart()
    {
        _handover = Context.Watch(Context.ActorOf(HandoverActor.Props(_settings, _services.Moving, _timings), "handover"));
        if (_settings.Vips.Any(IsSpread) || _services.Spreading.Book.Vips.Count > 0)
            _spread = Context.Watch(Context.ActorOf(SpreadActor.Props(_settings, _services.Spreading, _timings), "spread"));
        foreach (var vip in _settings.Vips)
        {
            _vips[vip.Name] = Context.Watch(Context.ActorOf(
                VipActor.Props(vip, _services.Redundancy, IsSpread(vip) ? _spread : _handover, _services.Time, _timings.HandOverLimit), $"vip-{ChildSupervision.PathElement(vip.Name)}"));
        }

        // Each actor on the way costs milliseconds where processors are busy, as when the clients of a dead node come back.
        Context.System.EventStream.Subscribe(Self, typeof(GossipMessages.ConnectionLost));
        var self = Self;
        _subscription = _services.Redundancy.Subscribe(step => self.Tell(new VipMessages.VipStepped(step)), () => self.Tell(AllTold.Instance));
        _peerWatch = _services.Redundancy.WatchNodes(life => self.Tell(new PeerChanged(life)));
        Timers.StartSingleTimer(nameof(WaitedForPlan), WaitedForPlan.Instance, _timings.FallbackAfter);
        Timers.StartPeriodicTimer(nameof(ReportDrops), ReportDrops.Instance, DropReportInterval);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _subscription?.Dispose();
        _peerWatch?.Dispose();
    }

    private void Stepped(VipMessages.VipStepped stepped)
    {
        // One that the configuration does not have any more is being closed.
        var step = stepped.Transition;
        if (!_vips.TryGetValue(step.Vip, out var vip))
            return;

        if (step.Remark is { } remark)
        {
            _log.Warning("{0}: {1}", step.Vip, remark);
            Context.Parent.Tell(new VipMessages.VipRemarked(step.Vip, remark));
            return;
        }

        var before = _states.Of(step.Vip);
        if (_states.Learn(stepped) is { } changed)
        {
            if (before != changed.State)
                _log.Info("{0}: {1} to {2}: {3}", step.Vip, Words.Of(before ?? step.From), Words.Of(step.To), step.Cause);

            _handover.Tell(changed);
            Context.Parent.Tell(changed);
            _services.VipPrograms.Tell(_services.Notify, _settings.Node.Name, _known[step.Vip], changed);
        }

        vip.Tell(stepped);
        if ((before == VipState.Master) != (step.To == VipState.Master))
            Apply(step.Vip);

        AnswerIfReleased();
    }

    private void Began(VipMessages.VipActorBegan began)
    {
        if (_states.LastStepOf(began.Vip) is { } present)
            Sender.Tell(present);

        _told.Remove(began.Vip);
        Apply(began.Vip);
    }

    private void AllKnown()
    {
        _isKnown = true;
        Context.Parent.Tell(VipMessages.VipsKnown.Instance);
        Stash.UnstashAll();
    }

    private void PictureChanged(ClusterPicture picture)
    {
        // Nodes of the released version beside the cluster send no beats.
        var others = _services.Outside.AreThere ? int.MaxValue : picture.View.Nodes.Values.Count(node => !node.Address.Equals(picture.View.Self));
        if (picture.View.SelfIsUp && others != _others)
            _services.Redundancy.ExpectNodes(_others = others);

        _picture = picture;
        _preferences.Update(picture);
        WatchForCutOff();
        _succession.Update(picture);
        _handover.Tell(picture);
        _spread.Tell(picture);
        // The founder of a cluster that others are about to join would take all addresses, only to hand most of them over.
        var staysAlone = picture.View.IsAlone && !_services.Outside.AreComing;
        if (_source != Source.Plan && picture.View.SelfIsUp && ((picture.Plan != Plan.None && picture.IsSettled()) || staysAlone))
            GoBy(Source.Plan);
        else
            ApplyAll();
    }

    private void OnPeerChanged(NodeLife life)
    {
        _preferences.Peers = _preferences.Peers.With(life);
        _handover.Tell(_preferences.Peers);
        WatchForCutOff();
        ApplyAll();
    }

    private void OnTrafficRead(TrafficMessages.NodeTraffic traffic)
    {
        if (_preferences.OnTrafficRead(traffic.BytesIn))
            ApplyAll();
    }

    private void WatchForCutOff()
    {
        if (_picture is null || !_preferences.Peers.IsCutOff(_picture.View))
        {
            // The former owners learn of their successors first, or they would preempt them.
            if (_preferences.IsCutOff && !Timers.IsTimerActive(nameof(CutOffEnded)))
                Timers.StartSingleTimer(nameof(CutOffEnded), CutOffEnded.Instance, _timings.CutOffAfter);
            Timers.Cancel(nameof(CutOffConfirmed));
        }
        else
        {
            if (!_preferences.IsCutOff && !Timers.IsTimerActive(nameof(CutOffConfirmed)))
                Timers.StartSingleTimer(nameof(CutOffConfirmed), CutOffConfirmed.Instance, _timings.CutOffAfter);
            Timers.Cancel(nameof(CutOffEnded));
        }
    }

    private void SetCutOff(bool isCutOff)
    {
        _preferences.IsCutOff = isCutOff;
        ApplyAll();
    }

    /// <summary>The port of a machine that came to us is none of its node's: of several nodes there it says nothing.</summary>
    private void Lost(GossipMessages.ConnectionLost lost)
    {
        if (_picture?.View.OnlyAt(lost.Host) is { } node)
            Disconnected(new VipMessages.NodeDisconnected(node.Name, IsSudden: true));
    }

    // Straight to the engine: milliseconds count here, and it takes bad news as a question to the Master only.
    private void Disconnected(VipMessages.NodeDisconnected gone)
    {
        _spread.Tell(gone);
        if (_picture is not { } picture || _releaseAsker is not null)
            return;

        var orphans = _succession.Lose(gone.Node, picture, _settings.Node.Name);
        foreach (var vip in orphans)
            _services.Redundancy.Suspect(vip);

        if (!orphans.IsEmpty)
            _log.Debug("{0} has closed its connection: asking whether it still answers for {1}", gone.Node, string.Join(", ", orphans));
    }

    private void StopWaiting()
    {
        if (_source == Source.None)
        {
            var source = _picture is { } picture && picture.View.SelfIsUp && picture.Plan != Plan.None ? Source.Plan : Source.Fallback;
            _log.Info("No plan within {0}: VIPs go by {1}", _timings.FallbackAfter, source == Source.Plan ? "the last plan" : "fallback rankings");
            GoBy(source);
        }
    }

    private void GoBy(Source source)
    {
        _source = source;
        ApplyAll();
        Stash.UnstashAll();
    }

    private void ApplyAll()
    {
        foreach (var vip in _vips.Keys)
            Apply(vip);
    }

    private void Apply(string vip)
    {
        if (_source == Source.None || _releaseAsker is not null)
            return;

        var preference = _preferences.Select(_known[vip], _states.Of(vip) == VipState.Master, followsPlan: _source == Source.Plan);
        if (preference.IsAs(_told.GetValueOrDefault(vip)))
            return;

        _told[vip] = preference;
        _vips[vip].Tell(preference);
    }

    /// <summary>A graceful stop: what this node owns is offered to the nodes that come next, so that they take it with its connections, and then released.</summary>
    private void Release(VipMessages.ReleaseVips release)
    {
        (_releaseAsker, _releaseCause, _isReleased) = (Sender, release.Cause, false);

        // Just after a reload, neither what this node owns nor who could take it may be known yet.
        if (!_isKnown || (_source == Source.None && _states.Masters.Any()))
        {
            Stash.Stash();
            return;
        }

        Offer([.. _states.Masters]);
    }

    private void Offer(string[] vips)
    {
        _offered.UnionWith(vips);
        _handover.Tell(new HandoverMessages.OfferVips([.. vips.Select(vip => new HandoverMessages.Offer(
            vip, _picture is { } picture ? Succession.TakersOf(vip, picture, _settings.Node.Name) : []))]));
    }

    // Another node that is stopping may have handed over a VIP meanwhile.
    private void ReleaseUnlessMoreCame()
    {
        if (_states.Masters.Except(_offered).ToArray() is { Length: > 0 } more)
        {
            Offer(more);
            return;
        }

        (_isReleased, _releasedCount) = (true, _states.Masters.Count());
        foreach (var actor in _vips.Values)
            actor.Tell(new VipMessages.ReleaseVips(_releaseCause));

        AnswerIfReleased();
    }

    private void AnswerIfReleased()
    {
        if (!_isReleased || !_states.HaveEnded)
            return;

        _isReleased = false;
        _releaseAsker?.Tell(new VipMessages.VipsReleased(_releasedCount));
    }

    private static bool IsSpread(VipSettings vip) => vip.Spread != VipSpread.None;

    private void LogDrops()
    {
        var dropped = _services.Redundancy.Counters.DroppedByReason;
        foreach (var (reason, count) in dropped)
        {
            // Adverts of VIPs that this node does not take part in, or of strangers with VRRP of their own, are no fault.
            if (count > _dropped.GetValueOrDefault(reason) && reason != nameof(DropReason.UnknownVrid))
                _log.Warning("{0} frames dropped: {1}", count - _dropped.GetValueOrDefault(reason), reason);
        }

        _dropped = dropped;
    }

    private sealed record PeerChanged(NodeLife Life) : INodeMessage;

    private sealed class CutOffConfirmed : INodeMessage
    {
        public static readonly CutOffConfirmed Instance = new();
    }

    private sealed class CutOffEnded : INodeMessage
    {
        public static readonly CutOffEnded Instance = new();
    }

    private sealed class WaitedForPlan : INodeMessage
    {
        public static readonly WaitedForPlan Instance = new();
    }

    private sealed class AllTold : INodeMessage
    {
        public static readonly AllTold Instance = new();
    }

    private sealed class ReportDrops : INodeMessage
    {
        public static readonly ReportDrops Instance = new();
    }
}
