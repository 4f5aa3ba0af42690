using HaActors.Actors.Model;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Messages;

/// <summary>Messages between the VIP supervisor, the VIP actors and the guardian of one node.</summary>
public static class VipMessages
{
    /// <summary>Sets this node's election priority for a VIP, derived from the node's position in the VIP's ranking.</summary>
    /// <param name="Priority">Null if the node should stay out of the election.</param>
    /// <param name="WhileMaster">
    /// The priority while this node is Master. A healthy owner uses one of the high values defined in <see cref="OwnerPriority"/>, so that
    /// another node can take the VIP only through a prepared handover.
    /// </param>
    /// <param name="Cause">The placement plan or fallback ranking that the priority is derived from, as text.</param>
    public sealed record SetPreference(byte? Priority, byte? WhileMaster, string Cause) : INodeMessage
    {
        /// <summary>
        /// The lower priority that the first-ranked node uses until it has prepared the handover with the current owner. Null if no
        /// preparation is needed.
        /// </summary>
        public byte? UntilPrepared { get; init; }

        /// <summary>
        /// Whether the first-ranked node preempts once despite <c>preempt = false</c>, because the owner must release the VIP.
        /// </summary>
        public bool IsRelief { get; init; }

        /// <summary>
        /// Whether the first-ranked node leaves the VIP with its owner for now, because the owner can currently serve the VIP better.
        /// </summary>
        public bool MustWait { get; init; }

        /// <summary>
        /// For the first-ranked node: the node or external router that is reported to own the VIP. Null if there is none.
        /// </summary>
        public string? Owner { get; init; }

        /// <summary>True if this node, as Master, falls back to <see cref="Priority"/> when no handover happens in time.</summary>
        public bool YieldsOnTimeout { get; init; }

        /// <summary>Whether this preference equals the other one, ignoring the cause.</summary>
        public bool IsEquivalentTo(SetPreference? other) => other is not null && other with { Cause = Cause } == this;
    }

    /// <summary>A VIP actor has started, or restarted after a failure, and has no state.</summary>
    public sealed record VipActorStarted(string Vip) : INodeMessage;

    /// <summary>
    /// Signals that the VIP supervisor has sent its parent the state of every VIP that was already running when the supervisor started.
    /// </summary>
    public sealed class VipStatesReported : INodeMessage
    {
        public static readonly VipStatesReported Instance = new();
    }

    /// <summary>A transition or the current state of a VIP's state machine, from the engine.</summary>
    public sealed record VipTransitioned(VipTransition Transition) : INodeMessage;

    /// <summary>The state of a VIP on this node, sent to the parent on every change.</summary>
    /// <param name="Priority">This node's priority.</param>
    /// <param name="Since">When it entered the state, by this node's clock; for display only.</param>
    public sealed record VipStateChanged(string Vip, VipState State, byte Priority, DateTimeOffset Since, string Cause) : INodeMessage
    {
        /// <summary>The cause of the transition as an enum value; <c>Cause</c> is its text form.</summary>
        public TransitionCause Trigger { get; init; }

        /// <summary>
        /// Milliseconds for which the previous owner had been silent at the takeover; -1 if it was not silent or this was not measured.
        /// </summary>
        public double GapMs { get; init; } = -1;

        /// <summary>The owner, if it is outside the cluster.</summary>
        public ForeignMaster? Foreign { get; init; }

        /// <summary>The timing breakdown of the transition, as text. Empty if not measured.</summary>
        public string Timing { get; init; } = "";

        /// <summary>Whether this node took over because the owner had fallen silent.</summary>
        public bool OwnerDied => Trigger is TransitionCause.MasterNoResponse or TransitionCause.MasterDied or TransitionCause.MachineDied;

        /// <summary>True if this node left the election on purpose, rather than because of a fault.</summary>
        public bool IsShutDown => State == VipState.Initialize && Trigger == TransitionCause.Shutdown;
    }

    /// <summary>A warning about a VIP that this node owns, for example that another host claims one of its addresses.</summary>
    public sealed record VipWarning(string Vip, string Text) : INodeMessage;

    /// <summary>The connection to a node has closed. Its process, its actor system or the network may have failed.</summary>
    /// <param name="IsSudden">
    /// True if the connection closed abruptly, which means that the cause was not a configuration reload on that node.
    /// </param>
    public sealed record NodeDisconnected(string Node, bool IsSudden = false) : INodeMessage;

    /// <summary>
    /// Releases every VIP of this node. The reply is <see cref="VipsReleased"/>, sent when all state machines have stopped.
    /// </summary>
    public sealed record ReleaseVips(string Cause) : INodeMessage;

    /// <summary>The reply to <see cref="ReleaseVips"/>.</summary>
    public sealed record VipsReleased(int Count) : INodeMessage;
}
