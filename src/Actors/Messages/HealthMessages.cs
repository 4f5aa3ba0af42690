using System.Collections.Immutable;
using HaActors.Actors.Traffic;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>Verdicts on servers, from the health actors to the traffic actors and to the node report.</summary>
public static class HealthMessages
{
    /// <summary>What a check says has changed; also told now and then, with a fresh duration.</summary>
    /// <param name="Since">When the state last changed, by this node's clock; for display only.</param>
    public sealed record ServerChecked(
        string Backend, string Server, HealthState State, ProbeResult Last, DateTimeOffset Since) : IBackendMessage
    {
        /// <summary>How many probes of this node failed while the server was up.</summary>
        public long Failed { get; init; }

        /// <summary>The other servers of its backend are not probed yet, as the node has just started.</summary>
        public bool IsSample { get; init; }
    }

    /// <summary>Traffic to a server fails: so many errors in a row reached the limit of its check.</summary>
    public sealed record TrafficErrors(string Backend, string Server, long Count) : IBackendMessage;

    /// <summary>What a server's agent wants has changed.</summary>
    public sealed record AgentSaid(string Backend, string Server, AgentState State) : IBackendMessage;

    /// <summary>A backend's table of verdicts; told upwards when a row changed.</summary>
    /// <param name="Failed">No server is usable, and none is still to have its first verdict: a node that has just started is not ill.</param>
    public sealed record BackendChanged(
        string Backend, bool Failed, ImmutableArray<BackendServer> Servers) : IBackendMessage
    {
        /// <summary>Of the backend as a whole, which is down while no server takes new sessions; null: nobody has judged it yet.</summary>
        public ServerHistory? History { get; init; }

        /// <summary>Whether another one says the same, but for how long checks took.</summary>
        public bool SaysAs(BackendChanged other) => ReferenceEquals(this, other)
            || (Failed == other.Failed && Servers.Length == other.Servers.Length && Servers.Zip(other.Servers).All(pair => pair.First.SaysAs(pair.Second)));
    }

    /// <summary>One server in <see cref="BackendChanged"/>.</summary>
    /// <param name="Address">Host and port as configured.</param>
    /// <param name="Weight">In force now.</param>
    public sealed record BackendServer(
        string Server, string Address, int Weight, HealthState State, ProbeResult Last, DateTimeOffset Since)
    {
        /// <summary>What operators want of it.</summary>
        public AdminState Admin { get; init; }

        /// <summary>Null: nobody has judged it yet.</summary>
        public ServerHistory? History { get; init; }

        /// <inheritdoc cref="ServerChecked.Failed"/>
        public long FailedChecks { get; init; }

        internal bool SaysAs(BackendServer other) =>
            (Server, Address, State, Since) == (other.Server, other.Address, other.State, other.Since) && Last == other.Last with { Duration = Last.Duration };
    }
}
