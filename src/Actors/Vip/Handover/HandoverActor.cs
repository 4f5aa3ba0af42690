using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Net.Handover;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip.Handover;

/// <summary>
/// Carries out planned moves with its counterparts on the other nodes: drives one <see cref="HandoverState"/> per VIP. One per
/// node, created by the VIP supervisor. A new one goes on where the one before was, except with VIPs that have changed.
/// </summary>
public sealed class HandoverActor : ReceiveActor, IWithTimers
{
    private readonly ImmutableSortedDictionary<string, VipSettings> _vips;
    private readonly string _self;
    private readonly IHandoverNetwork _network;
    private readonly PlannedMoves _moves;
    private readonly HandoverServices _services;
    private readonly NodeTimings _timings;
    private MovePerformer _performer = null!;
    private StopOffers _offers = null!;

    // VIPs that are to be taken from owners whose names this node has not heard yet.
    private readonly HashSet<string> _sought = [];

    private PeerLiveness _peers = PeerLiveness.Unknown;
    private IActorRef? _endAsker;

    public HandoverActor(ServiceSettings settings, HandoverServices services, NodeTimings timings)
    {
        (_self, _network, _moves, _services, _timings) = (settings.Node.Name, services.Handover, services.Moves, services, timings);
        _vips = settings.Vips.ToImmutableSortedDictionary(vip => vip.Name, vip => vip, StringComparer.Ordinal);

        Receive<ClusterPicture>(PictureChanged);
        Receive<PeerLiveness>(OnPeersChanged);
        Receive<VipMessages.VipStateChanged>(StateChanged);
        Receive<HandoverMessages.PrepareToTake>(Prepare);
        Receive<HandoverMessages.OfferVips>(offers => _offers.Begin(offers, Sender));
        Receive<HandoverMessages.OfferVip>(Offered);
        Receive<HandoverMessages.OfferTaken>(taken => _offers.TakeAnswer(taken));
        Receive<HandoverMessages.AskHandOver>(ask => Step(ask.Vip, new HandoverEvent.Asked(ask.Attempt, ask.Taker)));
        Receive<HandoverMessages.HandOverReady>(OwnerAnswered);
        Receive<HandoverMessages.VipTaken>(Taken);
        Receive<HandoverMessages.KeepingEnded>(ended => Step(ended.Vip, new HandoverEvent.KeeperGone(ended.Keeper, Usable(ended.Next))));
        Receive<HandoverMessages.EndKeptConnections>(End);
        Receive<MoveHappened>(happened => Step(happened.Vip, happened.Event));
        Receive<CountNow>(count => _performer.Count(count));
        Receive<OffersTimedOut>(_ => _offers.TimeOut());
        Receive<EndTimedOut>(_ => EndAll());
        Receive<AllUndone>(_ => AnswerEnd());
        Receive<ClusterMessages.Unreadable>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ServiceSettings settings, HandoverServices services, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new HandoverActor(settings, services, timings));

    protected override void PreStart()
    {
        _performer = new MovePerformer(Context, Timers, _services, _timings, _self, Step);
        // The taker's limit on our answer, and time for the words to travel.
        _offers = new StopOffers(_moves, _performer, Timers, _self, _timings.HandoverAskLimit * 1.5, IsKept);
        var now = _services.Time.GetTimestamp();
        foreach (var (vip, happened, end) in _moves.Limits)
            Timers.StartSingleTimer((vip, happened.GetType().Name), new MoveHappened(vip, happened), _services.Time.GetElapsedTime(now, Math.Max(now, end)));

        foreach (var (vip, state) in _moves.All.ToArray())
        {
            if (_vips.TryGetValue(vip.Name, out var next) && HasSameAddresses(vip, next))
                Step(vip.Name, new HandoverEvent.Resumed());
            else
                Abandon(vip, state);
        }
    }

    /// <summary>What is set up in the system for the moves of one VIP is right for the other as well.</summary>
    private static bool HasSameAddresses(VipSettings a, VipSettings b) =>
        a.Id == b.Id && a.Interface == b.Interface && a.AddressOwner == b.AddressOwner && a.Addresses.SequenceEqual(b.Addresses);

    private void Abandon(VipSettings vip, HandoverState state)
    {
        _moves.Forget(vip.Name);
        foreach (var effect in HandoverRules.Step(state, new HandoverEvent.Abandoned()).Effects)
            _performer.Perform(vip, effect);
    }

    private void PictureChanged(ClusterPicture picture)
    {
        // After a reload the first pictures are empty: nobody is lost because of that.
        if (!picture.View.Nodes.ContainsKey(_self))
            return;

        var before = _moves.Picture?.View.Nodes ?? picture.View.Nodes;
        _moves.Picture = picture;
        foreach (var node in before.Values)
        {
            if (!picture.View.Nodes.TryGetValue(node.Name, out var now) || now.Incarnation != node.Incarnation)
            {
                // A node that has lost only its cluster connections still serves the connections that it kept.
                if (!_peers.IsAlive(node.Address.Host))
                    StepAll(new HandoverEvent.NodeLost(node.Name));
                _moves.ForgetTakersOf(node.Name);
            }
        }

        foreach (var (vip, next) in _moves.EndsToRepeat(before.Values))
            _performer.TellPeers(new HandoverMessages.KeepingEnded(vip, _self, next));

        _moves.CountReports();
        foreach (var (vip, keeper) in _moves.FindIdleKeepers())
            Step(vip, new HandoverEvent.KeeperGone(keeper, null));

        FindOwners();
    }

    /// <summary>The death of a keeper outside the cluster shows only in its heartbeats.</summary>
    private void OnPeersChanged(PeerLiveness peers)
    {
        _peers = peers;
        foreach (var (vip, state) in _moves.All.ToArray())
        {
            if (state.Route is { } route && peers.HasEnded(route.Address) && _moves.Picture?.View.Nodes.ContainsKey(route.Node) == false)
                Step(vip.Name, new HandoverEvent.NodeLost(route.Node));
        }
    }

    private void Prepare(HandoverMessages.PrepareToTake prepare)
    {
        _sought.Remove(prepare.Vip);
        if (!IsKept(prepare.Vip) || _moves.Picture?.Foreign().ContainsKey(prepare.Vip) == true)
        {
            Context.Parent.Tell(new HandoverMessages.MayTake(prepare.Vip));
            return;
        }

        if (prepare.AwaitOwner && OwnerOf(prepare.Vip) is null)
        {
            _sought.Add(prepare.Vip);
            return;
        }

        Step(prepare.Vip, new HandoverEvent.ToTake(OwnerOf(prepare.Vip), false));
    }

    private void FindOwners()
    {
        foreach (var vip in _sought.Where(vip => OwnerOf(vip) is not null).ToArray())
        {
            _sought.Remove(vip);
            Step(vip, new HandoverEvent.ToTake(OwnerOf(vip), false));
        }
    }

    private void StateChanged(VipMessages.VipStateChanged changed)
    {
        var isMaster = changed.State == VipState.Master;
        var taker = _moves.TakerOf(changed.Vip);
        if (changed.State != VipState.Backup)
        {
            _sought.Remove(changed.Vip);
            _moves.ForgetTaker(changed.Vip);
        }

        if (isMaster == _moves[changed.Vip].IsMaster)
            return;

        Step(changed.Vip, isMaster ? new HandoverEvent.BecameMaster(changed.OwnerDied) : new HandoverEvent.LeftMaster());
        if (!isMaster && taker is not null)
            Step(changed.Vip, new HandoverEvent.KeeperGone(taker.Node, taker.Next));
    }

    private void OwnerAnswered(HandoverMessages.HandOverReady ready)
    {
        if (ready.Route is null && _moves[ready.Vip].Taking is { Step: TakingStep.Asked, IsOffer: false } taking && taking.Attempt == ready.Attempt)
        {
            // Two nodes took it, one for a moment, and their words came in the other order: the reports, or the other's word, name the owner.
            if (_moves.TakerOf(ready.Vip)?.Node == taking.Owner)
                _moves.ForgetTaker(ready.Vip);

            if (OwnerOf(ready.Vip) != taking.Owner)
            {
                _sought.Add(ready.Vip);
                FindOwners();
                return;
            }
        }

        Step(ready.Vip, ready.IsNotOwner
            ? new HandoverEvent.NotOwner(ready.Attempt)
            : new HandoverEvent.OwnerAnswered(ready.Attempt, Usable(ready.Route)));
        // The network does one thing after the other: once it has counted, the rules are there.
        if (ready.Attempt == HandoverMessages.HandOverReady.Unasked && _vips.TryGetValue(ready.Vip, out var vip))
            _network.CountAsync(vip).PipeTo(Sender, Self, success: _ => new HandoverMessages.OfferTaken(ready.Vip, _self));
    }

    private void Taken(HandoverMessages.VipTaken taken)
    {
        var next = Usable(taken.Next);
        _moves.SetTaker(taken.Vip, taken.Taker, next);
        // An owner that was held up hears of who stood in for it, and is the owner still: that one goes on serving what it had.
        if (!_moves[taken.Vip].IsMaster)
            Step(taken.Vip, new HandoverEvent.KeeperGone(taken.Taker, next));
        FindOwners();
    }

    private void Step(string vip, HandoverEvent happened)
    {
        if (!_vips.TryGetValue(vip, out var settings))
            return;

        (var state, var effects) = HandoverRules.Step(_moves[vip], happened);
        _moves.Set(settings, state);
        foreach (var effect in effects)
            _performer.Perform(settings, effect);

        _offers.AnswerIfSettled();
        if (_endAsker is not null && !_moves.IsKeeping)
            EndAll();
    }

    private void StepAll(HandoverEvent happened)
    {
        foreach (var vip in _vips.Keys)
            Step(vip, happened);
    }

    /// <summary>A route that leads to this node itself, or nowhere, is none.</summary>
    private KeeperRoute? Usable(KeeperRoute? route) => route is not null && route.Node != _self && route.ToNeighbour() is not null ? route : null;

    /// <summary>From whom a VIP is to be taken; null also when its moves are plain ones.</summary>
    private string? OwnerOf(string vip) =>
        IsKept(vip) && (_moves.TakerOf(vip)?.Node ?? _moves.Picture?.Owners().GetValueOrDefault(vip)) is { } owner && owner != _self ? owner : null;

    /// <summary>Whether connections to the VIP outlast its moves.</summary>
    private bool IsKept(string vip) => _vips.TryGetValue(vip, out var settings) && settings.MovesConnections;

    /// <summary>Another node is stopping and offers a VIP.</summary>
    private void Offered(HandoverMessages.OfferVip offer)
    {
        if (!_offers.TryDecline(offer))
            Step(offer.Vip, new HandoverEvent.ToTake(offer.Owner, true));
    }

    private void End(HandoverMessages.EndKeptConnections end)
    {
        _endAsker = Sender;
        Timers.StartSingleTimer(nameof(EndTimedOut), EndTimedOut.Instance, end.Limit);
        if (!_moves.IsKeeping)
            EndAll();
    }

    /// <summary>What is left is ended, and its end told to the others, before the system is put back.</summary>
    private void EndAll()
    {
        if (!Timers.IsTimerActive(nameof(EndTimedOut)) && !_moves.IsKeeping)
            return;

        Timers.Cancel(nameof(EndTimedOut));
        foreach (var (vip, state) in _moves.All.Where(move => move.State.Keeping is not null).ToArray())
        {
            Step(vip.Name, state.Keeping!.IsDraining
                ? new HandoverEvent.DrainTimedOut(state.Keeping.Attempt)
                : new HandoverEvent.KeepingTimedOut(state.Keeping.Attempt));
        }

        _network.ResetAsync().PipeTo(Self, success: () => AllUndone.Instance);
    }

    private void AnswerEnd()
    {
        _endAsker?.Tell(HandoverMessages.KeptConnectionsEnded.Instance);
        _endAsker = null;
    }

    private sealed class EndTimedOut : INodeMessage
    {
        public static readonly EndTimedOut Instance = new();
    }

    private sealed class AllUndone : INodeMessage
    {
        public static readonly AllUndone Instance = new();
    }
}
