using System.Net;
using HaActors.Actors.Model;

namespace HaActors.Actors.Vip.Network;

/// <summary>Requests to the <see cref="NetworkActor"/>.</summary>
internal static class NetworkMessages
{
    /// <summary>Takes part in a VIP's election with this priority.</summary>
    public sealed record Advertise(string Vip, byte Priority, string Cause) : INodeMessage
    {
        /// <summary>True to take the VIP from a running owner although <c>preempt = false</c>.</summary>
        public bool ForcesPreemption { get; init; }

        /// <summary>True if the priority is valid only for a move that has just been prepared.</summary>
        public bool IsAgreed { get; init; }
    }

    /// <summary>Leaves a VIP's election. An owner first offers the VIP to the backups.</summary>
    public sealed record Withdraw(string Vip, string Cause) : INodeMessage;

    /// <summary>Replaces the VIPs that this node offers to serve in its heartbeats.</summary>
    public sealed record Offer(IReadOnlySet<string> Vips) : INodeMessage;

    /// <summary>Reports that the process of the node with this address seems to have ended.</summary>
    public sealed record SuspectNode(IPAddress Address) : INodeMessage;
}
