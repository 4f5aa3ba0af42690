using HaActors.Actors.Model;

namespace HaActors.Actors.Messages;

/// <summary>The messages within a node for planned moves of VIPs.</summary>
public static class HandoverMessages
{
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
