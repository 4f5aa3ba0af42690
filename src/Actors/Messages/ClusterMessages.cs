using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Net.Providers;
using HaActors.Net.Relay;
using HaActors.Net.Steering;
using HaActors.Net.Wire;

namespace HaActors.Actors.Messages;

/// <summary>The messages between nodes, other than plans.</summary>
public static class ClusterMessages
{
    /// <summary>A node's own state, sent to every peer on each change and once per report interval.</summary>
    /// <param name="Incarnation">The Akka UID of the node's actor system. It changes when the node restarts.</param>
    /// <param name="Version">Increases with every report of an incarnation.</param>
    /// <param name="Revision">The node's configuration revision.</param>
    /// <param name="Epoch">The epoch of the node's latest plan, or 0.</param>
    /// <param name="PlanLeader">The address of the leader that made that plan, or empty.</param>
    /// <param name="Weight">0-1000, <c>ha.node.weight</c>.</param>
    /// <param name="Drained">The node is about to stop and should get no VIPs.</param>
    /// <param name="FailedBackends">Backends required by VIPs that have no usable server on this node; sorted.</param>
    /// <param name="Owned">The VIPs that the node is Master for, in name order.</param>
    /// <param name="FailedTracks">The failed tracks of weight 0, sorted. They keep the VIPs that use them off the node.</param>
    /// <remarks>Properties that were added later are nullable, so that even the report of an unsupported release is read.</remarks>
    public sealed record NodeReport(
        string Node,
        long Incarnation,
        long Version,
        int Revision,
        long Epoch,
        string PlanLeader,
        int Weight,
        bool Drained,
        ImmutableArray<string> FailedBackends,
        ImmutableArray<OwnedVip> Owned,
        NodeLoad? Load = null,
        ImmutableArray<string>? FailedTracks = null,
        NodeWire? Wire = null) : IClusterMessage
    {
        /// <summary><see cref="Plan.Origin"/> of the newest plan that the node knows.</summary>
        public long PlanOrigin { get; init; }

        /// <summary><see cref="Plan.MadeAt"/> of that plan.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? PlanMadeAt { get; init; }

        /// <summary>The cluster address of the node that the sender regards as leader. Empty if the sender has no leader.</summary>
        public string? Leader { get; init; }

        /// <summary>A hash of the sender's copy of the state set by operator commands.</summary>
        public long? IntentDigest { get; init; }

        /// <summary>False from release 0.13, which would keep a canary drained and count nothing.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool HasCanaries { get; init; }

        /// <summary>All backends that have no usable server or no readable folder on the node.</summary>
        public ImmutableArray<string>? EmptyBackends { get; init; }

        /// <summary>The sender's clock when it built the report, in Unix milliseconds.</summary>
        public long? ClockUnixMs { get; init; }

        /// <summary>The version of the sender's program.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Release { get; init; }

        /// <summary>The former members, so that new nodes learn of them. Null if there are none.</summary>
        public ImmutableArray<Absence>? Absent { get; init; }

        /// <summary>The observed database failovers, for nodes that have missed them. Null if there are none.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<StalePrimary>? StalePrimaries { get; init; }

        /// <summary>Null unless a service of the node has <c>balance = user</c>.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public MailboxReport? Mailboxes { get; init; }

        /// <summary>VIPs that the node sees owned by a router outside the cluster. Null if there are none.</summary>
        public ImmutableArray<ForeignVip>? Foreign { get; init; }

        /// <summary>The addresses at which the node receives forwarded packets for spread VIPs. Null if it receives none.</summary>
        public ImmutableArray<SpreadMember>? Seats { get; init; }

        /// <summary>
        /// The VIPs whose existing connections the node still serves after a planned move to another node, or will serve after a move that
        /// is being prepared.
        /// </summary>
        public ImmutableArray<string>? Kept { get; init; }

        /// <summary>See <see cref="ConnectionRelay.Connections"/>.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<VipConnections>? Connections { get; init; }

        /// <summary>See <see cref="ConnectionRelay.ResetConnections"/>.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long ResetConnections { get; init; }

        /// <summary>The nodes that the sender has seen fail too often, which may include itself.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<string>? Flapping { get; init; }

        /// <summary>Where the node receives TCP segments that a peer does not recognize.</summary>
        public ImmutableArray<RelayEndpoint>? Relay { get; init; }

        /// <summary>True while the node is being upgraded and may be silent. It then also reports itself as drained.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsPaused { get; init; }

        /// <summary>The VIPs that the node takes back after its pause. Null at other times.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<string>? Reclaims { get; init; }

        /// <summary>Acknowledges the pauses of these nodes.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<string>? PausedPeers { get; init; }

        /// <summary>The VIPs that the node keeps during its upgrade. Null at other times.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<string>? Stays { get; init; }

        /// <summary>See <see cref="ConnectionRelay.Reserved"/>. Never null, or release 0.13 would withhold database sessions.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<ReservedVip>? Reserved { get; init; }

        /// <summary>See <see cref="ConnectionRelay.DatabaseVips"/>. Null if there are none.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<string>? Databases { get; init; }

        [JsonIgnore]
        public bool IsUpgrading => IsPaused || Reclaims is not null;

        /// <summary>The node's view of each VIP that has a provider. Null if there is none.</summary>
        public ImmutableArray<RouteStatus>? Routes { get; init; }

        /// <summary>Problems that components of the node have raised. Null if there are none.</summary>
        public ImmutableArray<StatusMessages.ReportedProblem>? Problems { get; init; }

        /// <summary>The heartbeats and address conflicts that the node sees on the network.</summary>
        public StatusMessages.WireReport? Observed { get; init; }

        /// <summary><see cref="Net.Model.ConfigFingerprint.Hash"/> of its configuration.</summary>
        public string? ConfigHash { get; init; }

        /// <summary><see cref="Net.Model.ConfigFingerprint.Access"/>.</summary>
        public string? AccessDigests { get; init; }

        /// <summary>A hash that identifies the node's <see cref="Catalog"/>.</summary>
        public string? CatalogHash { get; init; }

        /// <summary>
        /// The node's VIPs and what it serves on them. Null if, as far as the node knows, all nodes have the same catalog.
        /// </summary>
        public ServiceCatalog? Catalog { get; init; }

        /// <summary>The stamp of the node's latest plan.</summary>
        [JsonIgnore]
        public PlanStamp PlanStamp => new(PlanOrigin, Epoch, PlanLeader, PlanMadeAt);
    }

    /// <summary>The timing of a node's redundancy thread since its process started.</summary>
    /// <param name="LateWakeUps">Wake-ups that were late by more than half of the shortest advertisement interval.</param>
    /// <param name="WorstLateMs">The worst delay, in milliseconds.</param>
    public sealed record NodeWire(long LateWakeUps, double WorstLateMs);

    /// <summary>A node's traffic and connectivity.</summary>
    /// <param name="Sessions">Open connections of its frontends.</param>
    /// <param name="BytesIn">Bytes from clients since the process started.</param>
    /// <param name="BytesOut">Bytes to clients since the process started.</param>
    /// <param name="Unreachable">Members that it cannot reach, in name order.</param>
    /// <param name="Idle">VIPs whose election the node should join but cannot, for example without a link; in name order.</param>
    public sealed record NodeLoad(
        long Sessions, long BytesIn, long BytesOut, ImmutableArray<string> Unreachable, ImmutableArray<string> Idle);

    /// <summary>A VIP in the report of its owner.</summary>
    /// <param name="SinceUnixMs">When the node became Master, milliseconds since 1970 by the node's own clock.</param>
    public sealed record OwnedVip(string Vip, long SinceUnixMs, string Cause)
    {
        /// <summary>True if the node took the VIP from an owner that was still advertising.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool HasPreempted { get; init; }

        /// <summary>True if the node yields to any other owner, as after an outage of its own link.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsTentative { get; init; }
    }

    /// <summary>Describes how the owner of a spread VIP forwards packets to a node.</summary>
    /// <param name="Mac">The MAC address of the node's interface for the VIP, as a number.</param>
    public sealed record SpreadMember(string Vip, NodeRoute Route, long Mac)
    {
        /// <summary>The hash of the node's slot table; 0 until it has rules.</summary>
        public long Table { get; init; }

        /// <summary>The node's open connections to the VIP.</summary>
        public int Connections { get; init; }

        /// <summary>Returns null if the received values are not a valid address.</summary>
        public Neighbour? ToNeighbour() =>
            Mac is > 0 and < 1L << 48 && Route.ToNeighbour() is { } at ? at with { Mac = new MacAddress((ulong)Mac) } : null;
    }

    /// <summary>A VIP owned by a router outside the cluster.</summary>
    /// <param name="Address">The source of the owner's adverts.</param>
    /// <param name="Protocol">As in the configuration.</param>
    /// <param name="Priority">See <see cref="Net.Redundancy.ForeignMaster"/>.</param>
    public sealed record ForeignVip(string Vip, string Address, string Protocol, int Priority);

    /// <summary>One node's health states for the servers of one backend. Sent separately from the node report to keep both small.</summary>
    public sealed record HealthReport(
        string Node, long Incarnation, long Version, string Backend, ImmutableArray<ServerHealth> Servers) : IClusterMessage
    {
        /// <summary>Identifies this page if the report is split because the backend has many servers.</summary>
        public Piece Piece { get; init; }
    }

    /// <summary>The position of a page in a report that is too large for one frame.</summary>
    /// <param name="Number">Zero-based.</param>
    /// <param name="Rest">The number of pages that follow.</param>
    public readonly record struct Piece(int Number, int Rest)
    {
        // The page limit keeps a peer from exhausting memory. Even if every page has the smallest size, this many pages hold more servers
        // than any backend has.
        private const int MaxPages = 1000;

        /// <summary>Whether the values are in range.</summary>
        internal bool IsValid => Number is >= 0 and < MaxPages && Rest is >= 0 and < MaxPages;

        /// <summary>Splits entries into pages of the given length. Returns at least one page.</summary>
        public static IEnumerable<(ImmutableArray<T> Entries, Piece Piece)> Of<T>(IReadOnlyCollection<T> entries, int length)
        {
            var last = Math.Max(0, entries.Count - 1) / length;
            for (var i = 0; i <= last; i++)
                yield return ([.. entries.Skip(i * length).Take(length)], new Piece(i, last - i));
        }
    }

    /// <summary>One node's health state for one server.</summary>
    /// <param name="State">starting, up, going-down, down, going-up, draining or standby.</param>
    /// <param name="Check">The code of the last probe, HAProxy's check_status.</param>
    /// <param name="DurationMs">The duration of the last probe.</param>
    /// <param name="SinceUnixMs">When the state last changed, in Unix milliseconds by the node's clock; for display only.</param>
    public sealed record ServerHealth(
        string Server, string State, string Check, string Detail, double DurationMs, long SinceUnixMs)
    {
        /// <summary>The host and port that were checked. Null if the node does not report them.</summary>
        public string? Address { get; init; }

        public CheckMarks Marks { get; init; }

        /// <summary>See <see cref="Net.Health.ProbeResult.WriterTerm"/>.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public long? WriterTerm { get; init; }
    }

    /// <summary>The traffic of one backend through one node.</summary>
    /// <param name="Backend">Empty if the entries are the node's frontends.</param>
    /// <param name="Servers">Servers without traffic are omitted.</param>
    public sealed record TrafficReport(
        string Node, long Incarnation, long Version, string Backend, ImmutableArray<ServerSessions> Servers)
    {
        /// <inheritdoc cref="HealthReport.Piece"/>
        public Piece Piece { get; init; }

        /// <summary>
        /// When the node's process started counting, by the node's clock. A different value shows that the process has restarted.
        /// </summary>
        public long Began { get; init; }
    }

    /// <summary>Traffic of one server, frontend or whole backend through one node.</summary>
    /// <param name="Server">Empty: the backend as a whole.</param>
    /// <param name="Sessions">Open now.</param>
    /// <param name="Total">Since the start of the node's process.</param>
    public sealed record ServerSessions(string Server, long Sessions, long Total)
    {
        /// <summary>Sessions in the last second; requests for a frontend in mode http.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Rate { get; init; }

        /// <summary>Queued sessions.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Waiting { get; init; }

        /// <summary>The recent average time from request or connection to the server's response, in milliseconds.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Latency { get; init; }

        /// <summary>True for a frontend that is not listening.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsClosed { get; init; }

        /// <summary>
        /// Indexed by <see cref="TrafficCount"/>, without trailing zeros. Null if there was no traffic or the node is of an earlier
        /// version.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<long>? Counts { get; init; }

        /// <summary>Set for a whole backend that has a cache.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public CacheReport? Cache { get; init; }

        /// <summary>Set for a whole backend whose waiting room has clients.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public WaitingRoomReport? WaitingRoom { get; init; }

        /// <summary>Compares all values, including the contents of the counts.</summary>
        public bool Equals(ServerSessions? other) => other is not null
            && (Server, Sessions, Total, Rate, Waiting, Latency, IsClosed)
                == (other.Server, other.Sessions, other.Total, other.Rate, other.Waiting, other.Latency, other.IsClosed)
            && Cache == other.Cache && WaitingRoom == other.WaitingRoom
            && (Counts ?? []).AsSpan().SequenceEqual((other.Counts ?? []).AsSpan());

        public override int GetHashCode() => (Server, Sessions, Total).GetHashCode();
    }

    /// <summary>Asks the guardian of any node, member or not, for <see cref="ClusterHere"/>.</summary>
    /// <param name="Asker">The address of the requesting node, for the log.</param>
    public sealed record AskCluster(string Asker) : IClusterMessage;

    /// <summary>The cluster that a node is a member of.</summary>
    /// <param name="Members">"HOST:PORT" of every member that is up, sorted. Empty if the node is not in a cluster.</param>
    public sealed record ClusterHere(ImmutableArray<string> Members) : IClusterMessage;

    /// <summary>
    /// Stands in for a message that this node cannot deserialize because of an unknown manifest or version, or an excessive size. Receivers
    /// ignore this placeholder. It is published on the event stream so that it can be counted.
    /// </summary>
    public sealed record UnreadableMessage(string Manifest) : INodeMessage;
}
