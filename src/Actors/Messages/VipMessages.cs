using HaActors.Net.Redundancy;

namespace HaActors.Actors.Messages;

/// <summary>What is said between the VIP supervisor, the VIP actors and the guardian of one node.</summary>
public static class VipMessages
{
    /// <summary>This node's place in the ranking of a VIP, as a priority.</summary>
    /// <param name="Priority">Null: the node is not to take part.</param>
    /// <param name="WhileMaster">
    /// The priority while this node is Master. For a healthy owner it is an <see cref="OwnerPriority"/>, so that only a prepared handover
    /// takes the VIP from it.
    /// </param>
    /// <param name="Cause">The plan or the fallback that it follows from.</param>
    public sealed record SetPreference(byte? Priority, byte? WhileMaster, string Cause) : INodeMessage
    {
        /// <summary>What the first of the ranking asks for until the move is prepared with the present owner; null: it need not be.</summary>
        public byte? UntilPrepared { get; init; }

        /// <summary>Whether the first of the ranking takes the VIP once although <c>preempt = false</c>: its owner must give it up.</summary>
        public bool IsRelief { get; init; }

        /// <summary>Whether the first of the ranking leaves the VIP to its owner for now, which serves it better.</summary>
        public bool MustWait { get; init; }

        /// <summary>For the first of the ranking: the node or foreign router that is reported to own the VIP. Null if none is.</summary>
        public string? Owner { get; init; }

        /// <summary>True if this node, as Master, falls back to <see cref="Priority"/> when no handover happens in time.</summary>
        public bool YieldsOnTimeout { get; init; }

        /// <summary>Whether both mean the same, whatever they follow from.</summary>
        public bool IsAs(SetPreference? other) => other is not null && other with { Cause = Cause } == this;
    }

    /// <summary>The actor of a VIP begins, or begins anew after a failure, and knows nothing.</summary>
    public sealed record VipActorBegan(string Vip) : INodeMessage;

    /// <summary>The state of every machine that ran before the VIP supervisor began has been told upwards.</summary>
    public sealed class VipsKnown : INodeMessage
    {
        public static readonly VipsKnown Instance = new();
    }

    /// <summary>A step of a VIP's machine, or its present state; from the engine.</summary>
    public sealed record VipStepped(VipTransition Transition) : INodeMessage;

    /// <summary>What a VIP's machine does on this node now; told upwards at every change.</summary>
    /// <param name="Priority">Own priority.</param>
    /// <param name="Since">When it entered the state, by this node's clock; for display only.</param>
    public sealed record VipStateChanged(string Vip, VipState State, byte Priority, DateTimeOffset Since, string Cause) : INodeMessage
    {
        /// <summary>What <c>Cause</c> puts in words.</summary>
        public TransitionCause Trigger { get; init; }

        /// <summary>Milliseconds for which the owner before had been silent when this node took over; -1: it had not, or it was not measured.</summary>
        public double GapMs { get; init; } = -1;

        /// <summary>The owner, if that is no node of the cluster.</summary>
        public ForeignMaster? Foreign { get; init; }

        /// <summary>Where the time of the step into the state went, in words; empty: not measured.</summary>
        public string Timing { get; init; } = "";

        /// <summary>Whether this node took over because the owner had fallen silent.</summary>
        public bool OwnerDied => Trigger is TransitionCause.MasterNoResponse or TransitionCause.MasterDied or TransitionCause.MachineDied;

        /// <summary>Whether this node takes no part because it is not to; else something keeps it from doing so.</summary>
        public bool IsClosed => State == VipState.Initialize && Trigger == TransitionCause.Shutdown;
    }

    /// <summary>What the operator should know of a VIP that this node owns, such as that another machine claims an address of it.</summary>
    public sealed record VipRemarked(string Vip, string Text) : INodeMessage;

    /// <summary>The connection to a node has closed: its process may have ended, or only its actor system or the network between.</summary>
    /// <param name="IsSudden">Without a word, which rules out that it reads its configuration anew.</param>
    public sealed record NodeDisconnected(string Node, bool IsSudden = false) : INodeMessage;

    /// <summary>Releases every VIP of this node; answered by <see cref="VipsReleased"/> when all machines have ended.</summary>
    public sealed record ReleaseVips(string Cause) : INodeMessage;

    /// <summary>Answer to <see cref="ReleaseVips"/>.</summary>
    public sealed record VipsReleased(int Count) : INodeMessage;
}
