using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Relay;
using static HaActors.Actors.Vip.Handover.Upgrade.RedirectMessages;

namespace HaActors.Actors.Vip.Handover.Upgrade;

/// <summary>
/// Planned moves to and from nodes of release 0.2, during a rolling upgrade. Such a node keeps its connections only on request, and
/// redirects unknown segments to one previous owner. Sends nothing once all members relay. Owned by the handover actor.
/// </summary>
internal sealed class RedirectProtocol(
    IUntypedActorContext context,
    ITimerScheduler timers,
    ServiceSettings settings,
    ConnectionRelay relay,
    RedirectState state,
    TimeProvider time,
    NodeTimings timings)
{
    // A report that arrives this long after a handover message is newer than that message.
    private static readonly TimeSpan MaxReportDelay = TimeSpan.FromSeconds(2);

    private readonly string _self = settings.Node.Name;
    private readonly Dictionary<string, VipSettings> _vips = settings.Vips.Where(vip => vip.MovesConnections).ToDictionary(vip => vip.Name);
    private readonly Dictionary<string, Request> _requests = [];
    private readonly Dictionary<string, HandoverMessages.Offer> _offers = [];
    private readonly HashSet<string> _owned = [];
    private ClusterSnapshot? _snapshot;
    private IActorRef? _offerRequester;

    private TimeSpan Now => time.GetElapsedTime(0);

    private IEnumerable<string> Peers => _snapshot?.View.Nodes.Keys.Where(node => node != _self) ?? [];

    /// <returns>False if the message does not belong to this protocol.</returns>
    public bool TryHandle(object message)
    {
        Action? handle = message switch
        {
            HandoverMessages.OfferVips offers => () => BeginOffers(offers),
            OffersTimedOut => _offers.Clear,
            OfferTaken reply => () => OnOfferReply(reply),
            OfferVip offer => () => OnOffer(offer),
            AskHandOver request => () => OnRequest(request),
            Request request => () => SendRequest(request),
            HandOverReady { Attempt: HandOverReady.Unsolicited } notice => () => OnNotice(notice),
            HandOverReady reply => () => OnReply(reply),
            VipTaken taken => () => OnVipTaken(taken),
            KeepingEnded ended => () => Bypass(ended.Vip, ended.Keeper, ended.Next),
            _ => null,
        };
        handle?.Invoke();
        if (_offers.Count == 0 && _offerRequester is { } requester)
        {
            _offerRequester = null;
            requester.Tell(HandoverMessages.OffersCompleted.Instance);
        }

        return handle is not null;
    }

    /// <summary>Asks the owner to keep its connections. The parent then gets <see cref="HandoverMessages.TakeoverPrepared"/>.</summary>
    /// <returns>False if the owner needs no request.</returns>
    public bool TryRequest(string vip, string owner)
    {
        if (!IsEarlierRelease(owner))
            return false;
        BeginRequest(vip, owner);
        return true;
    }

    /// <summary>The VIPs that this node must keep accepting, because the owner reaches other nodes' connections only through it.</summary>
    public IEnumerable<string> FindTransitVips() => state.Redirected.Where(vip =>
        _snapshot?.Owners().GetValueOrDefault(vip) is { } owner && IsEarlierRelease(owner)
        && Peers.Any(node => node != owner && !IsEarlierRelease(node) && IsKeeping(node, vip)));

    public void OnSnapshot(ClusterSnapshot snapshot)
    {
        _snapshot = snapshot;
        state.Promised = state.Promised.RemoveRange(state.Promised.Where(promise => promise.Value < Now).Select(promise => promise.Key));
        OnDrainsChanged();
        foreach (var (vip, previous) in state.PreviousOwners.Where(each => HasFinished(each.Key, each.Value, snapshot)).ToArray())
            SetPreviousOwner(vip, previous.Route.Onward);
    }

    public void OnOwnershipChanged(string vip, bool isOwner)
    {
        if (!isOwner)
            _owned.Remove(vip);
        else if (_owned.Add(vip))
            Broadcast(new VipTaken(vip, _self, state.PreviousOwners.GetValueOrDefault(vip)?.Replaced));
    }

    public void OnDrainsChanged()
    {
        state.Promised = state.Promised.RemoveRange(relay.Draining);
        // A drain that a false takeover interrupts has not ended, and the real owner must continue to redirect.
        foreach (var vip in state.Redirected.Where(vip => !relay.Serves(vip)).ToArray())
        {
            state.Redirected.Remove(vip);
            Broadcast(new KeepingEnded(vip, _self, state.PreviousOwners.GetValueOrDefault(vip)?.Route));
        }
    }

    private void BeginOffers(HandoverMessages.OfferVips offers)
    {
        _offerRequester = context.Sender;
        timers.StartSingleTimer(nameof(OffersTimedOut), new OffersTimedOut(), timings.HandoverRequestTimeout * 1.5);
        foreach (var offer in offers.Vips.Where(offer => _vips.ContainsKey(offer.Vip)))
            SendOffer(offer);
    }

    private void SendOffer(HandoverMessages.Offer offer)
    {
        _offers.Remove(offer.Vip);
        if (offer.Candidates is not [var candidate, ..] || !IsEarlierRelease(candidate))
            return;
        _offers[offer.Vip] = offer;
        Select(candidate).Tell(new OfferVip(offer.Vip, _self), context.Self);
    }

    private void OnOfferReply(OfferTaken reply)
    {
        if (_offers.TryGetValue(reply.Vip, out var offer) && offer.Candidates[0] == reply.Taker)
            SendOffer(offer with { Candidates = reply.Declined ? offer.Candidates.RemoveAt(0) : [] });
    }

    private void OnOffer(OfferVip offer)
    {
        if (_snapshot?.IsStopping(_self) == true || !_vips.ContainsKey(offer.Vip))
            Select(offer.Owner).Tell(new OfferTaken(offer.Vip, _self) { Declined = true }, context.Self);
        else
            BeginRequest(offer.Vip, offer.Owner);
    }

    private void OnRequest(AskHandOver request)
    {
        var isOwner = _owned.Contains(request.Vip);
        NodeRoute? route = null;
        if (isOwner && _vips.TryGetValue(request.Vip, out var vip) && relay.FindOwnAddresses(vip) is { } own)
        {
            route = NodeRoute.From(_self, own);
            state.Promised = state.Promised.SetItem(vip.Name, Now + timings.HandoverMoveTimeout + (4 * vip.AdvertInterval));
            state.Redirected.Add(vip.Name);
        }

        Select(request.Taker).Tell(new HandOverReady(request.Vip, request.Attempt, route) { IsNotOwner = !isOwner }, context.Self);
    }

    private void BeginRequest(string vip, string owner)
    {
        if (_requests.GetValueOrDefault(vip)?.Owner == owner)
            return;
        _requests[vip] = new Request(vip, owner, ++state.Attempts, Now + timings.HandoverRequestTimeout);
        SendRequest(_requests[vip]);
    }

    // The request is repeated, because a node drops every message that arrives while it reloads.
    private void SendRequest(Request request)
    {
        if (Now >= request.Deadline)
        {
            context.GetLogger().Info("{0}: {1} did not reply to the handover request and keeps the address", request.Vip, request.Owner);
            Complete(request, isAgreed: false);
            return;
        }

        Select(request.Owner).Tell(new AskHandOver(request.Vip, request.Attempt, _self), context.Self);
        timers.StartSingleTimer((nameof(Request), request.Vip), request, timings.HandoverRetryInterval);
    }

    private void OnReply(HandOverReady reply)
    {
        if (!_requests.TryGetValue(reply.Vip, out var request) || request.Attempt != reply.Attempt)
            return;
        if (reply.Route is not null)
        {
            // The VIP may move on to any node that relays, without a further request.
            SetPreviousOwner(reply.Vip, reply.Route);
            foreach (var node in Peers.Where(DoesRelay))
                Select(node).Tell(reply with { Attempt = HandOverReady.Unsolicited }, context.Self);
        }

        Complete(request, isAgreed: !reply.IsNotOwner);
    }

    // An owner that has made no offer ignores OfferTaken.
    private void Complete(Request request, bool isAgreed)
    {
        _requests.Remove(request.Vip);
        timers.Cancel((nameof(Request), request.Vip));
        TellWhenApplied(context.Parent, new HandoverMessages.TakeoverPrepared(request.Vip, isAgreed));
        TellWhenApplied(Select(request.Owner), new OfferTaken(request.Vip, _self));
    }

    private void OnNotice(HandOverReady notice)
    {
        SetPreviousOwner(notice.Vip, notice.Route);
        TellWhenApplied(context.Sender, new OfferTaken(notice.Vip, _self));
    }

    // The segments of the new owner would otherwise circle between it and this node.
    private void OnVipTaken(VipTaken taken)
    {
        if (!_owned.Contains(taken.Vip) || state.Promised.ContainsKey(taken.Vip) || relay.Draining.Contains(taken.Vip))
            Bypass(taken.Vip, taken.Taker, taken.Next);
    }

    private void Bypass(string vip, string node, NodeRoute? next)
    {
        if (state.PreviousOwners.GetValueOrDefault(vip)?.Route.Node == node)
            SetPreviousOwner(vip, next);
    }

    private void SetPreviousOwner(string vip, NodeRoute? route)
    {
        state.PreviousOwners.Remove(vip, out var before);
        if (route?.ToNeighbour() is not { } machine || route.Node == _self || DoesRelay(route.Node) || !_vips.ContainsKey(vip))
        {
            relay.SetLastResort(vip, null);
            return;
        }

        var replaced = before?.Route.Node == route.Node ? before.Replaced : before?.Route;
        state.PreviousOwners[vip] = new PreviousOwner(route, Now, Peers.Contains(route.Node), replaced);
        relay.SetLastResort(vip, machine);
    }

    // KeepingEnded may have been lost.
    private bool HasFinished(string name, PreviousOwner previous, ClusterSnapshot snapshot)
    {
        var node = previous.Route.Node;
        if (!_vips.TryGetValue(name, out var vip) || Now > previous.Since + vip.DrainTimeout + timings.HandoverMoveTimeout)
            return true;
        if (!Peers.Contains(node))
            return previous.IsMember;
        var reportedAt = time.GetElapsedTime(0, snapshot.ReceivedAt.GetValueOrDefault(node));
        return DoesRelay(node) || (reportedAt > previous.Since + MaxReportDelay && !IsKeeping(node, name));
    }

    private bool IsKeeping(string node, string vip) => _snapshot?.Reports.GetValueOrDefault(node)?.Kept?.Contains(vip) == true;

    private bool IsEarlierRelease(string node) => _snapshot?.Reports.GetValueOrDefault(node) is { Relay: null };

    private bool DoesRelay(string node) => _snapshot?.Reports.GetValueOrDefault(node) is { Relay: not null };

    private ICanTell Select(string node) =>
        _snapshot?.View.Nodes.GetValueOrDefault(node) is { } member ? context.SelectOnNode(member.Address) : ActorRefs.Nobody;

    private void Broadcast(IClusterMessage message)
    {
        foreach (var node in Peers.Where(IsEarlierRelease))
            Select(node).Tell(message, context.Self);
    }

    private void TellWhenApplied(ICanTell receiver, object message)
    {
        var self = context.Self;
        relay.WhenApplied(() => receiver.Tell(message, self));
    }

    /// <summary>An open handover request. Also the timer message that repeats it.</summary>
    private sealed record Request(string Vip, string Owner, long Attempt, TimeSpan Deadline) : INodeMessage;

    private sealed record OffersTimedOut : INodeMessage;
}
