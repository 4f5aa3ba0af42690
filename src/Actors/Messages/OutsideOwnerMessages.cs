using HaActors.Actors.Model;

namespace HaActors.Actors.Messages;

/// <summary>
/// The messages between <c>haactors hand-over</c> and the members of a cluster that the stopping owner does not belong to. Either side may
/// run the previous release.
/// </summary>
public static class OutsideOwnerMessages
{
    /// <summary>
    /// Asks a member to pass the segments that no member recognizes to the sender's machine. The reply is <see cref="Forwarding"/>.
    /// </summary>
    public sealed record BeginForwarding(string Vip, NodeRoute Route) : IClusterMessage
    {
        /// <summary>Always 0. It is part of the serialized form.</summary>
        public long Attempt { get; init; }
    }

    /// <summary>The member's rules are in place.</summary>
    public sealed record Forwarding(string Vip, string Taker) : IClusterMessage;

    /// <summary>The stopping owner has no more connections to the VIP.</summary>
    /// <param name="Keeper">The name of that owner.</param>
    public sealed record EndForwarding(string Vip, string Keeper) : IClusterMessage
    {
        /// <summary>Always null. It is part of the serialized form.</summary>
        public NodeRoute? Next { get; init; }
    }
}
