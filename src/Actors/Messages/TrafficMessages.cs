using System.Collections.Immutable;
using System.Net;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Messages;

/// <summary>Messages between the traffic supervisor, the listeners, the connection handlers and the guardian of one node.</summary>
public static class TrafficMessages
{
    /// <summary>Reports that a frontend cannot be opened, or that it has opened after an earlier failure.</summary>
    public sealed record FrontendWarning(string Frontend, string Text) : INodeMessage;

    /// <summary>Requests a temporary ban of a client on all nodes.</summary>
    public sealed record BanClient(IPNetwork Network, TimeSpan Time, string Cause) : INodeMessage;

    /// <summary>A new worker carries the traffic. Its stick tables and limit counts are empty.</summary>
    public sealed class WorkerReplaced : INodeMessage
    {
        public static readonly WorkerReplaced Instance = new();
    }

    /// <summary>The process has frontends, and has opened none yet. <see cref="ListenersReady"/> follows.</summary>
    public sealed class ListenersPending : INodeMessage
    {
        public static readonly ListenersPending Instance = new();
    }

    /// <summary>All listeners have tried to open. Holds the messages of those that failed.</summary>
    public sealed record ListenersReady(ImmutableArray<string> Failures) : INodeMessage
    {
        /// <summary>The revision of the settings that the traffic now follows.</summary>
        public int Revision { get; init; }

        /// <summary>True if the data plane has rejected those settings, and the traffic still follows the previous ones.</summary>
        public bool IsRejected { get; init; }
    }

    /// <summary>Closes every frontend. Open sessions continue.</summary>
    public sealed record StopAccepting : INodeMessage
    {
        public static readonly StopAccepting Instance = new();
    }

    /// <summary>
    /// Waits for all sessions to close, kills those that remain at the timeout, then replies with <see cref="SessionsDrained"/>.
    /// </summary>
    public sealed record DrainSessions(TimeSpan Limit) : INodeMessage;

    /// <summary>The reply to <see cref="DrainSessions"/>.</summary>
    /// <param name="Killed">Sessions that were killed at the timeout.</param>
    public sealed record SessionsDrained(long Killed) : INodeMessage;

    /// <summary>One reading of the counters of one backend's servers.</summary>
    /// <param name="Timestamp"><see cref="TimeProvider.GetTimestamp"/> of the reading.</param>
    public sealed record CountersRead(ImmutableArray<ServerCounters> Servers, long Timestamp) : INodeMessage
    {
        /// <inheritdoc cref="AllCountersRead.IsExtra"/>
        public bool IsExtra { get; init; }
    }

    /// <summary>A child of the traffic supervisor returns this message once it has acted on all earlier ones.</summary>
    public sealed record Flush(long Id) : INodeMessage;

    /// <summary>The total traffic of this node's frontends, sent to the parent after each reading.</summary>
    /// <param name="Sessions">Currently open sessions.</param>
    /// <param name="BytesIn">Bytes from clients since startup.</param>
    public sealed record NodeTraffic(long Sessions, long BytesIn, long BytesOut) : INodeMessage
    {
        /// <inheritdoc cref="AllCountersRead.IsExtra"/>
        public bool IsExtra { get; init; }
    }

    /// <summary>The latest traffic report of each node, including this one, for each backend.</summary>
    /// <param name="Before">See <c>ClusterTrafficTotals.Before</c>.</param>
    public sealed record ClusterTraffic(
        ImmutableArray<ClusterMessages.TrafficReport> Reports,
        ImmutableDictionary<(string Node, string Backend, string Server), long> Before) : INodeMessage
    {
        public static readonly ClusterTraffic None = new([], ImmutableDictionary<(string Node, string Backend, string Server), long>.Empty);

        /// <summary>See <c>ClusterTrafficTotals.CountsBefore</c>.</summary>
        public ImmutableDictionary<(string Node, string Backend, string Server), ImmutableArray<long>> CountsBefore { get; init; } =
            ImmutableDictionary<(string Node, string Backend, string Server), ImmutableArray<long>>.Empty;
    }

    /// <summary>One reading of all counters.</summary>
    public sealed record AllCountersRead(DataPlaneCounters Counters) : INodeMessage
    {
        /// <summary>True for the reading of a barrier. It neither marks the passing of a second nor ends a graceful stop.</summary>
        public bool IsExtra { get; init; }
    }

    /// <summary>A backend's session counts, sent by its connection handler to the parent after each reading.</summary>
    public sealed record BackendTraffic(string Backend, ImmutableArray<ServerTraffic> Servers) : IBackendMessage;

    /// <summary>Sessions of one server through this node.</summary>
    /// <param name="Sessions">Open now.</param>
    /// <param name="Total">Since start.</param>
    public sealed record ServerTraffic(string Server, long Sessions, long Total);
}
