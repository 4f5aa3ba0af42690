using System.Collections.Immutable;
using System.Text.Json.Serialization;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;

namespace HaActors.Actors.Messages;

/// <summary>The inputs and the result of the status computation.</summary>
public static class StatusMessages
{
    /// <summary>A <see cref="Problem"/> as the affected node sends it to its peers in its node report.</summary>
    /// <param name="IsBad">Some clients are not served.</param>
    /// <param name="SinceUnixMs">Milliseconds since 1970 by that node's clock; for display only.</param>
    public sealed record ReportedProblem(
        [property: JsonPropertyName("kind")] string KindName, string Subject, bool IsBad, string Text, long SinceUnixMs)
    {
        [JsonIgnore]
        public ProblemKind Kind => ProblemKinds.Parse(KindName);

        /// <summary>For the problem that counts omitted ones: their subjects, one per line, if they decide what is served.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? OmittedSubjects { get; init; }

        /// <summary>See <see cref="Problem.Share"/>.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public FailureShare? Share { get; init; }

        /// <summary>The <see cref="ShareLines"/> of <see cref="OmittedSubjects"/>.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? OmittedShares { get; init; }

        /// <summary>Returns this problem, or one for each omitted subject.</summary>
        public IEnumerable<ReportedProblem> Expand()
        {
            if (OmittedSubjects is null)
                return [this];
            var shares = OmittedShares is null ? null : ShareLines.Decode(OmittedShares, SinceUnixMs).ToList();
            return OmittedSubjects.Split('\n')
                .Select((subject, i) => this with { Subject = subject, Share = shares is null ? Share : shares.ElementAtOrDefault(i) });
        }
    }

    /// <summary>The part of a node's <see cref="SegmentSnapshot"/> that its peers need.</summary>
    /// <param name="Addresses">The source addresses of its heartbeats.</param>
    /// <param name="Silent">Addresses from which it no longer receives heartbeats.</param>
    /// <param name="Lossy">Addresses from which it receives heartbeats with gaps.</param>
    public sealed record WireReport(
        ImmutableArray<string> Addresses,
        ImmutableArray<string> Silent,
        ImmutableArray<string> Lossy,
        ImmutableArray<ConflictingHost> Rivals)
    {
        /// <summary>The source addresses on its links that are down. Null if there are none.</summary>
        public ImmutableArray<string>? Unlinked { get; init; }

        /// <summary>Its own VIPs on links where no host replies, until it has announced them again. Null if there are none.</summary>
        public ImmutableArray<string>? Isolated { get; init; }

        /// <summary>The VIPs that it would not take early from a silent host.</summary>
        public ImmutableArray<SlowTakeover>? SlowTakeovers { get; init; }

        /// <summary>Compares the contents of the lists.</summary>
        public bool Equals(WireReport? other) =>
            other is not null && Addresses.SequenceEqual(other.Addresses) && Silent.SequenceEqual(other.Silent)
                && Lossy.SequenceEqual(other.Lossy) && Rivals.SequenceEqual(other.Rivals)
                && (SlowTakeovers ?? []).SequenceEqual(other.SlowTakeovers ?? []) && (Unlinked ?? []).SequenceEqual(other.Unlinked ?? [])
                && (Isolated ?? []).SequenceEqual(other.Isolated ?? []);

        public override int GetHashCode() => (Addresses.Length, Silent.Length, Lossy.Length, Rivals.Length).GetHashCode();
    }

    /// <summary>The VIPs that the reporting node would take over only after the protocol's timeout.</summary>
    /// <param name="Reason">The name of a <see cref="Net.Model.Vips.TakeoverReason"/>.</param>
    /// <param name="Vips">Separated by spaces.</param>
    public sealed record SlowTakeover(string Reason, string Vips);

    /// <summary>A host that claims a VIP of the reporting node.</summary>
    /// <param name="Address">IP or MAC address.</param>
    public sealed record ConflictingHost(string Vip, string Address);

    /// <summary>Asks a peer for <see cref="ConfigKeys"/>. A peer whose configuration has another hash does not reply.</summary>
    public sealed record GetConfigKeys(string Hash, int Offset) : IClusterMessage;

    /// <summary>Requests a <see cref="Pong"/> from a member with which this node exchanges no heartbeats.</summary>
    public sealed record Ping : IClusterMessage;

    /// <summary>The reply to a <see cref="Ping"/>.</summary>
    /// <param name="Incarnation">The Akka UID of the sender's actor system.</param>
    public sealed record Pong(long Incarnation) : IClusterMessage;

    /// <summary>A page of <see cref="ConfigFingerprint.Keys"/>.</summary>
    /// <param name="Total">Keys in all pages.</param>
    public sealed record ConfigKeys(string Hash, int Offset, int Total, ImmutableArray<KeyDigest> Keys) : IClusterMessage;

    /// <summary>Asks for <see cref="ServiceReport"/>.</summary>
    public sealed record GetService : ITableQuery
    {
        /// <summary>Null for the present state.</summary>
        public Maintenance? After { get; init; }
    }

    /// <summary>What a planned command would change.</summary>
    /// <param name="Servers">The servers that would get no new clients.</param>
    /// <param name="Moves">The new owner of each VIP that would move; empty if it would have none.</param>
    public sealed record Maintenance(ImmutableHashSet<ServerName> Servers, ImmutableDictionary<string, string> Moves);

    /// <summary>The snapshot of what is served, per VIP, entry, backend and node. Findings and rollouts read it.</summary>
    /// <param name="Unserved">The faults that affect clients now.</param>
    /// <param name="Faults">The faults of all reachable nodes, including those that own no affected VIP.</param>
    public sealed record ServiceReport(ImmutableArray<ServiceFault> Unserved, ImmutableArray<ServiceFault> Faults) : INodeMessage
    {
        /// <summary>The node that made the snapshot.</summary>
        public string Node { get; init; } = "";

        /// <summary>That node and the reachable members.</summary>
        public ImmutableArray<string> Nodes { get; init; } = [];

        /// <summary>True while that node starts or rejoins, and may not know the owners and the faults of the others.</summary>
        public bool IsJoining { get; init; }

        /// <summary>The sites, then the services and other frontends, in configuration order.</summary>
        public ImmutableArray<EntryView> Entries { get; init; } = [];

        public ImmutableArray<EntryView> Sites => Entries.RemoveAll(entry => entry.Kind != EntryKind.Site);

        public ImmutableArray<EntryView> Services => Entries.RemoveAll(entry => entry.Kind != EntryKind.Service);

        /// <summary>The failed requests of all reachable nodes, and the earlier ones that no success has followed.</summary>
        public ImmutableArray<RequestFailure> Requests { get; init; } = [];

        /// <summary>This node's backends whose visitors fail so often that a change must not cause it, even if status only warns.</summary>
        public ImmutableArray<string> FailingVisits { get; init; } = [];

        /// <summary>In configuration order, including those of the sites.</summary>
        public ImmutableArray<BackendView> Backends { get; init; } = [];

        /// <summary>The owners among the reachable nodes, by VIP name.</summary>
        public ImmutableDictionary<string, string> Owners { get; init; } = [];

        /// <summary>By reachable node.</summary>
        public ImmutableDictionary<string, KeptConnections> Kept { get; init; } = [];

        /// <summary>The VIPs with sessions of another program's database, which a move resets.</summary>
        public ImmutableArray<string> DatabaseVips { get; init; } = [];

        /// <summary>The nodes that are running, but whose reports do not arrive.</summary>
        public ImmutableArray<string> CutOff { get; init; } = [];

        /// <summary>This node's frontends, by name.</summary>
        public ImmutableDictionary<string, SuccessTrend> Trends { get; init; } = [];
    }

    /// <summary>Asks for <see cref="ProblemTable"/>.</summary>
    public sealed record GetProblems : ITableQuery
    {
        public static readonly GetProblems Instance = new();
    }

    /// <summary>Reply to <see cref="GetProblems"/>: the problems on all nodes, except those that the other tables already show.</summary>
    public sealed record ProblemTable(ImmutableArray<ProblemRow> Rows) : INodeMessage;

    /// <summary>One problem, on one or more nodes.</summary>
    /// <param name="Since">UTC, ISO 8601 to the millisecond; empty: not known.</param>
    public sealed record ProblemRow(ProblemKind Kind, ProblemSeverity Severity, string Text, string Since)
    {
        /// <summary>As its node has spelled it, even if the kind is unknown here.</summary>
        public string KindName { get => field ?? Kind.GetName(); init; }

        /// <summary>The affected nodes.</summary>
        public ImmutableArray<string> Nodes { get; init; } = [];

        /// <summary>The VIPs that the status counts as not served because of this problem.</summary>
        public ImmutableArray<string> Vips { get; init; } = [];

        /// <summary>True if it only says what another cause means for the VIPs. Metrics show it, but it is not a finding.</summary>
        public bool IsConsequence { get; init; }

        /// <summary>True if it counts the problems of its kind that a report has omitted.</summary>
        public bool IsSummary { get; init; }

        /// <summary>True if the owner accepts the clients of <see cref="Vips"/>, but fails some backends or certificates.</summary>
        public bool IsPartial { get; init; }

        /// <summary>True while it is part of planned work, and needs no operator.</summary>
        public bool IsExpected { get; init; }

        /// <summary>See <see cref="Problem.Subject"/>.</summary>
        public string Subject { get; init; } = "";
    }
}
