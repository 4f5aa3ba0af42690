using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Steering;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// Performs planned VIP moves together with the handover actors of the other nodes, driving one <see cref="HandoverState"/> per VIP. One
/// per node, created by the VIP supervisor. A new instance resumes the moves of the previous instance, except for VIPs whose configuration
/// has changed.
/// </summary>
internal sealed class HandoverActor : ReceiveActor, IWithTimers
{
    private readonly ImmutableSortedDictionary<string, VipSettings> _vips;
    private readonly string _self;
    private readonly IHandoverNetwork _network;
    private readonly PlannedMoves _moves;
    private readonly HandoverServices _services;
    private readonly NodeTimings _timings;
    private HandoverExecutor _executor = null!;
    private ShutdownOffers _offers = null!;

    // The VIPs that this node should take but whose current owner it does not know yet.
    private readonly HashSet<string> _awaitingOwner = [];

    private PeerLiveness _peers = PeerLiveness.Unknown;
    private IActorRef? _drainRequester;

    public HandoverActor(ServiceSettings settings, HandoverServices services, NodeTimings timings)
    {
        (_self, _network, _moves, _services, _timings) = (settings.Node.Name, services.Handover, services.Moves, services, timings);
        _vips = settings.Vips.ToImmutableSortedDictionary(vip => vip.Name, vip => vip, StringComparer.Ordinal);

        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<PeerLiveness>(OnPeersChanged);
        Receive<VipMessages.VipStateChanged>(OnVipStateChanged);
        Receive<HandoverMessages.PrepareTakeover>(PrepareTakeover);
        Receive<HandoverMessages.OfferVips>(offers => _offers.Begin(offers, Sender));
        Receive<HandoverMessages.OfferVip>(OnOffer);
        Receive<HandoverMessages.OfferTaken>(taken => _offers.OnReply(taken));
        Receive<HandoverMessages.AskHandOver>(ask => ApplyEvent(ask.Vip, new HandoverEvent.HandoverRequested(ask.Attempt, ask.Taker)));
        Receive<HandoverMessages.HandOverReady>(OnOwnerReply);
        Receive<HandoverMessages.VipTaken>(OnVipTaken);
        Receive<HandoverMessages.KeepingEnded>(ended =>
            ApplyEvent(ended.Vip, new HandoverEvent.PreviousOwnerDone(ended.Keeper, ValidRouteOrNull(ended.Next))));
        Receive<HandoverMessages.DrainKeptConnections>(OnDrainKeptConnections);
        Receive<VipHandoverEvent>(handoverEvent => ApplyEvent(handoverEvent.Vip, handoverEvent.Event));
        Receive<CountNow>(count => _executor.CountKeptConnections(count));
        Receive<OffersTimedOut>(_ => _offers.OnTimeout());
        Receive<KeptDrainTimedOut>(_ => FinishDrain());
        Receive<NetworkReset>(_ => ReplyDrained());
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, HandoverServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new HandoverActor(settings, services, timings));

    protected override void PreStart()
    {
        _executor = new HandoverExecutor(Context, Timers, _services, _timings, _self, ApplyEvent);
        // The offers time out after the new owner's request timeout plus 50% for message delivery.
        _offers = new ShutdownOffers(_moves, _executor, Timers, _self, _timings.HandoverRequestTimeout * 1.5, KeepsConnections);
        var now = _services.Time.GetTimestamp();
        foreach (var (vip, handoverEvent, end) in _moves.Deadlines)
        {
            Timers.StartSingleTimer(
                (vip, handoverEvent.GetType().Name),
                new VipHandoverEvent(vip, handoverEvent),
                _services.Time.GetElapsedTime(now, Math.Max(now, end)));
        }

        foreach (var (vip, state) in _moves.All.ToArray())
        {
            if (_vips.TryGetValue(vip.Name, out var next) && HasSameAddresses(vip, next))
                ApplyEvent(vip.Name, new HandoverEvent.Resumed());
            else
                Abandon(vip, state);
        }
    }

    /// <summary>
    /// Whether the kernel's handover state that was set up for one version of a VIP's settings is still valid for the other version.
    /// </summary>
    private static bool HasSameAddresses(VipSettings a, VipSettings b) =>
        a.Id == b.Id && a.Interface == b.Interface && a.AddressOwner == b.AddressOwner && a.Addresses.SequenceEqual(b.Addresses);

    private void Abandon(VipSettings vip, HandoverState state)
    {
        _moves.Remove(vip.Name);
        foreach (var effect in HandoverStateMachine.Step(state, new HandoverEvent.Abandoned()).Effects)
            _executor.Perform(vip, effect);
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        // The first snapshots after a reload are empty, which does not mean that nodes were lost.
        if (!snapshot.View.Nodes.ContainsKey(_self))
            return;

        var before = _moves.Snapshot?.View.Nodes ?? snapshot.View.Nodes;
        _moves.Snapshot = snapshot;
        foreach (var node in before.Values)
        {
            if (!snapshot.View.Nodes.TryGetValue(node.Name, out var now) || now.Incarnation != node.Incarnation)
            {
                // A node that is unreachable only on the cluster port still serves the client connections that it kept after a move, so
                // check its heartbeats too.
                if (!_peers.IsAlive(node.Host))
                    ApplyEventToAll(new HandoverEvent.NodeLost(node.Name));
                _moves.ClearAnnouncementsOf(node.Name);
            }
        }

        foreach (var (vip, next) in _moves.KeepingEndsToResend(before.Values))
            _executor.Broadcast(new HandoverMessages.KeepingEnded(vip, _self, next));

        _moves.CountReports(_services.Time);
        foreach (var (vip, previousOwner) in _moves.FindIdlePreviousOwners(_services.Time))
            ApplyEvent(vip, new HandoverEvent.PreviousOwnerDone(previousOwner, ValidRouteOrNull(_moves[vip].Route?.Onward)));

        FindOwners();
    }

    /// <summary>If a VIP's previous owner is outside the cluster, its failure can be detected only from its missing heartbeats.</summary>
    private void OnPeersChanged(PeerLiveness peers)
    {
        _peers = peers;
        foreach (var (vip, state) in _moves.All.ToArray())
        {
            if (state.Route is { } route && peers.IsGoneOrDead(route.Address.Length > 0 ? route.Address : route.LinkLocal)
                && _moves.Snapshot?.View.Nodes.ContainsKey(route.Node) == false)
            {
                ApplyEvent(vip.Name, new HandoverEvent.NodeLost(route.Node));
            }
        }
    }

    private void PrepareTakeover(HandoverMessages.PrepareTakeover prepare)
    {
        _awaitingOwner.Remove(prepare.Vip);
        if (!KeepsConnections(prepare.Vip) || _moves.Snapshot?.ExternalMasters().ContainsKey(prepare.Vip) == true)
        {
            Context.Parent.Tell(new HandoverMessages.TakeoverPrepared(prepare.Vip));
            return;
        }

        if (prepare.AwaitOwner && OwnerOf(prepare.Vip) is null)
        {
            _awaitingOwner.Add(prepare.Vip);
            return;
        }

        ApplyEvent(prepare.Vip, new HandoverEvent.TakeRequested(OwnerOf(prepare.Vip), false));
    }

    private void FindOwners()
    {
        foreach (var vip in _awaitingOwner.Where(vip => OwnerOf(vip) is not null).ToArray())
        {
            _awaitingOwner.Remove(vip);
            ApplyEvent(vip, new HandoverEvent.TakeRequested(OwnerOf(vip), false));
        }
    }

    private void OnVipStateChanged(VipMessages.VipStateChanged changed)
    {
        var isMaster = changed.State == VipState.Master;
        var newOwner = _moves.AnnouncedOwnerOf(changed.Vip);
        if (changed.State != VipState.Backup)
        {
            _awaitingOwner.Remove(changed.Vip);
            Timers.Cancel((changed.Vip, nameof(Postpone)));
            _moves.ClearAnnouncedOwner(changed.Vip);
        }

        if (isMaster == _moves[changed.Vip].IsMaster)
            return;

        ApplyEvent(changed.Vip, isMaster ? new HandoverEvent.BecameMaster(changed.OwnerDied) : new HandoverEvent.LeftMaster());
        if (!isMaster && newOwner is not null)
            ApplyEvent(changed.Vip, new HandoverEvent.PreviousOwnerDone(newOwner.Node, newOwner.Next));
    }

    private void OnOwnerReply(HandoverMessages.HandOverReady ready)
    {
        if (ready.Route is null
            && _moves[ready.Vip].Taking is { Step: TakeoverStep.Requested, IsOffer: false } taking
            && taking.Attempt == ready.Attempt)
        {
            // The node that was asked may have owned the VIP only briefly: two nodes took it, and their announcements arrived out of order.
            // Discard the announcement of the node that was asked, so that the reports or the other announcement identify the owner.
            if (_moves.AnnouncedOwnerOf(ready.Vip)?.Node == taking.Owner)
                _moves.ClearAnnouncedOwner(ready.Vip);

            if (OwnerOf(ready.Vip) != taking.Owner)
            {
                _awaitingOwner.Add(ready.Vip);
                FindOwners();
                return;
            }
        }

        ApplyEvent(ready.Vip, ready.IsNotOwner
            ? new HandoverEvent.NotOwner(ready.Attempt)
            : new HandoverEvent.OwnerReplied(ready.Attempt, ValidRouteOrNull(ready.Route)));
        // Reply only when the redirect rules are installed. Network operations run in order, so the rules are in place once a connection
        // count that is requested now has completed.
        if (ready.Attempt == HandoverMessages.HandOverReady.Unsolicited && _vips.TryGetValue(ready.Vip, out var vip))
            _network.CountConnectionsAsync(vip).PipeTo(Sender, Self, success: _ => new HandoverMessages.OfferTaken(ready.Vip, _self));
    }

    private void OnVipTaken(HandoverMessages.VipTaken taken)
    {
        var next = ValidRouteOrNull(taken.Next);
        _moves.SetAnnouncedOwner(taken.Vip, taken.Taker, next);
        // An owner whose process was stalled may learn, while it is still Master, that another node took the VIP temporarily. That other
        // node continues to serve the connections that it accepted, so the redirect to it must stay.
        if (!_moves[taken.Vip].IsMaster)
            ApplyEvent(taken.Vip, new HandoverEvent.PreviousOwnerDone(taken.Taker, next));
        FindOwners();
    }

    private void ApplyEvent(string vip, HandoverEvent handoverEvent)
    {
        if (!_vips.TryGetValue(vip, out var settings))
            return;

        if (MustWaitForProvider(settings, handoverEvent))
        {
            Postpone(settings, handoverEvent);
            return;
        }

        (var state, var effects) = HandoverStateMachine.Step(_moves[vip], handoverEvent);
        _moves.Set(settings, state);
        foreach (var effect in effects)
            _executor.Perform(settings, effect);

        _offers.ReplyIfDone();
        if (_drainRequester is not null && !_moves.IsKeeping)
            FinishDrain();
    }

    /// <summary>
    /// True if the event must be postponed because the provider still routes all packets to this node, the previous owner. Until the
    /// provider has switched, this node keeps the address even without connections, and if the VIP moves back here, this node continues to
    /// forward packets to the node that owned it in between.
    /// </summary>
    private bool MustWaitForProvider(VipSettings vip, HandoverEvent handoverEvent) =>
        vip.Provider is not null
        && _moves[vip.Name].Keeping is { IsDraining: true } keeping
        && (handoverEvent is HandoverEvent.Counted || (handoverEvent as HandoverEvent.PreviousOwnerDone)?.PreviousOwner == keeping.NewOwner)
        && _moves.Snapshot?.IsRoutedAwayFrom(vip.Name, _self) != true;

    private void Postpone(VipSettings vip, HandoverEvent handoverEvent)
    {
        // Postpone only the first event. It is the new owner's announcement, which names the next node to forward to. Later events are
        // derived from reports and lack that information.
        var timer = (vip.Name, nameof(Postpone));
        if (handoverEvent is HandoverEvent.Counted counted)
            _executor.Perform(vip, new HandoverEffect.CountConnections(counted.Attempt));
        else if (!Timers.IsTimerActive(timer))
            Timers.StartSingleTimer(timer, new VipHandoverEvent(vip.Name, handoverEvent), _timings.KeptCountInterval);
    }

    private void ApplyEventToAll(HandoverEvent handoverEvent)
    {
        foreach (var vip in _vips.Keys)
            ApplyEvent(vip, handoverEvent);
    }

    /// <summary>Returns null for a route that is invalid or leads to this node.</summary>
    private NodeRoute? ValidRouteOrNull(NodeRoute? route) =>
        route is not null && route.Node != _self && route.ToNeighbour() is not null ? route : null;

    /// <summary>Returns the node to take a VIP from. Null if none is known or the VIP's moves keep no connections.</summary>
    private string? OwnerOf(string vip) =>
        KeepsConnections(vip)
        && (_moves.AnnouncedOwnerOf(vip)?.Node ?? _moves.Snapshot?.Owners().GetValueOrDefault(vip)) is { } owner
        && owner != _self
            ? owner
            : null;

    /// <summary>Whether connections to the VIP survive its moves.</summary>
    private bool KeepsConnections(string vip) => _vips.TryGetValue(vip, out var settings) && settings.MovesConnections;

    /// <summary>Another node is stopping and offers a VIP.</summary>
    private void OnOffer(HandoverMessages.OfferVip offer)
    {
        if (!_offers.TryDecline(offer))
            ApplyEvent(offer.Vip, new HandoverEvent.TakeRequested(offer.Owner, true));
    }

    private void OnDrainKeptConnections(HandoverMessages.DrainKeptConnections end)
    {
        _drainRequester = Sender;
        Timers.StartSingleTimer(nameof(KeptDrainTimedOut), KeptDrainTimedOut.Instance, end.Limit);
        if (!_moves.IsKeeping)
            FinishDrain();
    }

    /// <summary>
    /// Ends the connections that this node still serves for moved VIPs and notifies the peers, then resets the kernel state.
    /// </summary>
    private void FinishDrain()
    {
        if (!Timers.IsTimerActive(nameof(KeptDrainTimedOut)) && !_moves.IsKeeping)
            return;

        Timers.Cancel(nameof(KeptDrainTimedOut));
        foreach (var (vip, state) in _moves.All.Where(move => move.State.Keeping is not null).ToArray())
        {
            ApplyEvent(vip.Name, state.Keeping!.IsDraining
                ? new HandoverEvent.DrainTimedOut(state.Keeping.Attempt)
                : new HandoverEvent.KeepingTimedOut(state.Keeping.Attempt));
        }

        _network.ResetAsync().PipeTo(Self, success: () => NetworkReset.Instance);
    }

    private void ReplyDrained()
    {
        _drainRequester?.Tell(HandoverMessages.KeptConnectionsDrained.Instance);
        _drainRequester = null;
    }

    private sealed class KeptDrainTimedOut : INodeMessage
    {
        public static readonly KeptDrainTimedOut Instance = new();
    }

    private sealed class NetworkReset : INodeMessage
    {
        public static readonly NetworkReset Instance = new();
    }
}
