using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>Server health messages, from the health actors to the traffic actors and the node report.</summary>
public static class HealthMessages
{
    /// <summary>A check result has changed. Also sent periodically to update the probe duration.</summary>
    /// <param name="Since">When the state last changed, by this node's clock; for display only.</param>
    public sealed record ServerChecked(
        string Backend, string Server, HealthState State, ProbeResult Last, DateTimeOffset Since) : IBackendMessage
    {
        /// <summary>How many probes of this node failed while the server was up.</summary>
        public long Failed { get; init; }

        /// <summary>True if this is the only server of its backend that is probed so far, because the node has just started.</summary>
        public bool IsSample { get; init; }

        /// <summary>The address that the server had when it was checked. Null in a result of the previous program.</summary>
        [JsonIgnore]
        public string? Address { get; init; }
    }

    /// <summary>
    /// Reports that the consecutive errors in client traffic to a server have reached the error limit of the server's health check.
    /// </summary>
    public sealed record TrafficErrors(string Backend, string Server, long Count) : IBackendMessage;

    /// <summary>No host replies to this node any more, or one does again. In between, a failed check says nothing about a server.</summary>
    public sealed record IsolationChanged(bool IsIsolated) : INodeMessage;

    /// <summary>A peer has become reachable, so servers that did not respond may be reachable too.</summary>
    public sealed class NetworkRestored : INodeMessage
    {
        public static readonly NetworkRestored Instance = new();
    }

    /// <summary>A server has left maintenance or received an address, so its failed checks are outdated.</summary>
    public sealed record ServerReturned(string Backend, string Server) : IBackendMessage;

    /// <summary>Requests the hold of <c>hold-failed-servers</c>. Repeated until the server is in maintenance.</summary>
    public sealed record HoldServer(string Backend, string Server) : IBackendMessage;

    /// <summary>The state requested by a server's agent has changed.</summary>
    public sealed record AgentStateChanged(string Backend, string Server, AgentState State) : IBackendMessage
    {
        /// <summary>The address that the server had when its agent was polled.</summary>
        public string? Address { get; init; }
    }

    /// <summary>The server states of a backend, sent to the parent when one changes.</summary>
    /// <param name="Failed">
    /// True if no server is usable and no server is still waiting for its first check result. The second condition keeps a node that has
    /// just started from counting as unhealthy.
    /// </param>
    public sealed record BackendChanged(
        string Backend, bool Failed, ImmutableArray<BackendServer> Servers) : IBackendMessage
    {
        /// <summary>The history of the backend, which is down while no server accepts new sessions. Null before the first result.</summary>
        public ServerHistory? History { get; init; }

        /// <summary>True if clients go to servers that are down, because those are only slow and no other is left.</summary>
        public bool UsesSlowServers { get; init; }

        /// <inheritdoc cref="BackendSettings.IsDiscoveryPending"/>
        public bool IsDiscoveryPending { get; init; }

        /// <summary>True if no server has an address yet, and the first lookup of a host name is running.</summary>
        public bool IsResolving { get; init; }

        /// <summary>Whether this message equals the other one, ignoring check durations.</summary>
        public bool IsEquivalentTo(BackendChanged other) => ReferenceEquals(this, other)
            || (Failed == other.Failed
                && UsesSlowServers == other.UsesSlowServers
                && Servers.Length == other.Servers.Length
                && Servers.Zip(other.Servers).All(pair => pair.First.IsEquivalentTo(pair.Second)));
    }

    /// <summary>One server in <see cref="BackendChanged"/>.</summary>
    /// <param name="Address">Host and port as configured.</param>
    /// <param name="Weight">The effective weight.</param>
    public sealed record BackendServer(
        string Server, string Address, int Weight, HealthState State, ProbeResult Last, DateTimeOffset Since)
    {
        /// <summary>The state set by operators.</summary>
        public AdminState Admin { get; init; }

        /// <summary>The limit on sessions, which an agent may have set; 0 for none. Null if it is unknown.</summary>
        public int? MaxConnections { get; init; }

        /// <summary>Null before the first result.</summary>
        public ServerHistory? History { get; init; }

        /// <inheritdoc cref="ServerChecked.Failed"/>
        public long FailedChecks { get; init; }

        public ServerCondition Condition => ServerConditions.Of(State, Admin, Weight);

        internal CheckMarks Marks => MarkIf(Last.Standing is PrimaryStanding.Chosen or PrimaryStanding.Successor, CheckMarks.Primary)
            | MarkIf(Last.Standing == PrimaryStanding.Successor, CheckMarks.Successor)
            | MarkIf(Last.Manager == ManagerOpinion.Confirmed, CheckMarks.Confirmed)
            | MarkIf(Last.Standing == PrimaryStanding.Spare, CheckMarks.Spare)
            | MarkIf(Last.HasTakenOver, CheckMarks.TakenOver)
            | MarkIf(Last.IsHeldBack, CheckMarks.HeldBack)
            | MarkIf(Last.Late == LateResponse.Passed, CheckMarks.Slow);

        private static CheckMarks MarkIf(bool applies, CheckMarks mark) => applies ? mark : CheckMarks.None;

        internal bool IsEquivalentTo(BackendServer other) =>
            (Server, Address, State, Since) == (other.Server, other.Address, other.State, other.Since)
            && Last == other.Last with { Duration = Last.Duration };
    }
}

/// <summary>What a node's peers need to know about a check result, besides its state and code. The numbers are sent to the peers.</summary>
[Flags]
public enum CheckMarks
{
    None = 0,

    /// <summary>The node sends the backend's writes to this server.</summary>
    Primary = 1,

    /// <summary>The node saw this primary take over from another one.</summary>
    Successor = 2,

    /// <summary>The failover manager names this server.</summary>
    Confirmed = 4,

    /// <summary>The server passes its check, but only after the timeout.</summary>
    Slow = 8,

    /// <inheritdoc cref="PrimaryStanding.Spare"/>
    Spare = 16,

    /// <inheritdoc cref="ProbeResult.IsHeldBack"/>
    HeldBack = 32,

    /// <inheritdoc cref="ProbeResult.HasTakenOver"/>
    TakenOver = 64,
}
