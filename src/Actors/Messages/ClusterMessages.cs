using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Cluster;
using HaActors.Actors.Traffic;
using HaActors.Actors.Vip.Handover;
using HaActors.Net.Handover;
using HaActors.Net.Wire;

namespace HaActors.Actors.Messages;

/// <summary>What nodes tell each other besides plans.</summary>
public static class ClusterMessages
{
    /// <summary>What a node says of itself: sent to every peer when it changes and once per report interval.</summary>
    /// <param name="Incarnation">Akka's uid of the node's actor system; a restarted node has another.</param>
    /// <param name="Version">Grows with every report of one incarnation.</param>
    /// <param name="Revision">Of the node's configuration.</param>
    /// <param name="Epoch">Of the newest plan that the node knows; 0: none.</param>
    /// <param name="PlanLeader">Address of the leader that made that plan; empty: none.</param>
    /// <param name="Weight">0-1000, <c>ha.node.weight</c>.</param>
    /// <param name="Drained">The node is about to stop and wants no VIPs.</param>
    /// <param name="FailedBackends">Backends without a usable server as seen from the node, of those that VIPs require; sorted.</param>
    /// <param name="Owned">The VIPs that the node is Master for, in name order.</param>
    /// <param name="Load">Null: from a node of an earlier version.</param>
    /// <param name="FailedTracks">Tracks that keep VIPs away from the node, of weight 0; sorted. Null: from a node of an earlier version.</param>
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
        /// <summary><see cref="Plan.Origin"/> of the newest plan that the node knows; 0 from a node of an earlier version.</summary>
        public long PlanOrigin { get; init; }

        /// <summary>Cluster address of the leader in the node's own view. Empty: it has none. Null: release 0.1.</summary>
        public string? Leader { get; init; }

        /// <summary>Digest of the operator intent that the node has. Null: release 0.1.</summary>
        public long? IntentDigest { get; init; }

        /// <summary>Nodes that were members, so that who comes later learns of them; null: there are none.</summary>
        public ImmutableArray<Absence>? Absent { get; init; }

        /// <summary>VIPs that the node hears to be owned by who is no node of the cluster; null: there are none.</summary>
        public ImmutableArray<ForeignVip>? Foreign { get; init; }

        /// <summary>Where the node takes packets to VIPs that all nodes serve; null: nowhere.</summary>
        public ImmutableArray<Seat>? Seats { get; init; }

        /// <summary>VIPs whose connections the node goes on serving after a planned move, or is about to. Null: from a node of an earlier version.</summary>
        public ImmutableArray<string>? Kept { get; init; }

        /// <summary>Problems that components of the node have raised. Null: none, or the node is of an earlier version.</summary>
        public ImmutableArray<StatusMessages.ReportedProblem>? Problems { get; init; }

        /// <summary>What the node observes on the wire. Null: the node is of an earlier version; likewise the hashes.</summary>
        public StatusMessages.WireReport? Observed { get; init; }

        /// <summary><see cref="Net.Model.ConfigFingerprint.Hash"/> of its configuration.</summary>
        public string? ConfigHash { get; init; }

        /// <summary>Identifies its <see cref="Catalog"/>.</summary>
        public string? CatalogHash { get; init; }

        /// <summary>Null: as far as the node knows, all nodes have the same.</summary>
        public ServiceCatalog? Catalog { get; init; }

        /// <summary>Place of the newest plan that the node knows.</summary>
        [JsonIgnore]
        public PlanStamp PlanStamp => new(PlanOrigin, Epoch, PlanLeader);
    }

    /// <summary>How a node does on the wire, in its report; since its process started.</summary>
    /// <param name="LateWakeUps">Of its redundancy thread, by more than half of the shortest advertisement interval.</param>
    /// <param name="WorstLateMs">The worst of them, milliseconds.</param>
    public sealed record NodeWire(long LateWakeUps, double WorstLateMs);

    /// <summary>What a node carries and sees, in its report.</summary>
    /// <param name="Sessions">Open connections of its frontends.</param>
    /// <param name="BytesIn">From clients, since the process started.</param>
    /// <param name="BytesOut">To clients, since the process started.</param>
    /// <param name="Unreachable">Members that it cannot reach, in name order.</param>
    /// <param name="Idle">VIPs that the node is to take part in and cannot, as without link, in name order.</param>
    public sealed record NodeLoad(
        long Sessions, long BytesIn, long BytesOut, ImmutableArray<string> Unreachable, ImmutableArray<string> Idle);

    /// <summary>A VIP in the report of its owner.</summary>
    /// <param name="SinceUnixMs">When the node became Master, milliseconds since 1970 by the node's own clock; for display only.</param>
    public sealed record OwnedVip(string Vip, long SinceUnixMs, string Cause);

    /// <summary>How the owner of a VIP that all nodes serve hands packets to a node.</summary>
    /// <param name="Mac">Of the node's interface there, its six bytes as a number.</param>
    public sealed record Seat(string Vip, KeeperRoute Route, long Mac)
    {
        /// <summary>Stamp of the table of slots that the node goes by.</summary>
        public long Table { get; init; }

        /// <summary>
        /// The tables by which the node's open connections were dealt, the present one last, each as weights by node: who comes later finds those connections
        /// only if it knows them all. Null or empty: none yet.
        /// </summary>
        public ImmutableArray<ImmutableDictionary<string, int>>? Tables { get; init; }

        /// <summary>Open connections to the VIP that the node has.</summary>
        public int Connections { get; init; }

        /// <summary>By node: a number for the last time that this one took it for dead; null: it never has.</summary>
        public ImmutableDictionary<string, long>? Doubts { get; init; }

        /// <summary>By node: its last such number for this one that this one goes by.</summary>
        public ImmutableDictionary<string, long>? HeardDoubts { get; init; }

        /// <summary>Null: what came over the wire is no address.</summary>
        public Neighbour? ToNeighbour() =>
            Mac is > 0 and < 1L << 48 && Route.ToNeighbour() is { } at ? at with { Mac = new MacAddress((ulong)Mac) } : null;
    }

    /// <summary>A VIP whose owner is no node of the cluster.</summary>
    /// <param name="Address">Source of the owner's adverts.</param>
    /// <param name="Protocol">As in the configuration.</param>
    /// <param name="Priority">See <see cref="Net.Redundancy.ForeignMaster"/>.</param>
    public sealed record ForeignVip(string Vip, string Address, string Protocol, int Priority);

    /// <summary>The verdicts of one node on the servers of one backend; sent apart from the report to keep both small.</summary>
    public sealed record HealthReport(
        string Node, long Incarnation, long Version, string Backend, ImmutableArray<ServerVerdict> Servers) : IClusterMessage
    {
        /// <summary>Of a backend with many servers, this is one piece. Nodes of an earlier version send one only, and take the first.</summary>
        public Piece Piece { get; init; }
    }

    /// <summary>Place of a message among those that say one thing together, as one of them would not fit in a frame.</summary>
    /// <param name="Number">From 0.</param>
    /// <param name="Rest">How many follow.</param>
    public readonly record struct Piece(int Number, int Rest)
    {
        // Of the shortest pieces: more servers than a backend has; a peer must not fill our memory.
        private const int Most = 1000;

        /// <summary>Whether a receiver can make sense of it.</summary>
        internal bool IsWhole => Number is >= 0 and < Most && Rest is >= 0 and < Most;

        /// <summary>Entries in pieces of a length; at least one piece.</summary>
        public static IEnumerable<(ImmutableArray<T> Entries, Piece Piece)> Of<T>(IReadOnlyCollection<T> entries, int length)
        {
            var last = Math.Max(0, entries.Count - 1) / length;
            for (var i = 0; i <= last; i++)
                yield return ([.. entries.Skip(i * length).Take(length)], new Piece(i, last - i));
        }
    }

    /// <summary>One node's verdict on one server.</summary>
    /// <param name="State">starting, up, going-down, down, going-up or draining.</param>
    /// <param name="Check">Code of the last probe, HAProxy's check_status.</param>
    /// <param name="DurationMs">Of the last probe.</param>
    /// <param name="SinceUnixMs">When the state last changed, milliseconds since 1970 by the node's own clock; for display only.</param>
    public sealed record ServerVerdict(
        string Server, string State, string Check, string Detail, double DurationMs, long SinceUnixMs)
    {
        /// <summary>Host and port that it is about; null: a node that does not say.</summary>
        public string? Address { get; init; }
    }

    /// <summary>What operators said of servers and frontends; receivers keep what is newer than theirs.</summary>
    public sealed record Overrides(ImmutableArray<TrafficOverride> Entries) : IClusterMessage;

    /// <summary>Bans, in the protocol of release 0.1. See <see cref="Replication.LegacyProtocol"/>.</summary>
    public sealed record Bans(ImmutableArray<Ban> Entries) : IClusterMessage
    {
        /// <summary>Comes back in <see cref="BansTaken"/>.</summary>
        public long Number { get; init; }
    }

    /// <summary>Answer to <see cref="Bans"/>.</summary>
    public sealed record BansTaken(long Number) : IClusterMessage;

    /// <summary>Stick entries, in the protocol of release 0.1. See <see cref="Replication.LegacyProtocol"/>.</summary>
    /// <param name="Servers">Named once, because entries are many.</param>
    public sealed record StickBatch(string Backend, ImmutableArray<string> Servers, ImmutableArray<StickBinding> Entries) : IClusterMessage
    {
        /// <summary>Whether every entry names a server.</summary>
        internal bool IsWhole => Entries.All(entry => entry.Server >= 0 && entry.Server < Servers.Length);
    }

    /// <summary>One key and its server.</summary>
    /// <param name="Server">Place in the list of servers.</param>
    /// <param name="UsedUnixMs">When it was last noted, milliseconds since 1970 by the clock of the node that did.</param>
    public sealed record StickBinding(string Key, int Server, long UsedUnixMs);

    /// <summary>Asks a node for a piece of all its stick tables. Answered by <see cref="StickPiece"/>.</summary>
    /// <param name="Attempt">Comes back with the answer.</param>
    /// <param name="Backend">Tables before it have been had; empty: none.</param>
    /// <param name="Place">In the table of <paramref name="Backend"/>.</param>
    public sealed record AskStick(long Attempt, string Backend, int Place) : IClusterMessage;

    /// <summary>Answer to <see cref="AskStick"/>.</summary>
    /// <param name="NextBackend">Where the rest is; with <paramref name="NextPlace"/> -1, this was the last piece.</param>
    public sealed record StickPiece(long Attempt, ImmutableArray<StickBatch> Batches, string NextBackend, int NextPlace) : IClusterMessage
    {
        /// <summary>Whether every entry names a server.</summary>
        internal bool IsWhole => Batches.All(batch => !batch.Servers.IsDefault && !batch.Entries.IsDefault
            && batch.Servers.All(server => server is not null) && batch.Entries.All(entry => entry is not null) && batch.IsWhole);
    }

    /// <summary>The traffic of one backend through one node.</summary>
    /// <param name="Backend">Empty: the entries are the node's frontends, as with <see cref="Overrides"/>.</param>
    /// <param name="Servers">One that is missing has carried nothing.</param>
    public sealed record TrafficReport(
        string Node, long Incarnation, long Version, string Backend, ImmutableArray<ServerSessions> Servers)
    {
        /// <inheritdoc cref="HealthReport.Piece"/>
        public Piece Piece { get; init; }

        /// <summary>When the node's process began to count, by its clock; tells its processes apart.</summary>
        public long Began { get; init; }
    }

    /// <summary>Traffic of one server, frontend or whole backend through one node.</summary>
    /// <param name="Server">Empty: the backend as a whole.</param>
    /// <param name="Sessions">Open now.</param>
    /// <param name="Total">Since the start of the node's process.</param>
    public sealed record ServerSessions(string Server, long Sessions, long Total)
    {
        /// <summary>Sessions, and of a frontend in mode http requests, in the last second.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Rate { get; init; }

        /// <summary>Sessions that wait for it.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Waiting { get; init; }

        /// <summary>Average over the last ones, from request or connection to the server's answer, in milliseconds.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public long Latency { get; init; }

        /// <summary>Of a frontend: it does not listen.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsClosed { get; init; }

        /// <summary>By <see cref="TrafficCount"/>, without the zeros at the end; null: there was no traffic, or the node is of an earlier version.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public ImmutableArray<long>? Counts { get; init; }

        /// <summary>Whether both say the same, of the counts too.</summary>
        public bool Equals(ServerSessions? other) => other is not null
            && (Server, Sessions, Total, Rate, Waiting, Latency, IsClosed) == (other.Server, other.Sessions, other.Total, other.Rate, other.Waiting, other.Latency, other.IsClosed)
            && (Counts ?? []).AsSpan().SequenceEqual((other.Counts ?? []).AsSpan());

        public override int GetHashCode() => (Server, Sessions, Total).GetHashCode();
    }

    /// <summary>Asks the planner of the leader to keep a VIP on a node until <see cref="UnpinVip"/>.</summary>
    public sealed record PinVip(string Vip, string Node) : IClusterMessage;

    /// <summary>Asks the planner of the leader to forget the pin of a VIP.</summary>
    public sealed record UnpinVip(string Vip) : IClusterMessage;

    /// <summary>Asks the planner of the leader to empty a node, or to let it have VIPs again.</summary>
    public sealed record DrainNode(string Node, bool Drain) : IClusterMessage;

    /// <summary>Asks the guardian of a node, member of this cluster or not, for <see cref="ClusterHere"/>.</summary>
    /// <param name="Asker">Address of the asking node, for its log.</param>
    public sealed record AskCluster(string Asker) : IClusterMessage;

    /// <summary>The cluster that a node is a member of.</summary>
    /// <param name="Members">"HOST:PORT" of every member that is up, in order; empty: the node has no cluster.</param>
    public sealed record ClusterHere(ImmutableArray<string> Members) : IClusterMessage;

    /// <summary>
    /// Stands for bytes that this node cannot read: an unknown manifest or version, or a hostile size. Receivers ignore it; the event
    /// stream has it, to be counted.
    /// </summary>
    public sealed record Unreadable(string Manifest) : INodeMessage;
}
