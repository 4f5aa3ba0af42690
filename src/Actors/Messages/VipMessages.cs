using HaActors.Actors.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Messages;

/// <summary>Messages between the VIP supervisor, the VIP actors and the guardian of one node.</summary>
public static class VipMessages
{
    /// <summary>A VIP actor has started, or restarted after a failure, and has no state.</summary>
    public sealed record VipActorStarted(string Vip) : INodeMessage;

    /// <summary>Gives a VIP actor its current settings, and makes it repeat its request to the network actor.</summary>
    public sealed record ConfigureVip(VipSettings Vip) : INodeMessage;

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
    public sealed record VipWarning(string Vip, string Text) : INodeMessage
    {
        /// <summary>True if a gateway did not confirm the announcement of a new owner.</summary>
        public bool IsGatewaySilent { get; init; }
    }

    /// <summary>The connection to a node has closed. Its process, its actor system or the network may have failed.</summary>
    /// <param name="IsSudden">
    /// True if the connection closed abruptly, as when the process is killed.
    /// </param>
    public sealed record NodeDisconnected(string Node, bool IsSudden = false) : INodeMessage;

    /// <summary>
    /// Releases every VIP of this node. The reply is <see cref="VipsReleased"/>, sent when all state machines have stopped.
    /// </summary>
    public sealed record ReleaseVips(string Cause) : INodeMessage;

    /// <summary>The reply to <see cref="ReleaseVips"/>.</summary>
    public sealed record VipsReleased(int Count) : INodeMessage;
}
