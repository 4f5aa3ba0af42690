using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;

namespace HaActors.Actors.Vip.Handover;

/// <summary>Offers this node's VIPs to the next nodes in their rankings during a graceful stop. Owned by the handover actor.</summary>
/// <param name="timeout">The timeout for all offers together.</param>
/// <param name="keepsConnections">Whether connections to a VIP survive its moves. Other VIPs need no offer.</param>
internal sealed class ShutdownOffers(
    PlannedMoves moves,
    HandoverExecutor executor,
    ITimerScheduler timers,
    string self,
    TimeSpan timeout,
    Func<string, bool> keepsConnections)
{
    // By VIP: the node that was asked last, followed by the remaining candidates.
    private readonly Dictionary<string, HandoverMessages.Offer> _offers = [];
    private bool _isStopping;
    private IActorRef? _requester;

    private bool IsTimerRunning => timers.IsTimerActive(nameof(OffersTimedOut));

    // True if this node accepted a VIP before it began to stop and is about to become its owner. That VIP must then be offered to another
    // node.
    private bool IsAboutToOwn =>
        moves.All.Any(move => move.State is { IsMaster: false, Taking: { IsOffer: true, Step: TakeoverStep.Ready } });

    public void Begin(HandoverMessages.OfferVips offers, IActorRef requester)
    {
        _requester = requester;
        if (!_isStopping)
        {
            _isStopping = true;
            timers.StartSingleTimer(nameof(OffersTimedOut), OffersTimedOut.Instance, timeout);
            DeclineAll();
        }

        foreach (var offer in offers.Vips.Where(offer => keepsConnections(offer.Vip) && IsTimerRunning))
            OfferTo(offer);

        ReplyIfDone();
    }

    public void OnReply(HandoverMessages.OfferTaken taken)
    {
        if (!_offers.TryGetValue(taken.Vip, out var offer) || offer.Candidates[0] != taken.Taker)
            return;

        OfferTo(offer with { Candidates = taken.Declined ? offer.Candidates.RemoveAt(0) : [] });
        ReplyIfDone();
    }

    /// <summary>Declines an offer from another stopping node, because this node would only pass the VIP on.</summary>
    /// <returns>False if this node is not stopping.</returns>
    public bool TryDecline(HandoverMessages.OfferVip offer)
    {
        if (_isStopping)
            Decline(offer.Vip, offer.Owner);

        return _isStopping;
    }

    public void OnTimeout()
    {
        _offers.Clear();
        ReplyIfDone();
    }

    public void ReplyIfDone()
    {
        if (_requester is null || _offers.Count > 0 || (IsAboutToOwn && IsTimerRunning))
            return;

        _requester.Tell(HandoverMessages.OffersCompleted.Instance);
        _requester = null;
    }

    private void OfferTo(HandoverMessages.Offer offer)
    {
        _offers.Remove(offer.Vip);
        if (offer.Candidates is [var candidate, ..])
        {
            _offers[offer.Vip] = offer;
            executor.SendToNode(candidate, new HandoverMessages.OfferVip(offer.Vip, self));
        }
    }

    private void DeclineAll()
    {
        foreach (var (vip, state) in moves.All)
        {
            if (state.Taking is { IsOffer: true, Step: not TakeoverStep.Ready } taking)
                Decline(vip.Name, taking.Owner);
        }
    }

    private void Decline(string vip, string owner) =>
        executor.SendToNode(owner, new HandoverMessages.OfferTaken(vip, self) { Declined = true });
}

/// <summary>A message from the handover actor to itself when its offers time out.</summary>
internal sealed class OffersTimedOut : INodeMessage
{
    public static readonly OffersTimedOut Instance = new();
}
