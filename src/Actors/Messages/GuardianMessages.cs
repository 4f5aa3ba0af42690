using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>Requests from the host to its node's guardian.</summary>
public static class GuardianMessages
{
    /// <summary>Asks for <see cref="StartResult"/>, which is sent after every listener has tried to open.</summary>
    public sealed record GetStartResult : INodeMessage
    {
        public static readonly GetStartResult Instance = new();
    }

    /// <summary>Whether the node is serving.</summary>
    /// <param name="Failure">Null on success. On failure, one sentence for the operator; the host should then exit.</param>
    public sealed record StartResult(string? Failure) : INodeMessage;

    /// <summary>
    /// Applies a new revision of the settings without disturbing the unchanged parts. The reply is <see cref="Reconfigured"/>, sent after
    /// every listener has tried to open.
    /// </summary>
    public sealed record Reconfigure(NodeConfiguration Next) : INodeMessage;

    /// <summary>The sender of <see cref="Reconfigure"/> has stopped waiting for the reply.</summary>
    public sealed record ReloadAbandoned : INodeMessage;

    /// <summary>The reply to <see cref="Reconfigure"/>.</summary>
    /// <param name="Failure">Null if everything was applied; otherwise describes what was not.</param>
    public sealed record Reconfigured(string? Failure) : INodeMessage
    {
        /// <summary>True if nothing was changed: the previous settings stay active.</summary>
        public bool IsRefused { get; private init; }

        /// <summary>True if it was refused only because the node was too busy.</summary>
        public bool IsWorthRetrying { get; init; }

        /// <summary>Set by the host: lines about the mail users who have moved, each after a line break.</summary>
        public string Moves { get; init; } = "";

        public static Reconfigured Refused(string reason) => new(reason) { IsRefused = true };
    }

    /// <summary>
    /// Releases the addresses, stops accepting and drains. The reply is <see cref="StoppedGracefully"/>, within
    /// <paramref name="DrainLimit"/> plus two seconds.
    /// </summary>
    /// <param name="ClosesIdleStreams">True if idle WebSockets and event streams must not delay a stop without a successor.</param>
    public sealed record StopGracefully(TimeSpan DrainLimit, bool ClosesIdleStreams = false) : INodeMessage;

    /// <summary>Asks for <see cref="SuccessorOutlook"/>, which is sent once this node is a member.</summary>
    public sealed record GetSuccessorOutlook : INodeMessage;

    /// <summary>Whether another node or router may take this node's VIPs when its adverts stop.</summary>
    public sealed record SuccessorOutlook(bool MayHaveSuccessor) : INodeMessage;

    /// <summary>Asks for <see cref="PauseOutlook"/>.</summary>
    public sealed record GetPauseOutlook : IPlannerQuery;

    /// <summary>What the steps of this node's pause for an upgrade depend on. Each text is null if nothing is in the way.</summary>
    public sealed record PauseOutlook : INodeMessage
    {
        /// <summary>True if this node is a member, and has the other members' reports and the latest plan.</summary>
        public bool IsSettled { get; init; }

        /// <summary>The VIPs of this node that another member can own.</summary>
        public ImmutableArray<string> Movable { get; init; } = [];

        /// <summary>The VIPs that this node keeps meanwhile, because they serve a database. They are not <see cref="Movable"/>.</summary>
        public ImmutableArray<string> Stays { get; init; } = [];

        /// <summary>Another member that is being upgraded.</summary>
        public string? Rival { get; init; }

        /// <summary>Why a pause would harm clients.</summary>
        public string? Obstacle { get; init; }

        /// <summary>Why this node cannot fall silent yet.</summary>
        public string? PendingDeparture { get; init; }

        /// <summary>Why the VIPs that this node takes back are not all here yet.</summary>
        public string? PendingReturn { get; init; }
    }

    /// <summary>The reply to <see cref="StopGracefully"/>.</summary>
    public sealed record StoppedGracefully(int VipsReleased, long SessionsKilled) : INodeMessage;
}
