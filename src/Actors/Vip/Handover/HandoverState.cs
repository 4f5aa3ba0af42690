using HaActors.Actors.Model;

namespace HaActors.Actors.Vip.Handover;

/// <summary>One node's handover state for one VIP. Immutable.</summary>
/// <param name="IsMaster">This node is the owner.</param>
/// <param name="Attempts">The number of handover requests that this node has made.</param>
/// <param name="Taking">The move to this node that is being prepared, if any.</param>
/// <param name="Keeping">Set while this node continues, or is about to continue, to serve the VIP's existing connections.</param>
/// <param name="Route">The previous owner to which this node forwards packets of connections that it does not know.</param>
public sealed record HandoverState(bool IsMaster, long Attempts, PendingTakeover? Taking, OutgoingMove? Keeping, NodeRoute? Route)
{
    /// <summary>The state before the VIP's state machine first reports.</summary>
    public static readonly HandoverState Initial = new(false, 0, null, null, null);
}

/// <summary>A move to this node that is being prepared.</summary>
/// <param name="Owner">The current owner.</param>
/// <param name="IsOffer">True if the owner offered the VIP and is waiting for confirmation that this node is ready.</param>
/// <param name="PreviousRoute">The forwarding route that was in effect before this preparation replaced it.</param>
public sealed record PendingTakeover(long Attempt, string Owner, TakeoverStep Step, bool IsOffer, NodeRoute? PreviousRoute);

/// <summary>The progress of a move to this node.</summary>
public enum TakeoverStep
{
    /// <summary>The owner has not replied yet.</summary>
    Requested,

    /// <summary>The owner keeps its connections, and the rules that redirect them to it are being installed.</summary>
    Routing,

    /// <summary>This node is ready to take the address.</summary>
    Ready,
}

/// <summary>A move away from this node.</summary>
/// <param name="Attempt">The new owner's attempt number.</param>
/// <param name="Route">
/// The route to this node, as sent to the new owner. Null until this node has confirmed that it can still receive the VIP's packets after
/// the move.
/// </param>
/// <param name="IsDraining">True if the VIP has moved and this node only serves its remaining connections.</param>
/// <param name="Remaining">The connections at the last count.</param>
public sealed record OutgoingMove(long Attempt, string NewOwner, NodeRoute? Route, bool IsDraining, int Remaining)
{
    /// <summary>
    /// True if this node has become the owner again because the new owner fell silent. If the new owner returns and retakes the VIP, this
    /// node goes back to serving only its existing connections.
    /// </summary>
    public bool IsStandIn { get; init; }
}

/// <summary>An input to a <see cref="HandoverState"/>.</summary>
public abstract record HandoverEvent
{
    /// <summary>This node should take the VIP.</summary>
    /// <param name="Owner">The owner that the cluster reports. Null if there is none, or if it is this node or unreachable.</param>
    /// <param name="IsOffer">True if the owner initiated the move.</param>
    public sealed record TakeRequested(string? Owner, bool IsOffer) : HandoverEvent;

    /// <summary>The owner has replied, stating whether it will keep serving its existing connections after the move.</summary>
    /// <param name="Route">The route to the owner, or null if the move keeps no connections.</param>
    public sealed record OwnerReplied(long Attempt, NodeRoute? Route) : HandoverEvent;

    /// <summary>The node that was asked does not own the VIP.</summary>
    public sealed record NotOwner(long Attempt) : HandoverEvent;

    /// <summary>The rules that redirect packets to the owner were installed, or could not be.</summary>
    public sealed record Routed(long Attempt, bool Done) : HandoverEvent;

    /// <summary>The owner's reply is overdue.</summary>
    public sealed record ReplyOverdue(long Attempt) : HandoverEvent;

    /// <summary>The preparation, or the move after it, has timed out.</summary>
    public sealed record TakeoverTimedOut(long Attempt) : HandoverEvent;

    /// <summary>This node is the owner now.</summary>
    /// <param name="OwnerDied">This node took over because the owner had fallen silent.</param>
    public sealed record BecameMaster(bool OwnerDied) : HandoverEvent;

    /// <summary>This node is no longer the owner.</summary>
    public sealed record LeftMaster : HandoverEvent;

    /// <summary>A new owner asks this node, the current owner, to keep its connections.</summary>
    public sealed record HandoverRequested(long Attempt, string NewOwner) : HandoverEvent;

    /// <summary>The result of preparing this node to receive packets for the VIP's addresses after they have left its interface.</summary>
    /// <param name="Route">The route to this node, or null if connections cannot be kept.</param>
    public sealed record Kept(long Attempt, NodeRoute? Route) : HandoverEvent;

    /// <summary>The new owner has not taken the VIP in time.</summary>
    public sealed record KeepingTimedOut(long Attempt) : HandoverEvent;

    /// <summary>The result of counting the kept connections.</summary>
    public sealed record Counted(long Attempt, int Remaining) : HandoverEvent;

    /// <summary>The drain has timed out, so the remaining connections must end.</summary>
    public sealed record DrainTimedOut(long Attempt) : HandoverEvent;

    /// <summary>
    /// A previous owner no longer needs packets redirected to it: it owns the VIP again, or its last connection has closed.
    /// </summary>
    public sealed record PreviousOwnerDone(string PreviousOwner, NodeRoute? Next) : HandoverEvent;

    /// <summary>A node has left the cluster or restarted.</summary>
    public sealed record NodeLost(string Node) : HandoverEvent;

    /// <summary>This node's actors have restarted, so replies may have been lost.</summary>
    public sealed record Resumed : HandoverEvent;

    /// <summary>The VIP was removed from the configuration, or its addresses have changed.</summary>
    public sealed record Abandoned : HandoverEvent;
}

/// <summary>An action for the handover actor. Effects are performed in order.</summary>
public abstract record HandoverEffect
{
    /// <summary>
    /// Lets the VIP actor take the VIP. If the owner offered the VIP and is waiting, also notifies the owner that this node is ready.
    /// </summary>
    /// <param name="IsAgreed">False if no owner has agreed to the move.</param>
    public sealed record AllowTakeover(string? OfferedBy, bool IsAgreed = true) : HandoverEffect;

    /// <summary>Asks the owner to keep its connections.</summary>
    public sealed record SendRequest(string Owner, long Attempt) : HandoverEffect;

    /// <summary>Replies to the new owner with the route by which it can forward packets to this node.</summary>
    public sealed record SendReply(string NewOwner, long Attempt, NodeRoute? Route) : HandoverEffect;

    /// <summary>
    /// Starts serving the open connections of a VIP that is moving to another node. Results in <see cref="HandoverEvent.Kept"/>.
    /// </summary>
    public sealed record KeepConnections(long Attempt) : HandoverEffect;

    /// <summary>Stops accepting packets for the addresses of a VIP that has moved away.</summary>
    public sealed record StopKeepingConnections(bool Abort) : HandoverEffect;

    /// <summary>
    /// Forwards packets of connections that this node does not know to a previous owner. Results in <see cref="HandoverEvent.Routed"/>.
    /// </summary>
    public sealed record Redirect(long Attempt, NodeRoute Route, bool IsOwner) : HandoverEffect;

    /// <summary>Stops redirecting packets.</summary>
    public sealed record StopRedirect : HandoverEffect;

    /// <summary>Counts the kept connections after a delay. Results in <see cref="HandoverEvent.Counted"/>.</summary>
    public sealed record CountConnections(long Attempt) : HandoverEffect;

    /// <summary>Notifies all peers that this node is the owner.</summary>
    public sealed record BroadcastNewOwner(NodeRoute? Next) : HandoverEffect;

    /// <summary>Notifies all peers that this node no longer keeps connections.</summary>
    public sealed record BroadcastKeepingEnded(NodeRoute? Next) : HandoverEffect;

    /// <summary>Starts a timer that raises the event.</summary>
    public sealed record StartTimer(HandoverEvent Event) : HandoverEffect;

    /// <summary>Logs one line for the operator.</summary>
    public sealed record Log(string Text) : HandoverEffect;
}
