using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.Messages;

/// <summary>
/// The messages for a planned move of a VIP that keeps its connections open. First, the new owner sends a request to the current owner. The
/// current owner makes sure that it can still receive the VIP's packets after the move, and replies. The new owner then sets up forwarding
/// of existing connections to the old owner, and only then takes the address.
/// </summary>
public static class HandoverMessages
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
        /// True if the node declines the offer because it is also stopping. Nodes of an earlier version neither send nor read this field.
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

        /// <summary>True if the sender does not own the VIP. Release 0.1 neither sends nor reads this field.</summary>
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

    /// <summary>
    /// Sent by the VIP actor when the plan ranks this node first, to request permission to take the VIP. The reply is
    /// <see cref="TakeoverPrepared"/>. The reply arrives within seconds, unless this node must first wait to learn the current owner.
    /// </summary>
    /// <param name="AwaitOwner">
    /// True if the node was off the network and may not know the current owner yet, so an unknown owner does not mean that there is none.
    /// </param>
    public sealed record PrepareTakeover(string Vip, bool AwaitOwner) : INodeMessage;

    /// <summary>
    /// Notifies the VIP actor that it may proceed, because the handover with the current owner has been prepared or the attempt has been
    /// abandoned.
    /// </summary>
    /// <param name="IsAgreed">False if no owner has agreed to the handover. This node must then not preempt the current owner.</param>
    public sealed record TakeoverPrepared(string Vip, bool IsAgreed = true) : INodeMessage;

    /// <summary>
    /// This node is stopping and offers its VIPs to the next nodes in their rankings. The reply is <see cref="OffersCompleted"/>, sent when
    /// each VIP has a ready new owner or has timed out.
    /// </summary>
    public sealed record OfferVips(ImmutableArray<Offer> Vips) : INodeMessage;

    /// <summary>One VIP of a stopping node.</summary>
    /// <param name="Candidates">The nodes that can take the VIP, best first. If one declines, the next is asked.</param>
    public sealed record Offer(string Vip, ImmutableArray<string> Candidates);

    /// <summary>The reply to <see cref="OfferVips"/>.</summary>
    public sealed class OffersCompleted : INodeMessage
    {
        public static readonly OffersCompleted Instance = new();
    }

    /// <summary>
    /// Waits until the connections that this node still serves for moved VIPs have closed, kills those that remain at the timeout, then
    /// replies with <see cref="KeptConnectionsDrained"/>.
    /// </summary>
    public sealed record DrainKeptConnections(TimeSpan Limit) : INodeMessage;

    /// <summary>The reply to <see cref="DrainKeptConnections"/>.</summary>
    public sealed class KeptConnectionsDrained : INodeMessage
    {
        public static readonly KeptConnectionsDrained Instance = new();
    }
}
