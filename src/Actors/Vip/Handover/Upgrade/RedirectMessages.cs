using HaActors.Actors.Model;

namespace HaActors.Actors.Vip.Handover.Upgrade;

/// <summary>
/// The messages with which release 0.2 keeps connections in a planned move. First, the new owner sends a request to the current owner. The
/// current owner makes sure that it can still receive the VIP's packets after the move, and replies. The new owner then sets up forwarding
/// of existing connections to the old owner, and only then takes the address.
/// </summary>
public static class RedirectMessages
{
    /// <summary>
    /// Sent by a VIP's owner to the next node in the ranking, to ask that node to prepare to take the VIP, which the owner is about to
    /// release. The reply is <see cref="OfferTaken"/>.
    /// </summary>
    public sealed record OfferVip(string Vip, string Owner) : IClusterMessage;

    /// <summary>Tells the owner that it can release the VIP: the new owner is ready, or needs no preparation.</summary>
    public sealed record OfferTaken(string Vip, string Taker) : IClusterMessage
    {
        /// <summary>
        /// True if the node declines the offer because it is also stopping.
        /// </summary>
        public bool Declined { get; init; }
    }

    /// <summary>The handover request from the new owner to the current owner. The reply is <see cref="HandOverReady"/>.</summary>
    /// <param name="Attempt">The requester's attempt number, echoed in replies.</param>
    public sealed record AskHandOver(string Vip, long Attempt, string Taker) : IClusterMessage;

    /// <summary>
    /// The current owner's reply to the new owner: whether the current owner keeps serving its connections, and where to forward their
    /// packets.
    /// </summary>
    /// <param name="Attempt">
    /// The attempt number of the request, or <see cref="Unsolicited"/> if the owner is outside the cluster and sends this message without a
    /// request. The new owner answers an unsolicited message with <see cref="OfferTaken"/>.
    /// </param>
    /// <param name="Route">Null for a plain move, which keeps no connections.</param>
    public sealed record HandOverReady(string Vip, long Attempt, NodeRoute? Route) : IClusterMessage
    {
        /// <summary>
        /// Marks a message that does not answer a request. No request has this number, because requests are numbered from 1.
        /// </summary>
        public const long Unsolicited = 0;

        /// <summary>True if the sender does not own the VIP.</summary>
        public bool IsNotOwner { get; init; }
    }

    /// <summary>Sent to all peers when the sender has become the VIP's owner.</summary>
    /// <param name="Next">The earlier owner to which the sender forwards packets of connections that it does not know, or null.</param>
    public sealed record VipTaken(string Vip, string Taker, NodeRoute? Next) : IClusterMessage;

    /// <summary>Sent to all peers when the sender, a previous owner of the VIP, has no more connections to it.</summary>
    /// <param name="Next">
    /// The earlier owner to which the sender was forwarding packets of connections that it did not know, or null.
    /// </param>
    public sealed record KeepingEnded(string Vip, string Keeper, NodeRoute? Next) : IClusterMessage;
}
